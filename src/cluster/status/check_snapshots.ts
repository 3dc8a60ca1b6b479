import {
  type ObservedCluster,
  problem,
  type SnapshotStatus,
  type StatusFinding,
} from "./cluster_status.ts";

/** Masters that are down delay the next snapshot. */
const maxDelaySeconds = 2 * 3600;

/** Checks that the masters back up etcd as the definition says. */
export function checkSnapshots(observed: ObservedCluster): StatusFinding[] {
  const { reached, plan: { definition: { snapshots } } } = observed;
  if (snapshots === undefined || reached.length === 0) return [];
  const failures = reached.flatMap(({ node: { nodeName }, master: { snapshots: { error } } }) =>
    error === undefined
      ? []
      : [problem("snapshot-failed", `cannot back up etcd: ${error}`, nodeName)]
  );
  const newest = newestSnapshot(observed);
  if (newest === undefined) {
    const message = "the definition has snapshots, but there is none in S3; to set them up: " +
      "hakube apply DEFINITION";
    return [...failures, problem("no-snapshot", message)];
  }
  if (newest.ageSeconds <= snapshots.everySeconds + maxDelaySeconds) return failures;
  const hours = (seconds: number) => `${Math.floor(seconds / 3600)} hours`;
  const message = `the newest snapshot in S3 is ${hours(newest.ageSeconds)} old, but the masters ` +
    `should take one every ${hours(snapshots.everySeconds)}`;
  return [...failures, problem("snapshot-old", message)];
}

/** Returns the newest snapshot in S3 that a master knows. */
export function newestSnapshot({ reached, now }: ObservedCluster): SnapshotStatus | undefined {
  return reached.flatMap(({ master }) => {
    const name = master.snapshots["newest"] ?? "";
    const [, ...parts] = /-(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z-.*\.db\.age$/.exec(name) ?? [];
    const [year, month, day, hour, minute, second] = parts;
    const takenAt = new Date(`${year}-${month}-${day}T${hour}:${minute}:${second}Z`);
    const ageSeconds = (now.getTime() - takenAt.getTime()) / 1000;
    return Number.isNaN(ageSeconds) ? [] : [{ name, takenAt: takenAt.toISOString(), ageSeconds }];
  }).toSorted((one, other) => one.ageSeconds - other.ageSeconds)[0];
}
