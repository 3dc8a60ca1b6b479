import assert from "node:assert/strict";
import type { DefinitionDraft } from "../definition_draft.ts";
import { checkOverrides } from "./check_overrides.ts";

const messages = (draft: object) =>
  checkOverrides(draft as DefinitionDraft).map(({ message }) => message).join("\n");

Deno.test("checkOverrides() warns about arguments that take away a protection, a range or an address", () => {
  const rows: [component: string, name: string, value: string, expected: RegExp][] = [
    ["apiServer", "--oidc-client-id", "kube", /starts with a dash/],
    ["scheduler", "-v", "2", /starts with a dash/],
    ["apiServer", "service-cluster-ip-range", "10.1.0.0/16", /overrules serviceCIDR/],
    ["controllerManager", "cluster-cidr", "10.1.0.0/16", /overrules podNetworkCIDR/],
    ["apiServer", "advertise-address", "10.1.0.1", /same address/],
    ["apiServer", "secure-port", "443", /away from the port/],
    ["apiServer", "secure-port", "6443", /^$/],
    ["scheduler", "secure-port", "443", /^$/],
    ["apiServer", "disable-admission-plugins", "Priority,NodeRestriction", /turns off Node/],
    ["apiServer", "authorization-mode", "RBAC", /authorizer Node/],
    ["apiServer", "authorization-mode", "Node,AlwaysAllow", /authorizer Node/],
    ["apiServer", "authorization-mode", "Node,RBAC,Webhook", /^$/],
    ["apiServer", "enable-admission-plugins", "PodSecurityPolicy", /1\.25 removed/],
    ["apiServer", "enable-admission-plugins", "PodSecurity", /^$/],
    ["apiServer", "audit-log-path", "", /turns off the audit log/],
    ["apiServer", "audit-log-path", "-", /^$/],
    ["apiServer", "encryption-provider-config", "", /replaces hakube's encryption/],
  ];
  for (const [component, name, value, expected] of rows) {
    const clusterConfiguration = { [component]: { extraArgs: [null, { name, value }] } };
    assert.match(messages({ kubeadm: { clusterConfiguration } }), expected, `${name}=${value}`);
  }
});

Deno.test("checkOverrides() accepts a cluster without kube-proxy only with the user's own pod network", () => {
  const kubeadm = { initConfiguration: { skipPhases: ["addon/kube-proxy"] } };
  const withNetwork = (networkProvider?: string) =>
    messages({ kubeadm, hooks: { networkProvider } });
  assert.match(withNetwork(), /nothing implements Services/);
  assert.match(withNetwork("cilium"), /nothing implements Services/);
  assert.equal(withNetwork("./network.sh"), "");
});

Deno.test("checkOverrides() says that imageRepository leaves out pause, unless a mirror has it", () => {
  const kubeadm = { clusterConfiguration: { imageRepository: "registry.example.com" } };
  assert.match(messages({ kubeadm }), /still pulls the image pause/);
  assert.equal(messages({ kubeadm, mirrors: { images: { "registry.k8s.io": "https://m" } } }), "");
});

Deno.test("checkOverrides() names the limits that evictionHard removes", () => {
  const evictionHard = { "memory.available": "500Mi" };
  const check = (more: object) =>
    messages({ kubeadm: { kubeletConfiguration: { evictionHard, ...more } } });
  assert.match(check({}), /none for nodefs\.available, imagefs\.available$/);
  assert.equal(check({ mergeDefaultEvictionSettings: true }), "");
});
