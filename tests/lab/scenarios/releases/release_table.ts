import { fileURLToPath } from "node:url";
import { releases } from "../../../../src/catalog/kubernetes.ts";
import { findRelease } from "../../../../src/plan/release_catalog.ts";
import { sourceVersion } from "../../../support/lab_versions.ts";
import { resultsPage, writeSection } from "../../runner/page_sections.ts";
import { outputOf } from "../../../support/run_program.ts";
import { releaseSteps } from "./release_steps.ts";
import { releaseTrials, type Versions } from "./release_trials.ts";

/** The last run with one release. */
export interface ReleaseResult {
  readonly from: Versions;
  readonly to: Versions;
  /** Names of steps. The first one that is missing has failed. */
  readonly passed: readonly string[];
}

/** Results by minor release. */
export type ReleaseResults = Readonly<Record<string, ReleaseResult>>;

const recordFile = new URL("release_record.json", import.meta.url);

export async function readResults(): Promise<ReleaseResults> {
  return JSON.parse(await Deno.readTextFile(recordFile));
}

/** Replaces the results of these releases, in the record and in the docs. */
export async function writeResults(added: ReleaseResults): Promise<void> {
  const all = { ...await readResults(), ...added };
  await Deno.writeTextFile(recordFile, `${JSON.stringify(all, null, 2)}\n`);
  await outputOf([Deno.execPath(), "fmt", "--quiet", fileURLToPath(recordFile)]);
  await writeSection(resultsPage, "releases", releaseTable(all));
}

/** One row per supported release, newest first. */
export function releaseTable(results: ReleaseResults): string {
  const header = ["Kubernetes", "etcd", "masters", ...Object.keys(releaseSteps)];
  const rows = releases.toReversed().map(({ minor }) => {
    const result = results[minor];
    return result === undefined ? [minor, ...header.slice(1).fill("not run")] : row(minor, result);
  });
  return [header, header.map(() => "---"), ...rows].map((cells) => `| ${cells.join(" | ")} |\n`)
    .join("");
}

function row(minor: string, { from, to, passed }: ReleaseResult): string[] {
  const masters = releaseTrials.find(({ id }) => id === minor)?.machines
    .filter((name) => name.startsWith("m"));
  const target = [
    ...(to.kubernetesVersion === from.kubernetesVersion
      ? []
      : [sourceVersion(to.kubernetesVersion)]),
    ...(etcdOf(to) === etcdOf(from) ? [] : [`etcd ${etcdOf(to)}`]),
  ].join(" and ");
  const cells = Object.keys(releaseSteps).map((name, index) => {
    if (!passed.includes(name)) return index === passed.length ? "**failed**" : "not run";
    return name === "upgrade" ? `passed, to ${target}` : "passed";
  });
  return [sourceVersion(from.kubernetesVersion), etcdOf(from), `${masters?.length}`, ...cells];
}

function etcdOf({ kubernetesVersion, etcdVersion }: Versions): string {
  return etcdVersion ?? findRelease(kubernetesVersion)?.etcd ?? "";
}
