import { Administrator, expectSuccess } from "../e2e/administrator.ts";
import { cache, labProgram, run } from "../e2e/lab.ts";
import { newerEtcd, olderReleases } from "../e2e/lab_versions.ts";
import { print, runChosen } from "../lab_runs/run_chosen.ts";
import { measureSeconds } from "../operations/running_cluster.ts";
import { releaseSteps } from "./release_steps.ts";
import { type ReleaseResult, writeResults } from "./release_table.ts";
import { type ReleaseTrial, releaseTrials } from "./release_trials.ts";

/**
 * `deno task test:releases [MINOR...] [--write]` installs, operates and upgrades each supported release of Kubernetes.
 * `--write` updates the table in `docs/kubernetes-versions.md`.
 */

const results: Record<string, ReleaseResult> = {};

await runChosen({
  task: "test:releases",
  noun: "release",
  all: releaseTrials,
  attempt: async (trial) => {
    await addToMirror(trial);
    const passed: string[] = [];
    results[trial.id] = { from: trial.from, to: trial.to, passed };
    await using admin = await Administrator.withFreshMachines(trial.machines);
    for (const [name, step] of Object.entries(releaseSteps)) {
      const seconds = await measureSeconds(() => step(admin, trial));
      passed.push(name);
      await print(`  ${name}: ${seconds.toFixed(0)} s`);
    }
  },
  write: () => writeResults(results),
});

/** Builds what the trial needs, unless the mirror has it. */
async function addToMirror({ from, to }: ReleaseTrial): Promise<void> {
  const older = [from, to].map(({ kubernetesVersion }) => kubernetesVersion)
    .filter((version) => olderReleases.includes(version));
  const paths = [
    `etcd/v${newerEtcd}`,
    ...older.map((version) =>
      `images/docker/registry/v2/repositories/kube-proxy/_manifests/tags/v${version}`
    ),
  ];
  if ((await run("ls", paths.map((path) => `${cache}/mirror/${path}`))).code === 0) return;
  // Other versions of etcd come with any older release.
  const wanted = older.length > 0 ? older : olderReleases.slice(0, 1);
  await print(`  building the mirror with ${wanted.join(" and ")}`);
  await expectSuccess(run(labProgram, ["build", ...wanted], { seconds: 3600 }));
}
