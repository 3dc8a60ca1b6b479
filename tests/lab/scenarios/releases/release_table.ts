import { findRelease } from "../../../../src/spec/release_catalog.ts";
import { sourceVersion } from "../../../support/lab_versions.ts";
import type { LabResult } from "../../runner/lab_results.ts";
import { releaseSteps } from "./release_steps.ts";
import { type ReleaseTrial, releaseTrials, type Versions } from "./release_trials.ts";

/** One row per supported release, newest first. */
export function releaseTable(results: readonly LabResult[]): string {
  const header = ["Kubernetes", "etcd", "masters", ...Object.keys(releaseSteps)];
  const rows = releaseTrials.toReversed().map((trial) => {
    const result = results.findLast(({ id }) => id === trial.id);
    return result === undefined
      ? [trial.id, ...header.slice(1).fill("not run")]
      : row(trial, result);
  });
  return [header, header.map(() => "---"), ...rows].map((cells) => `| ${cells.join(" | ")} |\n`)
    .join("");
}

function row({ from, to, machines }: ReleaseTrial, { metrics }: LabResult): string[] {
  // Each step that passes records its time.
  const passed = Object.keys(metrics);
  const masters = machines.filter((name) => name.startsWith("m"));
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
  return [sourceVersion(from.kubernetesVersion), etcdOf(from), `${masters.length}`, ...cells];
}

function etcdOf({ kubernetesVersion, etcdVersion }: Versions): string {
  return etcdVersion ?? findRelease(kubernetesVersion)?.etcd ?? "";
}
