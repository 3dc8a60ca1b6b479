import { deepEqual } from "node:assert/strict";
import { textProblems } from "../../tests/support/in_process/definition_problems.ts";
import { expandDefinition } from "./expand_definition.ts";

Deno.test("expandDefinition() names nodes without colliding with given names", () => {
  const masters = ["10.0.0.1", { nodeName: "master0", privateIP: "10.0.0.2" }, "10.0.0.3"];
  const workers = [{ privateIP: "10.0.0.4" }, "10.0.0.5", { nodeName: "master1" }, 5];
  const masterLoadBalancerAddress = "10.0.0.9";
  deepEqual(expandDefinition({ masterLoadBalancerAddress, masters, workers }), {
    masterLoadBalancerAddress,
    masters: [
      { nodeName: "master2", privateIP: "10.0.0.1" },
      { nodeName: "master0", privateIP: "10.0.0.2" },
      { nodeName: "master3", privateIP: "10.0.0.3" },
    ],
    workers: [
      { nodeName: "worker0", privateIP: "10.0.0.4" },
      { nodeName: "worker1", privateIP: "10.0.0.5" },
      { nodeName: "master1" },
      5,
    ],
  });
});

Deno.test("expandDefinition() leaves other values alone", () => {
  const api = { masterLoadBalancerAddress: "10.0.0.9" };
  const invalid = [{ ...api }, { ...api, masters: {} }, { ...api, masters: [], workers: 1 }];
  for (const value of [undefined, null, 5, [], ...invalid]) {
    deepEqual(expandDefinition(value), value);
  }
});

Deno.test("one address is a complete definition, and so are three", () => {
  const problems = (text: string) =>
    textProblems(text, undefined, "cluster.yaml").filter(({ rule }) => rule !== "no-room-for-pods")
      .map(({ rule, path }) => `${rule} ${path}`);
  deepEqual(problems("masters: [10.0.0.1]"), ["one-master /masters"]);
  deepEqual(problems("masters: 10.0.0.1"), ["wrong-type /masters"]);
  deepEqual(problems("masters: [127.0.0.1]"), [
    "one-master /masters",
    "unusable-address /masters/0/privateIP",
  ]);
  deepEqual(problems("masters: [10.32.0.1]"), [
    "one-master /masters",
    "address-in-network /masters/0/privateIP",
  ]);
  deepEqual(problems("clusterName: a"), ["missing-key /masters"]);
  const three = "masters: [10.0.0.1, 10.0.0.2, 10.0.0.3]";
  deepEqual(problems(three), []);
  deepEqual(problems(`${three}\nmasterLoadBalancerAddress: 10.0.0.9`), []);
  for (const type of ["external", "keepalived"]) {
    const missing = ["missing-key /masterLoadBalancerAddress"];
    deepEqual(problems(`${three}\nloadBalancer: { type: ${type} }`), missing);
  }
});
