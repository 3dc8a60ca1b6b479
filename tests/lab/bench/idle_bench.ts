import { InstallSite } from "../../support/ssh/install_site.ts";
import { idleName } from "./bench_goals.ts";
import { idleCommands } from "./idle_commands.ts";
import { pretendInstalled } from "./idle_site.ts";
import { measure, type Measurement, Sampler, type Samples } from "./measure.ts";

/** Number of nodes, and of runs. */
const sizes = [[100, 3], [500, 1]] as const;

/** Not even a note: it may say that a worker was not reached, or that files were not compared. */
const withoutFindings = /: ready\n\nsite: healthy$/m;

/** Measures `status`, and `apply` without changes, on nodes that only look like a cluster. Needs root. */
export async function benchIdle(): Promise<Samples> {
  const all: (readonly [string, readonly Measurement[]])[] = [];
  for (const [nodes, runs] of sizes) all.push(...await measureIdle(nodes, runs));
  return new Map(all);
}

/** @throws Error if hakube finds a problem or a difference, because it may then skip some of its work */
export async function measureIdle(nodes: number, runs: number): Promise<Samples> {
  await using site = await InstallSite.make({ masters: 3, workers: nodes - 3 });
  await pretendInstalled(site);
  const { directory, environment, command: hakube } = site;
  const status = [...hakube, "status", "cluster.json"];
  const apply = [...hakube, "apply", "cluster.json"];
  await measure([...status, "--accept-new-host-keys"], directory, environment, withoutFindings);
  const sampler = new Sampler(directory, environment);
  for (let run = 0; run < runs; run++) {
    await sampler.take(idleName("status", nodes), status, withoutFindings);
    await sampler.take(idleName("apply", nodes), apply, idleCommands.apply);
  }
  return sampler.samples;
}
