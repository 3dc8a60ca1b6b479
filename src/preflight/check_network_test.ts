import assert from "node:assert/strict";
import {
  checkContext,
  machineProfile,
  nodeMeasurement,
} from "../../tests/support/samples/machine_profile.ts";
import { resolvedDefinition } from "../../tests/support/samples/resolved_definition.ts";
import { allNodes, type LoadBalancer } from "../definition/cluster_definition.ts";
import type {
  Measurements,
  NamedDownload,
  NetworkMeasurement,
  NodeMeasurement,
} from "./measurements.ts";
import { checkMeasurements } from "./preflight.ts";
import type { FetchResult, ProbeResult } from "./preflight_protocol.ts";

const [m0, m1, m2, w0] = allNodes(resolvedDefinition());
assert.ok(m0 && m1 && m2 && w0);

/** Returns findings as `severity id node: measured`. */
function found(
  nodes: readonly NodeMeasurement[],
  measurements: Partial<Measurements> = {},
): string[] {
  const nothing = { failures: new Map(), loadBalancer: new Map(), network: undefined };
  return checkMeasurements({ nodes, ...nothing, ...measurements }, checkContext()).map((finding) =>
    `${finding.severity} ${finding.id} ${finding.node}: ${finding.message}`
  );
}

Deno.test("checkMeasurements() finds duplicate names, IDs and MAC addresses", () => {
  const same = { machineId: "x", productUuid: "y", hostname: "m0" };
  const [address] = machineProfile(m0).addresses;
  assert.ok(address);
  const mac = (node: typeof m0, prefix: number) => ({
    addresses: [{ ...address, address: node.privateIP, prefix }],
  });
  assert.deepEqual(
    found([nodeMeasurement(m0, same), nodeMeasurement(m1, same)]).map((text) =>
      text.replace(/:.*/, "")
    ),
    [
      "warning hostname m1",
      "warning hostname-unique m0",
      "warning hostname-unique m1",
      "warning machine-id m0",
      "warning machine-id m1",
      "warning product-uuid m0",
      "warning product-uuid m1",
    ],
  );
  const macs = (prefix: number) =>
    found([nodeMeasurement(m0, mac(m0, prefix)), nodeMeasurement(m1, mac(m1, prefix))]);
  assert.match(
    macs(24).join("\n"),
    /^error mac-address m0: the same MAC address 02:.*\nerror .* m1:/,
  );
  assert.match(macs(32).join("\n"), /^warning mac-address m0/);
  const containers = { productUuid: "y", container: true, ntpSynchronized: "yes" };
  assert.deepEqual(found([nodeMeasurement(m0, containers), nodeMeasurement(m1, containers)]), []);
});

Deno.test("checkMeasurements() compares clocks, and allows for the time that an answer takes", () => {
  const clocks = (...clocks: [offset: number, uncertainty?: number][]): string[] => {
    const nodes = clocks.map(([offset, uncertainty = 0.01], index) => {
      const node = [m0, m1, m2][index] ?? m0;
      return nodeMeasurement(node, {}, { clock: { offset, uncertainty } });
    });
    return found(nodes);
  };
  assert.deepEqual(clocks([30], [30.4], [29.7]), []);
  assert.deepEqual(clocks([0], [0.7, 0.3], [0]), []);
  assert.deepEqual(clocks([0], [0.7], [-0.1]), ["warning clock m1: 0.7 s ahead of m0"]);
  assert.deepEqual(clocks([0], [-600], [1]), [
    "error clock m1: 600.0 s behind m0",
    "warning clock m2: 1.0 s ahead of m0",
  ]);
  assert.deepEqual(clocks([90], [90]), [
    "warning clock m0: 90.0 s ahead of this machine",
    "warning clock m1: 90.0 s ahead of this machine",
  ]);
  // New certificates are valid from five minutes before their creation.
  assert.deepEqual(clocks([-310]), ["error clock m0: 310.0 s behind this machine"]);
  assert.deepEqual(clocks([310]), ["warning clock m0: 310.0 s ahead of this machine"]);
});

Deno.test("checkMeasurements() checks how fast etcd's disk is", () => {
  const disk = (etcdDisk: NodeMeasurement["etcdDisk"]): string[] =>
    found([nodeMeasurement(m0, {}, { etcdDisk })]);
  assert.deepEqual(disk({ p99Milliseconds: 10, writes: 200 }), []);
  assert.deepEqual(disk({ p99Milliseconds: 12.5, writes: 200 }), [
    "warning etcd-disk m0: 99 % of writes synced within 12.5 ms",
  ]);
  assert.deepEqual(disk({ reason: "etcd is running" }), [
    "info etcd-disk m0: not measured: etcd is running",
  ]);
});

