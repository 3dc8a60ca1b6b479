import assert from "node:assert/strict";
import { fullStatus, guardedMembers } from "../../../tests/support/fakes/guard_table.ts";
import { resolvedNode } from "../../../tests/support/samples/resolved_definition.ts";
import { planDefrag } from "./defrag.ts";

const masters = [0, 1, 2].map((index) => resolvedNode("master", `m${index}`, `10.0.0.${index}`));

Deno.test("planDefrag() takes the leader last, and accepts a full etcd", () => {
  const members = guardedMembers("+++").map((member, index) => (
    { ...member, status: fullStatus && { ...fullStatus, isLeader: index === 0 } }
  ));
  const plan = planDefrag(masters, members);
  assert.deepEqual(plan.members.map(({ node }) => node), ["m1", "m2", "m0"]);
  assert.ok(plan.isFull);
});
