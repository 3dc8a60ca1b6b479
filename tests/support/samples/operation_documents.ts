import { certificateList } from "../../../src/cli/commands/certs/run_certs_list.ts";
import { printDocument } from "../../../src/cli/output/terminal.ts";
import {
  describeCertificate,
  nodeCertificateUse,
} from "../../../src/cluster/certificates/list_certificates.ts";
import { knownOr } from "../../../src/cluster/observation.ts";
import { upgradeFields } from "../../../src/operations/upgrade/describe_upgrade.ts";
import { receiveSnapshot } from "../../../src/snapshots/receive_snapshot.ts";
import type { SnapshotRecord } from "../../../src/snapshots/snapshot_record.ts";
import { checkCluster } from "../../../src/cluster/status.ts";
import { allNodes } from "../../../src/definition/cluster_definition.ts";
import { ConnectionError } from "../../../src/errors.ts";
import type { DocumentFields, JsonDocument } from "../../../src/json_document.ts";
import { drillPlan } from "../../../src/features/drill/drill_operation.ts";
import { createDrillReport, createMasterReport } from "../../../src/features/drill/drill_report.ts";
import { planDefrag } from "../../../src/operations/etcd/defrag.ts";
import { recoveryFields } from "../../../src/operations/etcd/recover.ts";
import { restoreFields } from "../../../src/operations/etcd/restore_plan.ts";
import { installPlanFields } from "../../../src/operations/install/install_plan.ts";
import { planReboot, rebootPlan } from "../../../src/operations/reboot.ts";
import { renewalPlan } from "../../../src/operations/renew/renew.ts";
import { destructionFields } from "../../../src/operations/reset/destroy.ts";
import { planReset } from "../../../src/operations/reset/plan_reset.ts";
import { resetFields } from "../../../src/operations/reset/reset.ts";
import { sshKeysPlan } from "../../../src/operations/rotate/rotate_ssh_keys.ts";
import { planUpgrade } from "../../../src/operations/upgrade/plan_upgrade.ts";
import { verifyPlan } from "../../../src/operations/verify/verify.ts";
import { VerifyFindings } from "../../../src/operations/verify/verify_report.ts";
import { clusterSpec } from "../../../src/spec/cluster_spec.ts";
import { FakeTerminal } from "../fakes/fake_terminal.ts";
import { guardedMembers } from "../fakes/guard_table.ts";
import { MemoryFiles } from "../fakes/memory_files.ts";
import { nodeGreeting } from "./node_greeting.ts";
import { observedMasters } from "./observed_masters.ts";
import { plainControls } from "./plain_controls.ts";
import { resolvedDefinition } from "./resolved_definition.ts";
import { sealedSnapshot } from "./sealed_snapshot.ts";
import { newVersions, versionsOf } from "./installed_versions.ts";

const definition = resolvedDefinition();
const { clusterName, masters } = definition;
const now = new Date("2026-11-28T00:00:00Z");
const unreached = new ConnectionError("unreachable", "no answer from 10.88.0.12");

/** Returns the JSON output of all commands for running clusters, created by the commands' own code. */
export async function operationDocuments(): Promise<string[]> {
  const record = await snapshotRecord();
  return [
    ...statuses(),
    printed(installation()),
    printed(damagedCertificates()),
    printed(renewal(false)),
    printed(renewal(true)),
    printed(drillPlan(definition, 15)),
    printed({ kind: "DrillReport", ...drill() }),
    printed({ ...record, path: "snapshots/lab.db" }),
    printed(restoreFields(restore(record))),
    printed(restoreFields(restore(undefined))),
    printed(recovery(false)),
    printed(recovery(true)),
    printed(resetFields(clusterName, leaving())),
    printed({
      kind: "DefragPlan",
      clusterName,
      ...planDefrag(masters, knownOr(observedMasters(clusterSpec(definition)).etcd, [])),
    }),
    printed(rebooting(undefined)),
    printed(rebooting("apt-get update")),
    printed(
      sshKeysPlan({ clusterName, action: "start" }, ["m0", "m2"], new Map([["m2", unreached]])),
    ),
    printed(destructionFields(definition, new Map([["m2", unreached]]), new Set(["w0"]))),
    printed(upgrade("snapshots/lab.db")),
    printed(upgrade(undefined)),
    printed(verifyPlan(clusterName, "m0")),
    printed({ kind: "VerifyReport", ...verification() }),
  ];
}

function printed(fields: DocumentFields<JsonDocument>): string {
  const terminal = new FakeTerminal();
  printDocument<JsonDocument>(terminal, fields);
  return terminal.stdout;
}

/** The status of a healthy cluster, of one with an unreachable master, and of one whose etcd does not answer. */
function statuses(): string[] {
  const spec = clusterSpec(definition);
  const noAnswer = { members: "", health: "", statuses: "", listening: "" };
  return [
    observedMasters(spec),
    observedMasters(spec, (answer, name) => name === "m2" ? undefined : answer, unreached),
    observedMasters(spec, (answer) => ({ ...answer, etcd: noAnswer })),
  ].map((observations) =>
    printed({ kind: "ClusterStatus", ...checkCluster(observations, { spec, now }) })
  );
}

