import assert from "node:assert/strict";
import { stringify } from "yaml";
import { firstReleaseAnswer } from "../../../tests/support/samples/first_release.ts";
import { controlPlaneManifests } from "../../../tests/support/samples/observed_masters.ts";
import { resolvedDefinition } from "../../../tests/support/samples/resolved_definition.ts";
import {
  assertFixedSettings,
  clusterSettings,
  hasOtherSettings,
  oldAddresses,
  settingChanges,
} from "../../assets/cluster_settings.ts";
import { isNewDefault } from "../../earlier/defaults.ts";
import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { clusterSpec } from "../../spec/cluster_spec.ts";
import { correctedSettings } from "./correct_record.ts";

const spec = clusterSpec(resolvedDefinition());
const settings = clusterSettings(spec);
const first = new Map([["m0", firstReleaseAnswer()], ["m1", firstReleaseAnswer()]]);

const current = {
  manifests: "compared",
  given: "",
  network: "",
  controlPlane: controlPlaneManifests(settings),
  cluster: stringify(settings),
  kubelet: stringify(settings["kubelet"]),
  kubeProxy: stringify(settings["kubeProxy"]),
};

function specWith(kubeadm: Partial<ClusterDefinition["kubeadm"]>) {
  return clusterSpec(resolvedDefinition({ kubeadm: { ...spec.definition.kubeadm, ...kubeadm } }));
}

for (const [title, record] of [["no", {}], ["wished", { settings }]] as const) {
  Deno.test(`correctedSettings() finds each new default of a first cluster with ${title} recorded settings`, () => {
    const corrected = correctedSettings(record, spec, first) ?? assert.fail();
    const changes = settingChanges(corrected, spec);
    assert.deepEqual(changes.map(({ name }) => name.split(".").at(-1)).sort(), [
      "audit-log-compress",
      "audit-log-maxbackup",
      "cluster-signing-cert-file",
      "goaway-chance",
      "kubelet-certificate-authority",
      "podPidsLimit",
      "service-account-extend-token-expiration",
      "shutdown-delay-duration",
      "shutdown-send-retry-after",
      "shutdownGracePeriod",
      "shutdownGracePeriodCriticalPods",
      "tls-cipher-suites",
      "tlsCipherSuites",
    ]);
    assert.deepEqual(changes.filter((change) => !isNewDefault(change, spec)), []);
  });
}

Deno.test("isNewDefault() is false for a value that the user wrote, or that a person set", () => {
  const name = "kubelet.podPidsLimit";
  const own = specWith({ kubeletConfiguration: { podPidsLimit: 100 } });
  assert.equal(isNewDefault({ name, from: undefined }, spec), true);
  assert.equal(isNewDefault({ name, from: undefined }, own), false);
  assert.equal(isNewDefault({ name, from: 100 }, spec), false);
});

Deno.test("correctedSettings() leaves a record that is right, or that no master can check", () => {
  const silent = {
    ...current,
    manifests: "",
    controlPlane: "",
    cluster: "",
    kubelet: "",
    kubeProxy: "",
  };
  const answers = new Map([["m0", current], ["new", silent]]);
  assert.equal(correctedSettings({ settings }, spec, answers), undefined);
  assert.equal(correctedSettings({}, spec, new Map([["m0", silent]])), undefined);
  assert.equal(correctedSettings({ settings, unfinished: [settings] }, spec, first), undefined);
});

Deno.test("correctedSettings() finds one master that lacks the flags, unless the user has patches", () => {
  const { controlPlane } = firstReleaseAnswer();
  const answers = new Map([["m0", current], ["m1", { ...current, controlPlane }]]);
  const corrected = correctedSettings({ settings }, spec, answers) ?? assert.fail();
  assert.equal(settingChanges(corrected, spec).length, 9);
  const patched = specWith({ initConfiguration: { patches: { directory: "/etc/patches" } } });
  assert.equal(correctedSettings({ settings }, patched, answers), undefined);
});

Deno.test("correctedSettings() has all nodes checked if nothing was recorded", () => {
  const corrected = correctedSettings({}, spec, new Map([["m0", current]])) ?? assert.fail();
  assert.equal(hasOtherSettings(corrected, spec), true);
});

Deno.test("correctedSettings() takes the ranges and the address from the cluster, not from the definition", () => {
  const other = clusterSpec(resolvedDefinition({
    serviceCIDR: "10.112.0.0/12",
    masterLoadBalancerAddress: { host: "10.88.0.8", port: 6443 },
  }));
  const corrected = correctedSettings({}, other, first) ?? assert.fail();
  assert.deepEqual(oldAddresses(corrected, other), ["10.88.0.9:6443"]);
  assert.throws(
    () => assertFixedSettings({ ...corrected, clusterName: "lab" }, other, "assets"),
    ({ hints }) => hints[0].startsWith("serviceCIDR: the cluster has 10.96.0.0/12"),
  );
});

Deno.test("correctedSettings() lists a flag that the first release was given, and the definition lacks", () => {
  const answers = new Map([["m0", firstReleaseAnswer({ "anonymous-auth": "false" })]]);
  const changes = settingChanges(correctedSettings({}, spec, answers) ?? {}, spec);
  assert.deepEqual(changes.find(({ name }) => name.endsWith("anonymous-auth")), {
    name: "apiServer.extraArgs.anonymous-auth",
    from: "false",
    to: undefined,
  });
});

Deno.test("correctedSettings() does not take the pod network, the cloud or fixed keys from the definition", () => {
  const { hooks, kubeadm } = spec.definition;
  const other = clusterSpec(resolvedDefinition({
    hooks: {
      ...hooks,
      cloudProvider: "external",
      networkProvider: { reference: "calico", source: "bundled", text: "" },
    },
    kubeadm: { ...kubeadm, clusterConfiguration: { imageRepository: "images.example.com" } },
  }));
  const corrected = correctedSettings({}, other, first) ?? assert.fail();
  assert.throws(
    () => assertFixedSettings({ ...corrected, clusterName: "lab" }, other, "assets"),
    /fixed in the running cluster/,
  );
  const names = settingChanges(corrected, other).map(({ name }) => name);
  assert.deepEqual(names.filter((name) => /^(hooks|kubeadm)\./.test(name)), [
    "hooks.networkProvider",
    "hooks.cloudProvider",
    "kubeadm.clusterConfiguration.imageRepository",
  ]);
});

Deno.test("correctedSettings() notices that Secrets are not encrypted, although the record says so", () => {
  const bare = { ...settings, apiServer: {} };
  const answer = {
    ...current,
    controlPlane: controlPlaneManifests(bare),
    cluster: stringify(bare),
  };
  const corrected = correctedSettings({ settings: bare }, spec, new Map([["m0", answer]]));
  assert.equal(corrected?.settings?.["encryptionAtRest"], false);
});

Deno.test("correctedSettings() keeps the encryption if only a restored ConfigMap lacks it", () => {
  const restored = { ...current, cluster: stringify({ ...settings, apiServer: {} }) };
  assert.equal(correctedSettings({ settings }, spec, new Map([["m0", restored]])), undefined);
});
