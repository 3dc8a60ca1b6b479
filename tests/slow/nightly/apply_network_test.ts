// needs: node namespaces, ip, openssl, etcd, etcdctl, etcdutl, kube-apiserver
// needs: kube-controller-manager, kubeadm, kubectl
import assert from "node:assert/strict";
import { compareNetwork } from "../../../src/cluster/compare/compare_network.ts";
import { parseNetworkInEffect } from "../../../src/cluster/facts/network_in_effect.ts";
import type { ClusterDefinition, PodNetwork } from "../../../src/definition/cluster_definition.ts";
import { networkFiles, networkRevision } from "../../../src/spec/network/network_files.ts";
import { findNetworkProvider } from "../../../src/spec/network/network_providers.ts";
import { until } from "../../support/until.ts";
import { ApiSite } from "../../support/kubernetes/api_site.ts";
import { flannelManifest } from "../../support/kubernetes/network_manifests.ts";

/** Changes flannel and taints with a real API server. No kubelet runs, so the scenario `flannel-upgrade` tests the pods. */

const directory = "/etc/hakube/network";

const namespace = "---\n{ apiVersion: v1, kind: Namespace, metadata: { name: kube-flannel } }\n";

class Site {
  constructor(readonly api: ApiSite) {}

  definition(podNetwork?: PodNetwork): ClusterDefinition {
    return { ...this.api.site.spec.definition, podNetwork };
  }

  async write(path: string, text: string): Promise<void> {
    await this.api.site.member.addFile(path, new TextEncoder().encode(text));
  }

  async call(words: string, script = "apply_network"): Promise<string> {
    const { code, stdout } = await this.api.call(script, words);
    assert.equal(code, 0, stdout);
    return stdout;
  }

  /** Does what the step `manifest` does, without the download. */
  async render(version: string, podNetwork?: PodNetwork): Promise<void> {
    const definition = this.definition(podNetwork);
    const released = flannelManifest.replace("image: flannel", `image: flannel:v${version}`) +
      namespace;
    for (
      const [name, text] of Object.entries({
        ...networkFiles(definition),
        "kube-flannel.yml": released,
      })
    ) {
      await this.write(`${directory}/${name}`, text);
    }
    await this.write(
      "/run/hakube/bundle/run.json",
      JSON.stringify({ revision: networkRevision(definition) }, null, 2),
    );
    await this.api.shell(`kubectl kustomize ${directory} >${directory}/applied.yaml`);
  }

  async differences(podNetwork?: PodNetwork): Promise<string[]> {
    const definition = this.definition(podNetwork);
    const provider = findNetworkProvider(definition);
    assert.ok(provider);
    const list = await this.call("kubectl_admin -n kube-flannel get daemonsets,configmaps -o json");
    const stored = await this.call(
      "kubectl_admin -n kube-system get configmap hakube-network --ignore-not-found -o jsonpath={.data.settings}",
    );
    return compareNetwork(definition, parseNetworkInEffect(provider, list, stored)).map((
      { message },
    ) => message);
  }
}

async function assertNetworkReturns(site: Site): Promise<void> {
  const wanted = { version: "0.28.11", networkPolicies: true } as const;
  await site.render("0.28.10");
  await site.call(`kubectl_admin apply --filename=${directory}/applied.yaml`);
  assert.deepEqual(await site.differences(), []);
  assert.deepEqual(await site.differences(wanted), [
    "podNetwork.version has 0.28.10 instead of 0.28.11",
    "podNetwork.networkPolicies has no value instead of true",
  ]);

  await site.render("0.28.11", wanted);
  await site.call("save_old_network");
  await site.call(`apply_paused ${directory}/applied.yaml kube-network-policies`);
  const fields = "'jsonpath={range .items[*]}{.spec.updateStrategy.type}/{..nodeName} {end}'";
  const daemonSets = () => site.call(`kubectl_admin -n kube-flannel get daemonsets -o ${fields}`);
  assert.equal(await daemonSets(), "OnDelete/ OnDelete/m0 ");
  assert.deepEqual(await site.differences(wanted), [
    "the pod network has not got all settings of podNetwork",
  ]);

  await site.call("restore_network ''");
  assert.equal(await daemonSets(), "RollingUpdate/ ");
  assert.deepEqual(await site.differences(), []);
}

async function assertEditIsSeen(site: Site): Promise<void> {
  const wanted = { version: "0.28.11" };
  await site.render("0.28.11", wanted);
  await site.call(`kubectl_admin apply --filename=${directory}/applied.yaml`);
  await site.call("network_has_manifest");
  await site.call(
    "kubectl_admin -n kube-flannel set env daemonset/kube-flannel-ds EVENT_QUEUE_DEPTH=1 MORE=1",
  );
  assert.deepEqual(await site.differences(wanted), [
    "the pod network was changed by hand: kube-flannel.env.EVENT_QUEUE_DEPTH in daemonset/kube-flannel-ds",
  ]);
  assert.match(
    (await site.api.call("apply_network", "network_has_manifest")).stdout,
    /flannel differs/,
  );
}

