// needs: groff
import assert from "node:assert/strict";
import { runInProcess } from "../../support/fakes/cli_context.ts";
import { runProgram } from "../../support/run_program.ts";

Deno.test("the manual page renders without warnings, and describes every command", async () => {
  const { stdout: stdin } = await runInProcess(["man"], {});
  const page = await runProgram(["groff", "-man", "-ww", "-Tutf8", "-P-cbou"], { stdin });
  assert.deepEqual([page.code, page.stderr], [0, ""]);
  for (
    const part of [
      "hakube install [options] [definition] [nodes...]",
      "-y, --yes",
      "hakube certs renew",
      'hakube assets export cluster.age --recipient "$(age-keygen -y key.txt)"',
      "HAKUBE_SUDO_PASSWORD_FILE",
      "130 interrupted",
    ]
  ) {
    assert.ok(page.stdout.includes(part), part);
  }
});
