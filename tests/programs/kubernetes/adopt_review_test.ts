// needs: kubeadm, containerd
import assert from "node:assert/strict";
import { createTwoFilesPatch } from "diff";
import { clusterSettings } from "../../../src/assets/cluster_settings.ts";
import { parseNodes } from "../../../src/cluster/facts/cluster_state.ts";
import type { KubeadmOverrides } from "../../../src/definition/cluster_definition.ts";
import type { NodeSetup, Review } from "../../../src/features/adopt/review.ts";
import { reviewAdoption } from "../../../src/features/adopt/review_adoption.ts";
import { clusterSpec } from "../../../src/spec/cluster_spec.ts";
import { containerdConfig } from "../../../src/spec/containerd_config.ts";
import { kubeadmMachine, memberList, nodeLine } from "../../support/samples/kubeadm_machine.ts";
import { resolvedDefinition, resolvedNode } from "../../support/samples/resolved_definition.ts";
import { runProgram } from "../../support/run_program.ts";
import { labProgram } from "../../support/lab_program.ts";
import { apiList } from "../../support/samples/api_lists.ts";

/** Edits the files that the real kubeadm and containerd write, as people do, and checks what `hakube adopt` says. */

const master = resolvedNode("master", "m0", "10.88.0.10");
const worker = resolvedNode("worker", "w0", "10.88.0.20");
const base = resolvedDefinition({ masters: [master], workers: [worker] });

const configuration = `
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: { advertiseAddress: ${master.privateIP} }
nodeRegistration: { name: m0, criSocket: "unix:///run/containerd/containerd.sock" }
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: v${base.kubernetesVersion}
controlPlaneEndpoint: 10.88.0.9:6443
networking: { podSubnet: ${base.podNetworkCIDR}, serviceSubnet: ${base.serviceCIDR} }
`;