Deno.test("checkMeasurements() checks downloads", () => {
  const source = {
    name: "etcd",
    url: "https://example.com/etcd",
    mirror: undefined,
  } as const;
  const fetched = (of: NamedDownload, result: FetchResult | undefined) =>
    found([nodeMeasurement(m0, {}, { sources: [{ source: of, result }] })]);
  const status = (status: number): FetchResult => ({ status, server: "", message: "" });
  for (const fine of [200, 302, 405]) assert.deepEqual(fetched(source, status(fine)), []);
  assert.deepEqual(fetched(source, status(401)), [
    "error sources m0: cannot download etcd from https://example.com/etcd: HTTP status 401",
  ]);
  assert.deepEqual(fetched(source, { status: 0, server: "", message: "no route" }), [
    "error sources m0: cannot download etcd from https://example.com/etcd: no route",
  ]);
  // curl reports the status of the last answer that it got.
  assert.deepEqual(
    fetched(source, { status: 302, server: "cdn.example.com", message: "no route" }),
    [
      "error sources m0: cannot download etcd from https://example.com/etcd: it redirects to cdn.example.com: no route",
    ],
  );
  assert.match(fetched(source, undefined).join(), /^info sources m0: not measured/);
});

const open: ProbeResult = { state: "open", node: "" };
const refused: ProbeResult = { state: "refused", node: "" };
const listening = { port: "tcp/6443", address: "*", process: "kube-apiserver" };

Deno.test("checkMeasurements() checks connections to the load balancer", () => {
  const to = (result: ProbeResult, profile = {}): string[] =>
    found([nodeMeasurement(m0, profile)], { loadBalancer: new Map([["m0", [result]]]) });
  assert.deepEqual(to(open), []);
  assert.match(
    to(refused).join(),
    /^info load-balancer m0: .*: refused, and no master is listening yet$/,
  );
  assert.deepEqual(to(refused, { listeners: [listening] }), [
    "warning load-balancer m0: 10.88.0.9:6443 (10.88.0.9): refused",
  ]);
  assert.match(
    to({ ...refused, state: "timeout" }).join(),
    /^warning load-balancer m0: .*timeout$/,
  );
});

Deno.test("checkMeasurements() reports a load balancer that does not lead masters back to themselves", () => {
  const reached = (...names: string[]): ProbeResult[] =>
    names.map((node) => node === "" ? { state: "timeout", node } : { state: "open", node });
  const behind = (own: ProbeResult[]): string[] =>
    found([nodeMeasurement(m0), nodeMeasurement(w0)], {
      loadBalancer: new Map([["m0", own], ["w0", reached("m0", "m1", "m2")]]),
    });
  assert.deepEqual(behind(reached("", "m1", "m2")), [
    "error load-balancer m0: 10.88.0.9:6443 does not lead back to the master that connects to it",
  ]);
  assert.deepEqual(behind(reached("m0", "", "m2")), []);
  assert.deepEqual(behind(reached("m1", "m2")), []);
});

Deno.test("checkMeasurements() reports nodes that cannot resolve the load balancer's name", () => {
  const masterLoadBalancerAddress = { host: "kube.example.com", port: 6443 };
  const context = checkContext({ definition: resolvedDefinition({ masterLoadBalancerAddress }) });
  const nodes = [nodeMeasurement(m0, {}, { loadBalancerAddress: "" })];
  const nothing = { failures: new Map(), loadBalancer: new Map(), network: undefined };
  const [finding] = checkMeasurements({ nodes, ...nothing }, context);
  assert.deepEqual([finding?.id, finding?.severity], ["load-balancer-name", "error"]);
});

Deno.test("checkMeasurements() reports masters that the load balancer does not forward to", () => {
  const listeners = new Map([["m0", ["tcp/6443"]], ["m1", ["tcp/6443"]], ["m2", []]]);
  const served = nodeMeasurement(m2, { listeners: [listening] });
  const forwarding = (...reached: string[]): string[] =>
    found([nodeMeasurement(m0), nodeMeasurement(m1), served], {
      network: { listeners, probes: [], mtus: new Map(), routers: new Map() },
      loadBalancer: new Map([["m0", reached.map((node) => ({ ...open, node }))]]),
    }).map((text) => text.replace("load-balancer-targets ", ""));
  const busy = "info m2: not measured: its port 6443 is in use";
  assert.deepEqual(forwarding("m0", "m1"), [busy]);
  assert.deepEqual(forwarding("m0"), ["warning m1: connections only reached m0", busy]);
  const [first, second, third] = forwarding("");
  assert.match(`${first}\n${second}`, /^info m0: not measured: .*\ninfo m1: not measured: /);
  assert.equal(third, busy);
});

Deno.test("checkMeasurements() combines unreachable ports with the same reason", () => {
  const probe = (to: string, port: string, result: ProbeResult | undefined) =>
    ({ check: "control-plane-ports", from: "m0", to, port, result }) as const;
  const network: NetworkMeasurement = {
    listeners: new Map([["m1", ["tcp/2379", "tcp/2380"]]]),
    mtus: new Map(),
    routers: new Map(),
    probes: [
      probe("m1", "tcp/2379", { state: "open", node: "m1" }),
      probe("m1", "tcp/2380", { state: "timeout", node: "" }),
      probe("m1", "tcp/6443", open),
      probe("m2", "tcp/2380", { state: "timeout", node: "" }),
      probe("m1", "tcp/2379", { state: "open", node: "m2" }),
      probe("m1", "tcp/2379", open),
      probe("m1", "tcp/2379", undefined),
    ],
  };
  assert.deepEqual(found([nodeMeasurement(m0)], { network }), [
    "error control-plane-ports m0: cannot reach m1 tcp/2380, m2 tcp/2380: timeout",
    "error control-plane-ports m0: cannot reach m1 tcp/2379: m2 answers",
    "error control-plane-ports m0: cannot reach m1 tcp/2379: another program answers",
  ]);
});