function installation() {
  const bootstrap = {
    etcd: "new",
    hadQuorum: false,
    initialized: false,
    returning: undefined,
  } as const;
  const seen = { bootstrap, inProgress: ["m1"], changed: ["w0"], joiningMasters: [] };
  return installPlanFields(clusterSpec(definition), masters, seen, "assets");
}

function damagedCertificates() {
  const path = "/etc/etcd/pki/peer.crt";
  const damaged = describeCertificate(
    { node: "m0", path, pem: "junk" },
    nodeCertificateUse(path),
    now,
  );
  const failures = new Map([["m2", unreached]]);
  return certificateList([damaged], failures, 90);
}

function renewal(force: boolean) {
  const paths = ["/etc/etcd/pki/peer.crt", "/etc/etcd/pki/server.crt", "/etc/etcd/pki/ca.crt"];
  const certificates = paths.map((path) => ({
    node: "m0",
    path,
    ...nodeCertificateUse(path),
    commonName: "m0",
    notAfter: undefined,
    daysLeft: path.includes("peer") ? 10 : 364,
  }));
  const order = "one by one";
  return renewalPlan({ clusterName, nodes: masters, certificates, order, force, days: 90 });
}

function drill() {
  const writes = Array.from({ length: 60 }, (_, index) => ({
    id: index + 1,
    at: 1000 + index / 2,
    seconds: 0.1,
    status: index > 10 && index < 20 ? 0 : 201,
  }));
  const marks = { stopping: 1005, restored: 1025 };
  const readable = writes.map(({ id }) => id).filter((id) => id !== 3);
  const master = createMasterReport({ master: "m0", observer: "m1", marks, writes, readable });
  const startedAt = now.toISOString();
  const skipped = ["m1", "m2"];
  return createDrillReport({ clusterName, startedAt, maxSeconds: 15, masters: [master], skipped });
}

async function snapshotRecord(): Promise<SnapshotRecord> {
  const bytes = sealedSnapshot(512);
  const contents = { hash: 0xc0ffee, revision: "9007199254740993", totalKey: 1200, version: "" };
  const pieces = (async function* () {
    yield await Promise.resolve(bytes);
  })();
  const taken = { answer: "taken", size: bytes.length, contents, status: undefined } as const;
  return await receiveSnapshot({ taken, pieces }, {
    files: new MemoryFiles(),
    target: { path: "lab.db", replace: false },
    origin: {
      clusterName,
      clusterId: "5e2f",
      etcdClusterId: "14841639068965178418",
      node: "m0",
      takenAt: now.toISOString(),
      etcdVersion: definition.etcdVersion,
      kubernetesVersion: definition.kubernetesVersion,
    },
    onReceived: () => {},
    signal: new AbortController().signal,
  });
}

function restore(record: SnapshotRecord | undefined) {
  const { size = 544, sha256 = "0".repeat(64) } = record ?? {};
  const differences = {
    missingKeys: [],
    oldKeys: ["key1"],
    outdatedSecrets: 2,
    outdatedTokens: 0,
    otherCA: false,
    joinTokens: false,
    settings: [],
  };
  const fit = record && { differences, repairs: ["secrets"], leftToApply: undefined };
  const snapshot = { path: "snapshots/lab.db", size, sha256, record, fit };
  return {
    definition,
    snapshot,
    resumed: undefined,
    backupDirectory: "/var/lib/etcd/before-lab-1",
  };
}

function recovery(resumes: boolean) {
  const cluster = {
    spec: clusterSpec(definition),
    runs: { nodes: new Map([["m0", {}], ["m1", {}]]) },
  };
  const revisions = new Map([["m0", 5n], ["m1", 6n]]);
  return recoveryFields(cluster, "m0", {
    revisions,
    snapshot: resumes ? undefined : "snapshots/lab-20261128T000000Z.db",
    backupDirectory: "/var/lib/etcd/before-lab-1",
  });
}

function rebooting(command: string | undefined) {
  const request = { maxUnavailable: 2, drainSeconds: 300, names: [], command };
  const plan = planReboot(
    allNodes(definition).map((node) => ({ node, inCluster: undefined })),
    request,
    now,
  );
  return rebootPlan(definition, plan, "m0", request, plainControls).document;
}

function leaving() {
  const serving = nodeGreeting({ initialised: "yes", controlPlane: true, joined: true });
  return planReset({
    definition,
    names: ["m2", "w0"],
    greetings: new Map(["m0", "m1", "w0"].map((name) => [name, serving])),
    ready: new Set(["m0", "m1"]),
    failures: new Map([["m2", unreached]]),
    foreign: new Set(),
    members: guardedMembers("++-"),
    forceQuorumLoss: false,
  });
}

function upgrade(snapshot: string | undefined) {
  const others = snapshot === undefined
    ? { m0: newVersions, m1: newVersions, m2: newVersions }
    : {};
  const plan = planUpgrade(versionsOf(others), newVersions, 2);
  return upgradeFields(clusterName, plan, snapshot, snapshot !== undefined);
}

function verification() {
  const findings = new VerifyFindings();
  findings.add("leftovers", "ok");
  findings.add("members", "failed");
  findings.add("members problem", "m2 is not an etcd member");
  findings.add("members detail", "2 members");
  return findings.report({ clusterName, masters: masters.length, node: "m0" });
}
