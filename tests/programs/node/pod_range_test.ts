// needs: node namespaces, ip
import assert from "node:assert/strict";
import { ScriptedNode } from "../../support/node/scripted_node.ts";

const settings = "/run/flannel/subnet.env";
const dualStack = "FLANNEL_NETWORK=10.244.0.0/16\nFLANNEL_SUBNET=10.244.1.1/24\n" +
  "FLANNEL_IPV6_NETWORK=fd00::/56\nFLANNEL_IPV6_SUBNET=fd00:0:0:1::1/64\n";

/** `pod` and `gone` have an address on the bridge. `host` is in the network of the machine. */
const ctr = `case $3 in
  list) printf '%s\\n' 'TASK PID STATUS' 'pod 7 RUNNING' 'gone 8 STOPPED' 'host 9 RUNNING' ;;
  kill) [ ! -e /run/refuses ] && echo "killed $5" ;;
esac`;

const bridge = (number: number) =>
  `ip link add cni0 up type bridge
  ip address add 10.244.${number}.1/24 dev cni0
  ip address add fd00:0:0:${number}::1/64 dev cni0 nodad`;

const routeTo = (number: number) =>
  `ip route add 10.244.${number}.0/24 via 10.244.${number}.0 dev flannel.1 onlink
  ip route add fd00:0:0:${number}::/64 via fd00:0:0:${number}:: dev flannel.1 onlink`;

/** Runs the step in a network that these commands have set up, and prints its addresses and routes afterwards. */
async function runStep(...commands: string[]) {
  await using node = await ScriptedNode.make("restore_pod_range", "worker");
  await node.addProgram("ctr", ctr);
  await node.write(settings, dualStack);
  for (const id of ["pod", "gone"]) await node.write(`/var/lib/cni/flannel/${id}`, "{}");
  await node.write(
    "/run/test.sh",
    `set -e
    ip link set lo up
    ip link add flannel.1 up type bridge
    ${commands.join("\n")}
    if ! bash /run/script.sh old_range_is_gone; then bash /run/script.sh leave_old_range; fi
    bash /run/script.sh old_range_is_gone
    ip -oneline address show scope global | awk '{ print $4 }'
    { ip -4 route; ip -6 route; } | awk '$2 == "via" { print $1 }'`,
  );
  return await node.node.shell("unshare --net bash /run/test.sh");
}

const otherNode = ["10.244.2.0/24", "fd00:0:0:2::/64"];
const table: [string, string[], string[]][] = [
  ["leaves a node with the same range alone", [bridge(1)], ["10.244.1.1/24", "fd00:0:0:1::1/64"]],
  ["restarts only the pods on a bridge with another range", [bridge(5)], ["killed pod"]],
  ["removes the route to the node that had this range", [bridge(5), routeTo(1)], ["killed pod"]],
  ["removes that route on a node without pods too", [routeTo(1)], []],
  ["accepts a node on which flannel has not run", [`rm ${settings}`], []],
];

for (const [what, commands, expected] of table) {
  Deno.test(`a restore ${what}`, async () => {
    const { code, stdout, stderr } = await runStep(routeTo(2), ...commands);
    assert.equal(code, 0, stderr);
    assert.deepEqual(stdout.trim().split("\n"), [...expected, ...otherNode]);
  });
}

Deno.test("a restore fails if a pod with an old address keeps running", async () => {
  const { code, stderr } = await runStep(bridge(5), "touch /run/refuses");
  assert.equal(code, 1);
  assert.match(stderr, /containerd did not stop the container pod/);
});

Deno.test("a restore reports it unless flannel has the ranges of the Node", async () => {
  await using node = await ScriptedNode.make("restore_pod_range", "worker");
  await node.writeDecisions({});
  await node.write("/var/lib/hakube/journal.jsonl", "");
  await node.change("wait_for_restored_range", "330", "0");
  const answers: [string, string, boolean][] = [
    ["echo fd00:0:0:1::/64 10.244.1.0/24", dualStack, false],
    ["echo 10.244.1.128/25", "FLANNEL_SUBNET=10.244.1.129/25\n", false],
    ["echo fd00::a00/120", "FLANNEL_IPV6_SUBNET=fd00::a01/120\n", false],
    ["echo 10.244.5.0/24 fd00:0:0:5::/64", dualStack, true],
    ["true", dualStack, true],
    ["exit 1", dualStack, true],
  ];
  for (const [kubectl, text, isReported] of answers) {
    await node.addProgram("kubectl", kubectl);
    await node.write(settings, text);
    const { code, stdout, stderr } = await node.call("wait_for_restored_range");
    assert.equal(code, 0, stderr);
    assert.equal(stdout.includes('"name":"podRange"'), isReported, kubectl);
  }
});
