import assert from "node:assert/strict";
import { resolvedDefinition } from "../../../tests/support/samples/resolved_definition.ts";
import { snapshotViolation } from "../../snapshots/open_snapshot.ts";
import type { SnapshotRecord } from "../../snapshots/snapshot_record.ts";
import { skippedOutcome } from "../../runs/node_outcome.ts";
import type { NodeOutcome } from "../../runs/run_events.ts";
import { RunSequence } from "../sequence.ts";
import { backupDirectory, planRestore, recoverEtcd, restoreEtcd } from "./restore_etcd.ts";

const { masters } = resolvedDefinition();
const sha256 = "a".repeat(64);

Deno.test("planRestore() returns the members, and the name and revision of the claim", () => {
  const claim = { token: "lab-1", revisionFloor: "1000000777" };
  const plan = planRestore(masters, claim, sha256, false);
  assert.deepEqual(plan, {
    ...claim,
    sha256,
    members: "m0=https://10.88.0.10:2380,m1=https://10.88.0.11:2380,m2=https://10.88.0.12:2380",
    bare: "no",
  });
  assert.equal(backupDirectory(plan), "/var/lib/etcd/before-lab-1");
});

const snapshot: SnapshotRecord = {
  apiVersion: "hakube/v1",
  kind: "EtcdSnapshot",
  clusterName: "lab",
  clusterId: "one",
  etcdClusterId: "123",
  node: "m1",
  takenAt: "2026-11-28T00:00:00.000Z",
  revision: "100",
  keys: 10,
  hash: "ab",
  size: 1056,
  sha256,
  etcdVersion: "3.6.14",
  kubernetesVersion: "1.37.2",
};
const cluster = { clusterName: "lab", clusterId: "one", etcdVersion: "3.6.14" };

Deno.test("snapshotViolation() returns the problem, and whether it can be forced", () => {
  const violation = (change: Partial<SnapshotRecord>, sum = sha256) =>
    snapshotViolation({ ...snapshot, ...change }, sum, cluster);
  assert.equal(violation({}), undefined);
  assert.equal(violation({ etcdVersion: "3.5.30" }), undefined);
  assert.equal(violation({ etcdVersion: "3.6.99" }), undefined);
  const table: [ReturnType<typeof violation>, RegExp, boolean][] = [
    [violation({}, "b".repeat(64)), /its checksum differs/, false],
    [violation({ etcdVersion: "3.7.0" }), /etcd 3\.7\.0, which is newer than etcd 3\.6\.14/, false],
    [violation({ clusterId: "two", clusterName: "prod" }), /another cluster: "prod" \(two\)/, true],
  ];
  for (const [found, problem, forcible] of table) {
    assert.match(found?.problem ?? "", problem);
    assert.equal(found?.forcible, forcible);
  }
});

const inputs = { token: "lab-1", sha256: "", members: "", revisionFloor: "0", bare: "no" } as const;
const nodes = { masters: ["m0", "m1"], workers: ["w0"] };

/** Records all runs. The run `NODE OPERATION` in `failing` does not succeed. */
function recordRuns(failing: string, state: NodeOutcome["state"] = "failed") {
  const started: string[] = [];
  const sequence = new RunSequence({
    run: async (
      node: string,
      script: string,
      _inputs?: object,
      onMessage?: (name: string, value: string) => void,
    ): Promise<NodeOutcome> => {
      started.push(`${node} ${script}`);
      await Promise.resolve();
      if (script === "restore_start") {
        onMessage?.("etcdClusterId", "77");
        onMessage?.("etcdRevision", "1000000100");
      }
      const isOk = `${node} ${script}` !== failing;
      return { ...skippedOutcome(node, ""), changed: [script], state: isOk ? "ok" : state };
    },
  });
  return Object.assign(sequence, { started });
}

const prepared = ["m0 restore_prepare", "m1 restore_prepare"];
const replaced = [...prepared, "m0 restore_data", "m1 restore_data"];
const undone = [...replaced, "m0 restore_undo", "m1 restore_undo"];
const restarted = [...replaced, "m0 restore_start", "m1 restore_start"];

