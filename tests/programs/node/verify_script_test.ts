// needs: node namespaces, ip, ping, python3
import assert from "node:assert/strict";
import { ScriptedNode } from "../../support/node/scripted_node.ts";

/** Simulates kubectl. From the second query for nodes on, `m1` is lost. */
const kubectl = `
case "$*" in
  *'get nodes'*)
    echo asked >>/run/asked
    echo 'm0 {"reason":"KubeletReady","status":"True"}'
    if [ "$(wc --lines </run/asked)" -gt 1 ]; then status=Unknown; else status=True; fi
    echo 'm1 {"reason":",\\"status\\":\\"True\\"","status":"'$status'"}'
    ;;
  *'get pods'*) echo 'm0 pod-0 10.244.0.5 {"status":"True"}' ;;
esac
`;

Deno.test("verify does not wait for a pod on a node that is lost in the meantime", async () => {
  await using node = await ScriptedNode.make("verify");
  await node.addProgram("kubectl", kubectl);
  await node.writeDecisions({});
  const { code, stderr } = await node.call("wait_for", "20", "pods", "all_nodes_have_pods");
  assert.equal(code, 0, stderr);
  const { stdout } = await node.node.shell("cat /run/hakube/bundle/nodes");
  assert.equal(stdout, "m0 True\nm1 False\n");
});

Deno.test("verify reports a node of the definition that is not in the cluster", async () => {
  await using node = await ScriptedNode.make("verify");
  const [first, ...others] = (await node.call("eval", "echo ${defined_nodes[*]}")).stdout.trim()
    .split(" ");
  await node.addProgram(
    "kubectl",
    `case "$*" in
      *'get nodes'*) echo '${first} {"status":"True"}' ;;
      *'get pods'*) echo '${first} pod-0 10.244.0.5 {"status":"True"}' ;;
      *apply*) cat >/dev/null ;;
    esac`,
  );
  await node.writeDecisions({});
  const { stderr } = await node.call("every_node_runs_a_pod");
  assert.notDeepEqual(others, []);
  assert.deepEqual(stderr.match(/(?<=^problem )\S+(?= is in the definition)/gm), others.sort());
});

Deno.test("verify does not mistake an unavailable API server for an empty answer", async () => {
  await using node = await ScriptedNode.make("verify");
  await node.addProgram("kubectl", "exit 1");
  await node.writeDecisions({});
  const { code, stderr } = await node.call("wait_for", "0", "pods", "all_nodes_have_pods");
  assert.equal(code, 1, stderr);
});

Deno.test("verify finds the first master among the etcd members, however slowly it lists the others", async () => {
  await using node = await ScriptedNode.make("verify");
  await node.writeDecisions({});
  const { code, stderr } = await node.call(
    "eval",
    `masters() { echo "m0 10.0.0.1"; sleep 0.3; echo "m1 10.0.0.2"; }
    list_members() { printf "%s\\tfalse\\thttps://%s:2380\\t-\\t%s\\n" a 10.0.0.1 m0 b 10.0.0.2 m1; }
    members_match_masters`,
  );
  assert.deepEqual({ code, stderr }, { code: 0, stderr: "detail 2 members\n" });
});

Deno.test("verify lists the masters that did not answer through the load balancer", async () => {
  await using node = await ScriptedNode.make("verify");
  const masters = (await node.call("masters")).stdout.trim().split("\n").map((line) =>
    line.split(" ")
  );
  const [[first = "", address = ""] = [], ...others] = masters;
  const balancer = (await node.call("eval", "echo $control_plane_endpoint")).stdout.trim();
  // The simulated API servers return their address as certificate. The load balancer always uses the same one.
  await node.addProgram("curl", "");
  await node.addProgram(
    "openssl",
    `case "$*" in x509*) cat ;; *${balancer}) echo ${address}:6443 ;; *) echo "$3" ;; esac`,
  );
  await node.writeDecisions({});
  const verifyWith = (kind: string) =>
    node.call("eval", `load_balancer=${kind} load_balancer_reaches_masters`);
  assert.match((await verifyWith("local")).stderr, /^detail answered: .*\n$/);
  const { code, stderr } = await verifyWith("external");
  assert.equal(code, 0, stderr);
  assert.match(stderr, new RegExp(`^detail answered: ${first} \\(\\d+\\)$`, "m"));
  const missing = others.map(([name]) => name).join(" ");
  assert.match(stderr, new RegExp(`^detail no answer came from ${missing}; make sure`, "m"));
});

Deno.test("verify recognizes pods that answer pings, but no TCP connections", async () => {
  await using node = await ScriptedNode.make("verify");
  const bundle = "/run/hakube/bundle";
  await node.write(`${bundle}/pods`, "w0 pod-0 127.0.0.2\nw1 pod-1 10.0.0.1\nw2 pod-2 127.0.0.3\n");
  const unreachable = ["w0", "w1"].map((name) => `a pod on m0 does not reach ${name} (x)\n`);
  await node.write(`${bundle}/asked`, unreachable.join(""));
  const command = "ip link set lo up && bash /run/script.sh pods_that_only_answer_pings";
  const { stdout, stderr } = await node.node.shell(`unshare --net bash -c '${command}'`);
  assert.equal(stdout, "w0\n", stderr);
});

