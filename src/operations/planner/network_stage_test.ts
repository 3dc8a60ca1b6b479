import assert from "node:assert/strict";
import { networkInEffect } from "../../../tests/support/samples/network_in_effect.ts";
import { resolvedDefinition } from "../../../tests/support/samples/resolved_definition.ts";
import type { NetworkInEffect } from "../../cluster/facts/network_in_effect.ts";
import type { PodNetwork } from "../../definition/cluster_definition.ts";
import { assertNetworkCanChange, describeRollout } from "./network_stage.ts";

function check(
  podNetwork: PodNetwork,
  running: Partial<NetworkInEffect>,
  reference = "flannel",
): void {
  const { hooks } = resolvedDefinition();
  const networkProvider = { ...hooks.networkProvider, reference };
  assertNetworkCanChange(
    resolvedDefinition({ podNetwork, hooks: { ...hooks, networkProvider } }),
    networkInEffect(running),
  );
}

Deno.test("assertNetworkCanChange() allows another version only if the definition names it", () => {
  check({ version: "0.28.11" }, {});
  check({ networkPolicies: true }, { version: "0.28.11" });
  assert.throws(
    () => check({ networkPolicies: true }, {}),
    /has flannel 0.28.10, but the definition names no version/,
  );
});

Deno.test("assertNetworkCanChange() keeps the tunnel, and the network of another tool", () => {
  const version = "0.28.11";
  assert.throws(() => check({ version }, { backend: "host-gw" }), /from host-gw to vxlan/);
  assert.throws(() => check({ version, encryption: "wireguard" }, {}), /from vxlan to wireguard/);
  assert.throws(() => check({ version }, { isForeign: true }), /another tool/);
});

Deno.test("assertNetworkCanChange() lets cilium skip no minor release, and keep kube-proxy", () => {
  const cilium = (podNetwork: PodNetwork, version: string) =>
    check(podNetwork, { version, backend: undefined }, "cilium");
  cilium({ version: "1.20.2" }, "1.19.0");
  assert.throws(() => cilium({ version: "1.20.2" }, "1.18.9"), /in one step/);
  assert.throws(() => cilium({ replaceKubeProxy: true }, "1.20.2"), /podNetwork.replaceKubeProxy/);
});

Deno.test("describeRollout() names the interruption only for flannel with WireGuard", () => {
  const text = (podNetwork: PodNetwork) =>
    describeRollout(resolvedDefinition({ podNetwork })).join();
  assert.match(text({ encryption: "wireguard" }), /WireGuard interrupts traffic/);
  assert.doesNotMatch(text({ version: "0.28.11" }), /interrupts/);
});