/** Runs a program of the lab in a new directory. @returns the output of the script */
async function inDirectory(program: string, script: string, text: string): Promise<string> {
  const directory = await Deno.makeTempDir();
  try {
    await Deno.writeTextFile(`${directory}/input`, text);
    const words = ["-ec", `cd "$1"; ${script}`, await labProgram(program), directory];
    const { code, stdout, stderr } = await runProgram(["bash", ...words]);
    assert.equal(code, 0, stderr);
    return stdout;
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}

const [etcd = "", apiServer = "", kubelet = ""] = (await inDirectory(
  "kubeadm",
  `
  for phase in 'etcd local' 'control-plane apiserver' kubelet-start; do
    KUBEADM_INIT_DRYRUN_DIR=$1 "$0" init phase $phase --dry-run --config=input >&2
  done
  for file in etcd kube-apiserver config; do cat $file.yaml && printf '\\036'; done`,
  configuration,
)).split("\x1e");

function containerdSettings(config: string): Promise<string> {
  return inDirectory("containerd", '"$0" --config input config migrate', config);
}

const hakubeContainerd = containerdConfig(clusterSpec(base).release, "apt");
const systemd = `[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
runtime_type = "io.containerd.runc.v2"
options.SystemdCgroup = true`;
const containerdDefaults = await inDirectory("containerd", '"$0" config default', "");
const kubeletCommand = "/usr/bin/kubelet\0--kubeconfig=/etc/kubernetes/kubelet.conf\0" +
  "--config=/var/lib/kubelet/config.yaml\0--hostname-override=m0\0";

const untouched = kubeadmMachine({
  etcd,
  etcdMembers: memberList({ m0: master.privateIP }),
  staticPods: `\x1eetcd.yaml\n${etcd}\x1ekube-apiserver.yaml\n${apiServer}`,
  kubelet,
  kubeletCommand,
  kubectlVersion: `${base.kubernetesVersion}-1.1`,
  // As Kubernetes' documentation says.
  containerd: await containerdSettings(
    containerdDefaults.replace("SystemdCgroup = false", "SystemdCgroup = true"),
  ),
  containerdAfter: await containerdSettings(hakubeContainerd),
  containerdDefaults,
});

interface Situation {
  readonly m0?: Partial<NodeSetup>;
  readonly w0?: Partial<NodeSetup>;
  /** The manifest of the API server. */
  readonly manifest?: string;
  readonly kubeadm?: Partial<KubeadmOverrides>;
  readonly nodes?: readonly string[];
  readonly stored?: { readonly cluster?: string; readonly kubeProxy?: string };
}

const nodeLines = [nodeLine("m0", master.privateIP), nodeLine("w0", worker.privateIP)];

function review(
  { m0, w0, manifest = apiServer, kubeadm, nodes = nodeLines, stored }: Situation,
): Review {
  const spec = clusterSpec({ ...base, kubeadm: { ...base.kubeadm, ...kubeadm } });
  const path = "/etc/kubernetes/manifests/kube-apiserver.yaml";
  const { problems, notes } = reviewAdoption({
    spec,
    applied: [{ ...clusterSettings(spec), kubelet: kubeadm?.kubeletConfiguration ?? {} }],
    nodes: parseNodes(apiList(nodes)),
    machines: new Map([
      ["m0", { ...untouched, ...m0 }],
      ["w0", { ...untouched, etcd: "", staticPods: "", ...w0 }],
    ]),
    settings: new Map([["m0", {
      manifests: createTwoFilesPatch(path, "new manifest", manifest, apiServer, "", "", {
        context: 0,
      }),
      controlPlane: `\x1e${manifest}`,
      given: "",
      network: "",
      cluster: configuration.split("---")[1] ?? "",
      kubelet,
      kubeProxy: "",
      ...stored,
    }]]),
  });
  return {
    problems,
    notes: notes.filter((note) => !/^CoreDNS restarts|DaemonSet kube-proxy/.test(note)),
  };
}

/** Expects exactly these problems and notes. */
function expect(situation: Situation, problems: RegExp[], notes: RegExp[] = []): void {
  const found = review(situation);
  for (const [lines, patterns] of [[found.problems, problems], [found.notes, notes]] as const) {
    assert.equal(lines.length, patterns.length, lines.join("\n"));
    patterns.forEach((pattern, index) => assert.match(lines[index] ?? "", pattern));
  }
}

function edit(text: string, from: string | RegExp, to: string): string {
  assert.notEqual(text.replace(from, to), text, `${from}`);
  return text.replace(from, to);
}

Deno.test("reviewAdoption() finds nothing in a cluster as kubeadm creates it", () => {
  expect({}, []);
});

Deno.test("reviewAdoption() refuses addresses and nodes that differ from the definition", () => {
  const [m0 = "", w0 = ""] = nodeLines;
  expect({ m0: { etcdMembers: memberList({ m0: "10.88.0.110" }) } }, [
    /^m0: etcd has no member at its privateIP 10.88.0.10$/,
    /member at https:..10.88.0.110:2380, where the definition has no master/,
  ]);
  expect({ m0: { etcdMembers: "" } }, [/does not list its members/]);
  expect({ manifest: edit(apiServer, "address=10.88.0.10", "address=10.88.0.110") }, [
    /^m0: its API server has --advertise-address=10.88.0.110, but hakube needs 10.88.0.10$/,
  ]);
  expect({ nodes: [m0, nodeLine("w0", "10.1.0.20")] }, [
    /reports 10.1.0.20, but its privateIP is 10.88.0.20/,
  ]);
  expect({ nodes: [m0, edit(w0, "True", "Unknown")] }, [/^w0 is not Ready$/]);
  expect({ nodes: [m0, nodeLine("w1", "10.88.0.21")] }, [
    /^w0 is in the definition, but/,
    /^w1 is in the cluster, but/,
  ]);
});

Deno.test("reviewAdoption() refuses what would stop a script halfway", () => {
  const tainted = nodeLine("w0", worker.privateIP, [{ key: "gpu", effect: "NoSchedule" }]);
  expect({ nodes: [nodeLines[0] ?? "", tainted] }, [/CoreDNS needs two nodes/]);
  expect({ m0: { dnsReplicas: "1" } }, [/CoreDNS needs two pods/]);
  expect({ w0: { kubectlVersion: "1.30.2-1.1" } }, [/^w0: the package kubectl has version 1.30.2/]);
  const kubeadm = { initConfiguration: { patches: { directory: "/etc/patches" } } };
  expect({ kubeadm, m0: { patches: "yes" } }, [/^w0: kubeadm needs the directory \/etc\/patches/]);
});

Deno.test("reviewAdoption() refuses etcd with its data elsewhere, as after a restore", () => {
  const restored = edit(etcd, "path: /var/lib/etcd", "path: /var/lib/etcd-restored");
  expect({ m0: { etcd: restored } }, [/etcd keeps its data in \/var\/lib\/etcd-restored;/]);
  expect({ m0: { etcd: etcd.replaceAll("/var/lib/etcd", "/data/etcd") } }, [
    /its data in \/data\/etcd;/,
  ]);
  expect({ m0: { etcd: edit(etcd, "path: /var/lib/etcd", "path: /var/lib/etcd/") } }, []);
});

Deno.test("reviewAdoption() accepts an own setting of etcd only if the service will have it", () => {
  const withQuota = edit(etcd, "    - etcd\n", '$&    - "--quota-backend-bytes=8000000000"\n');
  const line = "Environment=ETCD_QUOTA_BACKEND_BYTES=8000000000";
  expect({ m0: { etcd: withQuota } }, [
    new RegExp(`would lose its setting --quota.* ${line} into`),
  ]);
  expect({ m0: { etcd: withQuota, etcdDropIns: `[Service]\n${line}\n` } }, []);
  const variable = edit(etcd, "    image:", "    env: [{ name: ETCD_MAX_WALS, value: '3' }]\n$&");
  expect({ m0: { etcd: variable } }, [/would lose its setting ETCD_MAX_WALS=3/]);
  const listening = edit(etcd, /client-urls=https:..127.*/, "client-urls=https://0.0.0.0:2379");
  expect({ m0: { etcd: listening } }, [
    /cannot keep etcd's setting --listen-client-urls=https:..0.0.0.0/,
  ]);
  const ownCA = edit(etcd, /--trusted-ca-file=.*/, "--trusted-ca-file=/srv/ca.crt");
  expect({ m0: { etcd: ownCA } }, [/cannot keep etcd's setting --trusted-ca-file/]);
});

Deno.test("reviewAdoption() leaves kube-vip alone, unless it needs a file that hakube deletes", () => {
  const kubeVip = (path: string) => ({
    staticPods: `${untouched.staticPods}\x1ekube-vip.yaml\n` + JSON.stringify({
      metadata: { name: "kube-vip" },
      spec: {
        containers: [{ args: ["manager"] }],
        volumes: [{ name: "kubeconfig", hostPath: { path } }],
      },
    }),
  });
  const note = /^m0: the static pod in kube-vip.yaml keeps running/;
  expect({ m0: kubeVip("/etc/kubernetes/admin.conf") }, [], [note]);
  expect({ m0: kubeVip("/etc/kubernetes/super-admin.conf") }, [/write admin.conf there/], [note]);
  expect({ m0: kubeVip("/etc/kubernetes/pki/etcd/") }, [/where hakube deletes the keys/], [note]);
});

Deno.test("reviewAdoption() refuses a copy of a manifest that the kubelet reads too", () => {
  const staticPods = `${untouched.staticPods}\x1eetcd.yaml.bak\n${etcd}`;
  expect({ m0: { staticPods } }, [/etcd.yaml.bak is a second manifest of etcd/], [/etcd.yaml.bak/]);
});

Deno.test("reviewAdoption() lists edits of a manifest, but no values of variables", () => {
  const proxy = "    env:\n    - name: HTTPS_PROXY\n      value: http://a:secret@proxy\n$&";
  const manifest = edit(edit(apiServer, "cpu: 250m", "cpu: 2"), "    image:", proxy);
  expect({ manifest }, [], [/^m0: kube-apiserver.yaml loses name: HTTPS_PROXY, cpu: 2, unless/]);
  expect({ manifest: edit(apiServer, / +- --allow-privileged=true\n/, "") }, [], [
    /gets kubeadm's flags back: --allow-privileged=true$/,
  ]);
});

Deno.test("reviewAdoption() is content if the definition has the edits of a manifest", () => {
  const mounted = edit(
    apiServer,
    "    volumeMounts:\n",
    "$&    - mountPath: /etc/oidc\n      name: oidc\n",
  );
  const manifest = edit(
    mounted,
    "  volumes:\n",
    "$&  - hostPath:\n      path: /srv/oidc\n    name: oidc\n",
  );
  const extraVolumes = [{ name: "oidc", hostPath: "/srv/oidc", mountPath: "/etc/oidc" }];
  const kubeadm = { clusterConfiguration: { apiServer: { extraVolumes } } };
  expect({ manifest, kubeadm }, [], [/does not copy them to a new one: \/srv\/oidc$/]);
});

Deno.test("reviewAdoption() lists what only patches can keep", () => {
  expect(
    {
      kubeadm: { initConfiguration: { patches: { directory: "/etc/patches" } } },
      manifest: edit(apiServer, "    - kube-apiserver\n", "$&    - --event-ttl=2h\n"),
      m0: { patches: "yes" },
      w0: { patches: "yes", kubelet: `${kubelet}maxPods: 250\n` },
    },
    [],
    [
      /^m0: kube-apiserver.yaml loses --event-ttl=2h, unless/,
      /^w0: the kubelet loses maxPods=250, unless/,
    ],
  );
});

Deno.test("reviewAdoption() refuses a kubelet whose configuration was edited", () => {
  const edited = `${kubelet}maxPods: 250\nfailSwapOn: false\nregistryPullQPS: 0\n`;
  expect({ w0: { kubelet: edited } }, [
    /^w0: the kubelet would lose maxPods=250, failSwapOn=false, registryPullQPS=0 from/,
  ]);
  const kubeadm = { kubeletConfiguration: { maxPods: 250, failSwapOn: false, registryPullQPS: 0 } };
  expect({ w0: { kubelet: edited }, kubeadm }, [], [/^m0: the kubelet gets maxPods=250,/]);
});

Deno.test("reviewAdoption() keeps the address of a DNS cache only as a flag", () => {
  const cached = edit(kubelet, /(?<=clusterDNS:\n- ).*/, "169.254.20.10");
  expect({ w0: { kubelet: cached } }, [
    /would lose clusterDNS=169.254.20.10; .* --cluster-dns=169.254.20.10/,
  ]);
  const command = `${kubeletCommand}--cluster-dns\x00169.254.20.10\0`;
  expect({ w0: { kubelet: cached, kubeletCommand: command } }, [], [
    /keeps its flags --cluster-dns=169.254.20.10\./,
  ]);
});

Deno.test("reviewAdoption() refuses other runtimes, and flags that hakube's scripts cannot follow", () => {
  const crio = edit(kubelet, "containerd/containerd.sock", "crio/crio.sock");
  expect({ w0: { kubelet: crio } }, [/uses the runtime at unix:...run.crio.crio.sock/]);
  const flag = (text: string) => ({ w0: { kubeletCommand: `${kubeletCommand}${text}\0` } });
  expect(flag("--container-runtime-endpoint=unix:///var/run/containerd/containerd.sock"), []);
  expect(flag("--container-runtime-endpoint=unix:///run/cri-dockerd.sock"), [/cri-dockerd/]);
  expect(flag("--config=/etc/kubelet.yaml"), [
    /has --config=\/etc\/kubelet.yaml, but hakube needs/,
  ]);
  expect(flag("--root-dir=/data/kubelet"), [/has --root-dir=\/data\/kubelet, but hakube needs/]);
  expect(flag("--fail-swap-on=false"), [/would turn off swap/], [/keeps its flags/]);
  expect(flag("--tls-cert-file=/srv/node.crt"), [/would refuse the kubelet's certificate/], [
    /keeps its flags/,
  ]);
});

Deno.test("reviewAdoption() names the settings of containerd that would be lost, but no login", async () => {
  const containerd = await containerdSettings(`version = 2
root = "/data/containerd"
[plugins."io.containerd.grpc.v1.cri"]
max_concurrent_downloads = 7
registry.configs."r.example".auth.password = "secret"
containerd.runtimes.nvidia.runtime_type = "io.containerd.runc.v2"
${systemd}`);
  expect({ w0: { containerd } }, [
    /^w0: containerd would lose root=\/data\/containerd, \S+r.example.auth.password, \S+nvidia.runtime_type=\S+; to/,
  ], [/^w0: containerd loses \S+max_concurrent_downloads=7; to/]);
  expect({ w0: { containerd, containerdAfter: containerd } }, []);
  expect({ w0: { containerd: containerdDefaults } }, [/does not have SystemdCgroup = true/]);
  expect({ w0: { containerd: "" } }, [/containerd does not print its settings/]);
});

Deno.test("reviewAdoption() lists the stored settings and the names that hakube replaces", () => {
  const cluster =
    "{ encryptionAlgorithm: RSA-4096, etcd: { local: { serverCertSANs: [etcd.example] } } }";
  const apiNames = "DNS:m0, DNS:kubernetes, DNS:old.example, IP Address:10.88.0.10";
  expect({ stored: { cluster, kubeProxy: 'clusterCIDR: ""' }, m0: { apiNames } }, [], [
    /^controlPlaneEndpoint: no value → /,
    /^kube-proxy's clusterCIDR: no value → /,
    /RSA-4096 → ECDSA-P256$/,
    /lose the names etcd.example/,
    /^m0: the next certificate of its API server will lack old.example;/,
  ]);
});
