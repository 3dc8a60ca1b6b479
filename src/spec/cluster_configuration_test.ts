import assert from "node:assert/strict";
import {
  resolvedDefinition,
  resolvedNode,
} from "../../tests/support/samples/resolved_definition.ts";
import type { Release } from "../catalog/kubernetes.ts";
import type { ClusterDefinition } from "../definition/cluster_definition.ts";
import { clusterConfiguration } from "./cluster_configuration.ts";
import { findRelease } from "./release_catalog.ts";

function configure(overrides: Partial<ClusterDefinition> = {}) {
  return clusterConfiguration(resolvedDefinition(overrides), findRelease("1.37") as Release);
}

interface ApiServer {
  readonly certSANs: string[];
  readonly extraArgs: { name: string; value: string }[];
  readonly extraVolumes?: { name: string; hostPath: string; pathType: string; readOnly: boolean }[];
}

function apiServer(overrides: Partial<ClusterDefinition> = {}): ApiServer {
  return configure(overrides)["apiServer"] as unknown as ApiServer;
}

Deno.test("clusterConfiguration() takes its values from the definition", () => {
  const document = configure({ masterLoadBalancerAddress: { host: "lb.example.com", port: 8443 } });
  assert.equal(document["apiVersion"], "kubeadm.k8s.io/v1beta4");
  assert.equal(document["kubernetesVersion"], "v1.37.2");
  assert.equal(document["clusterName"], "lab");
  assert.equal(document["controlPlaneEndpoint"], "lb.example.com:8443");
  assert.equal(document["encryptionAlgorithm"], "ECDSA-P256");
  assert.deepEqual(document["networking"], {
    podSubnet: "10.32.0.0/12",
    serviceSubnet: "10.96.0.0/12",
    dnsDomain: "cluster.local",
  });
});

Deno.test("clusterConfiguration() connects every API server to the etcd member on its own master", () => {
  assert.deepEqual(configure()["etcd"], {
    external: {
      endpoints: ["https://127.0.0.1:2379"],
      caFile: "/etc/kubernetes/pki/etcd/ca.crt",
      certFile: "/etc/kubernetes/pki/apiserver-etcd-client.crt",
      keyFile: "/etc/kubernetes/pki/apiserver-etcd-client.key",
    },
  });
});

Deno.test("clusterConfiguration() lists each address of the API server once", () => {
  const masters = [
    resolvedNode("master", "m0", "10.0.0.10", { publicIP: "198.51.100.10" }),
    resolvedNode("master", "m1", "10.0.0.11", { publicIP: "198.51.100.11" }),
  ];
  const { certSANs } = apiServer({
    masters,
    masterFQDNs: ["kube.example.com", "198.51.100.10"],
    masterLoadBalancerAddress: { host: "kube.example.com", port: 6443 },
  });
  assert.deepEqual(certSANs, ["kube.example.com", "198.51.100.10", "198.51.100.11"]);
});

Deno.test("clusterConfiguration() enables audit logs and encryption at rest", () => {
  const { extraArgs, extraVolumes } = apiServer();
  const argument = (name: string) => extraArgs.find((candidate) => candidate.name === name)?.value;
  assert.equal(argument("audit-policy-file"), "/etc/kubernetes/audit/policy.yaml");
  assert.equal(argument("audit-log-path"), "/var/log/kubernetes/audit/audit.log");
  assert.deepEqual(
    ["audit-log-maxage", "audit-log-maxbackup", "audit-log-maxsize"].map(argument),
    ["30", "50", "100"],
  );
  assert.equal(
    argument("encryption-provider-config"),
    "/etc/kubernetes/encryption/config.yaml",
  );
  assert.deepEqual(
    extraVolumes?.map(({ hostPath, pathType, readOnly }) => [hostPath, pathType, readOnly]),
    [
      ["/etc/kubernetes/audit/policy.yaml", "File", true],
      ["/var/log/kubernetes/audit", "DirectoryOrCreate", false],
      ["/etc/kubernetes/encryption/config.yaml", "File", true],
    ],
  );
});

Deno.test("clusterConfiguration() omits audit logs and encryption when they are off", () => {
  const { extraArgs, extraVolumes } = apiServer({ audit: false, encryptionAtRest: false });
  assert.deepEqual(extraArgs.filter(({ name }) => /^(audit|encryption)/.test(name)), []);
  assert.equal(extraVolumes, undefined);
});

Deno.test("clusterConfiguration() lets clients change the API server only if there is another one to reach", () => {
  const chance = (overrides: Partial<ClusterDefinition>) =>
    apiServer(overrides).extraArgs.find(({ name }) => name === "goaway-chance")?.value;
  assert.equal(chance({}), "0.001");
  assert.equal(chance({ loadBalancer: { type: "local" } }), "0.001");
  assert.equal(chance({ masters: resolvedDefinition().masters.slice(0, 1) }), undefined);
  const keepalived = { type: "keepalived", interface: undefined, virtualRouterId: 51 } as const;
  assert.equal(chance({ loadBalancer: keepalived }), undefined);
});
