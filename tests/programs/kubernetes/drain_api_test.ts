// needs: node namespaces, ip, openssl, etcd, etcdctl, etcdutl, kube-apiserver
// needs: kube-controller-manager, kubeadm, kubectl
import assert from "node:assert/strict";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { builtInPrograms } from "../../../src/assets/scripts/library.ts";
import { parsePodStarts } from "../../../src/cluster/certificates/old_ca_pods.ts";
import { findDrainRisks } from "../../../src/cluster/drains/drain_risks.ts";
import { parseWorkloads } from "../../../src/cluster/drains/workloads.ts";
import { stateAnswers } from "../../../src/cluster/facts/state_protocol.ts";
import { until } from "../../support/until.ts";
import { ApiSite } from "../../support/kubernetes/api_site.ts";

/** Compares the forecast with what kubectl and a real API server do. Each node has one kind of problem. */

const nodes = ["tolerant", "bare", "guarded", "twice", "stuck"];

/** No scheduler runs, so pods name their node. No kubelet runs, so they must terminate at once. */
const podSpec = (nodeName: string, more: object = {}) => ({
  nodeName,
  terminationGracePeriodSeconds: 0,
  containers: [{ name: "none", image: "none" }],
  ...more,
});

const object = (apiVersion: string, kind: string, name: string, spec: object) => ({
  apiVersion,
  kind,
  metadata: { name },
  spec,
});

const deployment = (app: string, replicas: number, spec: object) =>
  object("apps/v1", "Deployment", app, {
    replicas,
    selector: { matchLabels: { app } },
    template: { metadata: { labels: { app } }, spec },
  });

const budget = (name: string, maxUnavailable: number, selector?: object) =>
  object("policy/v1", "PodDisruptionBudget", name, { maxUnavailable, selector });

const storage = { accessModes: ["ReadWriteOnce"], storageClassName: "" };
const volumes = [
  { name: "cache", emptyDir: {} },
  { name: "spool", emptyDir: { sizeLimit: "1Gi" } },
  { name: "logs", hostPath: { path: "/var/log/app" } },
  { name: "data", persistentVolumeClaim: { claimName: "data" } },
];
const app = (operator: string, ...values: string[]) => ({ key: "app", operator, values });

const items = [
  ...nodes.map((name) => object("v1", "Node", name, {})),
  deployment("agent", 1, podSpec("tolerant", { tolerations: [{ operator: "Exists" }], volumes })),
  object("v1", "PersistentVolume", "disk", {
    ...storage,
    capacity: { storage: "1Gi" },
    hostPath: { path: "/data" },
    claimRef: { namespace: "default", name: "data" },
  }),
  object("v1", "Pod", "debug", podSpec("bare")),
  deployment("web", 2, podSpec("guarded")),
  budget("web", 0, {
    matchExpressions: [app("In", "web", "x"), app("NotIn", "y"), app("Exists"), {
      key: "tier",
      operator: "DoesNotExist",
    }],
  }),
  budget("elsewhere", 0, { matchLabels: { app: "other" } }),
  budget("nothing", 0),
  deployment("queue", 1, podSpec("twice")),
  ...["one", "two"].map((name) => budget(name, 1, { matchLabels: { app: "queue" } })),
  deployment("slow", 1, podSpec("stuck", { terminationGracePeriodSeconds: 600 })),
];

