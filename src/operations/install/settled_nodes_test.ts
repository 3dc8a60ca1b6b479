import assert from "node:assert/strict";
import { nodeFacts } from "../../../tests/support/samples/node_facts.ts";
import { findSettledNodes } from "./settled_nodes.ts";

Deno.test("findSettledNodes() believes a node only if the API lists it as ready", () => {
  const joined = nodeFacts({ joined: true, kubeletHasCertificate: true });
  const facts = new Map(["ready", "broken", "silent", "deleted"].map((name) => [name, joined]));
  const settled = findSettledNodes(facts, [
    { name: "ready", ready: "True" },
    { name: "broken", ready: "False" },
    { name: "silent", ready: "Unknown" },
    { name: "unreachable", ready: "True" },
  ]);
  assert.deepEqual([...settled], ["ready"]);
});
