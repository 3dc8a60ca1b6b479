/** With the value `legacy`, this variable selects the kinds and values of the first release. */
export const jsonNamesVariable = "HAKUBE_JSON_NAMES";

/** The commit of the first release, which had the names in {@link olderNames}. As a value, it means `legacy`. */
export const olderRelease = "950bc4c";

/** Whose kinds and values a document has. Fields always have both names. */
export type JsonNames = "current" | "legacy";

/** The older name for each current one. */
export type Renames = Readonly<Record<string, string>>;

/** What was called differently in one kind of document. A path looks like `masters[].etcd`, with current names. */
export interface OlderNames {
  readonly kind?: string;
  /** By the path of the field. The older field is in the same object. */
  readonly fields?: Renames;
  /** By the path of the field. If the older release had no such value, this is what it printed in the same case. */
  readonly values?: Readonly<Record<string, Renames>>;
}

const nodeStates: Renames = { disconnected: "lost", detached: "left" };

const definitionRules: Renames = {
  "ca-expired": "authority-expired",
  "ca-file": "authority-file",
  "ca-format": "authority-text",
  "ca-private-key": "authority-key",
  "different-cas": "two-authorities",
  "ip-address": "ipv4-address",
  "long-lived-ca": "long-lived-authority",
  "node-address": "ipv4-address",
  "not-a-ca": "authority-leaf",
  "reserved-setting": "owned-setting",
};

/** All older names, by the current kind. The output, its JSON Schema and the reference use this table. */
export const olderNames: Readonly<Record<string, OlderNames>> = {
  AssetsExport: { fields: { encryption: "lock" } },
  AssetsImport: { fields: { unchanged: "kept" } },
  CertificateList: {
    fields: { passed: "fit", unreachable: "notAsked" },
    values: { "certificates[].renewal": { none: "nobody" } },
  },
  ClusterStatus: {
    fields: { healthy: "fit", "masters[].behindLoadBalancer": "seenBehindLoadBalancer" },
    values: {
      "findings[].rule": { unreachable: "unreached" },
      "masters[].etcd": {
        "no quorum": "no majority",
        "slow": "no majority",
        "not a member": "no member",
        "unknown": "?",
      },
      "nodes[].membership": { autoscaled: "extra" },
    },
  },
  Diff: { fields: { unreachable: "silent" }, values: { "files[].change": { deleted: "content" } } },
  DrillPlan: { fields: { downSeconds: "awaySeconds" } },
  DrillReport: {
    fields: {
      "skipped": "notDone",
      "masters[].observer": "witness",
      "masters[].outageSeconds": "awaySeconds",
      "masters[].unstableSeconds": "unsteadySeconds",
      "masters[].rejoinOutageSeconds": "returnSeconds",
    },
  },
  Error: { values: { "error": { "check-failed": "unfit" }, "problems[].rule": definitionRules } },
  Inspection: { fields: { "nodes[].transientSecrets": "passing" } },
  InstallPlan: {
    fields: { "nodes[].inProgress": "goesOn" },
    values: { cluster: { running: "living", incomplete: "unfinished" } },
  },
  LogEvent: { kind: "RunEvent" },
  Migration: { fields: { remaining: "left" }, values: { "remaining[].rule": definitionRules } },
  PreflightReport: { fields: { passed: "fit" } },
  ProgressEvent: {
    kind: "InstallEvent",
    fields: { hadQuorum: "quorumSeen", initialized: "initialised" },
    values: { "outcome.state": nodeStates },
  },
  RecoveryPlan: { fields: { resumes: "begun", unreachable: "silent", backupDirectory: "kept" } },
  RenderReport: { fields: { unchanged: "kept", restricted: "closed" } },
  ResetPlan: {
    fields: {
      "coordinator": "actingMaster",
      "nodes[].unreachable": "unreached",
      "nodes[].isOfOtherCluster": "isForeign",
    },
  },
  RestorePlan: { fields: { backupDirectory: "kept" } },
  RunSummary: { kind: "InstallSummary", values: { "nodes[].state": nodeStates } },
  Timeline: { fields: { skipped: "leftOut" } },
  Validation: { values: { "problems[].rule": definitionRules } },
  VerifyReport: {
    fields: { passed: "works" },
    values: { "checks[].result": { skipped: "not done" } },
  },
};

/** Splits a path of the table: `masters[].etcd` is the field `etcd` below `masters` and `[]`. */
export function splitPath(path: string): { parents: string[]; name: string } {
  const parents = path.replaceAll("[]", ".[]").split(".");
  return { name: parents.pop() ?? "", parents };
}
