import { deepEqual, ok } from "node:assert/strict";
import {
  brokenRules,
  textProblems,
} from "../../../tests/support/in_process/definition_problems.ts";
import { validDefinition } from "../../../tests/support/fakes/valid_definition.ts";

/** Returns three masters. The second one has these keys. */
function withMaster1(keys: Record<string, unknown>): Record<string, unknown> {
  return {
    masters: [
      { nodeName: "m0", privateIP: "10.88.0.10", publicIP: "203.0.113.10" },
      { nodeName: "m1", privateIP: "10.88.0.11", ...keys },
      { nodeName: "m2", privateIP: "10.88.0.12" },
    ],
  };
}

Deno.test("checkAddresses() rejects duplicate names, also of a master and a worker", () => {
  deepEqual(brokenRules(withMaster1({ nodeName: "m0" })), ["duplicate-name /masters/1/nodeName"]);
  deepEqual(brokenRules(withMaster1({ nodeName: "worker0" })), [
    "duplicate-name /workers/0/nodeName",
  ]);
});

Deno.test("checkAddresses() explains how a master can run pods", () => {
  const machine = { nodeName: "m0", privateIP: "10.88.0.10" };
  const definition = validDefinition({ masters: [machine], workers: [machine] });
  const problems = textProblems(JSON.stringify(definition)).filter(({ path }) =>
    path.startsWith("/workers/0/")
  );
  deepEqual(problems.map(({ rule }) => rule), ["duplicate-name", "duplicate-address"]);
  ok(problems.every(({ hint }) => hint?.includes('"schedulable": true')));
});

Deno.test("checkAddresses() rejects duplicate addresses, private or public", () => {
  for (const address of ["10.88.0.10", "203.0.113.10"]) {
    deepEqual(brokenRules(withMaster1({ privateIP: address })), [
      "duplicate-address /masters/1/privateIP",
    ]);
    deepEqual(brokenRules(withMaster1({ publicIP: address })), [
      "duplicate-address /masters/1/publicIP",
    ]);
  }
  deepEqual(brokenRules(withMaster1({ publicIP: "10.88.0.11" })), []);
});

Deno.test("checkAddresses() requires different ports for nodes that share an SSH host", () => {
  const login = (sshHost: string, sshPort: number) => withMaster1({ sshHost, sshPort });
  deepEqual(brokenRules(login("203.0.113.10", 22)), ["duplicate-login /masters/1/sshHost"]);
  deepEqual(brokenRules(login("203.0.113.10", 2201)), []);
  const clusterWide = { ...withMaster1({ sshHost: "10.88.0.12" }), sshPort: 2200 };
  deepEqual(brokenRules(clusterWide), ["duplicate-login /masters/2"]);
});

Deno.test("checkAddresses() rejects addresses that other machines cannot reach", () => {
  for (const address of ["0.0.0.0", "127.0.0.1", "169.254.1.1", "224.0.0.1", "255.255.255.255"]) {
    deepEqual(brokenRules(withMaster1({ privateIP: address })), [
      "unusable-address /masters/1/privateIP",
    ]);
    deepEqual(brokenRules(withMaster1({ publicIP: address })), [
      "unusable-address /masters/1/publicIP",
    ]);
    deepEqual(brokenRules({ masterLoadBalancerAddress: `${address}:6443` }), [
      "unusable-address /masterLoadBalancerAddress",
    ]);
  }
  deepEqual(brokenRules(withMaster1({ sshHost: "127.0.0.1", sshPort: 2201 })), []);
  for (const name of ["localhost:6443", "api.localhost", "ip6-localhost"]) {
    deepEqual(brokenRules({ masterLoadBalancerAddress: name }), [
      "unusable-address /masterLoadBalancerAddress",
    ]);
  }
});

Deno.test("checkAddresses() warns if the load balancer is one of several masters", () => {
  deepEqual(brokenRules({ masterLoadBalancerAddress: "10.88.0.11" }), [
    "warning:load-balancer-is-node /masterLoadBalancerAddress",
  ]);
  const masters = [{ nodeName: "m0", privateIP: "10.88.0.11" }];
  deepEqual(brokenRules({ masterLoadBalancerAddress: "10.88.0.11", masters }), [
    "warning:one-master /masters",
  ]);
});

Deno.test("checkAddresses() recognizes an IPv6 address in another notation", () => {
  const addresses = { masters: ["fd00::10"], workers: ["FD00:0::0010"] };
  ok(textProblems(JSON.stringify(addresses)).some(({ rule }) => rule === "duplicate-address"));
});
