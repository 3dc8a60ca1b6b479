import assert from "node:assert/strict";
import { resolvedDefinition } from "../../tests/support/samples/resolved_definition.ts";
import type { ClusterDefinition, NodeDefinition } from "../definition/cluster_definition.ts";
import { missingRules } from "./firewall.ts";

const definition = resolvedDefinition();
const { masters: [m0], workers: [w0] } = definition;
assert.ok(m0 && w0);

/** Returns the missing rules as in `lib/preflight/firewall.sh`. */
const missing = (
  accepted: readonly string[],
  node: NodeDefinition = w0,
  cluster: ClusterDefinition = definition,
): string[] =>
  missingRules(cluster, node, accepted).map(({ direction, protocol, ports, from, to }) =>
    [direction, protocol, ports, from, to].join(" ")
  );

const pods = [
  "in any any 10.32.0.0/12 any",
  "forward any any 10.32.0.0/12 any",
  "forward tcp any any 10.32.0.0/12",
];

Deno.test("missingRules() lists what each role needs, from the addresses of the other nodes", () => {
  assert.deepEqual(missing([]), [
    ...["10.88.0.10", "10.88.0.11", "10.88.0.12", "10.88.0.21"].map((ip) =>
      `in tcp 10250 ${ip} any`
    ),
    ...["10.88.0.10", "10.88.0.11", "10.88.0.12", "10.88.0.21"].map((ip) =>
      `in udp 8472 ${ip} any`
    ),
    ...pods,
  ]);
  const onMaster = missing([], m0);
  assert.deepEqual(onMaster.slice(0, 3), [
    "in tcp 6443 any any",
    "in tcp 2379:2380 10.88.0.11 any",
    "in tcp 2379:2380 10.88.0.12 any",
  ]);
});

Deno.test("missingRules() includes VRRP between masters that share a virtual IP", () => {
  const loadBalancer = { type: "keepalived", virtualRouterId: 51, interface: undefined } as const;
  const rules = missing([], m0, resolvedDefinition({ loadBalancer }));
  assert.deepEqual(rules.filter((rule) => rule.includes("vrrp")), [
    "in vrrp any 10.88.0.11 any",
    "in vrrp any 10.88.0.12 any",
  ]);
});

Deno.test("missingRules() accepts other rules that have the same effect", () => {
  const rows: readonly (readonly [accepted: readonly string[], missing: readonly string[]])[] = [
    // All connections from the network of the nodes
    [["in any any 10.88.0.0/24 0.0.0.0/0", ...pods], []],
    [["in any any 10.88.0.0/24 0.0.0.0/0"], pods],
    [["in any any 10.0.0.0/8 0.0.0.0/0", ...pods.slice(1)], []],
    // All connections through the interface of the nodes, but not those of pods
    [["in any any interface 0.0.0.0/0"], pods],
    [["in tcp 22 0.0.0.0/0 0.0.0.0/0", "in any any any any", "forward any any any any"], []],
    // Ports one by one, as a list or a range, and to the node's own address
    [
      [
        "in tcp 6443 10.88.0.0/24 10.88.0.10",
        "in tcp 2379 10.88.0.0/24 any",
        "in tcp 2380,10250 10.88.0.0/24 any",
        "in udp 8000:9000 10.88.0.0/24 any",
        ...pods,
      ],
      [],
    ],
    // One rule per node
    [
      [
        "in any 2379:10250 10.88.0.11 any",
        "in any any 10.88.0.12/32 any",
        "in any any 10.88.0.20/31 any",
        ...pods,
      ],
      [],
    ],
    [["in text", "", "in any any /0 any", "in any x:y any any"], missing([], m0)],
  ];
  for (const [accepted, expected] of rows) {
    assert.deepEqual(missing(accepted, m0), expected, accepted.join("; "));
  }
});

Deno.test("missingRules() opens the API server if only pods can connect", () => {
  const single = resolvedDefinition({ masters: [m0], workers: [] });
  assert.deepEqual(missing(pods, m0, single), ["in tcp 6443 any any"]);
  assert.deepEqual(missing(["in tcp 6443 192.0.2.1 any", ...pods], m0, single), []);
});

Deno.test("missingRules() needs rules for both families in a dual-stack cluster", () => {
  const dual = (node: NodeDefinition) => {
    const ipv6 = node.privateIP.replace("10.88.0.", "fd00::");
    return { ...node, privateIPs: [node.privateIP, ipv6] };
  };
  const podNetworkCIDR = "10.32.0.0/12,fd00:10:32::/48";
  const cluster = resolvedDefinition({ masters: [dual(m0)], workers: [dual(w0)], podNetworkCIDR });
  const ipv4 = ["in any any 10.88.0.0/24 0.0.0.0/0", ...pods];
  const ipv6Pods = pods.map((rule) => rule.replace("10.32.0.0/12", "fd00:10:32::/48"));
  assert.deepEqual(missing(ipv4, dual(w0), cluster), [
    "in tcp 10250 fd00::10 any",
    "in udp 8472 fd00::10 any",
    ...ipv6Pods,
  ]);
  assert.deepEqual(
    missing([...ipv4, "in any any fd00::/64 ::/0", ...ipv6Pods], dual(w0), cluster),
    [],
  );
});