const inFlannel = "kubectl_admin -n kube-flannel";

/** The test plays the kubelets: m0 has the new image already, w1 does not, and w2 is off. */
const oldPods = [["m0", 12, "True"], ["w1", 11, "True"], ["w2", 11, "Unknown"]] as const;

async function setStatus(site: Site, object: string, status: object): Promise<void> {
  await site.write("/run/status.json", JSON.stringify({ status }));
  await site.call(
    `${inFlannel} patch ${object} --subresource=status --patch-file=/run/status.json`,
  );
}

async function createOldPods(site: Site): Promise<void> {
  await site.call(`${inFlannel} delete daemonsets,pods --all --force`);
  const objects = oldPods.flatMap(([name, version]) => {
    const metadata = { name, labels: { "pod-template-generation": "1" } };
    const containers = [{ name: "a", image: `flannel:v0.28.${version}` }];
    const spec = { nodeName: name, containers, imagePullSecrets: [{ name: "login" }] };
    return [{ kind: "Node", metadata }, { kind: "Pod", metadata, spec }];
  });
  const items = objects.map((one) => ({ apiVersion: "v1", ...one }));
  await site.write("/run/old.json", JSON.stringify({ apiVersion: "v1", kind: "List", items }));
  await site.call(`${inFlannel} apply --filename=/run/old.json`);
}

/** Calls a function, and gives the pod that pulls this status. @returns the exit code and the output */
async function pullWith(site: Site, status: object, words: string): Promise<string> {
  for (const [name, , ready] of oldPods) {
    const condition = { type: "Ready", status: ready };
    await setStatus(site, `node/${name}`, {
      conditions: [{ ...condition, lastHeartbeatTime: new Date() }],
    });
    await setStatus(site, `pod/${name}`, { conditions: [condition] });
  }
  const result = site.api.call("apply_network", words);
  const get = (output: string) =>
    site.call(`${inFlannel} get pods --selector=hakube/pulls-images -o ${output}`);
  await until(60, "a pod that pulls", async () => await get("name") ? undefined : "there is none");
  const fields = "'jsonpath={..spec.nodeName} {..image} {..imagePullSecrets[*].name}'";
  assert.equal(await get(fields), "w1 flannel:v0.28.12 login");
  await setStatus(site, (await get("name")).trim(), status);
  const { code, stdout } = await result;
  assert.equal(
    await site.call(`${inFlannel} get pods,daemonsets -o name`),
    "pod/m0\npod/w1\npod/w2\n",
  );
  return `${code} ${stdout}`;
}

async function assertPullComesFirst(site: Site): Promise<void> {
  await createOldPods(site);
  await site.render("0.28.12", { version: "0.28.12" });
  const container = (fields: object) => ({ containerStatuses: [{ name: "image1", ...fields }] });
  const waiting = { reason: "ImagePullBackOff", message: "not found" };
  assert.match(
    await pullWith(site, container({ state: { waiting } }), "change_network"),
    /^1 [^]*w1: "not found"\n.*podNetwork.images\n.*none of its pods was stopped/,
  );
  assert.match(
    await pullWith(
      site,
      { phase: "Failed", reason: "OutOfpods", message: "full" },
      "change_network",
    ),
    /^1 [^]*w1: "full"/,
  );
  const pulled = container({ imageID: "sha256:1", state: { terminated: { exitCode: 128 } } });
  assert.match(
    await pullWith(site, pulled, `pull_network_images ${directory}/applied.yaml`),
    /^0 /,
  );
}

async function assertTaintsChange(site: Site): Promise<void> {
  const taints = ["old", "other"].map((key) => ({ key, effect: "NoSchedule" }));
  await site.write(
    "/run/node.json",
    JSON.stringify({ apiVersion: "v1", kind: "Node", metadata: { name: "w0" }, spec: { taints } }),
  );
  await site.call("kubectl_admin apply --filename=/run/node.json");
  const change = "taint_node w0 old:NoSchedule- gone:NoSchedule- new=a:NoSchedule";
  for (const _ of ["first", "again"]) await site.call(change, "apply_taints");
  const keys = await site.call("kubectl_admin get node w0 -o 'jsonpath={.spec.taints[*].key}'");
  assert.deepEqual(keys.split(" ").filter((key) => !key.includes("/")).sort(), ["new", "other"]);
}

Deno.test("the pod network and taints follow the definition", async (t) => {
  await using api = await ApiSite.start("apply_network", "apply_taints");
  const site = new Site(api);
  await api.shell("kubeadm init phase bootstrap-token --config=/etc/hakube/kubeadm-init.yaml");
  await t.step(
    "a new network waits after one node, and the old one can return",
    () => assertNetworkReturns(site),
  );
  await t.step("hakube sees what a person has changed", () => assertEditIsSeen(site));
  await t.step("other taints stay, and a change can run twice", () => assertTaintsChange(site));
  await t.step("if an image cannot be pulled, no pod stops", () => assertPullComesFirst(site));
});
