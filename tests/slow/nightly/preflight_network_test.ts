// needs: node namespaces, ip, keepalived, nft
import assert from "node:assert/strict";
import { denoClock } from "../../../src/adapters/deno_clock.ts";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { denoRandom } from "../../../src/adapters/deno_random.ts";
import { builtInPrograms } from "../../../src/assets/scripts/library.ts";
import { allNodes, type ClusterDefinition } from "../../../src/definition/cluster_definition.ts";
import { runPreflight } from "../../../src/preflight/preflight.ts";
import { openPreflight } from "../../../src/preflight/preflight_protocol.ts";
import type { CheckId } from "../../../src/preflight/preflight_checks.ts";
import type { PreflightReport, ReportedFinding } from "../../../src/preflight/preflight_report.ts";
import { resolvedDefinition } from "../../support/samples/resolved_definition.ts";
import { startKeepalived, waitForAddress } from "../../support/servers/keepalived.ts";
import { makeNodeNetwork, type NodeNetwork } from "../../support/node/node_network.ts";
import {
  type ProcessConnection,
  processConnection,
} from "../../support/node/process_connection.ts";
import { outputOf } from "../../support/run_program.ts";

/** Runs the real preflight script on five nodes, each in its own network namespace. */

const program = await builtInPrograms(denoFiles).program("preflight");

const loadBalancer = "10.88.0.9";
const definition = resolvedDefinition({
  masterLoadBalancerAddress: { host: loadBalancer, port: 6443 },
});

const masters = definition.masters.map(({ privateIP }) => privateIP);

interface Measured {
  readonly report: PreflightReport;
  readonly connections: readonly ProcessConnection[];
}

async function measure(
  network: NodeNetwork,
  cluster: ClusterDefinition = definition,
): Promise<Measured> {
  const connections: ProcessConnection[] = [];
  const report = await runPreflight({
    definition: cluster,
    nodes: allNodes(cluster),
    clock: denoClock,
    random: denoRandom,
    program,
    assets: undefined,
    opensFirewall: false,
    credentials: new Map(),
    ignored: new Set<CheckId>(["sources"]),
    connect: ({ privateIP }) => {
      const connection = processConnection(network.enter(privateIP));
      connections.push(connection);
      return Promise.resolve(connection);
    },
    concurrency: 50,
    isQuick: false,
  });
  return { report, connections };
}

function findingsFor({ findings }: PreflightReport, id: CheckId): ReportedFinding[] {
  return findings.filter((finding) => finding.id === id);
}

function describeFindings(report: PreflightReport, id: CheckId): string[] {
  return findingsFor(report, id).map(({ severity, nodes, measured }) =>
    `${severity} ${nodes.join(" ")}: ${measured}`
  );
}

/** Creates the network of the five nodes and their load balancer. @param masters the targets of the load balancer */
async function fiveNodes(...masters: string[]): Promise<NodeNetwork> {
  const addresses = allNodes(definition).map(({ privateIP }) => privateIP);
  const network = await makeNodeNetwork([loadBalancer, ...addresses]);
  const targets = masters.map((address, index) => `${index} : ${address}`).join(", ");
  const table = `table ip balance {
    chain in {
      type nat hook prerouting priority -100;
      tcp dport 6443 dnat to numgen inc mod ${masters.length} map { ${targets} };
    }
    chain out { type nat hook postrouting priority 100; masquerade; }
  }`;
  await runOn(network, loadBalancer, "sysctl", "--quiet", "net.ipv4.ip_forward=1");
  await runOn(network, loadBalancer, "nft", table);
  return network;
}

/** Runs a command in the network of a node. */
async function runOn(network: NodeNetwork, address: string, ...words: string[]): Promise<void> {
  await outputOf([...network.enter(address), ...words]);
}

async function drop(network: NodeNetwork, address: string, rule: string): Promise<void> {
  const chain =
    `table inet test { chain in { type filter hook input priority 0; ${rule} drop; }; }`;
  await runOn(network, address, "nft", chain);
}

