// needs: node namespaces, ip, keepalived, nft
import assert from "node:assert/strict";
import { clusterSpec } from "../../../src/spec/cluster_spec.ts";
import { withLocalLibrary } from "../../support/node/local_scripts.ts";
import { resolvedDefinition } from "../../support/samples/resolved_definition.ts";
import { sampleScripts } from "../../support/rendered_samples.ts";
import { outputOf } from "../../support/run_program.ts";
import { startKeepalived } from "../../support/servers/keepalived.ts";
import { makeNodeNetwork } from "../../support/node/node_network.ts";

/** Runs the real keepalived of three masters, in a network that drops multicast. */

const address = "10.88.0.50";
const definition = resolvedDefinition({
  masterLoadBalancerAddress: { host: address, port: 6443 },
  loadBalancer: { type: "keepalived", interface: undefined, virtualRouterId: 50 },
});

Deno.test("masters share a virtual IP without multicast, next to a group with the same router ID", async () => {
  const stranger = "10.88.0.99";
  const masters = definition.masters.map(({ privateIP }) => privateIP);
  await using network = await makeNodeNetwork([...masters, stranger]);
  const scripts = await sampleScripts(clusterSpec(definition));
  await using resources = new AsyncDisposableStack();
  const script = await Deno.makeTempFile();
  resources.defer(() => Deno.remove(script));
  const running = new Map<string, AsyncDisposable>();
  for (const { nodeName, privateIP } of definition.masters) {
    const enter = network.enter(privateIP);
    const filter = "table inet test { chain in { type filter hook input priority 0;" +
      ` ip saddr != ${stranger} ip daddr 224.0.0.0/4 drop; }; }`;
    await outputOf([...enter, "nft", filter]);
    await Deno.writeTextFile(script, withLocalLibrary(scripts.get(nodeName) ?? ""));
    const configuration = await outputOf([...enter, "bash", script, "keepalived_configuration"]);
    running.set(privateIP, resources.use(await startKeepalived(enter, configuration)));
  }
  const group = `vrrp_instance other {
    interface eth0
    virtual_router_id 50
    priority 250
    virtual_ipaddress { 10.88.0.60 }
  }`;
  resources.use(await startKeepalived(network.enter(stranger), group));

  const holders = async () => {
    const all = await Promise.all(masters.map(async (master) => {
      const shown = await outputOf([...network.enter(master), "ip", "-oneline", "address"]);
      return shown.includes(` ${address}/32 `) ? [master] : [];
    }));
    return all.flat();
  };
  const settle = async () => {
    await new Promise((resolve) => setTimeout(resolve, 8000));
    return await holders();
  };
  const [holder = "", ...others] = await settle();
  assert.ok(masters.includes(holder));
  assert.deepEqual(others, []);
  await running.get(holder)?.[Symbol.asyncDispose]();
  const [next = "", ...rest] = await settle();
  assert.ok(next !== holder && masters.includes(next), next);
  assert.deepEqual(rest, []);

  // The masters do not authenticate each other, as SECURITY.md says.
  const attack = `vrrp_instance attack {
    interface eth0
    virtual_router_id 50
    priority 250
    unicast_src_ip ${stranger}
    unicast_peer { ${masters.join("\n")} }
    virtual_ipaddress { ${address} }
  }`;
  resources.use(await startKeepalived(network.enter(stranger), attack));
  assert.deepEqual(await settle(), []);
});
