import assert from "node:assert/strict";
import { firstReleaseAnswer } from "../../../tests/support/samples/first_release.ts";
import { inEffectAnswer, storedAnswer } from "../../../tests/support/fakes/nodes_in_effect.ts";
import { observedMasters } from "../../../tests/support/samples/observed_masters.ts";
import { resolvedDefinition } from "../../../tests/support/samples/resolved_definition.ts";
import { clusterSettings } from "../../assets/cluster_settings.ts";
import { sha256 } from "../../assets/digest.ts";
import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { clusterSpec } from "../../spec/cluster_spec.ts";
import { type ClusterSpec, getNodeSpec } from "../../spec/spec.ts";
import { absent, knownOr, parsed } from "../observation.ts";
import type { ObservedState } from "../facts/facts.ts";
import { parseNodeInEffect } from "../facts/node_in_effect.ts";
import { parseStoredState } from "../facts/stored_state.ts";
import { checkDifferences } from "../status.ts";
import { compareCluster } from "./compare_cluster.ts";
import { compareSecrets } from "./compare_files.ts";
import { compareSettings } from "./compare_settings.ts";
import { describeDifference, inSettings } from "./difference.ts";

function specWith(overrides: Partial<ClusterDefinition> = {}): ClusterSpec {
  return clusterSpec(resolvedDefinition(overrides));
}

function observe(spec: ClusterSpec, change: object = {}): ObservedState {
  return {
    kubernetesNodes: observedMasters(spec).kubernetesNodes,
    nodes: new Map(spec.nodes.map(({ node: { nodeName, role } }) => {
      const answer = inEffectAnswer(nodeName, { installed: spec, script: "" });
      return [nodeName, parseNodeInEffect(role === "master" ? { ...answer, ...change } : answer)];
    })),
    failures: new Map(),
    stored: parsed(parseStoredState(storedAnswer(spec))),
    network: absent,
  };
}

function observeFirstRelease(spec: ClusterSpec, flags: Record<string, string> = {}): ObservedState {
  const { cluster, kubelet, kubeProxy, ...own } = firstReleaseAnswer(flags);
  const observed = observe(spec, { ...own, kubelet, running: "" });
  const stored = parsed({
    ...knownOr(observed.stored, undefined) ?? assert.fail(),
    cluster,
    kubelet,
    kubeProxy,
  });
  const nodes = new Map([...observed.nodes].filter(([name]) => name.startsWith("m")));
  return { ...observed, nodes, stored };
}

async function findingsOfFirstRelease(overrides: Partial<ClusterDefinition> = {}) {
  const spec = specWith(overrides);
  return checkDifferences(
    await compareCluster(spec, observeFirstRelease(spec), undefined, { credentials: new Map() }),
  );
}

function withArguments(flags: Record<string, string>): ClusterSpec {
  const extraArgs = Object.entries(flags).map(([name, value]) => ({ name, value }));
  const clusterConfiguration = { apiServer: { extraArgs } };
  return specWith({ kubeadm: { ...resolvedDefinition().kubeadm, clusterConfiguration } });
}

/** What a person has set. @param applied the specs that the record in the assets knows */
function handSet(observed: ObservedState, spec: ClusterSpec, ...applied: ClusterSpec[]): string[] {
  const record = { unfinished: applied.map(clusterSettings) };
  return inSettings(compareSettings(spec, observed, record))
    .filter(({ node = "m0", isManual, isEdit }) => node === "m0" && (isManual || isEdit))
    .map(({ message }) => message.split(" in ")[0] ?? "");
}

Deno.test("compareSettings() finds settings that were only added to a manifest", () => {
  const manifests = `--- /etc/kubernetes/manifests/kube-apiserver.yaml
+++ new manifest
@@ -16,4 +15,0 @@
-    - --oidc-issuer-url=https://login.example
-    - --event-ttl=1h
-    - --profiling=false
-    - mountPath: /etc/oidc
+    - --event-ttl=2h
+    - --profiling=false
`;
  const [before, now] = [
    withArguments({ "event-ttl": "1h" }),
    withArguments({ "event-ttl": "2h" }),
  ];
  const observed = observe(now, { manifests });
  const lines = ["--oidc-issuer-url=https://login.example", "mountPath: /etc/oidc"];
  assert.deepEqual(handSet(observed, now, before), lines);
  const oidc = withArguments({ "event-ttl": "2h", "oidc-issuer-url": "https://login.example" });
  assert.deepEqual(handSet(observed, oidc, before), lines.slice(1));
});

