import { certificateList } from "../../src/cli/commands/certs/run_certs_list.ts";
import { renewalPlan } from "../../src/cli/commands/certs/run_certs_renew.ts";
import { drillPlan } from "../../src/cli/commands/drill/run_drill.ts";
import { recoveryFields, restoreFields } from "../../src/cli/commands/etcd/etcd_view.ts";
import { installPlanFields } from "../../src/cli/commands/install/install_view.ts";
import { rebootFields } from "../../src/cli/commands/reboot/run_reboot.ts";
import { destructionFields, resetFields } from "../../src/cli/commands/reset/reset_view.ts";
import { sshKeysPlan } from "../../src/cli/commands/rotate/run_rotate_ssh_keys.ts";
import { upgradeFields } from "../../src/cli/commands/upgrade/upgrade_view.ts";
import { verifyPlan } from "../../src/cli/commands/verify/run_verify.ts";
import type { DocumentFields, JsonDocument } from "../../src/json_document.ts";
import { printDocument } from "../../src/cli/output/terminal.ts";
import { ConnectionError } from "../../src/errors.ts";
import {
  describeCertificate,
  nodeCertificateUse,
} from "../../src/cluster/certificates/list_certificates.ts";
import { createDrillReport, createMasterReport } from "../../src/operations/drill/drill_report.ts";
import { planReboot } from "../../src/operations/reboot.ts";
import { planReset } from "../../src/operations/reset/plan_reset.ts";
import { receiveSnapshot } from "../../src/cluster/snapshot/receive_snapshot.ts";
import type { SnapshotRecord } from "../../src/cluster/snapshot/snapshot_record.ts";
import { checkCluster } from "../../src/cluster/status/check_cluster.ts";
import { planUpgrade } from "../../src/operations/upgrade/plan_upgrade.ts";
import { VerifyFindings } from "../../src/operations/verify/verify_report.ts";
import { planCluster } from "../../src/plan/plan_cluster.ts";
import { FakeTerminal } from "./fake_terminal.ts";
import { guardedMembers } from "./guard_table.ts";
import { MemoryFiles } from "./memory_files.ts";
import { nodeFacts } from "./node_facts.ts";
import { resolvedDefinition } from "./resolved_definition.ts";
import { sealedSnapshot } from "./sealed_snapshot.ts";
import { observedMasters } from "./observed_masters.ts";
import { newVersions, upgradeStateOf } from "./upgrade_state.ts";

const definition = resolvedDefinition();
const { clusterName, masters } = definition;
const now = new Date("2026-11-28T00:00:00Z");
const unreached = new ConnectionError("unreachable", "no answer from 10.88.0.12");

/** Returns the JSON output of all commands for running clusters, created by the commands' own code. */
export async function operationDocuments(): Promise<string[]> {
  const record = await snapshotRecord();
  const reboot = { maxUnavailable: 2, names: [], command: "", now };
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
    printed(recoveryFields(recovery(false))),
    printed(recoveryFields(recovery(true))),
    printed(resetFields(clusterName, leaving())),
    printed(rebootFields(definition, planReboot(upgradeStateOf().nodes, reboot), undefined)),
    printed(rebootFields(definition, planReboot([], reboot), "apt-get update")),
    printed(sshKeysPlan({
      clusterName,
      action: "start",
      names: ["m0", "m2"],
      failures: new Map([["m2", unreached]]),
    })),
    printed(destructionFields(definition, new Map([["m2", unreached]]), new Set(["w0"]))),
    printed(upgradeFields(upgrade("snapshots/lab.db"))),
    printed(upgradeFields(upgrade(""))),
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
  const plan = planCluster(definition);
  const noAnswer = { members: "", health: "", statuses: "", listening: "" };
  return [
    observedMasters(plan),
    observedMasters(plan, (answer, name) => name === "m2" ? undefined : answer, unreached),
    observedMasters(plan, (answer) => ({ ...answer, etcd: noAnswer })),
  ].map((observations) =>
    printed({ kind: "ClusterStatus", ...checkCluster(plan, observations, now) })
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
  return installPlanFields(planCluster(definition), masters, seen, "assets");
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
  const snapshot = "snapshots/lab-20261128T000000Z.db";
  return {
    clusterName,
    master: "m0",
    resumes,
    snapshot,
    unreachable: ["m2"],
    canReturn: false,
    newerMasters: ["m1"],
    backupDirectory: "/var/lib/etcd/before-lab-1",
  };
}

function leaving() {
  const serving = nodeFacts({ initialised: "yes", controlPlane: true, joined: true });
  return planReset({
    definition,
    names: ["m2", "w0"],
    facts: new Map(["m0", "m1", "w0"].map((name) => [name, serving])),
    ready: new Set(["m0", "m1"]),
    failures: new Map([["m2", unreached]]),
    foreign: new Set(),
    members: guardedMembers("++-"),
    forceQuorumLoss: false,
  });
}

function upgrade(snapshot: string) {
  const others = snapshot === "" ? { m0: newVersions, m1: newVersions, m2: newVersions } : {};
  const plan = planUpgrade(upgradeStateOf(others), newVersions, 2);
  return {
    clusterName,
    plan,
    snapshot,
    renewsCertificates: snapshot !== "",
    masters: masters.length,
  };
}

function verification() {
  const findings = new VerifyFindings();
  findings.add("leftovers", "ok");
  findings.add("members", "failed");
  findings.add("members problem", "m2 is not an etcd member");
  findings.add("members detail", "2 members");
  return findings.report({ clusterName, masters: masters.length, node: "m0" });
}
