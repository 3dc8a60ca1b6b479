// needs: kubeadm
import assert from "node:assert/strict";
import { dirname, join } from "node:path";
import { parse } from "yaml";
import { releases } from "../../../src/catalog/kubernetes.ts";
import type {
  ClusterDefinition,
  KubeadmOverrides,
} from "../../../src/definition/cluster_definition.ts";
import { clusterSpec } from "../../../src/spec/cluster_spec.ts";
import { discoveryKubeconfigPath } from "../../../src/spec/kubeadm_documents.ts";
import { nodePaths } from "../../../src/spec/node_paths.ts";
import type { NodeSpec } from "../../../src/spec/spec.ts";
import { resolvedDefinition, resolvedNode } from "../../support/samples/resolved_definition.ts";
import { runProgram } from "../../support/run_program.ts";
import { labProgram, runLabProgram } from "../../support/lab_program.ts";

const overrides: KubeadmOverrides = {
  clusterConfiguration: {
    apiServer: {
      extraArgs: [{ name: "event-ttl", value: "2h" }, { name: "audit-log-maxage", value: "90" }],
      extraVolumes: [{ name: "extra", hostPath: "/srv", mountPath: "/srv", readOnly: true }],
    },
  },
  initConfiguration: { timeouts: { controlPlaneComponentHealthCheck: "6m0s" } },
  joinConfiguration: { nodeRegistration: { kubeletExtraArgs: [{ name: "v", value: "4" }] } },
  kubeletConfiguration: { failCgroupV1: false, maxPods: 60 },
  kubeProxyConfiguration: { mode: "nftables" },
  ignorePreflightErrors: ["SystemVerification"],
};

/** Runs `kubeadm config validate` on a node's document. @returns the problems, or an empty string */
async function validate(path: string, content: string): Promise<string> {
  const directory = await Deno.makeTempDir();
  try {
    const file = join(directory, "document.yaml");
    // On a node this file is in the bundle. kubeadm requires it to exist.
    const discovery = join(directory, "discovery.conf");
    await Deno.writeTextFile(discovery, "");
    await Deno.writeTextFile(file, content.replaceAll(discoveryKubeconfigPath, discovery));
    const { code, stderr } = await runLabProgram("kubeadm", [
      "config",
      "validate",
      "--config",
      file,
    ]);
    return code === 0 ? "" : `${path}: ${stderr}`;
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}

async function assertValid(definition: ClusterDefinition): Promise<void> {
  const documents = clusterSpec(definition).nodes.flatMap(({ files }: NodeSpec) =>
    files.filter(({ path }) => path.includes("kubeadm-"))
  );
  // Masters have documents to init, join and upgrade. Workers do not init.
  assert.equal(documents.length, definition.masters.length * 3 + definition.workers.length * 2);
  for (const { path, content } of documents) assert.equal(await validate(path, content), "");
}

Deno.test("kubeadm accepts the documents of three masters and two workers", async () => {
  await assertValid(resolvedDefinition());
});

Deno.test("kubeadm accepts the documents of a single schedulable master", async () => {
  const taints = [{ key: "gpu", value: "", effect: "NoSchedule" }] as const;
  await assertValid(resolvedDefinition({
    masters: [resolvedNode("master", "m0", "10.88.0.10", { schedulable: true })],
    workers: [resolvedNode("worker", "w0", "10.88.0.20", { taints })],
    masterLoadBalancerAddress: { host: "kube.example.com", port: 443 },
    audit: false,
    encryptionAtRest: false,
  }));
});

Deno.test("kubeadm accepts documents with the user's overrides", async () => {
  const { hooks } = resolvedDefinition();
  await assertValid(
    resolvedDefinition({ kubeadm: overrides, hooks: { ...hooks, cloudProvider: "external" } }),
  );
});

// A kubeadm supports only its own minor release and the previous one.
Deno.test("kubeadm accepts the documents for its own minor release and the previous one", async () => {
  const { stdout } = await runLabProgram("kubeadm", ["version", "--output=short"]);
  const own = releases.findIndex(({ minor }) => stdout.startsWith(`v${minor}.`));
  assert.ok(own > 0, `kubeadm ${stdout.trim()} is not in the release catalog`);
  for (const { newestPatch, etcd } of releases.slice(own - 1, own + 1)) {
    await assertValid(
      resolvedDefinition({ kubernetesVersion: newestPatch, etcdVersion: etcd, workers: [] }),
    );
  }
});

Deno.test("kubeadm gives SELinux' type for node access to the static pods of masters with dnf", async () => {
  const node = resolvedNode("master", "m0", "10.88.0.10", { packageManager: "dnf" });
  const { files = [] } = clusterSpec(resolvedDefinition({ masters: [node] })).nodes[0] ?? {};
  const directory = await Deno.makeTempDir();
  try {
    for (const { path, content } of files.filter(({ path }) => path.startsWith("/etc/hakube/"))) {
      await Deno.mkdir(dirname(join(directory, path)), { recursive: true });
      await Deno.writeTextFile(
        join(directory, path),
        content.replaceAll(nodePaths.kubeadmPatches, join(directory, nodePaths.kubeadmPatches)),
      );
    }
    const { code, stderr } = await runProgram([
      ...[await labProgram("kubeadm"), "init", "phase", "control-plane", "all", "--dry-run"],
      `--config=${join(directory, nodePaths.kubeadmInit)}`,
    ], { env: { KUBEADM_INIT_DRYRUN_DIR: directory } });
    assert.equal(code, 0, stderr);
    for (const program of ["kube-apiserver", "kube-controller-manager", "kube-scheduler"]) {
      const { spec } = parse(await Deno.readTextFile(join(directory, `${program}.yaml`)));
      assert.deepEqual(spec.securityContext, {
        seLinuxOptions: { type: "spc_t" },
        seccompProfile: { type: "RuntimeDefault" },
      });
    }
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});

Deno.test("kubeadm rejects an unknown field, so hakube leaves it out", async () => {
  const spec = clusterSpec(resolvedDefinition({
    kubeadm: { ...overrides, clusterConfiguration: { noSuchField: true } },
  }));
  const init = spec.nodes[0]?.files.find(({ path }) => path.endsWith("kubeadm-init.yaml"));
  const text = init?.content ?? assert.fail();
  assert.equal(await validate("kubeadm-init.yaml", text), "");
  const withField = text.replace("kind: ClusterConfiguration\n", "$&noSuchField: true\n");
  assert.match(await validate("kubeadm-init.yaml", withField), /noSuchField/);
});
