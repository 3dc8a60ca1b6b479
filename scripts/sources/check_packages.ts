import { type ListedPackage, readAptIndex, readRpmIndex } from "./package_index.ts";
import { reason, type Server } from "./server.ts";
import type { PackagesCheck } from "./source_checks.ts";

const byVersion = new Intl.Collator("en", { numeric: true }).compare;

/** Checks that a repository lists the versions, and has their files. @returns the problems @throws SourceError */
export async function checkPackages(check: PackagesCheck, server: Server): Promise<string[]> {
  const { kind, url, suite, architecture, packages } = check;
  const index = await (kind === "apt" ? readAptIndex : readRpmIndex)(check, server);
  const place = suite === undefined ? url : `${url} ${suite}`;
  const problems: string[] = [];
  for (const { name, version } of packages) {
    const listed = index
      .filter((one) => one.name === name && one.architecture === architecture)
      .toSorted((one, other) => byVersion(one.version, other.version));
    // Nodes install the highest revision.
    const found = listed.findLast((one) => one.version.startsWith(version.replace(/\*$/, "")));
    if (found === undefined) {
      problems.push(`${place}: no ${name} ${version} for ${architecture}; ${newest(listed)}`);
    } else {
      await server.probe(`${url}/${found.path}`).catch((error) => problems.push(reason(error)));
    }
  }
  return problems;
}

function newest(listed: readonly ListedPackage[]): string {
  const versions = [...new Set(listed.map(({ version }) => version.split("-")[0]))].slice(-5);
  return versions.length === 0 ? "it has no version" : `its newest: ${versions.join(", ")}`;
}
