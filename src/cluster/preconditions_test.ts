import assert from "node:assert/strict";
import { sha256 } from "../assets/digest.ts";
import { AssetsError, UsageError } from "../errors.ts";
import { confirmQuorumLoss, findNodesOfOtherClusters } from "./preconditions.ts";

const ca = new TextEncoder().encode("the CA of this cluster");
const cluster = {
  spec: { definition: { clusterName: "lab" } },
  assets: { read: () => Promise.resolve(ca) },
};
const nodes = new Map([
  ["m0", { greeting: { caSha256: sha256(ca) } }],
  ["m1", { greeting: { caSha256: "b".repeat(64) } }],
  ["m2", { greeting: { caSha256: "" } }],
]);

Deno.test("findNodesOfOtherClusters() refuses nodes of another cluster", async () => {
  await assert.rejects(findNodesOfOtherClusters(nodes, cluster), (error) => {
    assert.ok(error instanceof AssetsError);
    assert.match(error.message, /^"m1" belongs to another cluster, not to "lab"/);
    return true;
  });
});

Deno.test("findNodesOfOtherClusters() returns the allowed nodes of another cluster", async () => {
  assert.deepEqual(await findNodesOfOtherClusters(nodes, cluster, ["m0", "m1"]), new Set(["m1"]));
});

Deno.test("confirmQuorumLoss() accepts only the name of the cluster", () => {
  assert.equal(confirmQuorumLoss(undefined, "lab"), false);
  assert.equal(confirmQuorumLoss("lab", "lab"), true);
  assert.throws(() => confirmQuorumLoss("prod", "lab"), (error) => {
    assert.ok(error instanceof UsageError);
    assert.match(error.message, /names "prod", but this cluster is "lab"/);
    return true;
  });
});
