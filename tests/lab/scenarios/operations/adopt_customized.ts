import assert from "node:assert/strict";
import { defaultKubernetes } from "../../../../src/catalog/kubernetes.ts";
import { exitCodes } from "../../../../src/errors.ts";
import { findRelease } from "../../../../src/spec/release_catalog.ts";
import { type Administrator, etcdctl, expectSuccess } from "../../cluster/administrator.ts";
import { addressOf, labDefinition, onMachine } from "../../cluster/lab.ts";
import { newerEtcd } from "../../../support/lab_versions.ts";
import { until } from "../../../support/until.ts";
import { adopt, type Customization, defineLogin, makeKubeadmCluster } from "./kubeadm_cluster.ts";
import { assertHealthy, measureSeconds, untilHealthyStatus } from "./running_cluster.ts";
import type { AddMetric } from "../../runner/lab_results.ts";

const names = ["m0", "w0"];
const second = addressOf("m0").replace(/\d+$/, "110");
const quota = "4294967296";

const encryption = {
  apiVersion: "apiserver.config.k8s.io/v1",
  kind: "EncryptionConfiguration",
  resources: [{
    resources: ["secrets"],
    providers: [{ aescbc: { keys: [{ name: "site", secret: btoa("k".repeat(32)) }] } }],
  }],
};

const customization: Customization = {
  preparation: `
    ip address add ${second}/24 dev "$(ip -oneline -4 address show to ${
    addressOf("m0")
  } | awk '{ print $2 }')"
    mkdir /etc/oidc /etc/kubernetes/enc
    openssl req -x509 -newkey ed25519 -noenc -subj /CN=login -keyout /dev/null -out /etc/oidc/ca.crt
    echo '${JSON.stringify(encryption)}' >/etc/kubernetes/enc/enc.yaml`,
  advertised: second,
  endpoint: "",
  apiServer: {
    extraArgs: Object.entries({
      "oidc-issuer-url": "https://127.0.0.1:9443",
      "oidc-client-id": "kubernetes",
      "oidc-ca-file": "/etc/oidc/ca.crt",
      "encryption-provider-config": "/etc/kubernetes/enc/enc.yaml",
    }).map(([name, value]) => ({ name, value })),
    extraVolumes: Object.entries({ oidc: "/etc/oidc", enc: "/etc/kubernetes/enc" })
      .map(([name, path]) => ({ name, hostPath: path, mountPath: path, readOnly: true })),
  },
  etcdArguments: [{ name: "quota-backend-bytes", value: quota }],
  network: (manifest) => manifest.replace("name: kube-flannel-ds", "name: site-network"),
};

/** The lab has no image of kube-vip. This pod only has its mount. */
const kubeVip = {
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "kube-vip", namespace: "kube-system" },
  spec: {
    hostNetwork: true,
    containers: [{
      name: "kube-vip",
      image: `registry.k8s.io/pause:${findRelease(defaultKubernetes)?.pause}`,
      volumeMounts: [{ name: "kubeconfig", mountPath: "/kubeconfig" }],
    }],
    volumes: [{ name: "kubeconfig", hostPath: { path: "/etc/kubernetes/super-admin.conf" } }],
  },
};

const gpuRuntime = `[plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.gpu]
runtime_type = 'io.containerd.runc.v2'`;

/** Follows the hints of `hakube adopt` for a cluster that people have changed, until it takes the cluster over. */
export async function adoptCustomized(addMetric: AddMetric): Promise<void> {
  const versions = { etcdVersion: newerEtcd };
  const definition = await labDefinition("", names, versions);
  await using admin = await makeKubeadmCluster(names, definition, customization);
  await expectSuccess(admin.kubectl("create", "secret", "generic", "old", "--from-literal=a=b"));
  await editByHand();
  await until(180, "all nodes Ready", () => admin.findNodeProblem(names.length));
  const written = await defineLogin(
    admin,
    await labDefinition(admin.key, names, versions),
    versions,
  );

  await expectRefusal(
    admin,
    `etcd uses the address ${second}, but the kubelet reports ${addressOf("m0")}`,
  );
  assert.equal(await Deno.readTextFile(admin.definitionFile), written);
  await setKubeletFlag("m0", `--node-ip=${second}`);
  await untilNodes(admin, "status.addresses[0].address", `${second} ${addressOf("w0")}`);

  await expectRefusal(
    admin,
    `m0: etcd would lose its setting --quota-backend-bytes=${quota}`,
    "kube-vip.yaml mounts /etc/kubernetes/super-admin.conf",
    "w0: the kubelet would lose maxPods=250",
    "w0: containerd would lose plugins.io.containerd.cri.v1.runtime.containerd.runtimes.gpu",
  );
  await followHints();
  await expectRefusal(admin, "m0: --v=1 in /etc/kubernetes/manifests");
  await defineSchedulerFlag(admin);

  addMetric("cluster taken over", await measureSeconds(() => adoptWithNotes(admin)));
  await assertSettingsKept(admin);
}

function shell(name: string, commands: string): Promise<string> {
  return expectSuccess(onMachine(name, "bash", "-ec", commands));
}

async function editByHand(): Promise<void> {
  await shell(
    "m0",
    `
    cd /etc/kubernetes/manifests
    echo '${JSON.stringify(kubeVip)}' >kube-vip.yaml
    sed 's/cpu: 100m/cpu: 150m/; /- --leader-elect=true/a \\    - --v=1' kube-scheduler.yaml >../edited
    mv ../edited kube-scheduler.yaml`,
  );
  await shell(
    "w0",
    `
    sed --in-place 's/^maxPods:.*/maxPods: 250/' /var/lib/kubelet/config.yaml
    printf '%s\\n' "${gpuRuntime}" "[plugins.'io.containerd.cri.v1.images']" 'max_concurrent_downloads = 7' >>/etc/containerd/config.toml
    systemctl restart kubelet`,
  );
}