Deno.test("restoreEtcd() finishes each script on all masters before the next one", async () => {
  const table: [string, string[], boolean][] = [
    ["", [...restarted, "w0 restart_kubelet"], false],
    ["m1 restore_prepare", prepared, true],
    ["m0 restore_data", undone, true],
    ["m1 restore_start", restarted, false],
  ];
  for (const [failing, expectedRuns, expectedUnchanged] of table) {
    const runs = recordRuns(failing);
    const { restored, revision, isUnchanged = false } = await restoreEtcd(
      runs,
      nodes,
      inputs,
      false,
    );
    // Clients may have seen the new revision as soon as etcd was running.
    assert.equal(revision, expectedRuns.includes("m0 restore_start") ? "1000000100" : undefined);
    assert.deepEqual(runs.started, expectedRuns);
    assert.equal(isUnchanged, expectedUnchanged, failing);
    const expected = { etcdClusterId: "77", etcdRevision: "1000000100" };
    assert.deepEqual(restored, failing === "" ? expected : undefined);
  }
});

Deno.test("restoreEtcd() never puts old data back if a restored etcd may have started before", async () => {
  const runs = recordRuns("m0 restore_data");
  const { isUnchanged = false } = await restoreEtcd(runs, nodes, inputs, true);
  assert.deepEqual(runs.started, replaced);
  assert.equal(isUnchanged, false);
});

Deno.test("restoreEtcd() returns one outcome per node, with all changes", async () => {
  const sequence = recordRuns("");
  await restoreEtcd(sequence, nodes, inputs, false);
  const { outcomes } = sequence;
  assert.deepEqual(outcomes.map(({ node }) => node), ["m0", "m1", "w0"]);
  assert.deepEqual(outcomes[0]?.changed, ["restore_prepare", "restore_data", "restore_start"]);
});

Deno.test("restoreEtcd() is complete if a node is unreachable, but not if its kubelet failed to restart", async () => {
  const done = async (state: NodeOutcome["state"]) =>
    (await restoreEtcd(recordRuns("w0 restart_kubelet", state), nodes, inputs, false)).restored !==
      undefined;
  assert.equal(await done("unreachable"), true);
  for (const state of ["failed", "disconnected", "detached", "stopped", "skipped"] as const) {
    assert.equal(await done(state), false, state);
  }
});

const recovery = { survivor: "m0", others: ["m1"], workers: ["w0"] };

Deno.test("recoverEtcd() stops etcd on all masters before the new cluster starts", async () => {
  const checked = ["m0 recover_check", "m1 recover_check"];
  const stopped = [...checked, "m0 recover_stop", "m1 recover_stop"];
  const started = [...stopped, "save", "m0 restore_data", "m0 restore_start"];
  const table: [string, string[], boolean][] = [
    ["", [...started, "w0 restart_kubelet", "m1 recover_aside"], false],
    ["m1 recover_check", checked, true],
    ["m1 recover_stop", stopped, false],
    ["m0 restore_start", started, false],
  ];
  for (const [failing, expectedRuns, expectedUnchanged] of table) {
    const runs = recordRuns(failing);
    const save = () => Promise.resolve(void runs.started.push("save"));
    const { restored, isUnchanged = false } = await recoverEtcd(runs, recovery, inputs, save);
    assert.deepEqual(runs.started, expectedRuns);
    assert.equal(isUnchanged, expectedUnchanged, failing);
    assert.equal(restored !== undefined, failing === "");
  }
});

Deno.test("recoverEtcd() resumes without a check, because the new cluster has quorum", async () => {
  const runs = recordRuns("");
  await recoverEtcd(runs, recovery, inputs, undefined);
  assert.deepEqual(runs.started.slice(0, 3), [
    "m0 recover_stop",
    "m1 recover_stop",
    "m0 restore_data",
  ]);
});
