import assert from "node:assert/strict";
import { versionsOf } from "../../../src/assets/versions.ts";
import { componentVersions } from "../../../src/spec/component_versions.ts";
import { KeysOnNodes } from "../../support/fakes/keys_on_nodes.ts";
import { SimulatedCluster } from "../../support/fakes/simulated_cluster.ts";
import { releases, Site } from "./stored_site.ts";

/** Recovers the assets of simulated nodes that have the keys and boot scripts of an earlier release. */

for (const release of releases) {
  Deno.test(`assets recover keeps the versions of a cluster of ${release}`, async () => {
    await using site = await Site.of(release);
    const { spec: { definition, nodes: wanted }, assets } = await site.load();
    const reports = Object.fromEntries(wanted.map(({ node }) => [node.nodeName, {}]));
    const cluster = await SimulatedCluster.resume(await site.inMemory(), reports);
    const nodes = await KeysOnNodes.of(cluster);
    nodes.hakubeVersion = assets.clusterRecord?.createdWith ?? "";
    nodes.loseAssets();
    const approvals = definition.recipients.map((key) => `--approve-recipient=${key}`);
    await cluster.succeed("assets", "recover", "--yes", ...approvals);
    assert.deepEqual(nodes.outages, []);
    await cluster.edit({});
    const { definition: after } = cluster.plan;
    assert.deepEqual(versionsOf(after), versionsOf(definition));
    assert.deepEqual(componentVersions(after), componentVersions(definition));
    assert.equal(after.ignoresEmptyTaints, definition.ignoresEmptyTaints);
  });
}
