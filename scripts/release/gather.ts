import { join } from "node:path";
import { hakubeVersion } from "../../src/version.ts";
import { releasedName, targets } from "../compile/targets.ts";
import { repositoryRoot } from "../repository_files.ts";
import { printLine } from "../print_line.ts";
import { checksums } from "./checksums.ts";
import { sourceSbom } from "./sbom.ts";

const dist = join(repositoryRoot, "dist");

/**
 * Adds the other files of a release to the binaries in `dist/`: the bill of materials, the install script and SHA256SUMS.
 * @param partial accept missing binaries if there is at least one, to try out a release
 * @throws Error if a binary is missing
 */
export async function gather({ partial }: { partial: boolean }): Promise<void> {
  const all = targets.map((target) => releasedName(hakubeVersion, target));
  await Deno.mkdir(dist, { recursive: true });
  const existing = new Set((await Array.fromAsync(Deno.readDir(dist))).map(({ name }) => name));
  const missing = all.filter((name) => !existing.has(name));
  for (const name of missing) printLine(`dist/${name} is missing`);
  if (missing.length === all.length) {
    throw new Error("dist/ has no binary of this version; run: deno task compile --all");
  }
  if (missing.length > 0 && !partial) {
    throw new Error("compile all binaries first; run: deno task compile --all");
  }
  const sbom = `hakube-${hakubeVersion}.cdx.json`;
  const time = Deno.env.get("SOURCE_DATE_EPOCH");
  await Deno.writeTextFile(join(dist, sbom), await sourceSbom(time));
  const script = await Deno.readTextFile(join(repositoryRoot, "scripts/install.sh"));
  const repository = Deno.env.get("GITHUB_REPOSITORY");
  if (repository === undefined) {
    printLine("GITHUB_REPOSITORY is not set, so dist/install.sh has no address to download from");
  }
  await Deno.writeTextFile(
    join(dist, "install.sh"),
    forRepository(script, repository),
    { mode: 0o755 },
  );
  const names = [...all.filter((name) => existing.has(name)), sbom, "install.sh"];
  await Deno.writeTextFile(join(dist, "SHA256SUMS"), await checksums(dist, names));
  printLine(`dist/SHA256SUMS: ${names.join(", ")}`);
}

/**
 * Lets the install script download from where it is published.
 * @param repository `OWNER/NAME` on GitHub; without one, the script keeps having no address
 * @throws Error if the repository has no valid name, or the script has no place for the address
 */
export function forRepository(script: string, repository: string | undefined): string {
  if (repository === undefined) return script;
  if (!/^[\w.-]+\/[\w.-]+$/.test(repository)) throw new Error(`not a repository: ${repository}`);
  const place = /^default_releases=$/m;
  if (!place.test(script)) {
    throw new Error("install.sh has no line with an empty default_releases=");
  }
  return script.replace(place, `default_releases=https://github.com/${repository}/releases`);
}
