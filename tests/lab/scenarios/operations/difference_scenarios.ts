import assert from "node:assert/strict";
import { generateX25519Identity, identityToRecipient } from "age-encryption";
import { Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { gateway, lab, labDefinition, networkNamespace, onMachine } from "../../cluster/lab.ts";
import { until } from "../../../support/until.ts";
import { print } from "../../runner/print.ts";
import { S3Server } from "../../../support/servers/s3_server.ts";
import { oneMasterCluster } from "./cluster_shapes.ts";
import {
  applyDefinition,
  type LabSettings,
  measureSeconds,
  now,
  untilHealthyStatus,
  withSettings,
} from "./running_cluster.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import type { Scenario } from "./scenario.ts";
import { addServiceMetrics, ServiceClient } from "./service_client.ts";

/** Tests that hakube sees what is in effect, and that a harmful setting stops at one node. */
export const differenceScenarios: readonly Scenario[] = [{
  id: "repair",
  title: "Repair changes by hand",
  what:
    "Services, a timer, flags, files, keys and ConfigMaps are broken by hand, one at a time. `status` names each " +
    "one, `apply` repairs it, and a second `apply` changes nothing",
  build: ["--programs"],
  run: repairEach,
}, {
  id: "first-node",
  title: "Stop a harmful setting",
  what: "A wrong eviction threshold and a typo for kube-proxy each reach one node, and " +
    "are undone. A Service with four replicas is in use. Then a worker is off during a change, and gets it later",
  cluster: { names: ["m0", "w0", "w1"] },
  leaves: "nothing",
  run: stopAtFirstNode,
}, {
  id: "cpu-policy",
  title: "Change the policy for CPUs",
  what:
    "`apply` refuses `cpuManagerPolicy: static` for a worker with pods. It changes the drained worker, " +
    "and goes back when the kubelet refuses the settings",
  cluster: oneMasterCluster,
  run: changeCpuPolicy,
}];

const apply = ["apply", "--yes"];
const manifests = "/etc/kubernetes/manifests";
const system = "kubectl --namespace=kube-system";

function editConfigMap(name: string, change: string): string {
  return `${system} get configmap ${name} -o yaml | sed '${change}' | ${system} replace -f -`;
}

/** The kubelet would also read a temporary file next to the manifest. */
function editManifest(name: string, change: string): string {
  return `sed '${change}' ${manifests}/${name}.yaml >/run/edited && mv /run/edited ${manifests}/${name}.yaml`;
}

/** The node, what a person does there, what `status` says then, and further options for `apply`. */
const damages: readonly (readonly [string, string, RegExp, ...string[]])[] = [
  ["w0", "systemctl stop hakube-api-failover", /w0: its service hakube-api-failover is inactive/],
  ["w0", "systemctl stop hakube-api-proxy", /w0: its service hakube-api-proxy is inactive/],
  ["m0", "systemctl stop hakube-autoscaling", /m0: its service hakube-autoscaling is inactive/],
  [
    "m0",
    "systemctl disable --now hakube-snapshot.timer",
    /its timer hakube-snapshot.timer is inactive/,
  ],
  ["w0", "systemctl disable kubelet", /w0: its service kubelet will not start after a boot/],
  ["w0", "systemctl stop containerd", /w0: its service containerd is inactive/],
  [
    "m0",
    editManifest("kube-scheduler", "s/profiling=false/profiling=true/"),
    /m0: scheduler.extraArgs.profiling has true instead of false/,
  ],
  [
    "m0",
    editManifest("kube-controller-manager", "s/^    - --profiling=false$/&\\n    - --v=3/"),
    /--v=3 in \S+ is not in the definition[^]*--remove-settings/,
    "--remove-settings",
  ],
  [
    "w0",
    "echo maxPods: 250 >>/var/lib/kubelet/config.yaml && systemctl restart kubelet",
    /w0: kubelet.maxPods has 250 instead of no value/,
  ],
  [
    "m0",
    editConfigMap("kubelet-config", "s/podPidsLimit: 4096/podPidsLimit: 100/"),
    /kubelet.podPidsLimit in the ConfigMap kubelet-config has 100 instead of 4096/,
  ],
  [
    "m0",
    editConfigMap("kube-proxy", "s/127.0.0.1:10249/0.0.0.0:10249/"),
    /kubeProxy.metricsBindAddress in the ConfigMap kube-proxy has 0.0.0.0:10249/,
  ],
  [
    "w0",
    `sed -i 's/ARGS="/&--anonymous-auth=true /' /var/lib/kubelet/kubeadm-flags.env && systemctl restart kubelet`,
    /w0: --anonymous-auth in its kubeadm-flags.env/,
  ],
  ["m0", `rm ${manifests}/kube-scheduler.yaml`, /its manifest of kube-scheduler is missing/],
  ["m0", `${system} delete daemonset kube-proxy`, /the DaemonSet kube-proxy is missing/],
  ["m0", `${system} delete configmap kubeadm-config`, /ConfigMap kubeadm-config are missing/],
  [
    "m0",
    `${system} patch deployment coredns -p '{"spec":{"template":{"spec":{"topologySpreadConstraints":null}}}}'`,
    /CoreDNS lacks the rules/,
  ],
  [
    "m0",
    "echo damaged >/etc/kubernetes/pki/apiserver.key",
    /m0: \S+\/apiserver.key is missing, or/,
  ],
  ["m0", "echo damaged >/etc/kubernetes/pki/sa.pub", /m0: \S+\/sa.pub is damaged/],
  ["m0", "echo >>/etc/kubernetes/pki/sa.key", /m0: \S+\/sa.key was changed/],
  ["w0", "echo '# mine' >>/etc/containerd/config.toml", /w0: .*config.toml was changed/],
  ["w0", "rm /etc/hakube/api-failover.sh", /w0: .*api-failover.sh is missing/],
  ["m0", "systemctl stop etcd", /m0: .*its service etcd is inactive/],
  [
    "m0",
    editManifest("kube-apiserver", "s/audit-log-maxage=30/audit-log-maxage=never/"),
    /apiServer.extraArgs.audit-log-maxage has never instead of 30/,
  ],
];

async function repairEach(addMetric: AddMetric): Promise<void> {
  const names = ["m0", "w0"];
  await using admin = await Administrator.withFreshMachines(names);
  const enter = ["ip", "netns", "exec", networkNamespace];
  await using s3 = await S3Server.start(gateway, enter, admin.directory);
  const recipient = await identityToRecipient(await generateX25519Identity());
  await admin.define({
    ...await labDefinition(admin.key, names),
    loadBalancer: { type: "local" },
    autoscaling: { namePrefix: "auto-" },
    snapshots: { every: "1h", recipient, s3: s3.definition },
  });
  await admin.succeed("render");
  await admin.succeed("install", "--accept-new-host-keys");
  await untilHealthyStatus(admin, 60);

  const failures: unknown[] = [];
  for (const damage of damages) {
    const seconds = await measureSeconds(() =>
      breakAndRepair(admin, damage).catch(async (error) => {
        failures.push(error);
        await print(`${error}`);
      })
    );
    await print(`  ${seconds.toFixed(0)} s: ${damage[1].slice(0, 100)}`);
  }
  addMetric("changes not repaired", { failed: failures.length, of: damages.length });
  assert.equal(failures.length, 0);
  await untilHealthyStatus(admin, 120);
}

async function breakAndRepair(
  admin: Administrator,
  [node, commands, finding, ...options]: typeof damages[number],
): Promise<void> {
  await expectSuccess(
    onMachine(node, "env", "HOME=/root", "bash", "-eo", "pipefail", "-c", commands),
  );
  assert.match((await admin.hakube("status")).stdout, finding);
  await admin.succeed(...apply, ...options);
  const again = await admin.hakube(...apply);
  assert.match(again.stderr, /already matches the definition/);
}

async function stopAtFirstNode(admin: Administrator, addMetric: AddMetric): Promise<void> {
  const names = ["m0", "w0", "w1"];
  const definition = await labDefinition(admin.key, names);
  const change = async (settings: LabSettings) => {
    await admin.define(withSettings(definition, settings));
    await admin.succeed("render");
    return await admin.hakube(...apply);
  };
  const client = await ServiceClient.start(admin, "w1");
  await expectSuccess(admin.kubectl("scale", "deployment", "web", "--replicas=4"));
  await untilReplicas(admin);
  const start = now();

  const undone = async (
    name: string,
    program: string,
    reason: RegExp,
    run: () => ReturnType<typeof change>,
  ) => {
    const before = await processes(names, program);
    const seconds = await measureSeconds(async () => {
      const { code, stderr } = await run();
      assert.equal(code, 6, stderr);
      assert.match(stderr, reason);
    });
    addMetric(`${name} undone`, seconds);
    assert.ok(seconds < 180, `${seconds} s`);
    const after = await processes(names, program);
    assert.equal(
      after.filter((pid, index) => pid !== before[index]).length,
      1,
      `${before} ${after}`,
    );
  };
  await undone(
    "eviction threshold",
    "kubelet",
    /DiskPressure|Evicted/,
    () => change({ kubelet: { evictionHard: { "nodefs.available": "99%" } } }),
  );
  await untilReplicas(admin);
  await undone(
    "typo for kube-proxy",
    "kube-proxy",
    /kube-proxy did not work with its new/,
    () => change({ kubeProxy: { mode: "nftable" } }),
  );
  await admin.define(definition);
  await untilHealthyStatus(admin, 120);
  const record = await client.since(start);
  addServiceMetrics(addMetric, record);
  assert.ok(record.longestGap < 5, `no answer for ${record.longestGap} s`);

  await lab("kill", "w1");
  const partial = await change({ kubelet: { maxPods: 123 } });
  assert.equal(partial.code, 5, partial.stderr);
  assert.match(partial.stderr, /w1 is left out/);
  await lab("start", "w1");
  await until(120, "status to name the setting of w1", async () => {
    const { stdout } = await admin.hakube("status");
    return /^problem: w1: kubelet.maxPods has no value instead of 123$/m.test(stdout)
      ? undefined
      : stdout;
  });
  await admin.succeed(...apply);
  const pods = ["get", "nodes", "--output=jsonpath={.items[*].status.capacity.pods}"];
  assert.equal(await expectSuccess(admin.kubectl(...pods)), "123 123 123");
  await untilHealthyStatus(admin, 120);
}

/** The process ID of a program on each node. */
function processes(names: readonly string[], program: string): Promise<string[]> {
  return Promise.all(names.map((name) => expectSuccess(onMachine(name, "pidof", program))));
}

async function untilReplicas(admin: Administrator): Promise<void> {
  await until(180, "four ready replicas", async () => {
    const query = ["get", "deployment", "web", "--output=jsonpath={.status.readyReplicas}"];
    const { stdout } = await admin.kubectl(...query);
    return stdout === "4" ? undefined : stdout;
  });
}

async function changeCpuPolicy(admin: Administrator): Promise<void> {
  const { definition } = admin;
  const [worker] = (definition as { readonly workers: readonly object[] }).workers;
  const change = (kubeletConfiguration: object) =>
    applyDefinition(admin, { ...definition, workers: [{ ...worker, kubeletConfiguration }] });
  const policy = () => expectSuccess(onMachine("w0", "cat", "/var/lib/kubelet/cpu_manager_state"));
  const wanted = { cpuManagerPolicy: "static", reservedSystemCPUs: "0" };

  assert.match((await change(wanted)).stderr, /cpuManagerPolicy can only change on a drained node/);
  await expectSuccess(admin.kubectl("drain", "w0", "--ignore-daemonsets", "--timeout=120s"));
  await expectSuccess(change(wanted));
  assert.match(await policy(), /"policyName":"static"/);

  const wrong = { ...wanted, reservedSystemCPUs: "999" };
  assert.match((await change(wrong)).stderr, /so it has the old ones again/);
  await expectSuccess(change(wanted));
  assert.match(await policy(), /"policyName":"static"/);
  await expectSuccess(applyDefinition(admin, definition));
  assert.match(await policy(), /"policyName":"none"/);
  await expectSuccess(admin.kubectl("uncordon", "w0"));
}