async function followHints(): Promise<void> {
  await shell(
    "m0",
    `
    mkdir -p /etc/systemd/system/etcd.service.d
    printf '%s\\n' [Service] Environment=ETCD_QUOTA_BACKEND_BYTES=${quota} >/etc/systemd/system/etcd.service.d/own.conf
    sed --in-place s/super-admin.conf/admin.conf/ /etc/kubernetes/manifests/kube-vip.yaml`,
  );
  await shell(
    "w0",
    `
    mkdir -p /etc/containerd/conf.d /etc/kubelet.d
    printf '%s\\n' 'version = 3' "${gpuRuntime}" >/etc/containerd/conf.d/gpu.toml
    grep --extended-regexp '^(apiVersion|kind|maxPods):' /var/lib/kubelet/config.yaml >/etc/kubelet.d/pods.conf
    sed --in-place /^maxPods:/d /var/lib/kubelet/config.yaml`,
  );
  await setKubeletFlag("w0", "--config-dir=/etc/kubelet.d");
}

async function setKubeletFlag(name: string, flag: string): Promise<void> {
  await shell(
    name,
    `echo KUBELET_EXTRA_ARGS=${flag} >/etc/default/kubelet; systemctl restart kubelet`,
  );
}

async function defineSchedulerFlag(admin: Administrator): Promise<void> {
  const definition = JSON.parse(
    (await admin.succeed("show", "--json")).stdout,
  );
  definition.kubeadm.clusterConfiguration.scheduler = { extraArgs: [{ name: "v", value: "1" }] };
  await admin.define(definition);
  await admin.succeed("render");
}

/** Waits until the nodes are Ready, with these values in a field. */
async function untilNodes(admin: Administrator, field: string, expected: string): Promise<void> {
  await until(90, `${field} to be ${expected}`, async () => {
    const { stdout } = await admin.kubectl(
      "get",
      "nodes",
      `--output=jsonpath={.items[*].${field}}`,
    );
    return stdout === expected ? await admin.findNodeProblem(names.length) : stdout;
  });
}

function assertSays(output: string, texts: readonly string[]): void {
  const line = output.replaceAll(/\s+/g, " ");
  for (const text of texts) assert.ok(line.includes(text), `missing: ${text}\n${output}`);
}

/** Expects these reasons, and that no file of a node changes. */
async function expectRefusal(admin: Administrator, ...reasons: string[]): Promise<void> {
  const list =
    "find /etc /usr/local /var/lib/kubelet/config.yaml -type f ! -path '/etc/cni/*' -printf '%p %T@\\n' | sort";
  const files = () => Promise.all(names.map((name) => shell(name, list)));
  const before = await files();
  const { code, stderr } = await admin.hakube(...adopt);
  assertSays(stderr, reasons);
  assert.equal(code, exitCodes["check-failed"]);
  assert.deepEqual(await files(), before);
}

async function adoptWithNotes(admin: Administrator): Promise<void> {
  const { code, stderr, stdout } = await admin.hakube(...adopt);
  assert.equal(code, 0, stderr + stdout);
  assertSays(stderr, [
    `controlPlaneEndpoint: no value → ${second}:6443`,
    "hakube does not manage this pod network",
    "does not copy them to a new one: /etc/oidc, /etc/kubernetes/enc",
    "Secrets stay encrypted with your own keys",
    "m0: kube-scheduler.yaml loses cpu: 150m, unless",
    "m0: the static pod in kube-vip.yaml keeps running",
    "w0: the kubelet keeps its flags --config-dir=/etc/kubelet.d",
    "w0: containerd loses plugins.io.containerd.cri.v1.images.max_concurrent_downloads=7;",
  ]);
  assert.doesNotMatch(stderr, /kube-(?:apiserver|controller-manager)\.yaml (?:loses|gets)/);
}

async function assertSettingsKept(admin: Administrator): Promise<void> {
  await assertHealthy(admin, ["m0"], names.length, () => second);
  await until(180, "all system pods Running", () => admin.findPodProblem());
  await untilNodes(admin, "status.capacity.pods", "105 250");
  const secret = admin.kubectl("get", "secret", "old", "--output=jsonpath={.data.a}");
  assert.equal(await expectSuccess(secret), btoa("b"));
  assertSays(await expectSuccess(etcdctl("m0", "get", "/registry/secrets/default/old")), [
    "k8s:enc:aescbc:v1:site",
  ]);
  assertSays(
    await shell("m0", "pgrep --list-full kube-; curl --silent http://127.0.0.1:2381/metrics"),
    [
      "--oidc-ca-file=/etc/oidc/ca.crt",
      " --v=1 ",
      "etcd_server_quota_backend_bytes 4.294967296e+09",
    ],
  );
  assertSays(await shell("w0", "containerd config dump"), ["runtimes.gpu]"]);
  // API servers check the kubelets from now on.
  await expectSuccess(admin.kubectl("logs", "--namespace=kube-system", "kube-vip-m0"));
  const networks = admin.kubectl("get", "daemonsets", "--namespace=kube-flannel", "--output=name");
  assert.equal((await expectSuccess(networks)).trim(), "daemonset.apps/site-network");
  await untilHealthyStatus(admin, 60);
  const { stderr } = await admin.hakube("apply", "--yes");
  assert.match(stderr, /already matches the definition/);
}
