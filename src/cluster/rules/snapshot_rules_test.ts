import assert from "node:assert/strict";
import { observedMasters } from "../../../tests/support/samples/observed_masters.ts";
import { resolvedDefinition } from "../../../tests/support/samples/resolved_definition.ts";
import { clusterSpec } from "../../spec/cluster_spec.ts";
import { checkCluster } from "../status.ts";
import type { ClusterStatus } from "../cluster_status.ts";

const s3 = { url: "https://s3", region: "eu", ca: undefined, credentialsFile: "./s3.login" };
const snapshots = { everySeconds: 6 * 3600, keep: 3, recipient: "age1", s3 };
const spec = clusterSpec(resolvedDefinition({ snapshots }));

/** @param answers of the masters, by name */
function status(answers: Readonly<Record<string, string>>): ClusterStatus {
  const observed = observedMasters(spec, (answer, name) => ({
    ...answer,
    master: { ...answer.master, snapshots: answers[name] ?? "" },
  }));
  return checkCluster(observed, { spec, now: new Date("2026-11-28T00:00:00Z") });
}

function rules({ findings }: ClusterStatus): string[] {
  return findings.map(({ rule, severity, node }) => `${severity} ${rule} ${node ?? ""}`.trim());
}

Deno.test("checkCluster() accepts a recent snapshot that any master knows", () => {
  const recent = status({
    m0: "newest lab-20261101T000000Z-m0.db.age\n",
    m1: "newest lab-20261127T210000Z-m2.db.age\n",
  });
  assert.deepEqual(rules(recent), []);
  assert.deepEqual(recent.newestSnapshot, {
    name: "lab-20261127T210000Z-m2.db.age",
    takenAt: "2026-11-27T21:00:00.000Z",
    ageSeconds: 3 * 3600,
  });
});

Deno.test("checkCluster() reports an old snapshot, and the error of each master", () => {
  const old = status({
    m0: "newest lab-20261127T100000Z-m0.db.age\nerror S3: Access Denied\n",
    m1: "newest lab-20261127T100000Z-m0.db.age\n",
  });
  assert.deepEqual(rules(old), ["problem snapshot-failed m0", "problem snapshot-old"]);
  assert.match(old.findings[0]?.message ?? "", /S3: Access Denied/);
  assert.match(old.findings[1]?.message ?? "", /14 hours old.*every 6 hours/);
});

Deno.test("checkCluster() fails without a snapshot, also if no master has the timer", () => {
  assert.deepEqual(rules(status({ m0: "newest \n" })), ["problem no-snapshot"]);
  assert.deepEqual(rules(status({})), ["problem no-snapshot"]);
  assert.deepEqual(rules(status({ m0: "newest \nerror S3: Access Denied\n" })), [
    "problem snapshot-failed m0",
    "problem no-snapshot",
  ]);
});
