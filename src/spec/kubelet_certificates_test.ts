import assert from "node:assert/strict";
import { resolvedDefinition } from "../../tests/support/samples/resolved_definition.ts";
import type { JsonObject, KubeadmOverrides } from "../definition/cluster_definition.ts";
import { valueAt } from "../definition/json_path.ts";
import { clusterSpec } from "./cluster_spec.ts";
import { initDocuments } from "./kubeadm_documents.ts";
import { checkKubeletCertificate } from "./kubelet_certificates.ts";
import { argumentValues } from "./merged_settings.ts";

const flag = "kubelet-certificate-authority";
const clusterCA = "/etc/kubernetes/pki/ca.crt";

/** @returns the CAs with which API servers check kubelets, and the severities of the findings */
function outcome(overrides: Partial<KubeadmOverrides>): [string[], string[]] {
  const definition = resolvedDefinition({
    kubeadm: { ...resolvedDefinition().kubeadm, ...overrides },
  });
  const [master] = definition.masters;
  assert.ok(master);
  const [, cluster] = initDocuments(definition, clusterSpec(definition).release, master);
  return [
    argumentValues(valueAt(cluster, ["apiServer", "extraArgs"]), flag),
    checkKubeletCertificate(definition).map(({ severity }) => severity),
  ];
}

function pair(name: string): JsonObject {
  return { tlsCertFile: `${name}.crt`, tlsPrivateKeyFile: `${name}.key` };
}

Deno.test("API servers check kubelets that have hakube's certificate", () => {
  assert.deepEqual(outcome({}), [[clusterCA], []]);
  const kubeletConfiguration = pair("/var/lib/kubelet/pki/kubelet");
  assert.deepEqual(outcome({ kubeletConfiguration }), [[clusterCA], []]);
});

Deno.test("API servers check a site's own certificates only with the site's CA", () => {
  const kubeletConfiguration = pair("/etc/site/kubelet");
  assert.deepEqual(outcome({ kubeletConfiguration }), [[], ["warning"]]);
  const value = "/etc/kubernetes/pki/site.crt";
  const clusterConfiguration = { apiServer: { extraArgs: [{ name: flag, value }] } };
  assert.deepEqual(outcome({ kubeletConfiguration, clusterConfiguration }), [[value], []]);
});

Deno.test("the kubelet's flags count like its configuration", () => {
  const kubeletExtraArgs = [
    { name: "tls-cert-file", value: "/etc/site/kubelet.crt" },
    { name: "tls-private-key-file", value: "/etc/site/kubelet.key" },
  ];
  const joinConfiguration = { nodeRegistration: { kubeletExtraArgs } };
  assert.deepEqual(outcome({ joinConfiguration }), [[], ["warning"]]);
});

Deno.test("checkKubeletCertificate() rejects a key without a certificate", () => {
  const kubeletConfiguration = { tlsPrivateKeyFile: "/etc/site/kubelet.key" };
  assert.deepEqual(outcome({ kubeletConfiguration }), [[clusterCA], ["error"]]);
});
