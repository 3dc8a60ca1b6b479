import { runProgram } from "../../support/run_program.ts";

/** Describes the machine and the versions of all programs. */
export async function describeMachine(): Promise<string> {
  const gigabytes = (Deno.systemMemoryInfo().total / 1e9).toFixed(0);
  const kernel = Deno.osRelease().split("-")[0];
  const [cpu, ssh, ansible] = await Promise.all([
    version(["env", "LC_ALL=C", "lscpu"], /(?<=^Model name: *)\S.*/m),
    version(["ssh", "-V"], /OpenSSH_[^\s,]+/),
    version(["ansible", "--version"], /core [\d.]+/),
  ]);
  return [
    `${navigator.hardwareConcurrency} cores (${cpu ?? Deno.build.arch})`,
    `${gigabytes} GB`,
    `Linux ${kernel}`,
    `Deno ${Deno.version.deno}`,
    ssh?.replace("_", " ") ?? "no OpenSSH",
    ansible === undefined ? "no Ansible" : `ansible-${ansible}`,
  ].join(", ");
}

/** Finds a version in a program's output. Returns undefined if the program is not installed. */
async function version(command: readonly string[], pattern: RegExp): Promise<string | undefined> {
  try {
    const { stdout, stderr } = await runProgram(command);
    return pattern.exec(stdout + stderr)?.[0];
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return undefined;
    throw error;
  }
}
