import { outputOf } from "../run_program.ts";

/**
 * Starts the real keepalived. Disposing the result stops it.
 *
 * @param enter runs a command in a network namespace
 */
export async function startKeepalived(
  enter: readonly string[],
  configuration: string,
): Promise<AsyncDisposable> {
  const directory = await Deno.makeTempDir();
  await Deno.writeTextFile(`${directory}/keepalived.conf`, configuration);
  const [command = "", ...args] = [
    ...enter,
    "keepalived",
    "--dont-fork",
    "--vrrp",
    `--use-file=${directory}/keepalived.conf`,
    `--pid=${directory}/pid`,
    `--vrrp_pid=${directory}/vrrp_pid`,
  ];
  const child = new Deno.Command(command, { args, stdout: "null", stderr: "null" }).spawn();
  const stop = async (): Promise<void> => {
    child.kill("SIGTERM");
    await child.status;
    await Deno.remove(directory, { recursive: true });
  };
  let stopped: Promise<void> | undefined;
  return { [Symbol.asyncDispose]: () => stopped ??= stop() };
}

/** Waits until keepalived has added the virtual IP. From then on, it sends a message every second. */
export async function waitForAddress(enter: readonly string[], address: string): Promise<void> {
  const script = `until ip -oneline address | grep --quiet ' ${address}/32 '; do sleep 0.2; done`;
  await outputOf([...enter, "timeout", "60", "bash", "-c", script]);
}
