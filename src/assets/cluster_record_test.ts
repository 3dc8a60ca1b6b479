import assert from "node:assert/strict";
import { FixedClock } from "../../tests/support/fakes/fixed_clock.ts";
import { MemoryFiles } from "../../tests/support/fakes/memory_files.ts";
import { AssetsError } from "../errors.ts";
import {
  readClusterRecord,
  recordEtcdRevision,
  replaceEtcdCluster,
  writeClusterRecord,
} from "./cluster_record.ts";
import { hakubeVersion } from "../version.ts";

const record = {
  formatVersion: 2,
  hakubeVersion,
  createdWith: hakubeVersion,
  clusterName: "prod",
  clusterId: "one",
  etcdClusterId: "100",
  initialisedAt: "2026-11-28T00:00:00.000Z",
  initialisedBy: "me@here",
};
const after = { etcdClusterId: "200", etcdRevision: "1000000123" };

async function recorded() {
  const files = new MemoryFiles();
  await files.makeDirectory("assets", 0o700);
  const ports = { files, clock: new FixedClock() };
  await writeClusterRecord(ports, "assets", record);
  return ports;
}

Deno.test("replaceEtcdCluster() changes only the etcd cluster ID and the revision", async () => {
  const ports = await recorded();
  await replaceEtcdCluster(ports, "assets", record, after);
  assert.deepEqual(await readClusterRecord(ports.files, "assets"), { ...record, ...after });
});

Deno.test("replaceEtcdCluster() fails if another restore was faster", async () => {
  const ports = await recorded();
  await replaceEtcdCluster(ports, "assets", record, after);
  const late = replaceEtcdCluster(ports, "assets", record, { ...after, etcdClusterId: "300" });
  await assert.rejects(
    late,
    (error) =>
      error instanceof AssetsError && /has changed since/.test(error.message) &&
      /300/.test(error.hints.join()),
  );
  const now = await readClusterRecord(ports.files, "assets");
  assert.equal(now?.etcdClusterId, "200");
});

Deno.test("replaceEtcdCluster() rejects the assets of another cluster", async () => {
  const ports = await recorded();
  const other = replaceEtcdCluster(ports, "assets", { ...record, clusterId: "two" }, after);
  await assert.rejects(other, AssetsError);
});

Deno.test("recordEtcdRevision() changes only the revision", async () => {
  const ports = await recorded();
  await recordEtcdRevision(ports, "assets", record, "1000000007");
  const found = await readClusterRecord(ports.files, "assets");
  assert.deepEqual(found, { ...record, etcdRevision: "1000000007" });
});

Deno.test("recordEtcdRevision() fails if another restore was faster", async () => {
  const ports = await recorded();
  await replaceEtcdCluster(ports, "assets", record, after);
  await assert.rejects(recordEtcdRevision(ports, "assets", record, "1"), AssetsError);
});
