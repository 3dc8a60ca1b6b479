import assert from "node:assert/strict";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { readTemplates } from "../../../src/assets/templates.ts";
import { quorumViolation } from "../../../src/cluster/quorum.ts";
import { runRenderer } from "../../support/node/local_scripts.ts";
import { guardedMembers, guardTable } from "../../support/fakes/guard_table.ts";
import { sampleSpec } from "../../support/rendered_samples.ts";
import { runShellProgram } from "../../support/node/shell_program.ts";

Deno.test("has_quorum_after on a node decides like quorumViolation() in hakube", async (t) => {
  const spec = await sampleSpec("ha");
  const [first] = spec.nodes;
  assert.ok(first);
  const script = runRenderer(spec, await readTemplates(denoFiles))("remove_member", first);
  const path = await Deno.makeTempFile({ suffix: ".sh" });
  try {
    await Deno.writeTextFile(path, script);
    for (const [action, text] of guardTable) {
      await t.step(`${action} the first of ${text}`, async () => {
        const members = guardedMembers(text);
        const [target] = members;
        assert.ok(target);
        const voters = members.filter(({ isLearner }) => !isLearner);
        const healthy = voters.filter(({ isHealthy }) => isHealthy).length;
        const state = target.isLearner ? "none" : target.isHealthy ? "healthy" : "dead";
        const words = [action, `${voters.length}`, `${healthy}`, state];
        const { code } = await runShellProgram("bash", [path, "has_quorum_after", ...words]);
        assert.equal(code === 0, quorumViolation(action, target.peerUrl, members) === undefined);
      });
    }
  } finally {
    await Deno.remove(path);
  }
});
