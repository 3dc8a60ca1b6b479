import { deepEqual } from "node:assert/strict";
import { brokenRules } from "../../../tests/support/in_process/definition_problems.ts";

const keepalived = { type: "keepalived" };

Deno.test("checkLoadBalancer() requires a free address with port 6443 for keepalived", () => {
  const rules = (masterLoadBalancerAddress: string) =>
    brokenRules({ loadBalancer: keepalived, masterLoadBalancerAddress });
  deepEqual(rules("10.88.0.9"), []);
  deepEqual(rules("10.88.0.9:8443"), ["keepalived-port /masterLoadBalancerAddress"]);
  deepEqual(rules("kube.example.com"), ["keepalived-address /masterLoadBalancerAddress"]);
  deepEqual(rules("10.88.0.10"), [
    "warning:load-balancer-is-node /masterLoadBalancerAddress",
    "keepalived-address /masterLoadBalancerAddress",
  ]);
});

Deno.test("checkLoadBalancer() accepts the settings of keepalived only with keepalived", () => {
  deepEqual(brokenRules({ loadBalancer: {} }), []);
  deepEqual(brokenRules({ loadBalancer: { interface: "eth1", virtualRouterId: 7 } }), [
    "not-keepalived /loadBalancer/interface",
    "not-keepalived /loadBalancer/virtualRouterId",
  ]);
  const loadBalancer = { ...keepalived, interface: "eth1", virtualRouterId: 255 };
  deepEqual(brokenRules({ loadBalancer, masterLoadBalancerAddress: "10.88.0.9" }), []);
  deepEqual(brokenRules({ loadBalancer: { type: "haproxy", virtualRouterId: 256 } }).length, 2);
});

Deno.test("checkLoadBalancer() accepts only a free port on each node for a local load balancer", () => {
  const rules = (masterLoadBalancerAddress: string) =>
    brokenRules({ loadBalancer: { type: "local" }, masterLoadBalancerAddress });
  deepEqual(rules("127.0.0.1:7443"), []);
  deepEqual(rules("127.0.0.1:8443"), []);
  deepEqual(rules("127.0.0.1"), ["local-address /masterLoadBalancerAddress"]);
  deepEqual(rules("10.88.0.9:7443"), ["local-address /masterLoadBalancerAddress"]);
});
