import { printLine } from "../print_line.ts";
import { repositoryRoot } from "../repository_files.ts";
import type { SourceFile } from "../source_file.ts";
import { declaredNeeds, describeNeed } from "./test_needs.ts";

/**
 * Installs what these test files need, as far as this user can.
 * @returns what is still missing, by the path of each file that cannot run
 */
export async function provideNeeds(files: readonly SourceFile[]): Promise<Map<string, string[]>> {
  const absent = await findMissing(new Set(files.flatMap(({ text }) => declaredNeeds(text))));
  await installMissing([...absent], Deno.env.get("HAKUBE_LAB") ?? `${repositoryRoot}tests/lab`);
  const missing = await findMissing(absent);
  const skipped = new Map<string, string[]>();
  for (const { path, text } of files) {
    const lacking = declaredNeeds(text).filter((name) => missing.has(name));
    if (lacking.length > 0) skipped.set(path, lacking);
  }
  return skipped;
}

/** Finds out which of these are missing on this machine. */
async function findMissing(names: ReadonlySet<string>): Promise<Set<string>> {
  const missing = new Set<string>();
  for (const name of names) {
    if (!await succeeds(describeNeed(name).probe, "null")) missing.add(name);
  }
  return missing;
}

/**
 * Installs or builds what is missing, as far as possible. Failures appear in the output of the failed program.
 * @param lab directory of the lab
 */
async function installMissing(missing: readonly string[], lab: string): Promise<void> {
  const packages = [...new Set(missing.flatMap((name) => describeNeed(name).debianPackage ?? []))];
  if (packages.length > 0 && await canInstall()) {
    printLine(`installing ${packages.join(" ")}; their services stay off`);
    await aptInstall(packages);
  }
  if (missing.some((name) => describeNeed(name).labProgram) && await canBuild(lab)) {
    printLine(
      "building Kubernetes and other programs; the first build takes half an hour on two cores",
    );
    const tools = ["gcc", "libseccomp-dev", "pkg-config"];
    if (await canInstall()) await aptInstall(tools);
    await succeeds([`${lab}/lab`, "build", "--programs"], "inherit");
  }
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
