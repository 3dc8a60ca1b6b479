import type { BuildNeed } from "./choose_way.ts";
import type { DemoState } from "./demo_state.ts";
import { ProgramError, runForOutput } from "./run_program.ts";

/** The servers from which nodes download packages, images, etcd and flannel's manifest by default. */
const publicServers = [
  "https://pkgs.k8s.io/",
  "https://download.docker.com/linux/",
  "https://registry.k8s.io/v2/",
  "https://github.com/",
];

/** Finds the public package servers that do not answer. */
export async function findUnreachableHosts(): Promise<string[]> {
  const reachable = await Promise.all(publicServers.map(isReachable));
  return publicServers.filter((_, index) => !reachable[index]).map((url) => new URL(url).host);
}

/** Every answer counts, even "404 Not Found". */
async function isReachable(url: string): Promise<boolean> {
  try {
    const answer = await fetch(url, {
      method: "HEAD",
      redirect: "manual",
      signal: AbortSignal.timeout(8000),
    });
    await answer.body?.cancel();
    return true;
  } catch {
    return false;
  }
}

/** Asks the lab which parts of the mirror are missing. @param lab the path of its program */
export async function readBuildNeed(
  lab: string,
  env: Readonly<Record<string, string>>,
): Promise<BuildNeed> {
  try {
    const missing = (await runForOutput([lab, "build", "--demo", "--check"], env)).trim();
    return missing === "nothing" || missing === "mirror" ? missing : "programs";
  } catch (error) {
    if (!(error instanceof ProgramError)) throw error;
    return { cannot: (error.lines.at(-1) ?? "").replace(/^lab: /, "") };
  }
}

/** Asks the lab which version of Kubernetes its mirror serves. */
export async function mirrorVersion(
  { machines, env }: Pick<DemoState, "machines" | "env">,
): Promise<string> {
  return JSON.parse(await runForOutput([machines, "versions"], env)).kubernetesVersion;
}
