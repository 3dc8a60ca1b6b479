import assert from "node:assert/strict";
import type { ClusterDefinition } from "../../../src/definition/cluster_definition.ts";
import { completeHost } from "../../../src/definition/host_settings.ts";
import { resolvedDefinition, resolvedNode } from "./resolved_definition.ts";

const [master] = resolvedDefinition().masters;
const { hooks, mirrors } = resolvedDefinition();
assert.ok(master);
const pack = { file: "./site.tar", sha256: "0".repeat(64), packedFrom: mirrors };
const ownHook = { reference: "./x.sh", source: "file", text: "echo hello" } as const;

/** Features that no sample uses. */
export const otherDefinitions: Readonly<Record<string, Partial<ClusterDefinition>>> = {
  "no network, audit and encryption": {
    hooks: {
      ...hooks,
      cloudProvider: "external",
      networkProvider: { reference: "none", source: "bundled", text: "" },
    },
    audit: false,
    encryptionAtRest: false,
  },
  "a custom network provider": {
    hooks: { ...hooks, networkProvider: ownHook, postinstall: ownHook },
  },
  "weave, and a cloud": {
    hooks: {
      ...hooks,
      cloudProvider: "external",
      cloudProviderConfig: "./cloud.conf",
      networkProvider: { reference: "weave", source: "bundled", text: "" },
      cloudControllerManager: ownHook,
    },
  },
  "the aws hooks, with a cloud configuration": {
    hooks: {
      ...hooks,
      cloudProvider: "external",
      cloudProviderConfig: "./cloud.conf",
      preinstall: { reference: "aws", source: "bundled", text: "" },
      cloudControllerManager: { reference: "aws", source: "bundled", text: "" },
    },
  },
  "snapshots and autoscaling": {
    autoscaling: { namePrefix: "auto-", packageManager: "apt" },
    snapshots: {
      everySeconds: 3600,
      keep: 3,
      recipient: "age1",
      s3: { url: "https://s3", region: "eu", ca: undefined, credentialsFile: "./s3.login" },
    },
  },
  "a pack": { pack },
  "a pack for dnf": { pack, masters: [{ ...master, packageManager: "dnf" }], workers: [] },
  "settings of the pod network, of API servers and of one kubelet": {
    podNetwork: { version: "0.28.10", networkPolicies: true, encryption: "wireguard" },
    apiServerFiles: [{
      flag: "audit-policy-file",
      reference: "./audit.yaml",
      text: "kind: Policy\n",
    }],
    workers: [
      resolvedNode("worker", "w0", "10.88.0.20", { kubeletConfiguration: { maxPods: 50 } }),
    ],
  },
  "settings of a machine and of etcd, and another DNS server": {
    etcd: { quotaBytes: "8Gi", metrics: true },
    kubeadm: { ...resolvedDefinition().kubeadm, clusterConfiguration: { dns: { disabled: true } } },
    workers: [
      resolvedNode(
        "worker",
        "w0",
        "10.88.0.20",
        completeHost({ fileText: () => "defaults {}" }, {
          packages: ["open-iscsi"],
          services: ["iscsid"],
          modules: ["iscsi_tcp"],
          sysctl: { "vm.swappiness": 1 },
          files: { "/etc/multipath.conf": "./multipath.conf" },
        }),
      ),
    ],
  },
  "direct routes": { podNetwork: { values: { Backend: { DirectRouting: true } } } },
  "a single master": { masters: [master], workers: [] },
};
