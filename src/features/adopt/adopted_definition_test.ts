import assert from "node:assert/strict";
import { definitionDeps } from "../../../tests/support/samples/definition_deps.ts";
import {
  kubeadmMachine,
  memberList,
  nodeLine,
} from "../../../tests/support/samples/kubeadm_machine.ts";
import { checkDefinition } from "../../definition/check_definition.ts";
import { parseDefinition } from "../../definition/parse_definition.ts";
import { releaseCatalog } from "../../spec/release_catalog.ts";
import {
  addUserSettings,
  clusterProblems,
  describeCluster,
  type KubeadmCluster,
  runningSettings,
} from "./adopted_definition.ts";
import { apiList } from "../../../tests/support/samples/api_lists.ts";

/** A part of what kubeadm 1.37 stores. */
const clusterConfiguration = `
apiServer:
  certSANs: [api.example.com]
  extraArgs:
  - { name: event-ttl, value: 2h }
apiVersion: kubeadm.k8s.io/v1beta4
caCertificateValidityPeriod: 87600h0m0s
certificatesDir: /etc/kubernetes/pki
clusterName: kubernetes
controlPlaneEndpoint: 10.0.0.9:6443
controllerManager: {}
dns: {}
encryptionAlgorithm: RSA-2048
etcd: { local: { dataDir: /var/lib/etcd } }
imageRepository: registry.k8s.io
kind: ClusterConfiguration
kubernetesVersion: v1.36.8
networking: { dnsDomain: cluster.local, podSubnet: 10.244.0.0/16, serviceSubnet: 10.96.0.0/12 }
`;

const kubelet = `
apiVersion: kubelet.config.k8s.io/v1beta1
authentication:
  anonymous: { enabled: false }
  webhook: { cacheTTL: 0s, enabled: true }
  x509: { clientCAFile: /etc/kubernetes/pki/ca.crt }
cgroupDriver: systemd
clusterDNS: [10.96.0.10]
failCgroupV1: false
kind: KubeletConfiguration
maxPods: 105
memorySwap: {}
tlsCipherSuites: [B, C]
`;

const masterTaint = { key: "node-role.kubernetes.io/control-plane", effect: "NoSchedule" };

function kubeadmCluster(
  changes: Partial<KubeadmCluster["settings"]> = {},
  machine: Partial<KubeadmCluster["adoption"]> = {},
): KubeadmCluster {
  return {
    settings: {
      manifests: "",
      controlPlane: "",
      given: "",
      network: "",
      cluster: clusterConfiguration,
      kubelet,
      kubeProxy: "",
      ...changes,
    },
    containerdVersion: "2.3.7",
    versions: {
      apiServer: "1.36.8\n",
      etcdFiles: "",
      nodes: apiList([
        nodeLine("a", "10.0.0.10", [masterTaint]),
        nodeLine("b", "10.0.0.11"),
        nodeLine("c", "10.0.0.20"),
      ]),
    },
    adoption: kubeadmMachine({
      etcdVersion: '{"etcdserver":"3.6.1","etcdcluster":"3.6.0"}',
      masters: "node/a\nnode/b\n",
      ...machine,
    }),
  };
}

Deno.test("describeCluster() adds the cluster to what the definition says about its machines", () => {
  const written = {
    sshLoginUser: "admin",
    clusterName: "other",
    masters: [{ nodeName: "master0", privateIP: "10.0.0.11", sshPort: 2222 }],
  };
  const { etcdVersion, ...described } = describeCluster(written, kubeadmCluster());
  assert.match(`${etcdVersion}`, /^3\.6\./);
  assert.deepEqual(described, {
    sshLoginUser: "admin",
    clusterName: "kubernetes",
    masterLoadBalancerAddress: "10.0.0.9:6443",
    masterFQDNs: ["api.example.com"],
    kubernetesVersion: "1.36.8",
    containerdVersion: "2.3.7",
    podNetworkCIDR: "10.244.0.0/16",
    serviceCIDR: "10.96.0.0/12",
    dnsDomain: "cluster.local",
    hooks: { networkProvider: "flannel" },
    encryptionAtRest: false,
    masters: [
      { nodeName: "b", privateIP: "10.0.0.11", sshPort: 2222, schedulable: true },
      { nodeName: "a", privateIP: "10.0.0.10" },
    ],
    workers: [{ nodeName: "c", privateIP: "10.0.0.20" }],
  });
});

