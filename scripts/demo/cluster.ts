import { existsSync } from "node:fs";
import { parse } from "jsonc-parser";
import { stringify } from "yaml";
import type { DemoOptions } from "./demo_options.ts";
import { type DemoState, directory, inDemo, isPrebuilt } from "./demo_state.ts";
import { hakubeCommand } from "../hakube_command.ts";
import { repositoryRoot } from "../repository_files.ts";
import type { Progress } from "./progress.ts";
import { ProgramError, runForOutput, runOnTerminal, runProgram } from "./run_program.ts";
import { mirrorVersion } from "./source_facts.ts";
import { adviceNotice } from "./texts.ts";
import { writeWrappers } from "./wrappers.ts";

type Report = (detail: string) => void;

/** Does what the README describes for your own machines, stage by stage. @throws ProgramError */
export async function createCluster(
  progress: Progress,
  state: DemoState,
  options: DemoOptions,
): Promise<void> {
  await writeWrappers(state);
  await progress.stage("hakube", downloadLibraries);
  await progress.stage("machines", (report) => startMachines(state, options, report));
  await progress.stage("definition", () => writeDefinition(state));
  await progress.stage("render", async (report) => {
    await hakube(["render"], report);
    return "wrote certificates, keys and scripts: demo/assets";
  });
  await progress.stage("preflight", async (report) => {
    await hakube(["preflight"], report);
    return "all checks passed";
  });
  await install(progress);
  await progress.stage("kubeconfig", async (report) => {
    await hakube(["kubeconfig", "--output", "kubeconfig", "--force"], report);
    await copyKubectl(state);
    return "wrote demo/kubeconfig, valid for one day";
  });
  await progress.stage("verify", (report) => verify(options, report));
}

/** Downloads hakube's libraries first, because the network in which it will run may have no internet access. */
async function downloadLibraries(): Promise<string> {
  const [program, ...rest] = hakubeCommand();
  const main = rest.at(-1);
  if (main !== undefined) {
    await runProgram({
      words: [program, "cache", "--quiet", "--config", `${repositoryRoot}deno.json`, main],
    });
  }
  const version = JSON.parse(await runForOutput([...hakubeCommand(), "version", "--json"]));
  return `version ${version.hakube}`;
}

async function startMachines(
  { machines, env }: DemoState,
  options: DemoOptions,
  report: Report,
): Promise<string> {
  const numbers = ["--masters", `${options.masters}`, "--workers", `${options.workers}`];
  await runProgram({ words: [machines, "up", ...numbers], env }, report);
  const keys = await runForOutput([machines, "hostkeys"], env);
  return `${keys.trim().split("\n").length} started, and a load balancer for kubectl`;
}

async function writeDefinition(state: DemoState): Promise<string> {
  const { source, machines, env } = state;
  // The cluster of a demo that an earlier release has started follows this file.
  if (existsSync(inDemo("cluster.json"))) return "kept demo/cluster.json";
  let text: string;
  if (source === "public") {
    text = await runForOutput([machines, "definition"], env);
  } else {
    const mirrors = inDemo("mirrors.json");
    await Deno.writeTextFile(mirrors, await runForOutput([machines, "mirrors"], env));
    text = await runForOutput([machines, "definition", "--mirrors", mirrors], env);
  }
  const version = isPrebuilt(state) ? await mirrorVersion(state) : undefined;
  await Deno.writeTextFile(inDemo("cluster.yaml"), demoDefinition(text, version), { mode: 0o600 });
  await runProgram({ words: [...hakubeCommand(), "validate"], cwd: directory });
  return "wrote demo/cluster.yaml";
}

/**
 * Turns the JSON with comments that `machines` prints into what users get by default: YAML, and a load balancer on
 * each node. The load balancer of the machines only serves kubectl, so that it keeps working while a master is off.
 */
export function demoDefinition(printed: string, kubernetesVersion?: string): string {
  const { masterLoadBalancerAddress, clusterName, ...others } = parse(printed);
  const host = new URL(`https://${masterLoadBalancerAddress}`).hostname;
  return stringify({ clusterName, kubernetesVersion, masterFQDNs: [host], ...others }, {
    lineWidth: 0,
  });
}

/** hakube shows its own progress: a live view on a terminal, otherwise one line per step. */
async function install(progress: Progress): Promise<void> {
  const words = [inDemo("hakube"), "install", "--yes"];
  await progress.stageOnTerminal("install", async () => {
    const isNew = !existsSync(inDemo("assets/cluster.json"));
    await runOnTerminal({ words, cwd: directory });
    if (isNew) progress.printLines(["", adviceNotice]);
    return "all nodes are installed";
  });
}

async function verify({ masters }: DemoOptions, report: Report): Promise<string> {
  try {
    await hakube(["verify"], report);
    return "all checks passed; it is highly available";
  } catch (error) {
    const isExpected = error instanceof ProgramError && masters < 3 &&
      hasPassedWithoutRedundancy(error.lines);
    if (!isExpected) throw error;
    return "all checks passed; not highly available";
  }
}

/** `hakube verify` also fails if the cluster works but has fewer than three masters. @param lines its output */
export function hasPassedWithoutRedundancy(lines: readonly string[]): boolean {
  return lines.some((line) => line.endsWith(": passed, but not highly available"));
}

/** Copies kubectl from a master, because this machine may have none or another version. */
async function copyKubectl({ machines, env }: DemoState): Promise<void> {
  await Deno.mkdir(inDemo("bin"), { recursive: true });
  const file = await Deno.open(inDemo("bin/kubectl.new"), {
    write: true,
    create: true,
    truncate: true,
    mode: 0o755,
  });
  const child = new Deno.Command(machines, {
    args: ["exec", "m0", "cat", "/usr/bin/kubectl"],
    env,
    stdout: "piped",
    stderr: "null",
  }).spawn();
  await child.stdout.pipeTo(file.writable);
  if (!(await child.status).success) throw new Error("cannot copy kubectl from m0");
  await Deno.rename(inDemo("bin/kubectl.new"), inDemo("bin/kubectl"));
}

async function hakube(args: readonly string[], report: Report): Promise<void> {
  await runProgram({ words: [inDemo("hakube"), ...args], cwd: directory }, report);
}

/** Returns the output of `kubectl get nodes`. */
export async function listNodes(): Promise<string> {
  return await runForOutput([inDemo("kubectl"), "get", "nodes"]);
}
