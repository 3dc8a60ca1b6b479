// needs: node namespaces, ip, openssl, haproxy, nft, conntrack, socat
import assert from "node:assert/strict";
import { withDeadline } from "../../../src/deadline.ts";
import { apiProxyConfiguration } from "../../../src/spec/api_proxy.ts";
import { clusterSpec } from "../../../src/spec/cluster_spec.ts";
import { nodePaths } from "../../../src/spec/node_paths.ts";
import { resolvedDefinition } from "../../support/samples/resolved_definition.ts";
import { callFunction } from "../../support/node/local_scripts.ts";
import { sampleScripts } from "../../support/rendered_samples.ts";
import { type LineProgram, startLineProgram } from "../../support/line_program.ts";
import { denoProgram, startLoadBalancer } from "../../support/servers/load_balancer.ts";
import { outputOf } from "../../support/run_program.ts";
import { makeNamespace } from "../../support/node/node_network.ts";

/** Runs a worker's failover script with the real haproxy, nftables and conntrack. */

const worker = "10.88.0.20";
const masters = ["10.88.0.10", "10.88.0.11", "10.88.0.12"] as const;
const definition = resolvedDefinition({
  loadBalancer: { type: "local" },
  masterLoadBalancerAddress: { host: worker, port: 6443 },
});

/** Connects the pod with the process ID $1. The rules stand in for kube-proxy, and choose the masters in turn. */
const connectPod = `
  ip link add pod type veth peer name eth0 netns $1
  ip address add 10.32.0.1/24 dev pod
  ip link set pod up
  nsenter --net --target=$1 sh -c 'ip address add 10.32.0.2/24 dev eth0; ip link set eth0 up; ip route add default via 10.32.0.1'
  echo 1 >/proc/sys/net/ipv4/ip_forward
  nft 'table ip kube-proxy {
    chain services {
      type nat hook prerouting priority -100
      ip daddr 10.96.0.1 tcp dport 443 dnat to numgen inc mod 3 map { 0 : ${masters[0]}, 1 : ${
  masters[1]
}, 2 : ${masters[2]} } : 6443
    }
    chain sources { type nat hook postrouting priority 100; ip saddr 10.32.0.2 masquerade; }
  }'`;

/** Runs the script $2. It sees only the pod $1, and none of the network namespaces of this host. */
const runScript = `mount -t tmpfs tmpfs /run
  ip netns attach pod $1
  exec bash -c "$2"`;

const pullCable =
  "nft 'table ip test { chain cable { type filter hook prerouting priority -300; policy drop; }; }'";

/** Starts a worker with a pod that has two connections: `first` to master0, and `second` to master1. */
async function startWorker(stack: AsyncDisposableStack) {
  const [node] = definition.workers;
  assert.ok(node);
  const configuration = apiProxyConfiguration(definition, node);
  const { network, servers, statsSocket } = stack.use(
    await startLoadBalancer(worker, masters, configuration),
  );
  const run = (address: string, command: string, ...args: string[]) =>
    outputOf([...network.enter(address), "bash", "-ec", command, "-", ...args]);
  const pod = stack.use(await makeNamespace());
  await run(worker, connectPod, `${pod.pid}`);
  const bootScript = (await sampleScripts(clusterSpec(definition))).get(node.nodeName);
  const script = (await callFunction(bootScript ?? "", "failover_script"))
    .replace(nodePaths.apiProxySocket, statsSocket);
  assert.ok(script);
  const command = ["unshare", "--mount", "bash", "-ec", runScript, "-", `${pod.pid}`, script];
  const failover = stack.use(startLineProgram([...network.enter(worker), ...command]));
  await failover.until(/^ready: \S+ \S+ \S+;/);
  const startClient = () =>
    stack.use(
      startLineProgram([...pod.enter, ...denoProgram("api_client.ts", "10.96.0.1", "443")]),
    );
  const [first, second] = [startClient(), startClient()];
  assert.deepEqual([await first.ask("new"), await second.ask("new")], ["master0", "master1"]);
  assert.equal((await Deno.stat(statsSocket)).mode, 0o140600);
  return { run, pod, servers, failover, first, second };
}

function sleep(seconds: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, seconds * 1000));
}

async function answeringMasters(client: LineProgram): Promise<string[]> {
  const names = [await client.ask("new"), await client.ask("new"), await client.ask("new")];
  return [...new Set(names)].sort();
}

