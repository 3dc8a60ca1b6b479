import assert from "node:assert/strict";
import { withValue } from "../../../support/samples/key_samples.ts";
import { lab } from "../../cluster/lab.ts";
import { until } from "../../../support/until.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import { twoNodeCluster } from "./cluster_shapes.ts";
import { applyDefinition, measureSeconds, onEach, untilHealthyStatus } from "./running_cluster.ts";
import type { Scenario, ScenarioOnCluster } from "./scenario.ts";
import { Administrator, etcdctl, expectSuccess } from "../../cluster/administrator.ts";

const disks: ScenarioOnCluster = {
  id: "disks",
  title: "Add disks to running nodes",
  what:
    "The plan refuses disks for the etcd of the only master and for volumes with data, and its steps move the data. " +
    "A worker gets a disk for containerd after a reset. Without that disk, containerd does not start at boot. It starts by itself when the disk is back",
  cluster: twoNodeCluster,
  run: addDisks,
};

/** Tests `host.mounts`, and disks that are full. */
export const diskScenarios: readonly Scenario[] = [disks, {
  id: "full-etcd",
  title: "A full etcd, and a full disk",
  what: "etcd reaches its quota, and later its disk fills up. The hints of `status` repair both. " +
    "The snapshot of the full etcd restores to a cluster that is ready and accepts writes",
  cluster: twoNodeCluster,
  follows: [disks],
  leaves: "nothing",
  run: fillEtcd,
}];

/** The lab's machines have no disks, so another directory stands in for one. */
export function labDisk(path: string): object {
  return { device: `/var/disks/${path.split("/").at(-1)}`, path, type: "none", options: "bind" };
}

const volumes = "/opt/local-path-provisioner";

async function addDisks(admin: Administrator): Promise<void> {
  const withMounts = (role: string, ...mounts: object[]) =>
    withValue(admin.definition, [role, 0, "host"], { mounts });
  await onEach(
    ["w0"],
    `mkdir -p /var/disks/local-path-provisioner ${volumes}; echo precious >${volumes}/data`,
  );
  await admin.define(
    withMounts("masters", {
      device: "tmpfs",
      path: "/var/lib/etcd",
      type: "tmpfs",
      options: "size=900M",
    }),
  );
  const refused = await applyDefinition(
    admin,
    withMounts("workers", labDisk(volumes), { device: "LABEL=absent", path: "/data" }),
  );
  const text = (refused.stdout + refused.stderr).replaceAll(/\s+/g, " ");
  assert.equal(refused.code, 7, text);
  assert.match(text, /the device .dev.disk.by-label.absent for .data does not exist/);
  for (const [name, program] of [["m0", "etcd"], ["w0", "kubelet"]] as const) {
    await onEach(
      [name],
      new RegExp(`new=(?:(?!new=).)*systemctl start ${program}`).exec(text)?.[0] ??
        assert.fail(text),
    );
  }
  await admin.define(withMounts("workers", labDisk(volumes), labDisk("/var/lib/containerd")));
  await admin.succeed("render");
  await until(90, "the API", () => admin.findNodeProblem(2));
  await admin.succeed("reset", "w0", "--rejoin", "--yes");
  await admin.succeed("apply", "--yes");
  await onEach(
    ["w0"],
    `grep precious /var/disks/local-path-provisioner/data ${volumes}/data && ls /var/disks/containerd/*content*/blobs`,
  );
  await untilHealthyStatus(admin, 90);
  assert.match((await admin.hakube("apply", "--dry-run")).stderr, /already matches/);
  await bootWithoutDisk(admin);
}

async function bootWithoutDisk(admin: Administrator): Promise<void> {
  await onEach(
    ["w0"],
    "mv /var/disks/containerd /var/disks/away && ln -s /absent/disk /var/disks/containerd",
  );
  await lab("kill", "w0");
  await lab("start", "w0");
  await onEach(["w0"], '! systemctl start containerd && [ -z "$(ls /var/lib/containerd)" ]');
  await onEach(["w0"], "rm /var/disks/containerd && mv /var/disks/away /var/disks/containerd");
  await untilHealthyStatus(admin, 120);
}

async function fillEtcd(admin: Administrator, addMetric: AddMetric): Promise<void> {
  const pki = "/etc/etcd/pki";
  const put =
    `/usr/local/bin/etcdctl --cacert=${pki}/ca.crt --cert=${pki}/server.crt --key=${pki}/server.key put /filler`;
  const fill = () =>
    onEach(
      ["m0"],
      `for _ in $(seq 200); do head -c 1000000 /dev/urandom | base64 | ${put} || break; done`,
    );
  const status = async () => (await admin.hakube("status", "--json")).stdout;
  await fill();
  assert.match(await status(), /etcd is full.*hakube etcd defrag/);
  await admin.succeed("etcd", "snapshot", "full.db");
  await admin.succeed("etcd", "defrag", "--yes");
  await untilHealthyStatus(admin, 180);

  assert.match((await admin.succeed("etcd", "verify", "full.db")).stdout, /alarm NOSPACE/);
  addMetric(
    "restored",
    await measureSeconds(() =>
      admin.succeed("etcd", "restore", "full.db", "--confirm", "lab", "--yes")
    ),
  );
  await admin.succeed("status");
  await expectSuccess(admin.kubectl("create", "configmap", "after"));

  await onEach(["m0"], "! cat /dev/zero >/var/lib/etcd/forgotten");
  await fill();
  assert.notEqual((await etcdctl("m0", "put", "/a", "b")).code, 0);
  const [, search = ""] =
    /disk for etcd is full.*hakube ssh .*?(m0 -- [^"]+)/.exec(await status()) ??
      assert.fail(await status());
  assert.match((await admin.succeed("ssh", ...search.split(" "))).stdout, /forgotten/);
  await onEach(["m0"], "rm /var/lib/etcd/forgotten");
  await untilHealthyStatus(admin, 300);
}
