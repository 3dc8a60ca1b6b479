import assert from "node:assert/strict";
import { skippedOutcome } from "../runs/node_outcome.ts";
import { distinctScripts, listScripts, onlyPlanned, scriptsOf } from "./planned_scripts.ts";

const scripts = [
  ...scriptsOf(["drain_nodes", false, "upgrade_node"], { drainSeconds: 300, force: false }),
  ...scriptsOf(["uncordon_nodes"]),
];

Deno.test("listScripts() names each script once, with its parameters", () => {
  assert.deepEqual(listScripts(distinctScripts([...scripts, ...scripts])), [
    "  drain_nodes.sh, upgrade_node.sh with drainSeconds=300 force=no",
    "  uncordon_nodes.sh",
  ]);
});

Deno.test("onlyPlanned() runs no other script, and none with other parameters", async () => {
  const runs = onlyPlanned({ run: (node) => Promise.resolve(skippedOutcome(node, "")) }, scripts);
  await runs.run("m0", "drain_nodes", { drainSeconds: "300", force: "no", nodes: "w0" });
  await assert.rejects(runs.run("m0", "clean"), /the plan has no script clean/);
  await assert.rejects(runs.run("m0", "drain_nodes", { drainSeconds: "300", force: "yes" }));
});
