import { join } from "node:path";
import { hakubeVersion } from "../../src/version.ts";
import { repositoryRoot } from "../repository_files.ts";
import { printLine } from "../print_line.ts";
import { changelogSections, withAbsoluteLinks } from "./changelog.ts";
import { gather } from "./gather.ts";
import { versionProblems } from "./version_problems.ts";

/**
 * Prepares a release. The release workflow calls these commands:
 *
 *     release check [TAG]          check that the tag, the program, deno.json, package.json and the changelog agree,
 *                                  and that this version has passed all tests in the lab
 *     release notes [URL]          print the release notes; relative links will start with URL
 *     release gather [--partial]   add the bill of materials, the install script and SHA256SUMS to the binaries
 */

async function readText(path: string): Promise<string> {
  return await Deno.readTextFile(join(repositoryRoot, path));
}

async function check(tag: string | undefined): Promise<void> {
  const problems = versionProblems({
    tag,
    program: hakubeVersion,
    config: JSON.parse(await readText("deno.json")).version,
    npm: JSON.parse(await readText("package.json")).version,
    changelog: await readText("CHANGELOG.md"),
  });
  problems.forEach(printLine);
  if (problems.length > 0) Deno.exitCode = 1;
  else printLine(`version: ${hakubeVersion}`);
  // Without a tag, this is a commit between two releases, which needs no results.
  if (!await hasPassedInLab() && tag !== undefined) Deno.exitCode = 1;
}

async function hasPassedInLab(): Promise<boolean> {
  const args = ["task", "--quiet", "lab", "check"];
  return (await new Deno.Command(Deno.execPath(), { args, cwd: repositoryRoot }).spawn().status)
    .success;
}

/** Prints the notes of this version, or the unreleased changes. */
async function notes(source: string | undefined): Promise<void> {
  const sections = changelogSections(await readText("CHANGELOG.md"));
  const section = sections.find(({ version }) => version === hakubeVersion) ??
    sections.find(({ version }) => version === "Unreleased");
  if (section === undefined) throw new Error(`CHANGELOG.md has no section for ${hakubeVersion}`);
  const text = source === undefined ? section.notes : withAbsoluteLinks(section.notes, source);
  await new Blob([`${text}\n`]).stream().pipeTo(Deno.stdout.writable);
}

if (import.meta.main) {
  const [command, argument] = Deno.args;
  if (command === "check") await check(argument);
  else if (command === "notes") await notes(argument);
  else if (command === "gather") await gather({ partial: argument === "--partial" });
  else {
    printLine("usage: deno task release check [TAG] | notes [URL] | gather [--partial]");
    Deno.exitCode = 2;
  }
}
