import assert from "node:assert/strict";
import { definitionDeps } from "../../tests/support/samples/definition_deps.ts";
import { resolvedDefinition } from "../../tests/support/samples/resolved_definition.ts";
import { checkDefinition } from "../definition/check_definition.ts";
import { parseDefinition } from "../definition/parse_definition.ts";
import { clusterSpec } from "./cluster_spec.ts";
import type { NodeSpec } from "./spec.ts";

const definition = resolvedDefinition();

function filesByStep({ files }: NodeSpec): Record<string, string[]> {
  const steps: Record<string, string[]> = {};
  for (const { step, path } of files) (steps[step] ??= []).push(path);
  return steps;
}

Deno.test("clusterSpec() plans every node, masters first", () => {
  const spec = clusterSpec(definition);
  assert.equal(spec.release.minor, "1.37");
  assert.deepEqual(spec.nodes.map(({ node }) => node.nodeName), ["m0", "m1", "m2", "w0", "w1"]);
});

Deno.test("clusterSpec() gives masters and workers the files for their steps", () => {
  const [master, , , worker] = clusterSpec(definition).nodes;
  const shared = {
    host: [
      "/etc/modules-load.d/hakube.conf",
      "/etc/sysctl.d/90-hakube.conf",
      "/etc/sysctl.d/10-hakube-limits.conf",
      "/etc/systemd/network/05-hakube.network",
      "/etc/systemd/system/kubelet.service.d/20-hakube.conf",
    ],
    containerd: ["/etc/containerd/config.toml"],
    upgrade: ["/etc/hakube/kubeadm-upgrade.yaml"],
  };
  assert.deepEqual(filesByStep(master as NodeSpec), {
    ...shared,
    etcd: ["/etc/etcd/etcd.env", "/etc/systemd/system/etcd.service"],
    "control-plane": [
      "/etc/kubernetes/audit/policy.yaml",
      "/etc/hakube/kubeadm-init.yaml",
      "/etc/hakube/kubeadm-join.yaml",
      "/etc/hakube/coredns-patch.yaml",
    ],
    network: [
      "/etc/hakube/network/kustomization.yaml",
      "/etc/hakube/network/node-policy.yaml",
    ],
  });
  assert.deepEqual(filesByStep(worker as NodeSpec), {
    ...shared,
    join: ["/etc/hakube/kubeadm-join.yaml"],
  });
});

Deno.test("clusterSpec() puts each node's name and address into its documents", () => {
  for (const { node, files } of clusterSpec(definition).nodes) {
    const join = files.find((file) => file.path === "/etc/hakube/kubeadm-join.yaml");
    assert.ok(join?.content.includes(`name: ${node.nodeName}\n`), node.nodeName);
    assert.ok(join?.content.includes(`value: ${node.privateIP}\n`), node.nodeName);
  }
});

Deno.test("clusterSpec() plans each file once, with a line feed at the end", () => {
  for (const { node, files } of clusterSpec(definition).nodes) {
    for (const { path, content } of files) assert.ok(content.endsWith("\n"), path);
    assert.equal(new Set(files.map(({ path }) => path)).size, files.length, node.nodeName);
  }
});

Deno.test("clusterSpec() plans no network files when the user has a script for the network", () => {
  const spec = clusterSpec(resolvedDefinition({
    hooks: {
      ...definition.hooks,
      networkProvider: { reference: "./cilium.sh", source: "file", text: "true\n" },
    },
  }));
  assert.ok(spec.nodes.every(({ files }) => !files.some(({ step }) => step === "network")));
});

Deno.test("clusterSpec() plans an audit policy even when audit is off", () => {
  const [master] = clusterSpec(resolvedDefinition({ audit: false })).nodes;
  assert.ok(master?.files.some(({ path }) => path.includes("audit")));
});

Deno.test("clusterSpec() makes the same plan from the same definition", () => {
  assert.deepEqual(clusterSpec(resolvedDefinition()), clusterSpec(resolvedDefinition()));
});

Deno.test("clusterSpec() rejects a Kubernetes version that is not in the catalog", () => {
  assert.throws(() => clusterSpec(resolvedDefinition({ kubernetesVersion: "1.30.1" })), /1\.30\.1/);
});

/** Returns the content of all files of the first master, and of the file with this name. */
function masterFiles(masters: readonly string[]): (name: string) => string {
  const text = JSON.stringify({ masters, workers: [masters[0]?.replaceAll("10", "20")] });
  const { definition } = checkDefinition(parseDefinition(text, "cluster.json"), definitionDeps());
  const files = clusterSpec(definition).nodes[0]?.files ?? [];
  return (name) => files.find(({ path }) => path.endsWith(`/${name}`))?.content ?? "";
}

Deno.test("clusterSpec() plans a cluster that only has IPv6 addresses", () => {
  const file = masterFiles(["fd00::10", "fd00::11", "fd00::12"]);
  assert.match(file("etcd.env"), /^ETCD_LISTEN_PEER_URLS=https:\/\/\[fd00::10\]:2380$/m);
  assert.match(file("api-proxy.cfg"), /server master1 \[fd00::11\]:6443 backup/);
  assert.match(file("90-hakube.conf"), /^net\.ipv6\.conf\.all\.forwarding = 1$/m);
  const init = file("kubeadm-init.yaml");
  assert.match(init, /advertiseAddress: fd00::10\n/);
  assert.match(init, /podSubnet: fd00:10:32::\/48\n *serviceSubnet: fd00:10:96::\/112\n/);
  const network = file("kustomization.yaml");
  assert.match(
    network,
    /"EnableIPv4": false,\s+"EnableIPv6": true,\s+"IPv6Network": "fd00:10:32::/,
  );
});

Deno.test("clusterSpec() gives dual-stack clusters ranges and node addresses of both families", () => {
  const file = masterFiles(["10.0.0.10,fd00::10"]);
  const init = file("kubeadm-init.yaml");
  assert.match(init, /controlPlaneEndpoint: 10\.0\.0\.10:6443\n/);
  assert.match(init, /name: node-ip\n *value: 10\.0\.0\.10,fd00::10\n/);
  assert.match(init, /podSubnet: 10\.32\.0\.0\/12,fd00:10:32::\/48\n/);
  assert.match(init, /certSANs:\n *- 10\.0\.0\.10\n *- fd00::10\n/);
  assert.match(file("kustomization.yaml"), /"Network": "10\.32\.0\.0\/12",\s+"EnableIPv6": true/);
});
