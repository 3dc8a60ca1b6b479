import assert from "node:assert/strict";
import { definitionFacts } from "../../../tests/fakes/definition_facts.ts";
import { checkDefinition } from "../../definition/check_definition.ts";
import { parseDefinition } from "../../definition/parse_definition.ts";
import { releaseCatalog } from "../../plan/release_catalog.ts";
import {
  addOwnSettings,
  clusterObstacles,
  describeCluster,
  foreignEtcdFlags,
  type KubeadmCluster,
  runningSettings,
} from "./adopted_definition.ts";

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

/** A line as `templates/state.sh` prints it. */
function nodeLine(name: string, address: string, taints: readonly object[] = []): string {
  const addresses = JSON.stringify([{ type: "InternalIP", address }]);
  return [name, "", "", "{}", "{}", addresses, JSON.stringify(taints), "{}", ""].join("\t");
}

const masterTaint = { key: "node-role.kubernetes.io/control-plane", effect: "NoSchedule" };

function kubeadmCluster(changes: Partial<KubeadmCluster["settings"]> = {}): KubeadmCluster {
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
      upgrading: "",
      nodes: [
        nodeLine("a", "10.0.0.10", [masterTaint]),
        nodeLine("b", "10.0.0.11"),
        nodeLine("c", "10.0.0.20"),
      ].join("\n"),
    },
    adoption: {
      etcd: "",
      etcdVersion: '{"etcdserver":"3.6.1","etcdcluster":"3.6.0"}',
      masters: "node/a\nnode/b\n",
      workloads: "kube-system/kube-proxy\nkube-flannel/kube-flannel-ds\nkube-system/coredns\n",
    },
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
  const { definition } = checkDefinition(parsed, definitionFacts({ releases: releaseCatalog }));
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

Deno.test("addOwnSettings() keeps only settings that differ from those of hakube", () => {
  const defaults = {
    kubelet: {
      cgroupDriver: "systemd",
      tlsCipherSuites: ["A", "B"],
      authentication: { anonymous: { enabled: false }, webhook: { enabled: true } },
    },
  };
  const written = { kubeadm: { kubeletConfiguration: { maxPods: 200 } } };
  assert.deepEqual(addOwnSettings(written, kubeadmCluster(), defaults), {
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

Deno.test("clusterObstacles() names what hakube does not support", () => {
  assert.deepEqual(clusterObstacles(kubeadmCluster()), []);
  const reasons = (cluster: string) => clusterObstacles(kubeadmCluster({ cluster })).join();
  assert.match(reasons(""), /kubeadm did not create it/);
  assert.match(reasons("etcd: { external: { endpoints: [https://10.0.0.5:2379] } }"), /external/);
  assert.match(reasons("networking: { podSubnet: 'fd00::/56' }"), /IPv6/);
  const encryption = "apiServer: { extraArgs: [{ name: encryption-provider-config, value: /x }] }";
  assert.match(reasons(encryption), /encrypts Secrets/);
});

Deno.test("foreignEtcdFlags() finds flags that hakube's service does not have", () => {
  const flags = [
    "--data-dir=/var/lib/etcd",
    "--feature-gates=InitialCorruptCheck=true",
    "--listen-metrics-urls=http://127.0.0.1:2381",
    "--peer-trusted-ca-file=/etc/kubernetes/pki/etcd/ca.crt",
    "--quota-backend-bytes=8589934592",
  ];
  const lines = ["  - command:", "    - etcd", ...flags.map((flag) => `    - ${flag}`)];
  const etcd = [...lines, "    env:", "    - name: ETCD_MAX_SNAPSHOTS", "      value: 3"].join(
    "\n",
  );
  assert.deepEqual(foreignEtcdFlags({ ...kubeadmCluster().adoption, etcd }), [
    "--quota-backend-bytes=8589934592",
    "ETCD_MAX_SNAPSHOTS",
  ]);
});
