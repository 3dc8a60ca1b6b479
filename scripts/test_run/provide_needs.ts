import { printLine } from "../print_line.ts";
import { repositoryRoot } from "../repository_files.ts";
import { debianPackages } from "./select_tests.ts";
import { type Need, type NeedName, needs } from "./test_needs.ts";

/** Finds out which of these are missing on this machine. */
export async function findMissing(names: readonly NeedName[]): Promise<Set<NeedName>> {
  const missing = new Set<NeedName>();
  for (const name of names) {
    if (!await succeeds(needs[name].probe, "null")) missing.add(name);
  }
  return missing;
}

/**
 * Installs or builds what is missing, as far as possible. Failures appear in the output of the failed program.
 * @param lab directory of the lab
 */
export async function installMissing(missing: readonly NeedName[], lab: string): Promise<void> {
  const packages = debianPackages(missing);
  if (packages.length > 0 && await canInstall()) {
    printLine(`installing ${packages.join(" ")}; their services stay off`);
    await aptInstall(packages);
  }
  if (missing.some((name) => isLabProgram(needs[name])) && await canBuild(lab)) {
    printLine(
      "building Kubernetes and other programs; the first build takes about 15 minutes",
    );
    const tools = ["gcc", "libseccomp-dev", "pkg-config"];
    if (await canInstall()) await aptInstall(tools);
    await succeeds([`${lab}/lab`, "build", "--programs"], "inherit");
  }
}

function isLabProgram(need: Need): boolean {
  return need.labProgram === true;
}

async function canInstall(): Promise<boolean> {
  return Deno.uid() === 0 && await succeeds(["sh", "-c", "command -v apt-get"], "null");
}

async function canBuild(lab: string): Promise<boolean> {
  return await succeeds(
    ["sh", "-c", 'test -x "$1/lab" && command -v go', "-", lab],
    "null",
  );
}

async function aptInstall(packages: readonly string[]): Promise<void> {
  await succeeds([`${repositoryRoot}scripts/install_packages.sh`, ...packages], "inherit");
}

/** Runs a command. @returns whether it exists and succeeds */
async function succeeds(
  [program, ...args]: readonly [string, ...string[]],
  output: "null" | "inherit",
): Promise<boolean> {
  try {
    const command = new Deno.Command(program, {
      args,
      stdin: "null",
      stdout: output,
      stderr: output,
    });
    return (await command.spawn().status).success;
  } catch (error) {
    if (!(error instanceof Deno.errors.NotFound)) throw error;
    return false;
  }
}