Deno.test("describeCluster() writes a valid definition for a standard cluster of kubeadm 1.37", () => {
  const { versions, adoption, ...rest } = kubeadmCluster();
  const described = describeCluster({}, {
    ...rest,
    versions: { ...versions, apiServer: "1.37.3\n" },
    adoption: { ...adoption, masters: "node/a\n", etcdVersion: '{"etcdserver":"3.7.0"}' },
  });
  const parsed = parseDefinition(JSON.stringify(described), "cluster.json");
  const { definition } = checkDefinition(parsed, definitionDeps({ releases: releaseCatalog }));
  assert.match(definition.etcdVersion, /^3\.7\./);
});

Deno.test("describeCluster() leaves the pod network alone if the cluster has no kube-proxy", () => {
  const { hooks } = describeCluster({}, kubeadmCluster({ cluster: "proxy: { disabled: true }" }));
  assert.deepEqual(hooks, { networkProvider: "none" });
});

Deno.test("describeCluster() does not confuse invented names with those of other nodes", () => {
  const { masters } = describeCluster(
    { masters: [{ nodeName: "a", privateIP: "10.0.0.11" }] },
    kubeadmCluster(),
  );
  assert.deepEqual(masters, [
    { nodeName: "b", privateIP: "10.0.0.11", schedulable: true },
    { nodeName: "a", privateIP: "10.0.0.10" },
  ]);
});

Deno.test("addUserSettings() keeps only settings that differ from those of hakube", () => {
  const defaults = {
    kubelet: {
      cgroupDriver: "systemd",
      tlsCipherSuites: ["A", "B"],
      authentication: { anonymous: { enabled: false }, webhook: { enabled: true } },
    },
  };
  const written = { kubeadm: { kubeletConfiguration: { maxPods: 200 } } };
  assert.deepEqual(addUserSettings(written, kubeadmCluster(), defaults), {
    kubeadm: {
      clusterConfiguration: { apiServer: { extraArgs: [{ name: "event-ttl", value: "2h" }] } },
      kubeletConfiguration: { failCgroupV1: false, maxPods: 200, tlsCipherSuites: ["B", "C"] },
    },
  });
});

Deno.test("runningSettings() reads the arguments of older versions of kubeadm", () => {
  const cluster = "scheduler: { extraArgs: { v: 4 } }";
  const { scheduler } = runningSettings(kubeadmCluster({ cluster }));
  assert.deepEqual(scheduler, { extraArgs: [{ name: "v", value: "4" }] });
});

Deno.test("clusterProblems() names what hakube does not support", () => {
  assert.deepEqual(clusterProblems(kubeadmCluster()), []);
  const reasons = (cluster: string) => clusterProblems(kubeadmCluster({ cluster })).join();
  assert.match(reasons(""), /kubeadm did not create it/);
  assert.match(reasons("etcd: { external: { endpoints: [https://10.0.0.5:2379] } }"), /external/);
  assert.match(reasons("networking: { podSubnet: 'fd00::/56' }"), /IPv6/);
  assert.match(reasons("clusterName: a"), /several masters, but .* no controlPlaneEndpoint/);
});

/** A manifest with only a command. */
function pod(...command: string[]): string {
  return JSON.stringify({ metadata: { name: command[0] }, spec: { containers: [{ command }] } });
}

Deno.test("clusterProblems() names the port of API servers that hakube cannot ask", () => {
  const controlPlane = `\x1e${pod("kube-apiserver", "--secure-port=8443")}`;
  assert.deepEqual(clusterProblems(kubeadmCluster({ cluster: "", controlPlane })), [
    "its API servers use port 8443, and not 6443",
  ]);
});

Deno.test("clusterProblems() names both addresses of any master", () => {
  const etcdMembers = memberList({ a: "10.0.0.10", b: "10.1.0.11" });
  assert.match(
    clusterProblems(kubeadmCluster({}, { etcdMembers })).join("\n"),
    /^b: etcd uses the address 10.1.0.11, but the kubelet reports 10.0.0.11; add --node-ip=10.1.0.11 .*$/,
  );
});