const betweenNodes = [
  "control-plane-ports",
  "api-ports",
  "kubelet-ports",
  "overlay-ports",
] as const;

Deno.test("runPreflight() finds no problems between nodes that reach each other, and leaves nothing running", async () => {
  await using network = await fiveNodes(...masters);
  const start = denoClock.monotonicSeconds();
  const { report, connections } = await measure(network);
  const seconds = denoClock.monotonicSeconds() - start;
  for (
    const id of [
      ...betweenNodes,
      "private-ip",
      "ports",
      "load-balancer",
      "load-balancer-targets",
      "path-mtu",
      "clock",
    ] as const
  ) {
    assert.deepEqual(describeFindings(report, id), [], id);
  }
  // The network cards differ, but all nodes are on the same machine.
  assert.deepEqual(describeFindings(report, "mac-address"), []);
  assert.equal(findingsFor(report, "hostname-unique")[0]?.nodes.length, 5);
  assert.ok(seconds < 60, `${seconds} s`);
  for (const { privateIP } of allNodes(definition)) {
    await runOn(network, privateIP, "/bin/bash", "-c", '[ -z "$(ss -Hlntu)" ]');
  }
  const pids = connections.flatMap(({ pids }) => pids);
  assert.equal(pids.length, 5);
  for (const pid of pids) await assert.rejects(outputOf(["kill", "-0", `${pid}`]));
});

Deno.test("runPreflight() names the nodes and ports that cannot be reached, and from where", async () => {
  await using network = await fiveNodes(...masters);
  await drop(network, "10.88.0.11", "ip saddr 10.88.0.10 tcp dport 2380");
  await drop(network, "10.88.0.21", "tcp dport 10250");
  await drop(network, "10.88.0.20", "udp dport 8472");
  const { report } = await measure(network);
  assert.equal(report.passed, false);
  assert.deepEqual(describeFindings(report, "control-plane-ports"), [
    "error m0: cannot reach m1 tcp/2380: timeout",
  ]);
  assert.deepEqual(describeFindings(report, "kubelet-ports"), [
    "error m0 m1 m2: cannot reach w1 tcp/10250: timeout",
  ]);
  // There are only twenty pairs, so all are tested.
  assert.deepEqual(describeFindings(report, "overlay-ports"), [
    "error m0 m1 m2 w1: cannot reach w0 udp/8472: timeout",
  ]);
  assert.deepEqual(describeFindings(report, "api-ports"), []);
});

Deno.test("runPreflight() names the program that uses a port, and skips checks that need the port", async () => {
  await using network = await fiveNodes(...masters);
  const script =
    "use IO::Socket::INET; my $s = IO::Socket::INET->new(Listen => 1, LocalPort => 6443);" +
    ' print "\\n"; $| = 1; print "\\n"; <STDIN>';
  const [command = "", ...args] = [...network.enter("10.88.0.12"), "perl", "-e", script];
  const child = new Deno.Command(command, { args, stdin: "piped", stdout: "piped" }).spawn();
  const reader = child.stdout.getReader();
  await reader.read();
  try {
    const { report } = await measure(network);
    assert.deepEqual(describeFindings(report, "ports"), ["error m2: tcp/6443 is used by perl"]);
    assert.ok(
      describeFindings(report, "load-balancer-targets").includes(
        "info m2: not measured: its port 6443 is in use",
      ),
    );
  } finally {
    await child.stdin.close();
    reader.releaseLock();
    await child.stdout.cancel();
    await child.status;
  }
});

Deno.test("runPreflight() finds masters that the load balancer does not use", async () => {
  await using network = await fiveNodes("10.88.0.10", "10.88.0.12");
  const { report } = await measure(network);
  assert.deepEqual(describeFindings(report, "load-balancer-targets"), [
    "warning m1: connections only reached m0, m2",
  ]);
  const elsewhere = {
    ...definition,
    masterLoadBalancerAddress: { host: "10.88.0.99", port: 6443 },
  };
  const { report: second } = await measure(network, elsewhere);
  assert.deepEqual(describeFindings(second, "load-balancer"), [
    "warning m0 m1 m2 w0 w1: 10.88.0.99:6443 (10.88.0.99): unreachable",
  ]);
});

