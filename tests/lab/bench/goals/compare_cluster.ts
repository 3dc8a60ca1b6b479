import { hakubeCommand } from "../../../../scripts/hakube_command.ts";
import { until } from "../../../support/until.ts";
import { Administrator } from "../../cluster/administrator.ts";
import { inNetwork, machines } from "../../cluster/lab.ts";
import { ReleasedHakube } from "../../scenarios/operations/released_hakube.ts";
import { installBenchCluster } from "../bench_cluster.ts";
import { type Goal, ratioGoal } from "../bench_goals.ts";
import { installWithHakube, installWithScript, measureInstallation } from "../installations.ts";
import { DistantLink } from "../link/distant_link.ts";
import { Comparison, plainSshOptions } from "./comparison.ts";

const commit = "1ec70985";
const [installation, script] = ["installation", "installation, plain script"];
const [again, oldAgain] = ["install again", `install again, ${commit}`];
const distances = ["", ", 100 ms away"];

/** Installs three masters and two workers in turn with the plain script, and measures commands that have nothing to do. */
export async function compareCluster(comparison: Comparison): Promise<Goal[]> {
  const installers = [[script, installWithScript], [installation, installWithHakube]] as const;
  for (let run = 1; run <= comparison.runs; run++) {
    for (const [name, install] of installers) {
      await using admin = await Administrator.withFreshMachines();
      const { all, processor } = await measureInstallation(admin, [name, install]);
      await comparison.add(name, { wall: all, cpu: processor, megabytes: NaN });
      if (name !== installation || run < comparison.runs) continue;
      await installAgain(comparison, again, hakubeCommand(), admin);
      for (const distance of distances) await readCluster(comparison, distance, admin);
    }
  }
  // A release refuses a cluster that a newer hakube has changed, so it gets one of its own.
  await using release = await ReleasedHakube.fromCommit(commit);
  const old = await release.compile();
  await using admin = await Administrator.withFreshMachines();
  await installBenchCluster(admin, old);
  await installAgain(comparison, oldAgain, old, admin);
  return [
    ratioGoal(`install again, processor seconds / ${commit}`, again, oldAgain, 0.5, "cpu"),
    ...distances.map((far) => ratioGoal(`status${far} / ssh`, `status${far}`, `ssh${far}`, 1.5)),
  ];
}

async function installAgain(
  comparison: Comparison,
  name: string,
  program: readonly string[],
  { directory: cwd }: Administrator,
): Promise<void> {
  await until(120, "a healthy cluster", async () => {
    const { code, stdout } = await inNetwork([...program, "status"], { cwd });
    return code === 0 ? undefined : stdout;
  });
  for (let run = 0; run < comparison.runs; run++) {
    await comparison.take(name, [...program, "install", "--yes"], cwd);
  }
}

async function readCluster(
  comparison: Comparison,
  distance: string,
  { directory }: Administrator,
): Promise<void> {
  await using _link = distance === "" ? undefined : await DistantLink.start();
  const ssh = `ssh ${plainSshOptions.join(" ")} ubuntu@{} sudo true`;
  const addresses = Object.values(machines).join(" ");
  const commands = {
    "ssh": ["sh", "-c", `printf '%s\\n' ${addresses} | xargs --max-procs=0 -I{} ${ssh}`],
    "status": [...hakubeCommand(), "status"],
    "apply": [...hakubeCommand(), "apply"],
    "etcd snapshot": [...hakubeCommand(), "etcd", "snapshot"],
  };
  for (let run = 0; run < comparison.runs; run++) {
    for (const [name, command] of Object.entries(commands)) {
      await comparison.take(name + distance, command, directory);
    }
  }
}
