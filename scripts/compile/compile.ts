import { join } from "node:path";
import { quoteForShell } from "../../src/quote_for_shell.ts";
import { hakubeVersion } from "../../src/version.ts";
import { repositoryRoot } from "../repository_files.ts";
import { printLine } from "../print_line.ts";
import { compileBinary } from "./compile_binary.ts";
import { describeBinary } from "./describe_binary.ts";
import { DenoError } from "./run_deno.ts";
import { stageProgram } from "./stage_program.ts";
import { releasedName, type Target, targets } from "./targets.ts";

/**
 * `deno task compile` builds dist/hakube for this machine. `deno task compile --all` builds one binary for each platform
 * of a release. To compile with another Deno than the one that runs this script, set DENO_COMPILE.
 */

const dist = join(repositoryRoot, "dist");
const runtimeArchive = `denort-${Deno.build.target}.zip`;

/** A binary to build. Without a target, it is for this machine. */
interface Job {
  readonly target: Target | undefined;
  readonly file: string;
}

function planJobs(all: boolean): Job[] {
  if (!all) return [{ target: undefined, file: "hakube" }];
  return targets.map((target) => ({
    // Without --target, Deno can use a local runtime (DENORT_BIN), so this works without a download.
    target: target.triple === Deno.build.target ? undefined : target,
    file: releasedName(hakubeVersion, target),
  }));
}

/** @returns whether the build succeeded */
async function build(job: Job, stage: string, program: readonly string[]): Promise<boolean> {
  const output = join(dist, job.file);
  const deno = Deno.env.get("DENO_COMPILE") ?? Deno.execPath();
  try {
    await compileBinary(stage, { deno, program, output, target: job.target });
  } catch (error) {
    if (!(error instanceof DenoError)) throw error;
    printLine(
      `dist/${job.file}: not built. Deno needs the runtime for that platform:`,
    );
    printLine(error.message.replace(/^/gm, "  "));
    if (job.target === undefined) printRemedies();
    return false;
  }
  printLine(`dist/${job.file}: ${await describeBinary(output)}`);
  return true;
}

/** Deno downloads the runtime from its own server, which many networks block. npm's registry has no such runtime. */
function printRemedies(): void {
  printLine(
    "If Deno cannot download its runtime, install hakube with npm. It needs only npm's registry:",
  );
  printLine(
    `  npm install --global --ignore-scripts --install-links ${quoteForShell(repositoryRoot)}`,
  );
  printLine("To compile anyway, download this file on another computer, and copy it here:");
  printLine(`  https://dl.deno.land/release/v${Deno.version.deno}/${runtimeArchive}`);
  printLine("Then run:");
  printLine(`  unzip -o ${runtimeArchive} -d dist`);
  printLine(`  DENORT_BIN="$PWD/dist/denort" npx --yes deno@${Deno.version.deno} task compile`);
}

if (import.meta.main) {
  await Deno.mkdir(dist, { recursive: true });
  const stage = await Deno.makeTempDir({ dir: dist, prefix: ".stage-" });
  try {
    const program = await stageProgram(stage, Deno.execPath());
    let succeeded = true;
    for (const job of planJobs(Deno.args.includes("--all"))) {
      succeeded = await build(job, stage, program) && succeeded;
    }
    if (!succeeded) Deno.exitCode = 1;
  } finally {
    await Deno.remove(stage, { recursive: true });
  }
}
