import { parse, type ParseError } from "jsonc-parser";
import assert from "node:assert/strict";
import { addPackageManagers, definitionText } from "./new_definition.ts";

const draft = {
  masters: [{ nodeName: "m0", privateIP: "10.2.0.10" }],
  workers: [],
  masterFQDNs: [],
  proxy: { http: "http://proxy.example:3128", https: "http://proxy.example:3128" },
  hooks: { networkProvider: "calico" },
  sshLoginUser: "debian",
  $schema: "another schema",
  clusterName: "x",
  masterLoadBalancerAddress: "kube.example.com",
};

Deno.test("definitionText() adds comments, orders the keys, and prints one line per node", () => {
  assert.equal(
    definitionText(draft, "./hakube.schema.json"),
    `// Cluster definition, created by hakube init. To see all keys: hakube help definition
{
  "$schema": "./hakube.schema.json",
  // You cannot rename the cluster after the installation.
  "clusterName": "x",
  // Address of the Kubernetes API. The default port is 6443.
  "masterLoadBalancerAddress": "kube.example.com",
  // SSH user on the nodes: root, or a user with sudo.
  "sshLoginUser": "debian",
  // networkProvider connects pods on different nodes.
  "hooks": { "networkProvider": "calico" },
  "proxy": {
    "http": "http://proxy.example:3128",
    "https": "http://proxy.example:3128"
  },
  // privateIP: used by the other nodes, and by hakube unless there is a publicIP.
  "masters": [
    { "nodeName": "m0", "privateIP": "10.2.0.10" }
  ]
}
`,
  );
});

Deno.test("definitionText() keeps all values", () => {
  const errors: ParseError[] = [];
  const { $schema: _, workers: __, masterFQDNs: ___, ...rest } = draft;
  assert.deepEqual(parse(definitionText(draft, undefined), errors), rest);
  assert.deepEqual(errors, []);
});

Deno.test("addPackageManagers() writes which nodes use dnf", () => {
  const add = (m0?: "apt" | "dnf", w0?: "apt" | "dnf", changes = {}) => {
    const workers = [{ nodeName: "w0", privateIP: "10.2.0.20" }];
    const changed = { ...draft, workers, ...changes };
    const added = addPackageManagers(changed, new Map([["m0", m0], ["w0", w0]]));
    const nodes = [...added.masters ?? [], ...added.workers ?? []];
    return [added["packageManager"], ...nodes.map(({ packageManager }) => packageManager)];
  };
  assert.deepEqual(add("apt", "apt"), [undefined, undefined, undefined]);
  assert.deepEqual(add("dnf", "dnf"), ["dnf", undefined, undefined]);
  assert.deepEqual(add("dnf", undefined), ["dnf", undefined, undefined]);
  assert.deepEqual(add("apt", "dnf"), [undefined, undefined, "dnf"]);
  assert.deepEqual(add("dnf", "dnf", { packageManager: "apt" }), ["apt", undefined, undefined]);
});