Deno.test("clusterProblems() accepts an own file with keys, unless hakube needs its path", () => {
  const reasons = (file: string) => {
    const controlPlane = `\x1e${pod("kube-apiserver", `--encryption-provider-config=${file}`)}`;
    return clusterProblems(kubeadmCluster({ controlPlane }));
  };
  assert.deepEqual(reasons("/etc/kubernetes/enc/enc.yaml"), []);
  assert.match(reasons("/etc/kubernetes/encryption/config.yaml").join(), /needs the path/);
});

Deno.test("describeCluster() still logs in at the address that the user has written", () => {
  const written = { masters: [{ nodeName: "master0", privateIP: "192.0.2.7", sshPort: 2222 }] };
  const { masters } = describeCluster(
    written,
    kubeadmCluster({}, { etcd: pod("etcd", "--name=a") }),
  );
  assert.deepEqual(masters, [
    { nodeName: "a", privateIP: "10.0.0.10", sshHost: "192.0.2.7", sshPort: 2222 },
    { nodeName: "b", privateIP: "10.0.0.11", schedulable: true },
  ]);
});

Deno.test("describeCluster() keeps names that only the certificate or the definition has", () => {
  const apiNames = "X509v3 Subject Alternative Name: \n    DNS:a, DNS:api.example.com, " +
    "DNS:kubernetes, DNS:kubernetes.default, DNS:kubernetes.default.svc, DNS:later.example.com, " +
    "DNS:kubernetes.default.svc.cluster.local, IP Address:10.96.0.1, IP Address:10.0.0.10, " +
    "IP Address:10.0.0.9, IP Address:203.0.113.9\n";
  const written = { masterFQDNs: ["own.example.com"] };
  assert.deepEqual(describeCluster(written, kubeadmCluster({}, { apiNames }))["masterFQDNs"], [
    "api.example.com",
    "own.example.com",
    "later.example.com",
    "203.0.113.9",
  ]);
});

Deno.test("describeCluster() does not replace an audit policy that only a manifest names", () => {
  const flag = "--audit-policy-file=/etc/kubernetes/audit/policy.yaml";
  const cluster = kubeadmCluster({ controlPlane: `\x1e${pod("kube-apiserver", flag)}` });
  assert.equal(describeCluster({}, cluster)["audit"], false);
});

Deno.test("describeCluster() knows a pod network only if all its workloads run", () => {
  const network = (...names: string[]) => {
    const workloads = names.map((name) => `kube-system/${name}\n`).join("");
    return describeCluster({}, kubeadmCluster({}, { workloads }))["hooks"];
  };
  const calico = ["calico-node", "calico-kube-controllers"];
  assert.deepEqual(network("kube-proxy", ...calico), { networkProvider: "calico" });
  for (const names of [["kube-proxy", "calico-node"], ["kube-proxy", "antrea-agent"], calico]) {
    assert.deepEqual(network(...names), { networkProvider: "none" });
  }
});

Deno.test("addUserSettings() turns on neither kube-proxy nor ranges for nodes", () => {
  const cluster = kubeadmCluster({ cluster: "proxy: {}", kubelet: "" }, { workloads: "" });
  const extraArgs = [{ name: "allocate-node-cidrs", value: "false" }];
  assert.deepEqual(addUserSettings({}, cluster, {})["kubeadm"], {
    clusterConfiguration: { controllerManager: { extraArgs } },
    initConfiguration: { skipPhases: ["addon/kube-proxy"] },
  });
});

Deno.test("addUserSettings() keeps a chosen zero, and other values of fields that kubeadm sets", () => {
  const kubeletConfiguration = {
    registryPullQPS: 0,
    resolvConf: "/etc/pods.conf",
    healthzBindAddress: "0.0.0.0",
    evictionHard: { "nodefs.available": "0" },
  };
  const unset = { syncFrequency: "0s", logging: { verbosity: 0 }, containerRuntimeEndpoint: "" };
  const cluster = kubeadmCluster({
    cluster: "featureGates: { RootlessControlPlane: false }",
    kubelet: JSON.stringify({ ...kubeletConfiguration, ...unset, healthzPort: 10248 }),
    kubeProxy:
      "{ conntrack: { maxPerCore: 0, min: null, udpTimeout: 0s }, enableProfiling: false }",
  });
  assert.deepEqual(addUserSettings({}, cluster, {})["kubeadm"], {
    clusterConfiguration: { featureGates: { RootlessControlPlane: false } },
    kubeletConfiguration,
    kubeProxyConfiguration: { conntrack: { maxPerCore: 0 } },
  });
});
