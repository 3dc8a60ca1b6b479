// needs: node namespaces, ip, openssl, haproxy
import assert from "node:assert/strict";
import { withDeadline } from "../../../src/deadline.ts";
import { apiProxyConfiguration } from "../../../src/spec/api_proxy.ts";
import { resolvedDefinition } from "../../support/samples/resolved_definition.ts";
import {
  type LoadBalancedServers,
  startLoadBalancer,
} from "../../support/servers/load_balancer.ts";
import { outputOf } from "../../support/run_program.ts";

/** Runs the real haproxy with the configuration of a worker. */

const worker = "10.88.0.20";
const masters = ["10.88.0.10", "10.88.0.11", "10.88.0.12"];

async function startWorker(): Promise<LoadBalancedServers> {
  const definition = resolvedDefinition({
    loadBalancer: { type: "local" },
    masterLoadBalancerAddress: { host: worker, port: 6443 },
  });
  const [node] = definition.workers;
  assert.ok(node);
  return await startLoadBalancer(worker, masters, apiProxyConfiguration(definition, node));
}

Deno.test("the load balancer on a node keeps its connections to busy API servers", async () => {
  await using cluster = await startWorker();
  const { client, servers } = cluster;
  const held = await client.ask("new");
  for (const server of servers.values()) await server.ask("busy");
  // Time for three checks.
  await new Promise((resolve) => setTimeout(resolve, 15_000));
  assert.equal(await client.ask("again"), held);
  assert.match(await client.ask("new"), /^master/);
});

Deno.test("the load balancer on a node closes connections to a master that is off within 10 seconds", async () => {
  await using cluster = await startWorker();
  const { client, network } = cluster;
  const held = await client.ask("new");
  const address = masters[Number(held.replace("master", ""))];
  assert.ok(address);
  const closed = client.ask("wait");
  await outputOf([...network.enter(address), "ip", "link", "set", "eth0", "down"]);
  const open = () => new Error("haproxy did not close the connection");
  assert.equal(await withDeadline(closed, 10, open), "closed");
  assert.notEqual(await client.ask("new"), held);
});
