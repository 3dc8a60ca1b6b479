import type { DefinitionDraft } from "../definition_draft.ts";
import { errorAt, type FindingAt, warningAt } from "../finding.ts";
import { type EtcdSettings, etcdSettings, formatSize } from "../keys/etcd_keys.ts";

/** Kubernetes keeps five minutes of changes, so even a small cluster can need this much. */
const minQuota = 128 * 2 ** 20;

/** etcd warns above the first size. It maps the whole quota into memory. */
const recommendedQuota = 8 * 2 ** 30;
const maxQuota = 256 * 2 ** 30;

/** etcd does not start with other values (`Validate` in its `embed/config.go`). */
const minHeartbeats = 5;
const maxElectionTimeout = 50_000;

/** A slow write to the disk would already cause an election. */
const minElectionTimeout = 200;

/** The controller manager and the scheduler exit if they cannot renew their leases for this long. */
const leaseDeadline = 10_000;

/** Finds settings of etcd that cannot work. */
export function checkEtcdSettings({ etcd }: DefinitionDraft): FindingAt[] {
  if (etcd === undefined || Object.values(etcd).includes(undefined)) return [];
  const settings = etcdSettings(etcd);
  return [...checkQuota(settings), ...checkTiming(settings)];
}

const rule = "etcd-setting";

function checkQuota({ quotaBytes }: EtcdSettings): FindingAt[] {
  const path = ["etcd", "quotaBytes"];
  if (quotaBytes < minQuota || quotaBytes > maxQuota) {
    const range = `from ${formatSize(minQuota)} to ${formatSize(maxQuota)}`;
    return [
      errorAt(
        path,
        rule,
        `quotaBytes must be ${range}, not ${quotaBytes} bytes`,
        'write a size such as "8Gi"',
      ),
    ];
  }
  if (quotaBytes <= recommendedQuota) return [];
  const message = `etcd recommends a quota of at most ${formatSize(recommendedQuota)}`;
  return [
    warningAt(path, rule, message, "each master needs that much memory and disk space for etcd"),
  ];
}

function checkTiming({ heartbeatInterval, electionTimeout }: EtcdSettings): FindingAt[] {
  if (heartbeatInterval < 1) {
    const message = "heartbeatInterval must be at least 1ms";
    return [errorAt(["etcd", "heartbeatInterval"], "short-duration", message)];
  }
  const path = ["etcd", "electionTimeout"];
  if (electionTimeout < minElectionTimeout || electionTimeout > maxElectionTimeout) {
    const range = `from ${minElectionTimeout}ms to ${maxElectionTimeout / 1000}s`;
    return [errorAt(path, rule, `electionTimeout must be ${range}, not ${electionTimeout}ms`)];
  }
  if (electionTimeout < minHeartbeats * heartbeatInterval) {
    const message =
      `electionTimeout ${electionTimeout}ms is shorter than ${minHeartbeats} heartbeats of ${heartbeatInterval}ms`;
    return [errorAt(path, rule, message, "etcd recommends ten times heartbeatInterval")];
  }
  if (electionTimeout < leaseDeadline) return [];
  const message =
    "if the leader of etcd fails, this timeout makes the controller manager and the scheduler restart";
  return [warningAt(path, rule, message)];
}
