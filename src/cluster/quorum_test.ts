import assert from "node:assert/strict";
import { fullStatus, guardedMembers, guardTable } from "../../tests/support/fakes/guard_table.ts";
import { computeQuorum, quorumHints, quorumViolation } from "./quorum.ts";

Deno.test("quorumViolation() reports what would cost etcd its quorum, with the numbers", async (t) => {
  for (const [action, text, expected] of guardTable) {
    await t.step(`${action} the first of ${text}`, () => {
      const violation = quorumViolation(action, "https://10.0.0.0:2380", guardedMembers(text));
      if (expected === undefined) assert.equal(violation, undefined);
      else assert.match(violation ?? "", expected);
    });
  }
});

Deno.test("quorumViolation() names a full etcd, which has quorum but refuses changes", () => {
  const members = guardedMembers("+++").map((member) => ({ ...member, status: fullStatus }));
  assert.match(
    quorumViolation("restart", "https://10.0.0.0:2380", members) ?? "",
    /^etcd is full and refuses all changes; to free space: hakube etcd defrag$/,
  );
});

Deno.test("quorumViolation() allows everything for an unknown member", () => {
  assert.equal(
    quorumViolation("remove", "https://10.9.9.9:2380", guardedMembers("++-")),
    undefined,
  );
});

Deno.test("computeQuorum() counts voting members, and tells a slow etcd from a lost quorum", () => {
  const table: [string, number, number, number, number, number, string][] = [
    ["+", 1, 1, 1, 0, 1, "ok"],
    ["+++", 3, 3, 2, 1, 3, "ok"],
    ["++-", 3, 2, 2, 0, 2, "ok"],
    ["+++++", 5, 5, 3, 2, 5, "ok"],
    ["+++l", 3, 3, 2, 1, 3, "ok"],
    // Without quorum, this member could not have answered.
    ["+--", 3, 1, 2, -1, 1, "slow"],
    ["sss", 3, 0, 2, -2, 3, "slow"],
    ["ssr", 3, 0, 2, -2, 3, "slow"],
    // The members that hang may follow a leader.
    ["shh", 3, 0, 2, -2, 3, "slow"],
    ["hhh", 3, 0, 2, -2, 3, "slow"],
    ["srr", 3, 0, 2, -2, 3, "no leader"],
    ["rr-", 3, 0, 2, -2, 2, "no leader"],
    ["rhh", 3, 0, 2, -2, 3, "no leader"],
    ["s--", 3, 0, 2, -2, 1, "lost"],
    ["---", 3, 0, 2, -2, 0, "lost"],
  ];
  for (const [text, voters, healthy, needed, tolerated, answering, state] of table) {
    const expected = { voters, healthy, needed, tolerated, answering, state };
    assert.deepEqual(computeQuorum(guardedMembers(text)), expected, text);
  }
});

Deno.test("quorumHints() suggests a recovery only if quorum is lost", () => {
  for (const text of ["sss", "rrr", "+--"]) {
    assert.doesNotMatch(quorumHints(guardedMembers(text)).join(), /recover/);
  }
  assert.doesNotMatch(quorumHints(undefined).join(), /recover/);
  assert.match(quorumHints(guardedMembers("r--")).join(), /hakube etcd recover/);
});
