/** What a shell reports for a program that one of these signals has ended. */
const exitCodes = { SIGINT: 130, SIGTERM: 143 } as const;

/**
 * Makes Ctrl-C and `kill` also end the programs that this process has started. Tests start them with `timeout`, which
 * gives each its own process group. So the terminal's signal misses them, and a hakube would keep changing the lab.
 */
export function endProgramsOnInterruption(): void {
  for (const signal of ["SIGINT", "SIGTERM"] as const) {
    Deno.addSignalListener(signal, () => {
      // Nothing here is asynchronous, because the test would notice its dead program and record a failure.
      endChildren();
      Deno.exit(exitCodes[signal]);
    });
  }
}

/** The list includes the shell itself. It ignores the signal, so that it reaches the end of the list. */
function endChildren(): void {
  const script = `trap '' TERM; kill $(cat /proc/${Deno.pid}/task/*/children)`;
  new Deno.Command("sh", { args: ["-c", script] }).outputSync();
}
