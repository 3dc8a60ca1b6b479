import assert from "node:assert/strict";
import { definitionPath as cluster, installedSite } from "../../support/fakes/installed_site.ts";
import { confirmLost } from "../../../src/cli/session/confirm.ts";
import { compareWithAssets, keyMismatchError } from "../../../src/cluster/compare_keys.ts";
import { receiveSnapshot, type SnapshotOrigin } from "../../../src/snapshots/receive_snapshot.ts";
import { recordText } from "../../../src/snapshots/snapshot_record.ts";
import { oldSecretsError } from "../../../src/runs/secret_guard.ts";
import { MasterClaims } from "../../../src/operations/etcd/master_claims.ts";
import { assertCertificatesValid } from "../../../src/runs/connect_nodes.ts";
import { makeIgnoredDirectory } from "../../../src/runs/follow_run.ts";
import { ProgramFiles } from "../../support/fakes/cli_context.ts";
import { FixedClock } from "../../support/fakes/fixed_clock.ts";
import { resolvedDefinition } from "../../support/samples/resolved_definition.ts";
import { sealedSnapshot, snapshotWith } from "../../support/samples/sealed_snapshot.ts";
import { byCall, byCommand, type Provocation } from "../../support/in_process/provocation.ts";

const snapshot = "/site/lab.db";
const sealed = sealedSnapshot(512);

const origin: SnapshotOrigin = {
  clusterName: "prod",
  clusterId: "5e2f",
  etcdClusterId: "14841639068965178418",
  node: "master0",
  takenAt: "2026-11-28T00:00:00.000Z",
  etcdVersion: "3.6.14",
  kubernetesVersion: "1.37.2",
};

/** Creates the assets of an installed cluster, and a snapshot of another one. */
function site(
  change: (files: ProgramFiles) => Promise<unknown> | void = () => {},
): () => Promise<{ files: ProgramFiles }> {
  return async () => {
    const files = await installedSite();
    await receive(files, sealed);
    await change(files);
    return { files };
  };
}

/** Receives these bytes as a snapshot. */
async function receive(
  files: ProgramFiles,
  bytes: Uint8Array,
  { signal = new AbortController().signal, from = origin, size = bytes.length } = {},
): Promise<void> {
  const contents = { hash: 1, revision: "1", totalKey: 1, version: "" };
  const pieces = (async function* () {
    yield await Promise.resolve(bytes);
  })();
  const taken = { answer: "taken", size, contents, status: undefined } as const;
  const target = { path: snapshot, replace: false };
  const receiving = { files, target, origin: from, onReceived: () => {}, signal };
  const record = await receiveSnapshot({ taken, pieces }, receiving);
  files.edit(`${snapshot}.json`, recordText(record));
}

/** Replaces the snapshot. */
function replaceSnapshot(files: ProgramFiles, from: SnapshotOrigin): Promise<void> {
  files.files.delete(snapshot);
  files.files.delete(`${snapshot}.json`);
  return receive(files, sealed, { from });
}

const restore = ["etcd", "restore", cluster, snapshot];

function unexpected(): never {
  throw new Error("not expected");
}

/** Plans `hakube etcd recover m0` while another user recovers from m1. */
async function planOtherRecovery(): Promise<unknown> {
  const claim = {
    command: "recover",
    source: "m1",
    token: "lab-1",
    revisionFloor: "0",
    startedBy: "ann@laptop",
    startedAt: "2026-11-28T00:00:00Z",
  } as const;
  const [node] = resolvedDefinition().masters;
  assert.ok(node);
  const connection = {
    user: "root",
    run: unexpected,
    interactive: unexpected,
    forward: unexpected,
  };
  const master = { node, connection: { ...connection, [Symbol.asyncDispose]: unexpected } };
  return await MasterClaims.plan([{ ...master, greeting: { claim } }], {
    clusterName: "lab",
    operation: { command: "recover", source: "m0" },
    startedBy: "bob@laptop",
    takeOver: false,
    recordedRevision: undefined,
    ports: { clock: new FixedClock(), random: { bytes: unexpected } },
    program: "",
  });
}

