import assert from "node:assert/strict";
import { runProgram } from "../../tests/support/run_program.ts";

Deno.test("SIGTERM ends a command whose handler does not", async () => {
  const program = `import { onSignals } from "${new URL("process_signals.ts", import.meta.url)}";
    onSignals(["SIGTERM"], (signal) => console.log(signal), 0.1);
    setTimeout(() => {}, 600_000);
    Deno.kill(Deno.pid, "SIGTERM");`;
  const { code, stdout } = await runProgram([Deno.execPath(), "eval", program]);
  assert.deepEqual([code, stdout], [130, "SIGTERM\n"]);
});
