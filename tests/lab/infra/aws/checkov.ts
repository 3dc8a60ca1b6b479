import { join } from "node:path";
import { outputOf, runProgram } from "../../../support/run_program.ts";
import { cached } from "../../../support/tool_cache.ts";

/** The version of the security scanner. */
const checkovVersion = "3.4.20";

/** checkov's result for a directory. Findings are sorted, in the format `CHECK RESOURCE`. */
export interface ScanResult {
  readonly failed: readonly string[];
  readonly skipped: readonly string[];
  readonly passed: number;
  readonly unreadable: number;
}

interface Report {
  readonly summary: { readonly passed: number; readonly parsing_errors: number };
  readonly results: {
    readonly failed_checks: readonly Check[];
    readonly skipped_checks: readonly Check[];
  };
}

interface Check {
  readonly check_id: string;
  readonly resource: string;
}

/** Scans a directory with OpenTofu files. @throws Error if checkov creates no report */
export async function scan(directory: string): Promise<ScanResult> {
  const program = join(await checkov(), "bin", "python");
  const args = ["-m", "checkov.main", "--directory", directory, "--framework", "terraform"];
  // Do not contact the vendor's server.
  const quiet = ["--skip-download", "--compact", "--output", "json"];
  const { code, stdout, stderr } = await runProgram([program, ...args, ...quiet], {
    cwd: directory,
  });
  // Exit code 1 means that there are findings.
  if (code > 1) throw new Error(`checkov failed with exit code ${code}\n${stdout}\n${stderr}`);
  const { summary, results } = JSON.parse(stdout) as Report;
  return {
    failed: named(results.failed_checks),
    skipped: named(results.skipped_checks),
    passed: summary.passed,
    unreadable: summary.parsing_errors,
  };
}

function named(checks: readonly Check[]): string[] {
  return [...new Set(checks.map(({ check_id, resource }) => `${check_id} ${resource}`))].sort();
}

/** Returns the path of a Python environment with checkov. The first installation takes half a minute. */
async function checkov(): Promise<string> {
  return await cached(`checkov-${checkovVersion}`, async (cwd) => {
    await outputOf(["python3", "-m", "venv", "."], { cwd });
    const install = ["install", "--quiet", "--disable-pip-version-check"];
    await outputOf(["bin/pip", ...install, `checkov==${checkovVersion}`], { cwd });
  });
}
