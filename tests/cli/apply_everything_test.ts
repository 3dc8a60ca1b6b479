import assert from "node:assert/strict";
import { writeSiteFile } from "../support/fakes/installed_site.ts";
import { SimulatedCluster } from "../support/fakes/simulated_cluster.ts";

/** `status`, `diff` and `apply` also see what is in no boot script. `tests/slow/nightly/every_key_test.ts` tries all keys. */

async function assertSeenAndRepaired(
  cluster: SimulatedCluster,
  words: RegExp,
  ...flags: string[]
): Promise<string> {
  let all = "";
  for (const line of [["status"], ["diff", "--against", "nodes"], ["apply", "--dry-run"]]) {
    const { stdout, stderr } = await cluster.hakube(...line);
    assert.match(stdout + stderr, words, line[0]);
    all += stdout + stderr;
  }
  const { code, stderr } = await cluster.hakube("apply", "--yes", ...flags);
  assert.equal(code, 0, stderr);
  assert.doesNotMatch((await cluster.hakube("status")).stdout, words);
  assert.match((await cluster.hakube("apply")).stderr, /already matches/);
  return all + stderr;
}

Deno.test("a new token reaches the nodes, and no command shows it", async () => {
  const mirrors = { images: { "registry.lab": { credentialsFile: "./r.login" } } };
  const cluster = await SimulatedCluster.install(undefined, { mirrors }, {
    "r.login": "user:first-token",
  });
  await writeSiteFile(cluster.files, "r.login", "user:second-token");
  assert.doesNotMatch(
    await assertSeenAndRepaired(cluster, /w0.*current content of ..r.login/),
    /-token/,
  );
  await cluster.files.remove("/site/r.login");
  const { code, stdout } = await cluster.hakube("status");
  assert.equal(code, 0);
  assert.match(stdout, /r.login cannot be used on this computer/);
});

Deno.test("once it may open firewalls, apply adds the rules for each new node", async () => {
  const cluster = await SimulatedCluster.install();
  cluster.firewalls.set("m0", []).set("w1", []);
  await assertSeenAndRepaired(cluster, /m0.*its ufw lacks \d+ rules/, "--open-firewall");
  const { workers } = JSON.parse(await cluster.definition());
  await cluster.edit({
    workers: [...workers, { ...workers[0], nodeName: "w1", privateIP: "10.88.0.21" }],
  });
  const { code, stderr } = await cluster.hakube("apply", "--yes");
  assert.equal(code, 0, stderr);
  assert.match(`${cluster.firewalls.get("m0")}`, /10.88.0.21/);
  assert.match(`${cluster.firewalls.get("w1")}`, /10.88.0.10/);
});

Deno.test("apply moves CoreDNS back after a drain has put its pods on one node", async () => {
  const cluster = await SimulatedCluster.install();
  const endpoints = Array(2).fill({ nodeName: "m0", conditions: { ready: true } });
  const slices = JSON.stringify({ kind: "EndpointSliceList", items: [{ endpoints }] });
  cluster.damages.add({
    field: "objects",
    from: /]}$/,
    to: `,${slices}]}`,
    repairedBy: "m0 cluster",
  });
  await assertSeenAndRepaired(cluster, /all pods of CoreDNS are on m0/);
});

Deno.test("install and upgrade render first with --render", async () => {
  const cluster = await SimulatedCluster.install();
  for (
    const [command, change] of Object.entries({
      install: { host: { packages: ["jq"] } },
      upgrade: { kubernetesVersion: "1.36.3" },
    })
  ) {
    await cluster.define(change);
    assert.match((await cluster.hakube(command, "--yes")).stderr, /add --render/);
    const { code, stderr } = await cluster.hakube(command, "--yes", "--render");
    assert.equal(code, 0, stderr);
    assert.notEqual(cluster.runs.length, 0);
  }
});
