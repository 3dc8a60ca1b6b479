import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { sha256 } from "../../src/assets/digest.ts";
import { valueAt } from "../../src/definition/json_path.ts";
import { exitCodes } from "../../src/errors.ts";
import { nodePaths } from "../../src/spec/node_paths.ts";
import { SimulatedCluster } from "../support/fakes/simulated_cluster.ts";
import { documentsIn } from "../support/json_documents.ts";
import { protobufField, sealedSnapshot, snapshotWith } from "../support/samples/sealed_snapshot.ts";

/** Tests the snapshot that the masters keep for a rollback, and the volumes that have moved since. */

const kept = ({ upgradeSnapshots }: SimulatedCluster): string[] =>
  [...upgradeSnapshots.values()].map((files) => [...files.keys()].join());
const onAll = (snapshot: Uint8Array): string[] => Array(3).fill(sha256(snapshot));
const localFiles = ({ files }: SimulatedCluster): string[] =>
  [...files.files.keys()].filter((path) =>
    path.startsWith("/site/snapshots/") && !path.endsWith(".gitignore")
  );

async function nextVersion(
  cluster: SimulatedCluster,
  kubernetesVersion: string,
  snapshot: Uint8Array,
): Promise<void> {
  // Each snapshot needs its own name.
  await cluster.clock.sleep(60);
  cluster.snapshot = snapshot;
  await cluster.edit({ kubernetesVersion });
}

const attached = snapshotWith(
  "/registry/volumeattachments/csi-1",
  Buffer.concat([
    Buffer.from("k8s\0"),
    protobufField(
      2,
      protobufField(2, protobufField(2, protobufField(1, "pv-db")), protobufField(3, "w0")),
      protobufField(3, Buffer.of(8, 1)),
    ),
  ]),
);

Deno.test("a clone without the snapshot takes an intact copy from the masters, and names moved volumes", async () => {
  const cluster = await SimulatedCluster.install();
  await nextVersion(cluster, "1.37.3", attached);
  await cluster.succeed("apply", "--yes");
  assert.deepEqual(kept(cluster), onAll(attached));
  for (const path of localFiles(cluster)) cluster.files.files.delete(path);

  cluster.upgradeSnapshots.get("m0")?.clear();
  cluster.upgradeSnapshots.get("m1")?.set(sha256(attached), sealedSnapshot(512));
  cluster.answers = { attachments: { lines: "csi-2\tpv-db\tm1\ttrue\ncomplete" } };
  const { stderr } = await cluster.succeed("rollback", "--dry-run");
  assert.match(stderr, /with the snapshot m2:\/var\/lib\/etcd\/upgrade-snapshots\/\w+\.db/);
  assert.match(stderr, /since \d{4}-\d\d-\d\d \d\d:\d\d UTC is lost/);
  assert.match(
    stderr,
    /pv-db: on m1, but in the snapshot on w0 \(csi-1\)[^]*kubectl delete volumeattachment/,
  );
  assert.deepEqual(localFiles(cluster), []);

  cluster.upgradeSnapshots.get("m2")?.clear();
  const failed = await cluster.fail(exitCodes.assets, "rollback", "--dry-run");
  assert.match(
    failed.stderr,
    /does not exist[^]*"m1" has sent a snapshot with another checksum[^]*--snapshot FILE/,
  );
  assert.deepEqual(localFiles(cluster), []);
});

Deno.test("a plan warns if it ends the way back from a minor upgrade, and names a replaced master", async () => {
  const cluster = await SimulatedCluster.install();
  const plan = async (...words: string[]) => (await cluster.succeed(...words, "--dry-run")).stderr;
  const warning = /warning: afterwards, hakube rollback cannot go back to Kubernetes 1\.36\.\d+/;
  assert.doesNotMatch(await plan("reset", "m2"), warning);

  await nextVersion(cluster, "1.37.3", attached);
  await cluster.succeed("apply", "--yes");
  assert.match(await plan("reset", "m2"), warning);
  assert.doesNotMatch(await plan("reset", "w0"), warning);

  cluster.wipe("m2");
  const replacing = await plan("apply");
  assert.match(replacing, /m2 takes the place of the lost machine .*, also as a member of etcd/);
  assert.match(replacing, warning);

  await cluster.succeed("apply", "--yes");
  const command = ["kube-controller-manager", `--cluster-signing-cert-file=${nodePaths.signingCA}`];
  const controlPlane = `\x1e${JSON.stringify({ spec: { containers: [{ command }] } })}`.repeat(3);
  const empty = { given: "", network: "", cluster: "", kubelet: "", kubeProxy: "" };
  cluster.answers = { settings: { ...empty, controlPlane } };
  assert.match(await plan("rotate", "ca"), warning);
});

