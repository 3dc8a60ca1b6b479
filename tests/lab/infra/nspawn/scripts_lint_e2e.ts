import assert from "node:assert/strict";
import { provider } from "./shell_functions.ts";
import { runProgram } from "../../../support/run_program.ts";

/** Separate programs. shellcheck finds the parts of `machines` itself. */
const programs = [
  "machines",
  "lib/run-machine",
  "lib/with-pid-file",
  "base-files/usr/local/sbin/machine-start",
  "base-files/usr/local/lib/machine/runc",
];

Deno.test("shellcheck accepts the provider's programs", async () => {
  const command = ["shellcheck", "--color=never", "--check-sourced", ...programs];
  const { code, stdout, stderr } = await runProgram(command, { cwd: provider });
  assert.equal(stdout + stderr, "");
  assert.equal(code, 0);
});
