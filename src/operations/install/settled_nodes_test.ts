import assert from "node:assert/strict";
import { nodeGreeting } from "../../../tests/support/samples/node_greeting.ts";
import { findSettledNodes } from "./settled_nodes.ts";

Deno.test("findSettledNodes() believes a node only if the API lists it as ready", () => {
  const joined = nodeGreeting({ joined: true, kubeletHasCertificate: true });
  const greetings = new Map(["ready", "broken", "silent", "deleted"].map((name) => [name, joined]));
  const settled = findSettledNodes(greetings, [
    { name: "ready", ready: "True" },
    { name: "broken", ready: "False" },
    { name: "silent", ready: "Unknown" },
    { name: "unreachable", ready: "True" },
  ]);
  assert.deepEqual([...settled], ["ready"]);
});
