import assert from "node:assert/strict";
import { resolvedDefinition } from "../../../tests/support/samples/resolved_definition.ts";
import type { PodNetwork } from "../../definition/cluster_definition.ts";
import { hasDirectRoutes } from "./direct_routes.ts";

Deno.test("hasDirectRoutes() is true only for values that turn the tunnel off", () => {
  const { hooks } = resolvedDefinition();
  const cases: [string, PodNetwork | undefined, boolean][] = [
    ["flannel", undefined, false],
    ["flannel", { values: { Backend: { DirectRouting: true } } }, true],
    ["flannel", { values: { backend: { directrouting: true } } }, true],
    ["flannel", { values: { Backend: { DirectRouting: false } } }, false],
    ["flannel", { encryption: "wireguard", values: { Backend: { DirectRouting: true } } }, false],
    ["calico", { version: "3.32.2" }, false],
    ["calico", { values: { CALICO_IPV4POOL_VXLAN: "CrossSubnet" } }, true],
    ["cilium", { values: { debug: { enabled: true } } }, false],
    ["cilium", { values: { routingMode: "native", autoDirectNodeRoutes: true } }, true],
    ["none", undefined, false],
  ];
  for (const [reference, podNetwork, expected] of cases) {
    const networkProvider = { ...hooks.networkProvider, reference };
    const definition = resolvedDefinition({ podNetwork, hooks: { ...hooks, networkProvider } });
    assert.equal(hasDirectRoutes(definition), expected, JSON.stringify([reference, podNetwork]));
  }
});
