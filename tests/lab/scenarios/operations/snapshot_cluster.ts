import assert from "node:assert/strict";
import { type Administrator, etcdctl, expectSuccess } from "../../cluster/administrator.ts";
import { lab, masters, onMachine } from "../../cluster/lab.ts";
import { until } from "../../../support/until.ts";

/** The number of test keys in etcd. Nothing else changes them. */
const keys = 500;
const prefix = "/hakube-test/";

/** Writes 100 keys per transaction, because one process per key would be slow. */
const putKeys = `for first in $(seq 1 100 ${keys}); do
  { echo; for key in $(seq $first $((first + 99))); do echo "put ${prefix}$key value-$key"; done; echo; echo; } | etcdctl txn
done`;

/** A cluster in the lab with a workload and test keys. */
export class SnapshotCluster {
  private constructor(readonly admin: Administrator) {}

  static async fill(admin: Administrator): Promise<SnapshotCluster> {
    const cluster = new SnapshotCluster(admin);
    await cluster.deploy("before", 1);
    await onEtcd(`etcdctl del --prefix ${prefix}; ${putKeys}`);
    return cluster;
  }

  /** Creates a deployment, and waits until its pods are running. @returns how long it took, in seconds */
  async deploy(name: string, replicas: number): Promise<number> {
    const image = `--image=registry.k8s.io/pause:3.10.2`;
    await expectSuccess(this.admin.kubectl("create", "deployment", name, image));
    return await this.scale(name, replicas);
  }

  /** Scales a deployment. @returns the seconds until all pods are running */
  async scale(name: string, replicas: number): Promise<number> {
    await expectSuccess(this.admin.kubectl("scale", "deployment", name, `--replicas=${replicas}`));
    return await until(120, `${replicas} pods of ${name}`, async () => {
      const { stdout, stderr } = await this.admin.kubectl(
        ...["get", "deployment", name, "--output=jsonpath={.status.readyReplicas}"],
      );
      return stdout === `${replicas}` ? undefined : `${stdout} ready ${stderr}`;
    });
  }

  /** Takes a snapshot. @returns the file name */
  async snapshot(): Promise<string> {
    await this.admin.succeed("etcd", "snapshot", "snapshot.db", "--force");
    return "snapshot.db";
  }

  /** Asserts that etcd has exactly the keys from the snapshot, and that the cluster works. */
  async assertRestored(): Promise<void> {
    const list = await onEtcd(`etcdctl get --prefix ${prefix} --print-value-only`);
    const values = list.trim().split("\n").sort();
    const expected = Array.from({ length: keys }, (_, index) => `value-${index + 1}`).sort();
    assert.deepEqual(values, expected);
    await this.assertWorking(masters.length);
  }

  /** Asserts that all nodes are Ready, and that controllers, scheduler and kubelets start new pods. */
  async assertWorking(members: number): Promise<void> {
    await until(180, "all nodes Ready", () => this.admin.findNodeProblem());
    const list = await onEtcd("etcdctl member list");
    assert.equal(list.match(/, started, .*, false$/gm)?.length, members, list);
    await this.deploy("after", 2);
    await this.scale("before", 3);
    await until(180, "all pods Running", () => this.admin.findPodProblem());
  }

  /** Removes the known host keys of reinstalled machines. */
  async forgetHostKeys(names: readonly string[]): Promise<void> {
    for (const name of names) {
      await this.admin.succeed("known-hosts", "forget", name);
    }
  }
}

/** Runs shell commands on a master, with `etcdctl` configured for its etcd member. */
export async function onEtcd(commands: string, master = "m0"): Promise<string> {
  const variables = {
    ETCDCTL_ENDPOINTS: "https://127.0.0.1:2379",
    ETCDCTL_CACERT: "/etc/etcd/pki/ca.crt",
    ETCDCTL_CERT: "/etc/etcd/pki/server.crt",
    ETCDCTL_KEY: "/etc/etcd/pki/server.key",
    PATH: "/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin",
  };
  const words = Object.entries(variables).map(([name, value]) => `${name}=${value}`);
  return await expectSuccess(onMachine(master, "env", ...words, "bash", "-c", commands));
}

/** Kills etcd and deletes its data on all masters. */
export async function destroyData(): Promise<void> {
  await Promise.all(
    masters.map((name) =>
      expectSuccess(
        onMachine(
          name,
          "bash",
          "-c",
          "systemctl kill --signal=KILL etcd; systemctl stop etcd; rm -rf /var/lib/etcd/member",
        ),
      )
    ),
  );
}

/** Replaces the disks of machines with empty ones. */
export async function wipe(names: readonly string[]): Promise<void> {
  for (const name of names) await lab("wipe", name);
}

/** Returns etcd's current revision. */
export async function revision(): Promise<number> {
  const status = await expectSuccess(etcdctl("m0", "endpoint", "status", "--write-out=json"));
  return Number(/"revision":(\d+)/.exec(status)?.[1]);
}
