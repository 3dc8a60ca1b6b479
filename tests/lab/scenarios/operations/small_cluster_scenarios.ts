import assert from "node:assert/strict";
import { type Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { addressOf, lab, onMachine } from "../../cluster/lab.ts";
import { until } from "../../../support/until.ts";
import { applyDefinition, measureSeconds } from "./running_cluster.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import type { Scenario } from "./scenario.ts";

/** Tests the settings that small clusters need. */
export const smallClusterScenarios: readonly Scenario[] = [{
  id: "common-settings",
  title: "Change taints, files of API servers and single kubelets",
  what:
    "`apply` lets the master run applications, replaces a worker's taint, gives the API server an audit policy, and " +
    "changes the kubelet of one node. A setting that does not work is undone. etcd is defragmented. A pod " +
    "stops cleanly when its machine shuts down",
  cluster: {
    names: ["m0", "w0"],
    changes: nodesWith({}, {
      taints: [{ key: "old", effect: "PreferNoSchedule" }],
      kubeletConfiguration: { maxPods: 40 },
    }),
  },
  leaves: "nothing",
  run: changeCommonSettings,
}];

function nodesWith(master: object, worker: object): object {
  const node = (nodeName: string) => ({ nodeName, privateIP: addressOf(nodeName) });
  return { masters: [{ ...node("m0"), ...master }], workers: [{ ...node("w0"), ...worker }] };
}

async function nodeField(admin: Administrator, path: string): Promise<string> {
  const output = `--output=jsonpath={range .items[*]}{${path}};{end}`;
  return await expectSuccess(admin.kubectl("get", "nodes", output));
}

const auditPolicy = {
  apiVersion: "audit.k8s.io/v1",
  kind: "Policy",
  rules: [{ level: "Request", resources: [{ resources: ["namespaces"] }] }],
};

async function changeCommonSettings(admin: Administrator, addMetric: AddMetric): Promise<void> {
  const define = (worker: object) => ({
    ...admin.definition,
    ...nodesWith({ schedulable: true }, {
      taints: [{ key: "new", value: "a", effect: "PreferNoSchedule" }],
      ...worker,
    }),
    apiServerFiles: { "audit-policy-file": "./audit.yaml" },
  });
  assert.equal(await nodeField(admin, ".status.capacity.pods"), "110;40;");
  await expectSuccess(admin.kubectl("taint", "node", "w0", "manual:PreferNoSchedule"));
  await Deno.writeTextFile(`${admin.directory}/audit.yaml`, JSON.stringify(auditPolicy));
  const changed = define({ kubeletConfiguration: { maxPods: 50 } });
  addMetric("changed", await measureSeconds(() => expectSuccess(applyDefinition(admin, changed))));
  assert.equal(await nodeField(admin, ".status.capacity.pods"), "110;50;");
  assert.equal(await nodeField(admin, ".spec.taints[*].key"), ";new manual;");
  await expectSuccess(admin.kubectl("create", "namespace", "audited"));
  await expectSuccess(
    onMachine("m0", "grep", '"level":"Request".*"audited"', "/var/log/kubernetes/audit/audit.log"),
  );

  // The kubelet refuses this value, and hakube does not know that before it tries.
  const badKubelet = await applyDefinition(
    admin,
    define({ kubeletConfiguration: { registryBurst: -1 } }),
  );
  assert.match(badKubelet.stderr, /new settings of the kubelet, so it has the old ones again/);
  await expectSuccess(applyDefinition(admin, define({})));
  await until(30, "the shared settings on w0", async () => {
    const pods = await nodeField(admin, ".status.capacity.pods");
    return pods === "110;110;" ? undefined : pods;
  });

  const defrag = () => admin.succeed("etcd", "defrag", "--yes");
  addMetric("etcd defragmented", await measureSeconds(defrag));
  await assertCleanShutdown(admin);
  await lab("kill", "w0");
  await lab("start", "w0");
}

/** The pod needs three seconds to save its data. Only a kubelet that waits for it can report its exit code. */
async function assertCleanShutdown(admin: Administrator): Promise<void> {
  const image = await expectSuccess(
    admin.kubectl(
      "--namespace=kube-system",
      "get",
      "daemonset/kube-proxy",
      "--output=jsonpath={..image}",
    ),
  );
  const command = [
    "bash",
    "-c",
    "trap 'sleep 3; echo >/data/saved; exit' TERM; while sleep 0.2; do :; done",
  ];
  const spec = {
    nodeName: "w0",
    containers: [{
      name: "saver",
      image,
      command,
      volumeMounts: [{ name: "data", mountPath: "/data" }],
    }],
    volumes: [{ name: "data", hostPath: { path: "/srv" } }],
  };
  await admin.apply(
    JSON.stringify({ apiVersion: "v1", kind: "Pod", metadata: { name: "saver" }, spec }),
  );
  await expectSuccess(
    admin.kubectl(
      "wait",
      "--for=condition=Ready",
      "pod/saver",
      "--timeout=60s",
      "--request-timeout=0",
    ),
  );
  await onMachine("w0", "systemctl", "poweroff");
  await until(60, "the kubelet to stop the pod", async () => {
    const { stdout } = await admin.kubectl(
      "get",
      "pod/saver",
      "--output=jsonpath={..exitCode}",
    );
    return stdout === "0" ? undefined : stdout;
  });
}