Deno.test("verify changes nothing if it does not get the lock", async () => {
  await using node = await ScriptedNode.make("verify");
  await node.addProgram("etcdctl", 'case "$*" in *lock*) exit 1 ;; esac');
  await node.addProgram("kubectl", "touch /run/called");
  const [{ node: { nodeName } }] = [node.spec];
  await node.writeDecisions({ format: "2", runId: "r1", phase: "verify", node: nodeName });
  const { code, stderr } = await node.call("run");
  assert.equal(code, 1, stderr);
  assert.match(stderr, /etcd did not grant the lock/);
  const { stdout } = await node.node.shell("ls /run");
  assert.doesNotMatch(stdout, /called/);
});

/** Runs the check of the pod network. Its pod gives these answers one after another, and then repeats the last one. */
async function checkPodNetwork(answers: readonly string[], seconds = 60) {
  await using node = await ScriptedNode.make("verify");
  await node.writeDecisions({});
  await node.change("test_from_all_pods", "in_seconds 120", `in_seconds ${seconds}`);
  await node.change("test_from_all_pods", "sleep 2", "sleep 0");
  await node.write("/run/hakube/bundle/pods", "m0 pod-0 127.0.0.2\n");
  await node.write("/run/answers", `${answers.join("\n")}\n`);
  await node.addProgram(
    "kubectl",
    "head -1 /run/answers | tr ';' '\\n'; sed -i '1{$!d}' /run/answers",
  );
  const { code, stderr } = await node.call("pods_reach_each_other");
  assert.equal(code, 0, stderr);
  return stderr.match(/(?<=^problem ).*/gm) ?? [];
}

Deno.test("verify waits until CoreDNS and kube-proxy know its new service", async () => {
  assert.deepEqual(await checkPodNetwork(["ok;DNS web", "the service (x): no answer", "ok"]), []);
});

Deno.test("verify reports a service that stays unknown", async () => {
  assert.deepEqual(await checkPodNetwork(["DNS web"], 1), [
    "a pod on m0 does not find the name web",
  ]);
});

Deno.test("verify does not try again if a pod does not reach another one", async () => {
  assert.deepEqual(await checkPodNetwork(["w0 (x): no answer;DNS web", "ok"]), [
    "a pod on m0 does not reach w0 (x)",
    "a pod on m0 does not find the name web",
  ]);
});

/** Answers like four pods: completely, in small packets, with a part and then silence, and with silence alone. */
const pods = `
import socket, sys, time
server, kept = socket.create_server(("", int(sys.argv[1]))), []
print("listening", flush=True)
for _ in range(4):
    kept.append(server.accept()[0])
    for size in {"2": [65536], "3": [1024] * 64, "4": [700], "5": []}[kept[-1].getsockname()[0][-1]]:
        kept[-1].sendall(bytes(size))
        time.sleep(0.002)
sys.stdin.read()
`;

Deno.test("verify counts the bytes from other pods, and stops waiting without a signal", async () => {
  await using node = await ScriptedNode.make("verify");
  await node.write("/run/pods.py", pods);
  const others = [2, 3, 4, 5].map((number) => `w${number} pod 127.0.0.${number}\n`).join("");
  await node.writeDecisions({});
  await node.write("/run/hakube/bundle/pods", `m0 pod 127.0.0.1\n${others}w6 pod ::1\n`);
  await node.addProgram(
    "kubectl",
    `until [ "$1" = -- ]; do shift; done
    exec unshare --net bash -c 'ip link set lo up; coproc python3 /run/pods.py "$5"; read <&\${COPROC[0]}; "$@"; exit' "$@"`,
  );
  const { stdout, stderr } = await node.call("test_from_pod", "m0", "pod");
  const lines = stdout.trim().split("\n").filter((line) => !line.includes("find the name"));
  assert.deepEqual(lines.map((line) => line.replace(/: the MTU.*/, "")).sort(), [
    "a pod on m0 does not reach w6 (::1)",
    "a pod on m0 gets 0 of 65536 bytes from w5 (127.0.0.5)",
    "a pod on m0 gets 700 of 65536 bytes from w4 (127.0.0.4)",
    "ok 2",
  ], stderr);
});

Deno.test("verify keeps the cause at the end of a long problem", async () => {
  await using node = await ScriptedNode.make("verify");
  const text = "m0 runs no pod: Failed to create pod sandbox: rpc error: code = Unknown desc = " +
    `failed to setup network for sandbox "${
      "b".repeat(64)
    }": plugin type="flannel" failed (add): ` +
    'failed to set bridge addr: "cni0" already has an IP address different from 10.244.0.1/24';
  await node.write("/run/text", text);
  const { stdout } = await node.call(
    "eval",
    'record() { echo "{$1}"; }; record_finding pods problem "$(</run/text)"',
  );
  const { value } = JSON.parse(stdout);
  assert.match(value, /^m0 runs no pod: .* \.\.\. .*'cni0' already has .* 10\.244\.0\.1\/24$/);
  assert.ok(value.length <= 200, value);
});

Deno.test("verify does not say that CoreDNS answers on one node if it answers on none", async () => {
  await using node = await ScriptedNode.make("verify");
  await node.addProgram("kubectl", "true");
  await node.write("/run/hakube/bundle/nodes", "m0 True\nw0 True\n");
  assert.equal((await node.call("dns_is_on_two_nodes")).stderr, "problem no CoreDNS answers\n");
});
