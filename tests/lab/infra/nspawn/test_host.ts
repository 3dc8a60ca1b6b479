import assert from "node:assert/strict";
import { once } from "node:events";
import { spawn } from "node:child_process";
import { fileURLToPath } from "node:url";
import { type HostState, hostState } from "./host_state.ts";
import { outputOf, type ProgramResult, runProgram } from "../../../support/run_program.ts";

/** The program under test. */
export const program = fileURLToPath(
  new URL("../../../../infra-providers/nspawn/machines", import.meta.url),
);

/** The directory of the base system, which is created once for all tests. This is the provider's default. */
const baseDirectory = Deno.env.get("HAKUBE_MACHINES_DIR") ??
  `${Deno.env.get("HOME")}/.cache/hakube-machines`;

/** The first three numbers of the machines' network. It exists only in the tests' namespaces. */
export const net = "10.89.7";

/**
 * A private host for machines: it has separate processes, mounts, network and /run, which are removed with it. It
 * shares cgroups and most kernel settings with the real host.
 */
export class TestHost implements AsyncDisposable {
  /** The start of a command line that runs on this host. */
  readonly enter: readonly string[];
  readonly directory: string;
  readonly #end: () => Promise<void>;

  private constructor(enter: readonly string[], directory: string, end: () => Promise<void>) {
    this.enter = enter;
    this.directory = directory;
    this.#end = end;
  }

  static async make(): Promise<TestHost> {
    await outputOf([program, "base"], { env: { HAKUBE_MACHINES_DIR: baseDirectory } });
    const directory = await Deno.makeTempDir({ prefix: "hakube-machines-" });
    await Deno.symlink(`${baseDirectory}/base`, `${directory}/base`);
    await Deno.copyFile(`${baseDirectory}/base.recipe`, `${directory}/base.recipe`);
    const script = "mount -t tmpfs tmpfs /run && mkdir /run/lock && ip link set lo up && " +
      // Do not use `exec`: this shell adopts orphaned processes, and reaps them.
      "echo ready && sleep infinity; :";
    const separate = ["--mount", "--net", "--pid", "--fork", "--mount-proc", "--kill-child"];
    const holder = spawn("unshare", [...separate, "bash", "-c", script], {
      stdio: ["ignore", "pipe", "inherit"],
    });
    await once(holder.stdout, "data");
    const children = await outputOf(["cat", `/proc/${holder.pid}/task/${holder.pid}/children`]);
    const enter = ["nsenter", "--target", children.trim(), "--mount", "--net", "--pid", "--"];
    return new TestHost(enter, directory, async () => {
      const exited = once(holder, "exit");
      holder.kill("SIGKILL");
      await exited;
      await Deno.remove(directory, { recursive: true });
    });
  }

  /** Runs `machines`. @param settings additional environment variables */
  async machines(
    args: readonly string[],
    settings: Readonly<Record<string, string>> = {},
  ): Promise<ProgramResult> {
    const env = {
      HAKUBE_MACHINES_DIR: this.directory,
      HAKUBE_MACHINES_NAME: "test",
      HAKUBE_MACHINES_NET: net,
      HAKUBE_MACHINES_UPLINK: "no",
      ...settings,
    };
    return await runProgram([...this.enter, program, ...args], { env });
  }

  /** Runs `machines`, which must succeed. @returns its standard output */
  async ran(...args: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await this.machines(args);
    if (code !== 0) throw new Error(`machines ${args.join(" ")}: ${code}\n${stderr}${stdout}`);
    return stdout;
  }

  /** Runs any program on this host. @returns its standard output */
  async run(...command: readonly string[]): Promise<string> {
    return await outputOf([...this.enter, ...command]);
  }

  async state(): Promise<HostState> {
    return await hostState(this.enter);
  }

  /** Stops the machines first, because their cgroups would remain. */
  async [Symbol.asyncDispose](): Promise<void> {
    try {
      await this.ran("down");
    } finally {
      await this.#end();
    }
  }
}

/** Waits until a condition is true. @throws AssertionError after the timeout */
export async function until(
  seconds: number,
  description: string,
  condition: () => Promise<boolean>,
): Promise<void> {
  const end = Date.now() + seconds * 1000;
  while (!await condition()) {
    assert.ok(Date.now() < end, `not within ${seconds} seconds: ${description}`);
  }
}
