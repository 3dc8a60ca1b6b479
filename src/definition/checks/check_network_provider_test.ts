import { deepEqual } from "node:assert/strict";
import { definitionDeps, knownNetwork } from "../../../tests/support/samples/definition_deps.ts";
import { brokenRules } from "../../../tests/support/in_process/definition_problems.ts";

const bundledHooks = { ...definitionDeps().bundledHooks, networkProvider: ["net", "flannel"] };
const hooks = { networkProvider: "net" };

Deno.test("checkNetworkProvider() warns about a registry without a mirror if Kubernetes has one", () => {
  const deps = { bundledHooks, networks: { net: knownNetwork({ registries: ["r.io", "s.io"] }) } };
  const rules = (images: unknown) => brokenRules({ hooks, mirrors: { images } }, deps);
  const kubernetes = { "registry.k8s.io": "https://k" };
  deepEqual(rules({ ...kubernetes, "r.io": "https://r", "s.io": "https://s" }), []);
  deepEqual(rules({ ...kubernetes, "r.io": "https://r" }), [
    "warning:image-mirror-missing /mirrors/images",
  ]);
  deepEqual(rules({ "r.io": "https://r" }), []);
  deepEqual(rules({}), []);
});

Deno.test("checkNetworkProvider() warns about a Kubernetes version that the network is not tested with", () => {
  const release = () => ({ version: "1.2.3", kubernetes: ["1.35", "1.36"] });
  const deps = { bundledHooks, networks: { net: knownNetwork({ release }) } };
  const rules = (kubernetesVersion: string) =>
    brokenRules(
      { hooks, kubernetesVersion, etcdVersion: undefined, containerdVersion: undefined },
      deps,
    ).filter((rule) => rule.includes("network"));
  deepEqual(rules("1.36.4"), []);
  deepEqual(rules("1.37.2"), ["warning:network-untested /hooks/networkProvider"]);
});

Deno.test("checkNetworkProvider() warns about a network that hakube was not tested with", () => {
  const rules = (isTested: boolean) =>
    brokenRules({ hooks, mirrors: undefined }, {
      bundledHooks,
      networks: { net: knownNetwork({ isTested }) },
    });
  deepEqual(rules(true), []);
  deepEqual(rules(false), ["warning:network-not-tested /hooks/networkProvider"]);
});

Deno.test("checkNetworkProvider() warns about more pods than addresses", () => {
  const networks = { flannel: knownNetwork({}), net: knownNetwork({ podsPerNode: 253 }) };
  const deps = { bundledHooks, networks };
  const rules = (maxPods: unknown) =>
    brokenRules({ hooks, kubeadm: { kubeletConfiguration: { maxPods } } }, deps);
  deepEqual(rules(253), []);
  deepEqual(rules(254), ["max-pods /kubeadm/kubeletConfiguration/maxPods"]);
  const extraArgs = [{ name: "node-cidr-mask-size", value: "26" }];
  const kubeadm = { clusterConfiguration: { controllerManager: { extraArgs } } };
  deepEqual(brokenRules({ hooks, kubeadm }, deps), [
    "max-pods /kubeadm/kubeletConfiguration/maxPods",
  ]);
});

Deno.test("checkNetworkProvider() does not check the user's own network", () => {
  const deps = { networks: { net: knownNetwork({ registries: ["r.io"] }) } };
  const mirrors = { images: { "registry.k8s.io": "https://m" } };
  const own = { hooks: { networkProvider: "./net/net.sh" }, mirrors };
  deepEqual(brokenRules({ ...own, podNetworkMTU: undefined }, deps), []);
  deepEqual(brokenRules(own, deps), ["warning:mtu-unused /podNetworkMTU"]);
});