Deno.test("the plan of a restore names moved volumes, or all if the API does not answer", async () => {
  const cluster = await SimulatedCluster.install();
  cluster.files.files.set("/site/old.db", { bytes: attached, mode: 0o600 });
  const moved = async (lines: string): Promise<unknown> => {
    cluster.answers = { attachments: { lines } };
    const { stdout } = await cluster.succeed(
      "etcd",
      "restore",
      "/site/old.db",
      "--dry-run",
      "--json",
    );
    return valueAt(documentsIn(stdout).at(-1), ["movedVolumes"]);
  };
  const stale = { volume: "pv-db", nodesInSnapshot: ["w0"], staleAttachments: ["csi-1"] };
  assert.deepEqual(await moved("csi-1\tpv-db\tw0\ttrue\ncsi-2\tpv-db\tm1\tfalse\ncomplete"), []);
  assert.deepEqual(await moved("csi-3\tpv-new\t$(x)\ttrue\ncomplete"), [
    { ...stale, nodesNow: [] },
    { volume: "pv-new", nodesInSnapshot: [], nodesNow: ["unknown"], staleAttachments: [] },
  ]);
  assert.deepEqual(await moved(""), [stale]);
  const { stderr } = await cluster.succeed("etcd", "restore", "/site/old.db", "--dry-run");
  assert.match(
    stderr,
    /cannot tell where these volumes are attached today.*\n +pv-db: in the snapshot on w0/,
  );
});

Deno.test("the masters keep only the snapshot of the last upgrade that has changed a node", async () => {
  const cluster = await SimulatedCluster.install();
  const [first, second, third] = [
    sealedSnapshot(512, 1),
    sealedSnapshot(512, 2),
    sealedSnapshot(512, 3),
  ];
  await nextVersion(cluster, "1.36.1", first);
  await cluster.succeed("upgrade", "--role", "master", "--yes");
  await cluster.succeed("upgrade", "--yes");
  assert.deepEqual(kept(cluster), onAll(first));

  await nextVersion(cluster, "1.36.2", second);
  cluster.failing = "m0 upgrade_node";
  await cluster.fail(exitCodes.script, "upgrade", "--yes");
  assert.deepEqual(kept(cluster), onAll(first));

  await nextVersion(cluster, "1.36.2", third);
  cluster.failing = "m1 upgrade_node";
  await cluster.fail(exitCodes.script, "upgrade", "--yes");
  assert.deepEqual(kept(cluster), onAll(third));

  cluster.failing = undefined;
  await cluster.define({});
  await cluster.succeed("rollback", "--yes");
  assert.deepEqual(kept(cluster), ["", "", ""]);
});

Deno.test("an upgrade to a minor release needs one master that can keep its snapshot", async () => {
  const cluster = await SimulatedCluster.install();
  for (const name of ["m0", "m1", "m2"]) cluster.fullDisks.add(name);
  await nextVersion(cluster, "1.37.3", attached);
  const { stderr } = await cluster.fail(exitCodes["check-failed"], "upgrade", "--yes");
  assert.match(stderr, /no master can keep the snapshot[^]*"m2": the disk is full/);
  assert.deepEqual(cluster.runs.filter((run) => /upgrade_/.test(run)), []);
  cluster.fullDisks.delete("m1");
  await cluster.clock.sleep(60);
  assert.match(
    (await cluster.succeed("upgrade", "--yes")).stderr,
    /warning: a master keeps no copy .*"m0"/,
  );
});
