// @ts-types="@types/semver/functions/compare-build.d.ts"
import compareBuild from "semver/functions/compare-build.js";
// @ts-types="@types/semver/functions/parse.d.ts"
import parse from "semver/functions/parse.js";

/** Like Helm, hakube accepts a `v` at the start, and zeros as in 2026.01.5. */
const loosely = { loose: true } as const;

/** Sorts versions of a chart, and leaves out what is no version. */
export function newestFirst(versions: readonly string[]): string[] {
  return versions.filter((one) => parse(one, loosely)).sort((one, other) =>
    compareBuild(other, one, loosely)
  );
}

/** Whether a version is no pre-release, such as 2.0.0-rc.1. */
export function isStable(version: string): boolean {
  return !/^[^+]*-/.test(version);
}

/** The versions to which a chart can be updated. Pre-releases count only for those who use one. */
export function newerVersions(current: string, versions: readonly string[]): string[] {
  const all = newestFirst([current, ...versions]);
  return all.slice(0, Math.max(0, all.indexOf(current))).filter((one) =>
    isStable(one) || !isStable(current)
  );
}