Deno.test("compareSettings() tells a change in a ConfigMap from what hakube has stored before", () => {
  const plain = specWith();
  const changed = specWith({
    kubeadm: {
      ...withArguments({ "event-ttl": "3h" }).definition.kubeadm,
      kubeletConfiguration: { maxPods: 250, registryPullQPS: 0 },
    },
  });
  assert.deepEqual(handSet(observe(changed), plain, plain), [
    "--event-ttl=3h",
    "maxPods=250",
    "registryPullQPS=0",
  ]);
  assert.deepEqual(handSet(observe(changed), plain, changed), []);
});

Deno.test("compareSettings() knows the arguments that hakube has added before", () => {
  const plain = specWith();
  const single = specWith({ masters: plain.definition.masters.slice(0, 1), audit: false });
  assert.deepEqual(handSet(observe(plain), single, single, plain), []);
  assert.deepEqual(handSet(observeFirstRelease(plain), plain), []);
  assert.deepEqual(handSet(observeFirstRelease(plain, { "anonymous-auth": "false" }), plain), []);
});

Deno.test("compareCluster() only notes the new defaults that a cluster lacks", async () => {
  const findings = await findingsOfFirstRelease();
  assert.deepEqual(findings.map(({ rule, severity }) => `${severity} ${rule}`), [
    "note new-defaults",
  ]);
  assert.match(findings[0]?.message ?? "", /new defaults for 13 settings/);
});

Deno.test("compareCluster() leaves a setting of the user a problem", async () => {
  const kubeadm = { ...resolvedDefinition().kubeadm, kubeletConfiguration: { podPidsLimit: 100 } };
  const [first] = await findingsOfFirstRelease({ kubeadm });
  assert.deepEqual([first?.severity, first?.rule], ["problem", "kubelet-configuration"]);
  assert.match(first?.message ?? "", /podPidsLimit .* has no value instead of 100/);
});

Deno.test("compareCluster() finds load balancers on nodes with an old list of masters", async () => {
  const old = async (spec: ClusterSpec, from: string | RegExp, to: string) => {
    const { kubernetesNodes } = observedMasters(spec, (answer) => ({
      ...answer,
      cluster: { ...answer.cluster, nodes: answer.cluster.nodes.replaceAll(from, to) },
    }));
    const differences = await compareCluster(
      spec,
      { ...observe(spec), kubernetesNodes },
      undefined,
      { credentials: new Map() },
    );
    return differences.map(({ node, rule }) => `${node} ${rule}`);
  };
  const local = specWith({ loadBalancer: { type: "local" } });
  assert.deepEqual(await old(local, "", ""), []);
  assert.deepEqual(await old(local, /("w1".*10\.88\.0\.11),10\.88\.0\.12/gm, "$1"), [
    "w1 old-masters",
  ]);
  assert.deepEqual(await old(local, /("w0".*10\.88\.0\.11),/gm, "$1,10.88.0.99,"), [
    "w0 old-masters",
  ]);
  // A master that has left the cluster, but not the definition, may be in the lists or not.
  assert.deepEqual(await old(local, /^.*"name":"m2".*|,10\.88\.0\.12(?=")/gm, ""), []);
  // With keepalived, workers have no load balancer.
  const loadBalancer = { type: "keepalived", interface: undefined, virtualRouterId: 51 } as const;
  assert.deepEqual(await old(specWith({ loadBalancer }), /"hakube\/masters"/g, '"other"'), [
    "m0 old-masters",
    "m1 old-masters",
    "m2 old-masters",
  ]);
});

Deno.test("compareSecrets() finds a changed key, but not the newer key of a renewed certificate", async () => {
  const spec = specWith();
  const pair = "/etc/etcd/pki/peer";
  const assets = {
    read: (path: string) => Promise.resolve(new TextEncoder().encode(path.slice(-8))),
  };
  const compare = async (certificate: string, key: string) => {
    const secrets = new Map([[`${pair}.crt`, sha256(certificate)], [`${pair}.key`, sha256(key)]]);
    const found = parseNodeInEffect(inEffectAnswer("m0", { installed: spec, script: "", secrets }));
    const differences = await compareSecrets(getNodeSpec(spec, "m0"), found, `${pair}.key`, assets);
    return differences.map(describeDifference);
  };
  assert.deepEqual(await compare("peer.pem", "-key.pem"), []);
  assert.deepEqual(await compare("peer.pem", "other"), [`${pair}.key was changed`]);
  assert.deepEqual(await compare("renewed", "other"), []);
});