Deno.test("runPreflight() finds a load balancer that does not lead a master back to itself", async () => {
  await using network = await fiveNodes(...masters);
  // Without source NAT, the master drops its own packet, because it arrives with its own address.
  const rule = "insert rule ip balance out ip saddr 10.88.0.10 ip daddr 10.88.0.10 accept";
  await runOn(network, loadBalancer, "nft", rule);
  const { report } = await measure(network);
  assert.deepEqual(describeFindings(report, "load-balancer"), [
    "error m0: 10.88.0.9:6443 does not lead back to the master that connects to it",
  ]);
});

Deno.test("runPreflight() finds a smaller MTU between the nodes, and names the value to set", async () => {
  await using network = await fiveNodes(...masters);
  // Like a tunnel on the way to w0.
  await drop(network, "10.88.0.20", "ip length > 1400");
  const { report } = await measure(network);
  assert.deepEqual(
    findingsFor(report, "path-mtu").map(({ nodes, measured, remedy }) => [
      ...nodes,
      measured,
      remedy,
    ]),
    [[
      "m2",
      "packets to w0 arrive with 1400 bytes, but not with 1500",
      "set podNetworkMTU to 1350 in the definition, or the MTU of the nodes' interfaces to 1400",
    ]],
  );
  const { report: second } = await measure(network, { ...definition, podNetworkMTU: 1350 });
  assert.deepEqual(describeFindings(second, "path-mtu"), []);
});

Deno.test("runPreflight() finds blocked VRRP, and a router ID that is taken", async () => {
  await using network = await fiveNodes(...masters);
  const shared = {
    ...definition,
    masterLoadBalancerAddress: { host: "10.88.0.50", port: 6443 },
    loadBalancer: { type: "keepalived", interface: undefined, virtualRouterId: 50 },
  } as const;
  const startGroup = async (node: string) => {
    const enter = network.enter(node);
    const group = await startKeepalived(
      enter,
      `vrrp_instance group {
        interface eth0
        virtual_router_id 50
        virtual_ipaddress { 10.88.0.60 }
      }`,
    );
    await waitForAddress(enter, "10.88.0.60");
    return group;
  };
  {
    await using _group = await startGroup("10.88.0.20");
    const { report } = await measure(network, shared);
    assert.deepEqual(describeFindings(report, "vrrp"), []);
    // It belongs to a node of this cluster.
    assert.deepEqual(describeFindings(report, "virtual-router-id"), []);
  }

  await drop(network, "10.88.0.11", "ip saddr 10.88.0.10 ip protocol 112");
  await using _group = await startGroup(loadBalancer);
  const { report: second } = await measure(network, shared);
  // m0 does not get the answer of m1 either.
  assert.deepEqual(describeFindings(second, "vrrp"), [
    "error m0: cannot reach m1 vrrp/112: timeout",
    "error m1: cannot reach m0 vrrp/112: timeout",
  ]);
  assert.deepEqual(describeFindings(second, "virtual-router-id"), [
    "warning m0 m1 m2: 10.88.0.9 uses the VRRP router ID 50 too",
  ]);
});

Deno.test("preflight's processes end with it, even if it is killed", async () => {
  await using network = await fiveNodes(...masters);
  for (const end of ["end of input", "kill"] as const) {
    const connection = processConnection(network.enter("10.88.0.10"));
    const session = await openPreflight(connection, program, "m0");
    const { listen } = await session.ask("listen", "m0", "abc", "tcp/6443", "udp/8472");
    assert.deepEqual(listen, ["tcp/6443", "udp/8472"]);
    if (end === "kill") await outputOf(["kill", "-KILL", `${connection.pids[0]}`]);
    await session[Symbol.asyncDispose]();
    await runOn(
      network,
      "10.88.0.10",
      ..."timeout 20 /bin/bash -c".split(" "),
      'until [ -z "$(ss -Hlntu)" ]; do :; done',
    );
  }
});
