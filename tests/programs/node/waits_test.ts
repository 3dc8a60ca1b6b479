// needs: node namespaces
import assert from "node:assert/strict";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { readLibrary } from "../../../src/assets/scripts/library.ts";
import {
  calledFunctions,
  shellFunctions,
  shellPieces,
  withoutComments,
} from "../../../src/assets/scripts/shell_functions.ts";
import { ScriptedNode } from "../../support/node/scripted_node.ts";
import type { ProgramResult } from "../../support/run_program.ts";

/** No wait goes on while a program that it needs keeps exiting. The rows of these tables come from the library. */

const library = await readLibrary(denoFiles);
// The other folders have programs of their own, which run no steps.
const stepFiles = [...library].filter(([path]) =>
  /^(operations|repair|shared|steps)\//.test(path) && path !== "shared/wait.sh"
);
const stepFunctions = stepFiles.flatMap(([, text]) => shellPieces(text)).map(({ name, text }) => ({
  name: name ?? "",
  code: withoutComments(text).replaceAll("\\\n", ""),
}));

const call = /(?:needs=(\S+|'[^']*'|"[^"]*") (?:\w+=\S+ )*)?\bwait_for(?:_command)? (?!\{)(.*)/g;
const waits = stepFunctions.flatMap(({ name, code }) =>
  [...code.matchAll(call)].map(([, needs, rest = ""]) => ({
    name,
    needs: needs?.replaceAll(/['"]/g, "").split(" "),
    rest,
  }))
);

Deno.test("each wait of the library names the programs that it needs", () => {
  assert.ok(waits.length > 80, `${waits.length}`);
  const isForFile = (rest: string): boolean => /' test [^;]*; then/.test(rest);
  const silent = waits.filter(({ needs, rest }) => needs === undefined && !isForFile(rest));
  assert.deepEqual(silent, [], "write needs=PROGRAMS before these, see lib/shared/exits.sh");
});

/** Waits that ask a program on their own machine, and must go on although it exits. */
const patientWaits: Readonly<Record<string, string>> = {
  restart_kubelet_when_api_is_up: "it runs beside kubeadm, whose wait ends both",
  wait_for_endpoint: "the API server of any master can answer",
};

Deno.test("no wait says that it needs nothing, but asks etcd or the API server of its machine", () => {
  const functions = shellFunctions(...stepFiles.map(([, text]) => text));
  const asking = waits.filter(({ needs }) => needs?.[0] === "none").filter(({ rest }) => {
    const command = rest.replace(/^\S+ ('[^']*'|"[^"]*")/, "").replace(/(;| \|\|) .*/, "");
    const code = [command, ...calledFunctions(command, functions).map((one) => functions.get(one))];
    return /kubectl_admin|\$etcd_endpoint/.test(code.join("\n"));
  });
  assert.deepEqual(asking.map(({ name }) => name).sort(), Object.keys(patientWaits).sort());
});

/** Functions that wait without `wait_for`, and why no program that keeps exiting can hold them up. */
const ownWaits: Readonly<Record<string, string>> = {
  apply_in_time: "it only repeats a request that the API has refused",
  repeat_check: "the user's check decides what is healthy",
  run_until_canceled: "Helm waits only for the chart's hooks, which have their own limits",
  start_services: "it looks once, after three seconds",
  take_lock: "it waits for another verification, and ends if etcd does not answer",
  test_from_all_pods: "its job is to report what does not work, after a minute at most",
  upgrade_when_crds_are_ready: "it only repeats a request that the API has refused",
  wait_until_ready: "it looks for exits as wait_for does",
  empty_node: "it repeats an eviction that a disruption budget has refused",
  join_etcd: "it waits for other masters, and its wait for the own member ends it",
  keeps_network_pods: "it ends at the first pod that is not ready",
  kubelet_service: "it waits for ten seconds at most",
  node_is_ready: "it is one try of a wait",
  has_rolled_out: "it is one try of a wait",
  run_client: "it is the client of a drill, whose requests are meant to fail",
  watch_node: "it waits for a program to keep running, and gives it 45 seconds for that",
};

Deno.test("no other function waits by itself", () => {
  const loop = /^\s*(?:until|while|for) [^]*?\bsleep |rollout status|\bwait \\?\s*--for/m;
  const found = stepFunctions.filter(({ code }) => loop.test(code)).map(({ name }) => name);
  assert.deepEqual(found.sort(), Object.keys(ownWaits).sort(), "use wait_for");
});

// ---------------------------------------------------------------------------------------------------------

/**
 * A master on which time passes only in `sleep`, and the program `$crashing` exits every ten seconds until the time
 * `$heals`. Everything else runs and answers.
 */
const machine = String.raw`
now=1000 heals=99999 network_name=calico
in_seconds() { echo $((now + $1)); }
exits() { echo $(((now < heals ? now : heals) / 10)); }
sleep() {
  now=$((now + 5))
  if [[ $crashing == kube-[acs]* && $crashing != *:* ]]; then
    mkdir -p "$logs/$crashing"
    printf 'T stderr F %s\n' 'Error: the reason' 'goroutine 1' >"$logs/$crashing/$(exits).log"
    rm -f "$logs/$crashing/$(($(exits) - 1)).log"
  fi
}
host_process() { [ "$1" != "$crashing" ] && echo 1; }
systemctl() { if [ "$1" = show ]; then echo "NRestarts=$([ "$3" = "$crashing" ] && exits || echo 7)"; fi; }
journalctl() { printf '%s\n' 'panic: the reason' 'goroutine 1' 'x.service: Main process exited, code=exited' 'starting'; }
kubectl() {
  case "$*" in
    *' logs '*) echo 'Error: the reason' ;;
    *'get pods'*) if [[ $crashing == *:* || $crashing == network ]]; then echo "space/pod/main $(exits) down"; fi ;;
  esac
}
etcd_client() { true; }
curl() { true; }
is_healed() { [ $now -ge $heals ]; }
logs=/var/log/pods/kube-system_$crashing-$node_name"_1"
rm -rf /var/log/pods
mkdir -p /var/lib/kubelet /etc/kubernetes /etc/etcd
touch /var/lib/kubelet/config.yaml /etc/kubernetes/kubelet.conf`;

/** Prints the exit code of the commands, and for how many seconds they have waited. */
function whileExiting(
  master: ScriptedNode,
  program: string,
  commands: string,
): Promise<ProgramResult> {
  const text =
    `crashing=${program}${machine}\n${commands} && echo 0 $((now - 1000)) || echo $? $((now - 1000))`;
  return master.write("/run/case.sh", text).then(() => master.call("eval", ". /run/case.sh"));
}

function assertEndsEarly({ stdout, stderr }: ProgramResult, name: string): void {
  const [code, seconds] = stdout.trim().split(" ").map(Number);
  assert.equal(code, 69, `${name}: ${stderr}`);
  assert.ok(seconds !== undefined && seconds <= 40, `${name}: ${seconds} s`);
  assert.match(stderr, /keeps exiting, .* Its last error:\n(Error|panic): the reason\n$/, name);
}

Deno.test("each program that a wait needs ends it with its last error, if it keeps exiting", async () => {
  await using master = await ScriptedNode.make();
  const named = waits.flatMap(({ needs }) => needs ?? []).filter((need) =>
    !["none", "$needs"].includes(need)
  );
  // A variable stands for a program of the control plane, or for a part of a selector.
  const needs = new Set(named.map((need) => need.replace(/^\$1$/, "kube-scheduler")));
  assert.ok(needs.size > 8);
  for (const need of [...needs].map((one) => one.replaceAll(/\$\w+/g, "x"))) {
    assertEndsEarly(await whileExiting(master, need, `needs=${need} wait_for 600 it false`), need);
  }
});

Deno.test("a wait ends with the error of the program that is the cause, and ignores others", async () => {
  await using master = await ScriptedNode.make();
  const causes = { containerd: "kubelet", etcd: "kube-scheduler" };
  for (const [cause, need] of Object.entries(causes)) {
    const result = await whileExiting(master, cause, `needs=${need} wait_for 600 it false`);
    assertEndsEarly(result, cause);
    assert.match(result.stderr, new RegExp(`^${cause} keeps exiting`, "m"));
  }
  // An API server that runs needs no kubelet.
  const other = await whileExiting(master, "kubelet", "needs=kube-apiserver wait_for 50 it false");
  assert.equal(other.stdout, "1 50\n");
});

/** A program, and the reason for which it exits in a good run. */
const excuses: readonly (readonly [string, string])[] = [
  [
    "etcd",
    "echo ETCD_INITIAL_CLUSTER_STATE=existing >/etc/etcd/initial-cluster.env; etcd_client() { false; }",
  ],
  ["kubelet", "rm /var/lib/kubelet/config.yaml"],
  ["kubelet", "rm /etc/kubernetes/kubelet.conf"],
  ["kube-apiserver", "etcd_client() { false; }"],
  ["kube-controller-manager", "api_server_is_ready() { false; }"],
  ["network", "curl() { false; }"],
  ["a:b", `kubectl() { echo "a/old/c $(exits) down"; echo a/next/c 0 new; }`],
];

Deno.test("a program may exit as long as it lacks another one", async () => {
  await using master = await ScriptedNode.make();
  for (const [program, lack] of excuses) {
    const wait = `heals=1060; ${lack}; needs=${program} wait_for 600 it is_healed`;
    const { stdout, stderr } = await whileExiting(master, program, wait);
    assert.equal(stdout, "0 60\n", `${program}: ${stderr}`);
  }
});

Deno.test("a program may exit twice without a reason, and any number of times before the wait", async () => {
  await using master = await ScriptedNode.make();
  const wait = "heals=1020; needs=etcd wait_for 60 it false";
  assert.equal((await whileExiting(master, "etcd", wait)).stdout, "1 60\n");
});

Deno.test("a kubelet that delays a program for minutes is restarted, unless it is newer than the last exit", async () => {
  await using master = await ScriptedNode.make();
  const cases = [[900, "true", true], [30, "true", false], [900, "false", false]] as const;
  for (const [kubeletAge, etcdAnswers, restarts] of cases) {
    const { stdout } = await whileExiting(
      master,
      "kube-apiserver",
      `sleep; touch --date=-1min $logs/*/*; ps() { echo ${kubeletAge}; }; etcd_client() { ${etcdAnswers}; }
      kubelet_service() { echo "$1"; }; next_look=0; declare -A seen_exits; count_exits static_pod kube-apiserver 3`,
    );
    assert.equal(stdout.startsWith("restart\n"), restarts, `${kubeletAge} ${etcdAnswers}`);
  }
});

Deno.test("a master whose etcd keeps exiting is told to be reset only if the others have quorum", async () => {
  await using master = await ScriptedNode.make();
  for (const others of [true, false]) {
    const { stdout, stderr } = await whileExiting(
      master,
      "etcd",
      `in_new_shell() { false; }; assert_known_member() { true; }; etcd_client() { ${others}; }
      die() { echo "$*" >&2; }; wait_for_quorum`,
    );
    assert.equal(stdout, "69 30\n", stderr);
    assert.match(stderr, /^panic: the reason$/m);
    assert.equal(
      stderr.includes(`hakube reset --rejoin ${master.spec.node.nodeName},`),
      others,
    );
  }
});

Deno.test("an add-on's pod that keeps exiting ends its wait, unless a Job runs or the pod is another's", async () => {
  await using master = await ScriptedNode.make("addons");
  const waiting = (object: string): string => `waiting delete 1 - / ${object}`;
  const cases = [
    [[waiting("apps/v1 Deployment space web")], "1 40", /keeps exiting, .*\nError: the reason\n/],
    [[waiting("apps/v1 Deployment space other")], "1 60", /^waiting for the add-on a\n+$/],
    [["apps/v1 Deployment space web", "batch/v1 Job space x"].map(waiting), "1 60", /a\n+$/],
  ] as const;
  for (const [objects, result, message] of cases) {
    const { stdout, stderr } = await whileExiting(
      master,
      "network",
      `addon=a addon_seconds=60; explain_waiting() { :; }; kube() { echo "space/web-1/main $(exits) down"; }
      describe_objects() { echo "${objects.join("\n")}"; }; wait_until_ready ''`,
    );
    assert.equal(stdout.trim(), result, stderr);
    assert.match(stderr, message);
  }
});

Deno.test("last_error finds the cause in the formats of etcd and Kubernetes, and hides a password", async () => {
  await using master = await ScriptedNode.make();
  const exited = "etcd.service: Main process exited, code=exited";
  const logs = [
    [['{"level":"fatal","msg":"a","stacktrace":"b"}', "c", exited], '{"level":"fatal","msg":"a"}'],
    [
      ['E0104 run.go:72] "command failed" err="a"', "b"],
      'E0104 run.go:72] "command failed" err="a"',
    ],
    [["panic: earlier", exited, "a", "b", "c", exited, "starting"], "b\nc"],
    [["no postgres://me:word@db/x"], "no postgres://[secret]@db/x"],
  ] as const;
  for (const [lines, error] of logs) {
    await master.write("/run/log", `${lines.join("\n")}\n`);
    assert.equal((await master.call("eval", "last_error </run/log")).stdout, `${error}\n`);
  }
});

Deno.test("wait_for_command returns the exit code of its command, or stops it and is not tried again", async () => {
  await using master = await ScriptedNode.make();
  const own = await master.call("eval", `needs=none wait_for_command it sh -c "echo out; exit 3"`);
  assert.deepEqual([own.code, own.stdout], [3, "out\n"]);
  const { stdout, stderr } = await whileExiting(
    master,
    "kubelet",
    "timeout() { false; }; needs=kubelet retry_for 600 wait_for_command it /bin/sleep 100",
  );
  assert.equal(stdout, "1 30\n", stderr);
  assert.equal((await master.node.shell("pidof sleep")).code, 1);
});
