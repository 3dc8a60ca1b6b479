import assert from "node:assert/strict";
import { brokenRules } from "../../../tests/support/in_process/definition_problems.ts";
import { siteCA } from "../../../tests/support/samples/site_ca.ts";
import { knownNetworks } from "../../spec/network/network_providers.ts";
import type { DefinitionDeps } from "../definition_deps.ts";

type Overrides = Record<string, unknown>;

const cluster = (clusterConfiguration: unknown): Overrides => ({
  kubeadm: { clusterConfiguration },
});
const kubelet = (kubeletConfiguration: unknown): Overrides => ({
  kubeadm: { kubeletConfiguration },
});
const skipping = (...skipPhases: string[]): Overrides => ({
  kubeadm: { initConfiguration: { skipPhases } },
});
const argument = (program: string, name: string, value: unknown): Overrides =>
  cluster({ [program]: { extraArgs: [{ name, value }] } });

function errors(overrides: Overrides, deps: Partial<DefinitionDeps>): string[] {
  return brokenRules(overrides, deps).filter((rule) => !rule.startsWith("warning:"));
}

Deno.test("harmless settings that an earlier hakube accepted stop no command", () => {
  const harmless = [
    kubelet({ failSwapOn: false, memorySwap: { swapBehavior: "NoSwap" } }),
    kubelet({ tlsCertFile: "/etc/site/kubelet.crt", tlsPrivateKeyFile: "/etc/site/kubelet.key" }),
    cluster({ dns: { disabled: false, type: "CoreDNS" } }),
    skipping("preflight", "show-join-command"),
    { mirrors: { manifests: { none: "https://mirror.example/none.yaml" } } },
  ];
  for (const overrides of harmless) {
    assert.deepEqual(errors(overrides, { changesSettings: true }), []);
  }
});

Deno.test("harmful settings that an earlier hakube accepted stop only commands that apply them", () => {
  const cases: [Overrides, Partial<DefinitionDeps>?][] = [
    [cluster({ apiServer: "none", dns: [] })],
    [skipping("addon/coredns")],
    [kubelet({ maxPod: 1 })],
    [kubelet({ maxPods: 300 }), { networks: knownNetworks }],
    [kubelet({ authorization: { mode: "AlwaysAllow" } })],
    [kubelet({ evictionSoft: { "memory.available": "1Gi" } })],
    [kubelet({ syncFrequency: "2562048h" })],
    [kubelet({ syncFrequency: "-1s" })],
    [kubelet({ logging: { flushFrequency: "1d" } })],
    [kubelet({ evictionSoftGracePeriod: { "memory.available": "1d" } })],
    [cluster({ certificateValidityPeriod: "2562048h" })],
    [cluster({ certificateValidityPeriod: "1s" })],
    [argument("controllerManager", "cluster-signing-duration", "1s")],
    [{ mirrors: { images: { "docker.io": "https://hub.docker.com" } } }],
    [{ host: { mounts: [{ device: "/dev/sdb", path: "/var/lib/containerd" }] } }],
    [argument("apiServer", "anonymous-auth", "false")],
    [kubelet({ maxPods: "200", syncFrequency: "10" })],
    [kubelet({ tlsCertFile: "/etc/site/kubelet.crt" })],
    [{
      ...argument("controllerManager", "node-cidr-mask-size", "25"),
      podNetworkCIDR: "11.0.0.0/8",
    }],
    [{
      ...argument("controllerManager", "node-cidr-mask-size", "16"),
      podNetworkCIDR: "11.0.0.0/16",
    }],
    [{ masterLoadBalancerAddress: "localhost:16443" }],
    [{ trustedCAs: ["./ca.pem"] }, { today: "2200-01-01", fileText: () => siteCA }],
  ];
  for (const [overrides, deps] of cases) {
    const name = JSON.stringify([overrides, deps]);
    assert.notDeepEqual(errors(overrides, { ...deps, changesSettings: true }), [], name);
    assert.deepEqual(errors(overrides, { ...deps, changesSettings: false }), [], name);
  }
});

Deno.test("settings that no hakube has accepted stop every command", () => {
  const invalid = [
    cluster({ etcd: {} }),
    argument("apiServer", "etcd-servers", "x"),
    argument("apiServer", "v", 2),
    { masterLoadBalancerAddress: "127.0.0.1" },
    { serviceCIDR: "11.0.0.0/8" },
  ];
  for (const overrides of invalid) {
    assert.notDeepEqual(errors(overrides, { changesSettings: false }), []);
  }
});
