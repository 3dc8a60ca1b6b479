import assert from "node:assert/strict";
import { type Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { addressOf, lab, onMachine, run } from "../../cluster/lab.ts";
import { newerEtcd } from "../../../support/lab_versions.ts";
import { until } from "../../../support/until.ts";
import { oneWorkerCluster } from "./cluster_shapes.ts";
import { applyDefinition, onEach, untilHealthyStatus } from "./running_cluster.ts";
import type { Scenario } from "./scenario.ts";

/** Shows real nodes some rows of the table in `tests/support/fakes/damaged_states.ts`. */
export const refusalScenarios: readonly Scenario[] = [{
  id: "refusals",
  title: "Refuse only what is unsafe",
  what:
    "With two API servers blocked, `reboot` and `upgrade` refuse. With a master off, an add-on changes. Old assets " +
    "do not bring back an SSH key. An edited kube-proxy is repaired, and a worker with a new address joins again",
  cluster: oneWorkerCluster,
  leaves: "nothing",
  async run(admin) {
    await withTwoApiServersBlocked(admin);
    await withEditedKubeProxy(admin);
    await withOldSshKeys(admin);
    await withOneMasterOff(admin);
    await withNewAddress(admin);
  },
}];

async function assertRefuses(admin: Administrator, words: string, code: number, reason: RegExp) {
  const result = await admin.hakube(...words.split(" "), "--yes");
  assert.equal(result.code, code, result.stderr);
  assert.match(result.stderr, reason);
}

async function withTwoApiServersBlocked(admin: Administrator): Promise<void> {
  const { definition } = admin;
  // A kubelet would start a killed API server again, and `upgrade` would start a stopped kubelet.
  const rule = "INPUT --protocol tcp --dport 6443 --jump REJECT --reject-with tcp-reset";
  await onEach(["m1", "m2"], `iptables --insert ${rule}`);
  const both = /m1: its API server does not answer[^]*m2: its API server does not answer/;
  await assertRefuses(admin, "reboot", 7, both);
  // The mirror must have the new version. Otherwise hakube refuses the upgrade for that reason.
  await admin.redefine({ etcdVersion: newerEtcd });
  await admin.succeed("render");
  await assertRefuses(admin, "upgrade", 7, both);
  await admin.define(definition);
  await admin.succeed("render");
  await onEach(["m1", "m2"], `iptables --delete ${rule}`);
  await untilHealthyStatus(admin, 180);
}

async function withEditedKubeProxy(admin: Administrator): Promise<void> {
  const patch = [{ op: "add", path: "/spec/template/spec/containers/0/command/-", value: "--v=3" }];
  const daemonSet = ["--namespace=kube-system", "daemonset/kube-proxy"];
  await expectSuccess(
    admin.kubectl("patch", ...daemonSet, "--type=json", `--patch=${JSON.stringify(patch)}`),
  );
  await expectSuccess(admin.kubectl("rollout", "status", ...daemonSet, "--request-timeout=0"));
  await assertRefuses(admin, "apply", 7, /--v=3 in the DaemonSet kube-proxy/);
  await admin.succeed("apply", "--yes", "--remove-settings");
  assert.doesNotMatch(
    await expectSuccess(admin.kubectl("get", ...daemonSet, "--output=yaml")),
    /--v=3/,
  );
}

async function withOldSshKeys(admin: Administrator): Promise<void> {
  await expectSuccess(
    run("cp", ["--archive", `${admin.directory}/assets`, `${admin.directory}/before`]),
  );
  const keys = () => expectSuccess(onMachine("w0", "cat", "/home/ubuntu/.ssh/authorized_keys"));
  const old = await keys();
  await admin.succeed("rotate", "ssh-keys", "--yes");
  const current = await keys();
  assert.notEqual(current, old);
  await assertRefuses(admin, "apply --assets-dir before", 4, /an old copy.*the SSH key of m0/);
  assert.equal(await keys(), current);
}

async function withOneMasterOff(admin: Administrator): Promise<void> {
  const withColor = (color: string) => ({
    ...admin.definition,
    addons: [{
      name: "shop",
      manifest: [{
        apiVersion: "v1",
        kind: "ConfigMap",
        metadata: { name: "shop", namespace: "default" },
        data: { color },
      }],
    }],
  });
  await expectSuccess(applyDefinition(admin, withColor("red")));
  await lab("kill", "m2");
  await until(
    60,
    "the API without m2",
    () => admin.kubectl("get", "nodes").then(({ stderr }) => stderr || undefined),
  );
  const { code, stderr } = await applyDefinition(admin, withColor("blue"));
  assert.equal(code, 5, stderr);
  assert.match(stderr, /m2 is left out/);
  const color = admin.kubectl("get", "configmap/shop", "--output=jsonpath={.data.color}");
  assert.equal(await expectSuccess(color), "blue");
  await lab("start", "m2");
  await untilHealthyStatus(admin, 180);
}

/** Follows the steps that the refusal names. */
async function withNewAddress(admin: Administrator): Promise<void> {
  const [old, address] = [addressOf("w0"), addressOf("w1")];
  await onEach(
    ["w0"],
    `device=$(ip --oneline address show to ${old} | cut -d' ' -f2)
    echo 1 >/proc/sys/net/ipv4/conf/$device/promote_secondaries
    ip address add ${address}/24 dev $device && ip address delete ${old}/24 dev $device && systemctl restart kubelet`,
  );
  await admin.redefine({ workers: [{ nodeName: "w0", privateIP: address }] });
  await admin.succeed("render");
  const steps = /w0: has the address .* hakube reset.* w0, then hakube apply/;
  await assertRefuses(admin, "apply --accept-new-host-keys", 7, steps);
  assert.match((await admin.hakube("status")).stdout, steps);
  await admin.succeed("reset", "w0", "--rejoin", "--yes");
  await admin.succeed("apply", "--yes");
  // It starts pods on all nodes, and lets them reach each other.
  await admin.succeed("verify");
}
