import { cleanLine } from "../../src/safe_text.ts";
import { repositoryRoot } from "../repository_files.ts";
import { confirm } from "./ask.ts";
import { type BuildNeed, chooseSource } from "./choose_way.ts";
import type { DemoOptions } from "./demo_options.ts";
import {
  type DemoState,
  isPrebuilt,
  labProgram,
  prebuiltState,
  readState,
  stateFor,
} from "./demo_state.ts";
import type { Progress } from "./progress.ts";
import { ProgramError, runForOutput, runOnTerminal, runProgram } from "./run_program.ts";
import { findUnreachableHosts, mirrorVersion, readBuildNeed } from "./source_facts.ts";
import { buildNotice, mirrorReason } from "./texts.ts";

/** The machines of a demo, and what must be built before they can start. */
export interface DemoPlan {
  readonly state: DemoState;
  readonly build: BuildNeed;
}

/** The demo cannot create a cluster on this machine. */
export class NotPossibleError extends Error {
  override readonly name = "NotPossibleError";
  /** @param help what the user can do about the problems */
  constructor(readonly problems: readonly string[], readonly help: string) {
    super("the demo cannot create a cluster on this machine");
  }
}

/**
 * Chooses where the packages come from.
 * @returns the state to save, and what must be built first
 * @throws NotPossibleError if there is no source of packages
 */
export async function chooseState(
  progress: Progress,
  { fromSource, prebuilt, onlyPublic }: DemoOptions,
): Promise<DemoPlan> {
  const mirror = fromSource ? stateFor("mirror") : prebuiltState();
  const wantsMirror = fromSource || prebuilt;
  let unreachable: readonly string[] = [];
  let build: BuildNeed | undefined;
  await progress.stage("sources", async (report) => {
    if (!wantsMirror) {
      report("checking the public package servers");
      unreachable = await findUnreachableHosts();
    }
    if (onlyPublic && unreachable.length > 0) {
      const help = "Without --public, the demo builds a local mirror.";
      throw new NotPossibleError([`cannot reach ${unreachable.join(", ")}`], help);
    }
    if (wantsMirror || unreachable.length > 0) {
      report("checking if a local mirror can be built");
      build = await readBuildNeed(labProgram, mirror.env);
    }
    const choice = chooseSource(unreachable, build);
    if (choice === "public") return "public package servers";
    if (choice === "mirror") return "chose a local mirror";
    throw new NotPossibleError(
      choice.problems,
      "The demo needs the public package servers, or Go and a Go module proxy.",
    );
  });
  if (build === undefined) return { state: stateFor("public"), build: "nothing" };
  progress.printLines(mirrorReason(unreachable));
  return { state: mirror, build };
}

/** Returns what must be built for an existing demo. An earlier build may have been interrupted. */
export async function remainingBuild({ source, env }: DemoState): Promise<BuildNeed> {
  return source === "public" ? "nothing" : await readBuildNeed(labProgram, env);
}

/** Installs missing packages on this machine, if the user agrees. @throws NotConfirmedError, ProgramError */
export async function installPackages(
  progress: Progress,
  { source }: DemoState,
  assumeYes: boolean,
): Promise<void> {
  const scope = source === "public" ? "machines" : "demo";
  const packages = (await runForOutput([labProgram, "packages", scope])).trim().split(/\s+/);
  if (packages[0] === "") return;
  progress.print(`\n  The demo needs these packages: ${packages.join(" ")}`);
  await confirm("Install them with apt-get?", assumeYes);
  await progress.stage("packages", async (report) => {
    const words = [`${repositoryRoot}scripts/install_packages.sh`, ...packages] as const;
    await runProgram({ words }, report);
    return `${packages.length} installed`;
  });
}

/** Explains what must be built, and asks if programs must be compiled. @throws NotConfirmedError */
export async function confirmBuild(
  progress: Progress,
  { state, build }: DemoPlan,
  assumeYes: boolean,
): Promise<void> {
  progress.printLines(buildNotice(build, isPrebuilt(state)));
  if (build === "programs") await confirm("Build the mirror?", assumeYes);
}

/**
 * Downloads the programs of a prebuilt mirror.
 * @returns the same plan; or one that compiles everything, if the download fails and the user has not insisted on it
 * @throws ProgramError, NotConfirmedError
 */
export async function downloadOrCompile(
  progress: Progress,
  plan: DemoPlan,
  options: DemoOptions,
): Promise<DemoPlan> {
  const { machines, env } = plan.state;
  if (!isPrebuilt(plan.state) || plan.build === "nothing") return plan;
  try {
    await progress.stage("download", async (report) => {
      await runProgram({ words: [machines, "build", "--demo", "--download"], env }, report);
      return `Kubernetes ${await mirrorVersion(plan.state)} from conda-forge`;
    });
    return plan;
  } catch (error) {
    // Machines that exist may have this version already.
    const mayChange = !options.prebuilt && await readState() === undefined;
    if (!(error instanceof ProgramError) || !mayChange) throw error;
    progress.printLines(["", `  ${cleanLine(error.lines.at(-1) ?? "")}`, ""]);
  }
  const state = stateFor("mirror");
  const fromSource = { state, build: await remainingBuild(state) };
  await confirmBuild(progress, fromSource, options.yes);
  return fromSource;
}

/** Builds the local mirror if necessary, and starts it. @throws ProgramError */
export async function startMirror(
  progress: Progress,
  { machines, env }: DemoState,
  build: BuildNeed,
): Promise<void> {
  const words = [machines, "build", "--demo"];
  // The build prints a line for each program, with its number and time.
  if (build === "programs") {
    await progress.stageOnTerminal("build", async () => {
      await runOnTerminal({ words, env });
      return "all programs are built";
    });
  }
  await progress.stage("mirror", async (report) => {
    if (build === "mirror") await runProgram({ words, env }, report);
    await runProgram({ words: [machines, "serve"], env }, report);
    return `running, with Kubernetes ${await mirrorVersion({ machines, env })}`;
  });
}