async function startPods(api: ApiSite): Promise<void> {
  const write = (path: string, text: string) =>
    api.site.member.addFile(path, new TextEncoder().encode(text));
  await write("/run/state.sh", await builtInPrograms(denoFiles).program("state"));
  await write("/run/objects.json", JSON.stringify({ apiVersion: "v1", kind: "List", items }));
  await write("/run/hakube/bundle/run.json", JSON.stringify({ drainSeconds: "2" }, null, 2));
  await api.shell("kubeadm init phase bootstrap-token --config=/etc/hakube/kubeadm-init.yaml");
  await until(120, "all pods", async () => {
    const { stdout } = await api.call("master", "kubectl_admin apply --filename=/run/objects.json");
    const pods = await api.call("master", "kubectl_admin get pods --output=name");
    return pods.stdout.match(/^pod\//gm)?.length === 6 ? undefined : stdout;
  });
  const status = { phase: "Running", conditions: [{ type: "Ready", status: "True" }] };
  const { code, stdout } = await api.shell(
    "bash /run/master.sh kubectl_admin get pods --output=json | bash /run/master.sh kubectl_admin " +
      `patch --filename=- --subresource=status --patch='${JSON.stringify({ status })}'`,
  );
  assert.equal(code, 0, stdout);
}

async function forecast(api: ApiSite): Promise<string[]> {
  const { stdout } = await api.shell("source <(sed '$d' /run/state.sh); workloads");
  const workloads = parseWorkloads(stateAnswers.workloads.parse(JSON.parse(stdout)));
  assert.ok(workloads, stdout);
  return findDrainRisks(workloads, nodes.map((name) => [name])).map((risk) =>
    `${risk.nodes} ${risk.reason} ${risk.object.replace(/-.*/, "")}${risk.blocks ? " blocks" : ""}`
  ).sort();
}

Deno.test("drains fail where the forecast says so, and name their cause", async () => {
  await using api = await ApiSite.start("drain_nodes");
  await startPods(api);
  await assertPodStartsAreListed(api);
  assert.deepEqual(await forecast(api), [
    "bare no-controller Pod/debug blocks",
    "guarded all-replicas Deployment/web",
    "guarded overridden-budget PodDisruptionBudget/web",
    "stuck single-replica Deployment/slow",
    "tolerant empty-dir Deployment/agent",
    "tolerant host-path Deployment/agent",
    "tolerant local-volume Pod/agent",
    "tolerant single-replica Deployment/agent",
    "twice overridden-budget PodDisruptionBudget/one",
    "twice overridden-budget PodDisruptionBudget/two",
    "twice single-replica Deployment/queue",
  ]);
  const results = await Promise.all(nodes.map((name) => api.call("drain_nodes", `drain ${name}`)));
  const [tolerant, bare = "", guarded = "", twice = "", stuck = ""] = results.map((one) =>
    one.stdout
  );
  assert.deepEqual(results.map(({ code }) => code), [0, 1, 1, 1, 1], tolerant);

  await until(30, "the pod to return", async () => {
    const { stdout } = await api.call("drain_nodes", "pods_to_evict tolerant");
    return stdout.startsWith("default/agent-") ? undefined : stdout;
  });
  assert.equal((await api.call("drain_nodes", "is_drained tolerant")).code, 0);
  // Another run cannot know whether the pod was evicted.
  await api.shell("rm -r /run/hakube/bundle/drained");
  assert.match((await api.call("drain_nodes", "is_drained tolerant")).stdout, /still on tolerant/);

  assert.match(bare, /because no controller would create these pods again: default\/debug\n/);
  assert.match(bare, /: kubectl delete pod --namespace default debug\nbare accepts pods again/);
  assert.doesNotMatch(bare, /--force|within/);
  assert.match(guarded, /within 2 s; pods still on guarded: default\/web-\S+ default\/web-\S+\n/);
  assert.match(
    guarded,
    /Budgets allow no eviction; .*: default\/web\nTo wait longer, add: --drain-timeout 4\n/,
  );
  assert.match(twice, /more than one PodDisruptionBudget.*\ntwice could not be drained/);
  assert.match(stuck, /evicted, but have not terminated; .*: default\/slow-\S+\n/);
  assert.doesNotMatch(stuck, /PodDisruptionBudgets/);
  await assertOnlyAgreedBudgetsYield(api);
});

/** Pods without a controller still stop the drain, and so does each budget that the user has not agreed to. */
async function assertOnlyAgreedBudgetsYield(api: ApiSite): Promise<void> {
  const empty = async (overriddenBudgets: string, ...names: string[]) => {
    const text = JSON.stringify({ overriddenBudgets }, null, 2);
    await api.site.member.addFile("/run/hakube/bundle/run.json", new TextEncoder().encode(text));
    return await Promise.all(names.map((name) => api.call("drain_nodes", `empty_node ${name} 4`)));
  };
  for (const held of await empty("default/one other/web default/we", "guarded", "twice", "bare")) {
    assert.equal(held.code, 1, held.stdout);
    assert.doesNotMatch(held.stdout, /deleting/);
  }
  const [guarded, twice] = await empty("default/one default/two default/web", "guarded", "twice");
  assert.deepEqual([guarded?.code, twice?.code], [0, 0], `${guarded?.stdout}${twice?.stdout}`);
  assert.match(twice?.stdout ?? "", /despite their budgets, .*: default\/queue-\S+\n/);
  assert.equal(guarded?.stdout.match(/^pod\/web-\S+ deleted$/gm)?.length, 2, guarded?.stdout);
}

async function assertPodStartsAreListed(api: ApiSite): Promise<void> {
  const startedAt = "2026-01-02T03:04:05Z";
  const status = { containerStatuses: [{ name: "main", state: { running: { startedAt } } }] };
  const patched = await api.shell(
    "bash /run/master.sh kubectl_admin patch pod debug --subresource=status " +
      `--patch='${JSON.stringify({ status })}'`,
  );
  assert.equal(patched.code, 0, patched.stdout);
  const ask = async (request: string): Promise<string> => {
    const { stdout } = await api.shell(`source <(sed '$d' /run/state.sh); ${request}`);
    return atob(Object.values<string>(JSON.parse(stdout)).join());
  };
  assert.deepEqual(parsePodStarts(await ask("pod_starts")), [
    { namespace: "default", name: "debug", startedAt: new Date(startedAt) },
  ]);
  assert.equal(await ask("old_ca"), "");
  const pki = "/etc/kubernetes/pki";
  await api.shell(`cat ${pki}/ca.crt >>${pki}/apiserver.crt`);
  assert.equal(await ask("old_ca"), "");
  await api.shell(`cat ${pki}/front-proxy-ca.crt >>${pki}/apiserver.crt`);
  assert.match(await ask("old_ca"), /^\d{10}\n$/);
}
