import { deepEqual, equal, ok } from "node:assert/strict";
import {
  brokenRules,
  textProblems,
} from "../../../tests/support/in_process/definition_problems.ts";
import { validDefinition } from "../../../tests/support/fakes/valid_definition.ts";

Deno.test("checkNetworks() rejects host bits and suggests the network", () => {
  deepEqual(brokenRules({ podNetworkCIDR: "10.33.0.1/12" }), ["not-canonical /podNetworkCIDR"]);
  const problems = textProblems(JSON.stringify(validDefinition({ serviceCIDR: "10.97.0.0/12" })));
  equal(problems.find(({ rule }) => rule === "not-canonical")?.hint, 'write "10.96.0.0/12"');
});

Deno.test("checkNetworks() limits the prefix length", () => {
  deepEqual(brokenRules({ podNetworkCIDR: "172.16.0.0/25" }), ["prefix-range /podNetworkCIDR"]);
  deepEqual(brokenRules({ serviceCIDR: "172.16.0.0/29" }), ["prefix-range /serviceCIDR"]);
  deepEqual(brokenRules({ serviceCIDR: "172.16.0.0/28" }), []);
  deepEqual(brokenRules({ serviceCIDR: "176.0.0.0/11" }), ["prefix-range /serviceCIDR"]);
  deepEqual(brokenRules({ podNetworkCIDR: "172.0.0.0/7" }), ["prefix-range /podNetworkCIDR"]);
  deepEqual(brokenRules({ podNetworkCIDR: "12.0.0.0/8" }), []);
});

Deno.test("checkNetworks() rejects reserved ranges", () => {
  deepEqual(brokenRules({ podNetworkCIDR: "127.0.0.0/16" }), ["reserved-range /podNetworkCIDR"]);
});

Deno.test("checkNetworks() rejects overlapping ranges, also with a default", () => {
  deepEqual(brokenRules({ podNetworkCIDR: "10.96.0.0/13" }), [
    "overlapping-networks /podNetworkCIDR",
  ]);
  deepEqual(brokenRules({ podNetworkCIDR: undefined, serviceCIDR: "10.40.0.0/16" }), [
    "overlapping-networks /serviceCIDR",
  ]);
  deepEqual(brokenRules({ podNetworkCIDR: "10.80.0.0/15", serviceCIDR: "10.82.0.0/15" }), []);
});

Deno.test("checkNetworks() requires a /24 for each node", () => {
  // There are five nodes.
  deepEqual(brokenRules({ podNetworkCIDR: "172.16.0.0/22" }), [
    "pod-network-too-small /podNetworkCIDR",
  ]);
  deepEqual(brokenRules({ podNetworkCIDR: "172.16.0.0/21" }), []);
});

Deno.test("checkNetworks() uses the size of the nodes' parts from the definition", () => {
  const rules = (podNetworkCIDR: string, ...extraArgs: readonly object[]) => {
    const kubeadm = { clusterConfiguration: { controllerManager: { extraArgs } } };
    return brokenRules({ podNetworkCIDR, kubeadm });
  };
  const size = { name: "node-cidr-mask-size", value: "25" };
  const ipv4 = { name: "node-cidr-mask-size-ipv4", value: "25" };
  const ipv6 = { name: "node-cidr-mask-size-ipv6", value: "80" };
  deepEqual(rules("172.16.0.0/22", size), []);
  deepEqual(rules("172.16.0.0/22", ipv4, ipv6), []);
  deepEqual(rules("172.16.0.0/22", ipv6), ["pod-network-too-small /podNetworkCIDR"]);
  deepEqual(rules("172.16.0.0/23", size), ["pod-network-too-small /podNetworkCIDR"]);
  deepEqual(rules("12.0.0.0/8", size), ["prefix-range /podNetworkCIDR"]);
});

Deno.test("checkNetworks() rejects machine addresses inside the ranges", () => {
  const workers = [{ nodeName: "w", privateIP: "10.47.255.255" }];
  deepEqual(brokenRules({ workers }), ["address-in-network /workers/0/privateIP"]);
  deepEqual(brokenRules({ masterLoadBalancerAddress: "10.96.0.1" }), [
    "address-in-network /masterLoadBalancerAddress",
  ]);
  deepEqual(brokenRules({ masterLoadBalancerAddress: "lb.example.com" }), []);
});

Deno.test("checkNetworks() does not check the default if the value is invalid", () => {
  const workers = [{ nodeName: "w", privateIP: "10.40.0.1" }];
  deepEqual(brokenRules({ podNetworkCIDR: "wrong", workers }), ["cidr /podNetworkCIDR"]);
});

/** Two nodes with these addresses, and nothing else. */
const nodes = (first: string, second: string) => ({ masters: [first], workers: [second] });

const problemsOf = (definition: object): string[] =>
  textProblems(JSON.stringify(definition)).filter(({ severity }) => severity === "error")
    .map(({ rule, path }) => `${rule} ${path}`);

Deno.test("checkNetworks() requires the same address families for nodes, pods and services", () => {
  const both = nodes("10.0.0.10,fd00::10", "10.0.0.20,fd00::20");
  deepEqual(problemsOf(both), []);
  deepEqual(problemsOf({ ...both, podNetworkCIDR: "10.244.0.0/16" }), [
    "ip-families /podNetworkCIDR",
  ]);
  deepEqual(problemsOf({ ...both, podNetworkCIDR: "10.244.0.0/16,fd00:244::/56" }), []);
  deepEqual(problemsOf(nodes("fd00::10", "10.0.0.20")), ["ip-families /workers/0/privateIP"]);
  deepEqual(brokenRules({ masterLoadBalancerAddress: "[fd00::9]" }), [
    "warning:load-balancer-family /masterLoadBalancerAddress",
  ]);
  const list = textProblems(
    "masters: [10.0.0.10,fd00::10]\nworkers: [10.0.0.20]",
    undefined,
    "cluster.yaml",
  );
  ok(list.some(({ rule, hint }) => rule === "ip-families" && hint?.includes("in quotes")));
});

Deno.test("checkNetworks() checks IPv6 ranges like IPv4 ranges", () => {
  const only = nodes("fd00::10", "fd00::20");
  const check = (ranges: object) => problemsOf({ ...only, ...ranges });
  deepEqual(check({ podNetworkCIDR: "FD00:244:0::/56", serviceCIDR: "fd00:96::/112" }), []);
  deepEqual(check({ podNetworkCIDR: "fd00:244::1/56" }), ["not-canonical /podNetworkCIDR"]);
  deepEqual(check({ podNetworkCIDR: "fd00:244::/47" }), ["prefix-range /podNetworkCIDR"]);
  deepEqual(check({ serviceCIDR: "fd00:96::/107" }), ["prefix-range /serviceCIDR"]);
  deepEqual(check({ podNetworkCIDR: "fd00:244::/64" }), ["pod-network-too-small /podNetworkCIDR"]);
  deepEqual(check({ podNetworkCIDR: "fe80::/56" }), ["reserved-range /podNetworkCIDR"]);
  deepEqual(check({ serviceCIDR: "fd00:10:32::/112" }), ["overlapping-networks /serviceCIDR"]);
  deepEqual(check({ podNetworkCIDR: "fd00::/56" }), [
    "address-in-network /masters/0/privateIP",
    "address-in-network /workers/0/privateIP",
  ]);
});