Deno.test("pods leave a master that is off within 10 seconds, and use it again when it is back", async () => {
  await using stack = new AsyncDisposableStack();
  const { run, failover, first, second } = await startWorker(stack);
  const closed = first.ask("wait");
  await run(masters[0], "ip link set eth0 down");
  assert.equal(await withDeadline(closed, 10, () => new Error("the connection hangs")), "closed");
  assert.deepEqual(await answeringMasters(first), ["master1", "master2"]);
  assert.equal(await second.ask("again"), "master1");

  const redirected = await first.ask("again");
  await run(masters[0], "ip link set eth0 up");
  await failover.until(/unreachable: none/);
  await sleep(1);
  assert.doesNotMatch(await run(worker, "nft list tables"), /hakube/);
  assert.equal(await first.ask("again"), redirected);
  assert.deepEqual(await answeringMasters(first), ["master0", "master1", "master2"]);
});

Deno.test("pods keep their connections to API servers that shut down or are not ready", async () => {
  await using stack = new AsyncDisposableStack();
  const { run, servers, failover, first, second } = await startWorker(stack);
  const refuse = "tcp flags == syn reject with tcp reset";
  await run(
    masters[0],
    `nft 'table ip test { chain new { type filter hook input priority 0; ${refuse}; }; }'`,
  );
  await servers.get("master1")?.ask("etcd");
  await failover.until(/^ready: 10.88.0.12; unreachable: 10.88.0.10;/);
  await sleep(5);
  assert.deepEqual([await first.ask("again"), await second.ask("again")], ["master0", "master1"]);
  assert.deepEqual(await answeringMasters(first), ["master2"]);
});

Deno.test("pods keep their connections if their own node loses its network for a moment", async () => {
  await using stack = new AsyncDisposableStack();
  const { run, failover, first, second } = await startWorker(stack);
  await run(worker, pullCable);
  await sleep(10);
  // One master always passes its check before the others.
  await run(worker, `nft add rule ip test cable ip saddr ${masters[2]} accept`);
  await failover.until(/^ready: none/);
  await failover.until(/^ready: 10.88.0.12;/);
  await run(worker, "nft delete table ip test");
  await failover.until(/unreachable: none/);
  assert.deepEqual([await first.ask("again"), await second.ask("again")], ["master0", "master1"]);
});

Deno.test("pods keep their connections if their own node loses its network during a check", async () => {
  await using stack = new AsyncDisposableStack();
  const { run, servers, failover, first, second } = await startWorker(stack);
  // This check has connected already, so it fails seconds after those of the other masters.
  await servers.get("master0")?.ask("busy");
  await servers.get("master0")?.until(/^checked$/);
  await run(worker, pullCable);
  await servers.get("master0")?.ask("ready");
  assert.match(await failover.until(/^ready: none|^closing/), /lost: none$/);
  await run(worker, "nft delete table ip test");
  await failover.until(/unreachable: none/);
  assert.deepEqual([await first.ask("again"), await second.ask("again")], ["master0", "master1"]);
});

Deno.test("pods leave a master that is off while the others are busy", async () => {
  await using stack = new AsyncDisposableStack();
  const { run, servers, first, second } = await startWorker(stack);
  for (const name of ["master1", "master2"]) await servers.get(name)?.ask("busy");
  const closed = first.ask("wait");
  await run(masters[0], "ip link set eth0 down");
  assert.equal(await withDeadline(closed, 20, () => new Error("the connection hangs")), "closed");
  assert.equal(await second.ask("again"), "master1");
});

Deno.test("a pod with thousands of connections does not prevent the failover", async () => {
  await using stack = new AsyncDisposableStack();
  const { run, pod } = await startWorker(stack);
  await run(
    worker,
    `nft insert rule ip kube-proxy services tcp dport 443 dnat to ${masters[0]}:6443`,
  );
  const connect = `ulimit -n 4096
    for _ in {1..4000}; do exec {socket}<>/dev/tcp/10.96.0.1/443; done
    echo connected
    until [ $(ss --no-header --tcp | wc --lines) = 1 ]; do sleep 0.5; done
    echo only the connection to master1 is left`;
  await using client = startLineProgram([...pod.enter, "bash", "-ec", connect]);
  await client.until(/^connected/);
  await run(masters[0], "ip link set eth0 down");
  await client.until(/is left$/);
});