function compareKeys(...masters: string[]): never {
  const reported = new Map(masters.map((key, index) => [`m${index}`, `encryption:${key}`]));
  const assets = [{ kind: "encryption", digests: ["own"], hasSwitched: false }];
  throw keyMismatchError(compareWithAssets(assets, reported));
}

/** Snapshots that cannot be created or restored. */
export const snapshotErrors: readonly Provocation[] = [
  byCommand("snapshot to an existing file", [
    ...["etcd", "snapshot", cluster, snapshot],
  ], site()),
  byCommand(
    "restore before installation",
    restore,
    site((files) => files.remove("/site/assets/cluster.json")),
  ),
  byCommand(
    "restore of a file that is not a snapshot",
    restore,
    site((files) => files.edit(snapshot, "junk")),
  ),
  byCommand(
    "restore with a damaged description file",
    restore,
    site((files) => files.edit(`${snapshot}.json`, "{}")),
  ),
  byCommand(
    "restore with a description file of a newer hakube",
    restore,
    site((files) => files.edit(`${snapshot}.json`, '{"apiVersion": "hakube/v2"}')),
  ),
  byCommand("restore of a snapshot from another cluster", restore, site()),
  byCommand(
    "restore of a snapshot from a newer etcd",
    restore,
    site((files) => replaceSnapshot(files, { ...origin, etcdVersion: "3.9.0" })),
  ),
  byCommand(
    "restore of a snapshot that does not match its description file",
    restore,
    site((files) => {
      files.files.set(snapshot, { bytes: sealedSnapshot(512, 2), mode: 0o600 });
    }),
  ),
  byCommand("restore from S3 without a bucket", [
    ...["etcd", "restore", cluster, "s3:latest"],
  ], site()),
  byCommand(
    "restore of a snapshot with an unknown encryption key",
    [...restore, "--other-cluster"],
    site((files) => {
      files.files.delete(`${snapshot}.json`);
      const bytes = snapshotWith("/registry/secrets/default/a", "k8s:enc:secretbox:v1:key7:");
      files.files.set(snapshot, { bytes, mode: 0o600 });
    }),
  ),
  byCall("keys of a master that are newer than the assets", () => compareKeys("new", "new")),
  byCall("one master with other keys", () => compareKeys("own", "own", "old")),
  byCall("a secret that the cluster has replaced", () => {
    throw oldSecretsError([{ origin: "pki/mirror/password" }]);
  }),
  byCommand("recover from a worker", [
    ...["etcd", "recover", cluster, "worker0"],
  ], site()),
  byCall(
    "recover without masters that could return",
    () => confirmLost(["m1", "m2"], "m1", { interactive: false, confirm: unexpected }),
  ),
  byCall("recover during another recovery", planOtherRecovery),
  byCall("recover with expired certificates", () => {
    const endedCertificates = ["/etc/etcd/pki/server.crt"];
    assertCertificatesValid([["m0", { etcdData: true, endedCertificates }]]);
  }),
  byCall(
    "snapshot that arrives damaged",
    () => receive(new ProgramFiles(), new Uint8Array(544)),
  ),
  byCall("snapshot to a directory that is a symbolic link", () => {
    const link = { kind: "symlink", mode: 0o777, size: 0 } as const;
    const files = Object.assign(new ProgramFiles(), { stat: () => Promise.resolve(link) });
    return makeIgnoredDirectory(files, "/site/snapshots");
  }),
  byCall(
    "snapshot that is too large",
    () => receive(new ProgramFiles(), sealed, { size: 2 ** 40 }),
  ),
  byCall(
    "interrupted snapshot",
    () => receive(new ProgramFiles(), sealed, { signal: AbortSignal.abort() }),
  ),
];
