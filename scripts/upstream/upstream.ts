import { createTwoFilesPatch } from "diff";
import { newestKubernetes } from "../../src/catalog/kubernetes.ts";
import { defaultUrls } from "../../src/catalog/repositories.ts";
import { minorVersion } from "../../src/definition/version.ts";
import { unavailableCode } from "../audit/evaluate_audit.ts";
import { printLine } from "../print_line.ts";
import { repositoryFiles } from "../repository_files.ts";
import type { SourceFile } from "../source_file.ts";
import { type ManualVersion, manualVersions } from "./manual_versions.ts";
import {
  coreDNS,
  kubernetes,
  newestVersion,
  type NewValue,
  pause,
  type Pin,
  pins,
  readValue,
  updateFiles,
} from "./pins.ts";
import { moduleFile, moduleVersions, projectVersions, RegistryError } from "./registry.ts";

/** The tags of containerd's source do not say which packages exist, so this program suggests no version. */
const containerdAdvice =
  `containerd was not checked. Docker packages only one line of containerd, and stops when the next line appears.
A new default must first be listed in src/catalog/published_packages.ts. This command shows the packaged versions:
  curl -fsSL ${defaultUrls.containerdPackages}/debian/dists/trixie/stable/binary-amd64/Packages | grep containerd.io_`;

/** Prints a patch with all new versions to standard output, and the rest to standard error. @returns the exit code */
async function printReleases(): Promise<number> {
  const files = await repositoryFiles();
  const values = (await Promise.all(pins.map((pin) => newValues(files, pin)))).flat();
  for (const { path, place, value, source } of values) {
    printLine(`${path}: ${readValue(textOf(files, path), place)} → ${value} (${source})`);
  }
  const patches = updateFiles(files, values).map(({ path, text }) =>
    createTwoFilesPatch(`a/${path}`, `b/${path}`, textOf(files, path), text)
  );
  await new Blob(patches).stream().pipeTo(Deno.stdout.writable);
  if (values.length > 0) {
    printLine(
      "To change these values, run: deno run -P=tests scripts/upstream/upstream.ts | git apply",
    );
  }
  const steps = (await Promise.all([newMinorRelease(), ...manualVersions.map(manualStep)])).flat();
  for (const { text } of steps) printLine(`\n${text}`);
  printLine(`\n${containerdAdvice}\n`);
  if (values.length > 0 || steps.some(({ isNew }) => isNew)) return 1;
  if (steps.length > 0) return unavailableCode;
  printLine("All other versions are current.");
  return 0;
}

async function newValues(files: readonly SourceFile[], pin: Pin): Promise<NewValue[]> {
  const { module, path, place, anyMinor, file, others = [] } = pin;
  const version = readValue(textOf(files, path), place);
  const newest = newestVersion(version, await moduleVersions(module), anyMinor);
  if (newest === version) return [];
  const source = `${module} v${newest}`;
  const text = file === undefined ? "" : await moduleFile(module, newest, file);
  const found = others.map(async ({ place, find }) => ({ path, place, value: await find(text) }));
  return [{ path, place, value: newest }, ...await Promise.all(found)]
    .filter(({ place, value }) => value !== readValue(textOf(files, path), place))
    .map((value) => ({ ...value, source }));
}

function textOf(files: readonly SourceFile[], path: string): string {
  return files.find((file) => file.path === path)?.text ?? "";
}

/** What a person must do about a version. */
interface Step {
  readonly text: string;
  readonly isNew: boolean;
}

/** Describes a new version, with a command for a computer with internet access. */
async function manualStep(manual: ManualVersion): Promise<Step[]> {
  const { project, anyMinor, name, version, shows, command } = manual;
  try {
    const newest = newestVersion(version, await projectVersions(project), anyMinor);
    if (newest === version) return [];
    const text = `${name} ${newest} is available. This command shows ${shows}:`;
    return [{ text: `${text}\n  ${command(newest)}`, isNew: true }];
  } catch (error) {
    if (!(error instanceof RegistryError)) throw error;
    // Many networks reach a proxy for Go, but not GitHub.
    return [{ text: `${name} ${version} was not checked: ${error.message}`, isNew: false }];
  }
}

/** Describes the row of a new minor release of Kubernetes. */
async function newMinorRelease(): Promise<Step[]> {
  const { module, file } = kubernetes;
  const newest = newestVersion(newestKubernetes, await moduleVersions(module), true);
  const minor = minorVersion(newest);
  if (minor === minorVersion(newestKubernetes)) return [];
  const constants = await moduleFile(module, newest, file);
  const text =
    `Kubernetes ${minor} is available. Copy the last row in src/catalog/kubernetes.ts, and change:
    minor: "${minor}",
    newestPatch: "${newest}",
    pause: "${pause(constants)}",
    coreDNS: "${coreDNS(constants)}",
Look up the other values in the sources that the comment above the rows names.`;
  return [{ text, isNew: true }];
}

if (import.meta.main) {
  try {
    Deno.exit(await printReleases());
  } catch (error) {
    if (!(error instanceof RegistryError)) throw error;
    printLine(`error: ${error.message}`);
    Deno.exit(unavailableCode);
  }
}
