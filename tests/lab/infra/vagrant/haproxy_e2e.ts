import assert from "node:assert/strict";
import { withDeadline } from "../../../../src/deadline.ts";
import {
  type LoadBalancedServers,
  startLoadBalancer,
} from "../../../support/servers/load_balancer.ts";
import { requirePrograms } from "./required_programs.ts";
import { makeVagrantSite, outputText, type VagrantSite } from "./vagrant_site.ts";

/**
 * Runs the real haproxy with the configuration from `vagrant up`, its real addresses and ports, and three fake API
 * servers.
 */

const balancer = "10.2.0.100";
const masters = ["10.2.0.10", "10.2.0.11", "10.2.0.12"];

await requirePrograms("haproxy", "ruby", "openssl");

Deno.test("haproxy -c accepts the configuration for 1, 3 and 5 masters", async () => {
  await using site = await makeVagrantSite();
  for (const count of [1, 3, 5]) {
    await writeConfiguration(site, { HAKUBE_VAGRANT_MASTERS: `${count}` });
    const result = await site.run(["haproxy", "-c", "-f", "haproxy.cfg"]);
    assert.equal(result.code, 0, outputText(result));
    assert.doesNotMatch(outputText(result), /warning/i);
  }
});

Deno.test("haproxy uses only ready masters, and closes connections to the others", async () => {
  await using cluster = await startCluster();
  const { haproxy, client, servers } = cluster;

  assert.deepEqual(await mastersOf(cluster), ["master0", "master1", "master2"], "all are ready");

  const held = await client.ask("new");
  assert.equal(await client.ask("again"), held, "the connection stays open");
  const unready = servers.get(held);
  assert.equal(await unready?.ask("etcd"), "readyz etcd");
  const closed = client.ask("wait");
  await haproxy.until(new RegExp(`Server masters/${held} is DOWN.*code: 500`));
  const open = () => new Error("haproxy did not close the connection");
  assert.equal(await withDeadline(closed, 10, open), "closed");

  const others = ["master0", "master1", "master2"].filter((name) => name !== held);
  assert.deepEqual(
    await mastersOf(cluster),
    others,
    "no new connections to the master that is not ready",
  );

  assert.equal(await unready?.ask("ready"), "readyz ready");
  await haproxy.until(new RegExp(`Server masters/${held} is UP`));
  assert.equal(
    await client.ask("new"),
    held,
    "the master is ready again, and has the fewest connections",
  );
});

Deno.test("haproxy keeps the connections to an API server that shuts down", async () => {
  await using cluster = await startCluster();
  const { haproxy, client, servers } = cluster;
  const held = await client.ask("new");
  await servers.get(held)?.ask("shutdown");
  await haproxy.until(new RegExp(`Server masters/${held} is stopping`));
  assert.equal(await client.ask("again"), held);
  const others = ["master0", "master1", "master2"].filter((name) => name !== held);
  assert.deepEqual(await mastersOf(cluster), others);
});

Deno.test("haproxy works without one master, and shows its state", async () => {
  await using cluster = await startCluster();
  const { haproxy, servers, network } = cluster;
  await servers.get("master1")?.[Symbol.asyncDispose]();
  await haproxy.until(/Server masters\/master1 is DOWN/);
  assert.deepEqual(await mastersOf(cluster), ["master0", "master2"]);

  const page =
    `const page = await fetch("http://${balancer}:6444/;csv"); console.log(await page.text());`;
  const [program = "", ...args] = [...network.enter(balancer), Deno.execPath(), "eval", page];
  const { stdout } = await new Deno.Command(program, { args }).output();
  const states = new TextDecoder().decode(stdout).split("\n").map((line) => line.split(","))
    .filter(([name]) => name === "masters").map((fields) =>
      `${fields[1]} ${fields[17]?.split(" ")[0]}`
    );
  assert.deepEqual(states, ["master0 UP", "master1 DOWN", "master2 UP", "BACKEND UP"]);
});

/** Starts haproxy as on the load balancer's machine. */
async function startCluster(): Promise<LoadBalancedServers> {
  await using site = await makeVagrantSite();
  await writeConfiguration(site);
  const configuration = await Deno.readTextFile(`${site.directory}/haproxy.cfg`);
  return await startLoadBalancer(balancer, masters, configuration);
}

/** Opens six connections. @returns the masters that answer, sorted */
async function mastersOf({ client }: LoadBalancedServers): Promise<string[]> {
  const names = new Set<string>();
  for (let attempt = 1; attempt <= 6; attempt++) {
    names.add(await client.ask("new"));
  }
  return [...names].sort();
}

async function writeConfiguration(site: VagrantSite, env = {}): Promise<void> {
  const { code, stdout, stderr } = await site.run(["ruby", "show.rb", "haproxy"], env);
  assert.equal(code, 0, stderr);
  await Deno.writeTextFile(`${site.directory}/haproxy.cfg`, stdout);
}
