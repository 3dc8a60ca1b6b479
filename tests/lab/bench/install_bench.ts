import { InstallSite } from "../../support/ssh/install_site.ts";
import { print } from "../runner/print.ts";
import { runProgram } from "../../support/run_program.ts";
import { type installers, installName } from "./bench_goals.ts";
import { ansibleCommand, sshCommands } from "./install_baselines.ts";
import { Sampler, type Samples } from "./measure.ts";

/** Number of nodes, of runs, and of runs with Ansible, which takes minutes with many nodes. */
const sizes = [[10, 5, 3], [100, 5, 2], [500, 3, 1]] as const;

/**
 * Measures `install` on nodes that are already installed, and compares it with ssh and Ansible. All of them open up to
 * 50 connections at a time to the same sshd. Needs root.
 */
export async function benchInstall(): Promise<Samples> {
  const all = new Map<
    string,
    Samples extends ReadonlyMap<string, infer Measurements> ? Measurements : never
  >();
  for (const [nodes, runs, ansibleRuns] of sizes) {
    await print(`${nodes} nodes, ${runs} runs ...`);
    await using site = await InstallSite.make({ masters: 3, workers: nodes - 3 });
    for (const [name, measurements] of await compare(site, runs, ansibleRuns)) {
      all.set(name, measurements);
    }
  }
  return all;
}

/** Runs all tools in turn, because the speed of the machine may change over time. */
async function compare(site: InstallSite, runs: number, ansibleRuns: number): Promise<Samples> {
  const { nodes, directory, environment, command: hakube } = site;
  // The first run is not measured. It sets up the nodes and accepts their host keys.
  const first = [...hakube, "install", "--yes", "--accept-new-host-keys", "cluster.json"];
  await new Sampler(directory, environment).take("first", first);
  const commands: [typeof installers[number], readonly string[]][] = [
    ["hakube", [...hakube, "install", "--yes", "cluster.json"]],
    ...await sshCommands(site),
  ];
  const ansible = await hasAnsible() ? await ansibleCommand(site) : undefined;
  const sampler = new Sampler(directory, environment);
  for (let run = 0; run < runs; run++) {
    for (const [tool, command] of commands) {
      await sampler.take(installName(nodes.length, tool), command);
    }
    if (ansible !== undefined && run < ansibleRuns) {
      await sampler.take(installName(nodes.length, "Ansible"), ansible);
    }
  }
  return sampler.samples;
}

/** Returns true if Ansible is installed. */
export async function hasAnsible(): Promise<boolean> {
  try {
    return (await runProgram(["ansible", "--version"])).code === 0;
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return false;
    throw error;
  }
}