Deno.test("checkMeasurements() subtracts the headers of VXLAN from the path MTU", () => {
  const hintFor = (podNetworkCIDR: string, arrived = 1400) => {
    const network: NetworkMeasurement = {
      listeners: new Map(),
      probes: [],
      mtus: new Map([["m0", { to: "m1", sent: 1500, arrived }]]),
      routers: new Map(),
    };
    const nothing = { failures: new Map(), loadBalancer: new Map() };
    const context = checkContext({ definition: resolvedDefinition({ podNetworkCIDR }) });
    const [finding] = checkMeasurements(
      { nodes: [nodeMeasurement(m0)], network, ...nothing },
      context,
    );
    return finding?.hint;
  };
  assert.match(hintFor("10.244.0.0/16") ?? "", /^set podNetworkMTU to 1350 /);
  assert.match(hintFor("fd00:10:32::/48") ?? "", /^set podNetworkMTU to 1330 /);
  assert.equal(hintFor("10.244.0.0/16", 1300), "set the MTU of the nodes' interfaces to 1300");
});

const { masters } = resolvedDefinition();
const [holder] = masters;
assert.ok(holder);

/** Returns findings about an address for keepalived, as `id node: measured`. */
function foundWith(
  nodes: readonly NodeMeasurement[],
  state: ProbeResult["state"],
  loadBalancer: Partial<LoadBalancer> = {},
  host = "10.88.0.9",
): string[] {
  const definition = resolvedDefinition({
    masterLoadBalancerAddress: { host, port: 6443 },
    loadBalancer: {
      type: "keepalived",
      interface: undefined,
      virtualRouterId: 9,
      ...loadBalancer,
    } as LoadBalancer,
  });
  const probes = new Map(nodes.map(({ node }) => [node.nodeName, [{ state, node: "" }]]));
  const none = { failures: new Map(), network: undefined };
  return checkMeasurements({ nodes, loadBalancer: probes, ...none }, checkContext({ definition }))
    .map(({ id, node, message }) => `${id} ${node}: ${message}`);
}

const all = masters.map((node) => nodeMeasurement(node));

Deno.test("checkMeasurements() accepts a virtual IP that is free or already on a master", () => {
  assert.deepEqual(foundWith(all, "unreachable"), []);
  assert.deepEqual(foundWith(all, "timeout"), []);
  const addresses = machineProfile(holder).addresses
    .flatMap((own) => [own, { ...own, address: "10.88.0.9", prefix: 32 }]);
  const held = [nodeMeasurement(holder, { addresses }), ...all.slice(1)];
  assert.deepEqual(foundWith(held, "open"), []);
  assert.match(foundWith(held, "timeout").join(), /^load-balancer m0/);
});

Deno.test("checkMeasurements() reports a virtual IP that another machine uses", () => {
  assert.deepEqual(foundWith(all, "refused"), [
    "virtual-address m0: 10.88.0.9 is in use by another machine",
    "virtual-address m1: 10.88.0.9 is in use by another machine",
    "virtual-address m2: 10.88.0.9 is in use by another machine",
  ]);
  assert.deepEqual(foundWith(all.slice(1), "open"), []);
});

Deno.test("checkMeasurements() requires the virtual IP to be in the network of the master's interface", () => {
  const [own] = machineProfile(holder).addresses;
  assert.ok(own);
  const narrow = nodeMeasurement(holder, { addresses: [{ ...own, prefix: 31 }] });
  assert.deepEqual(foundWith([narrow], "timeout", { interface: "eth0" }), [
    "virtual-address m0: 10.88.0.9 is not a usable address in the network of 10.88.0.10/31 (eth0)",
  ]);
  assert.deepEqual(foundWith([narrow], "timeout", { interface: "eth7" }), [
    "virtual-address m0: no interface eth7",
  ]);
});

Deno.test("checkMeasurements() rejects the network and broadcast addresses as a virtual IP", () => {
  const [own] = machineProfile(holder).addresses;
  assert.ok(own);
  const foundAt = (host: string, prefix: number): string[] =>
    foundWith([nodeMeasurement(holder, { addresses: [{ ...own, prefix }] })], "timeout", {}, host);
  for (const host of ["10.88.0.0", "10.88.0.255"]) {
    assert.deepEqual(foundAt(host, 24), [
      `virtual-address m0: ${host} is not a usable address in the network of 10.88.0.10/24 (eth0)`,
    ]);
  }
  assert.deepEqual(foundAt("10.88.0.255", 16), []);
  assert.deepEqual(foundAt("10.88.0.11", 31), []);
});
