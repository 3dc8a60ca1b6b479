/** A task with parts or suites starts each as a program of its own, with the permissions that this one needs. */

/** The start of a command line that runs a program of this repository. @param permissions a set in `deno.json` */
export function denoRun(permissions: string, ...words: readonly string[]): string[] {
  return [Deno.execPath(), "run", "--quiet", `-P=${permissions}`, ...words];
}

/**
 * Runs a program with the input and output of this process, and waits for it. The program also gets the signals that
 * would end this process, so it can clean up, and never continues alone.
 * @returns its exit code; for a signal, what a shell would report
 */
export async function handOver(
  [program = "", ...args]: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Promise<number> {
  const child = new Deno.Command(program, { args, env }).spawn();
  const listeners = (["SIGINT", "SIGTERM"] as const).map((signal) =>
    [signal, () => child.kill(signal)] as const
  );
  for (const [signal, listener] of listeners) Deno.addSignalListener(signal, listener);
  const { code } = await child.status;
  for (const [signal, listener] of listeners) Deno.removeSignalListener(signal, listener);
  return code;
}
