import assert from "node:assert/strict";
import { nodeFacts } from "../../../tests/fakes/node_facts.ts";
import { findMembers } from "./members.ts";

Deno.test("findMembers() believes a node only if the API lists it as ready", () => {
  const joined = nodeFacts({ joined: true, kubeletHasCertificate: true });
  const facts = new Map(["ready", "broken", "silent", "deleted"].map((name) => [name, joined]));
  const members = findMembers(facts, [
    { name: "ready", ready: "True" },
    { name: "broken", ready: "False" },
    { name: "silent", ready: "Unknown" },
    { name: "unreachable", ready: "True" },
  ]);
  assert.deepEqual([...members], ["ready"]);
});
