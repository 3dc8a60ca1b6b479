import assert from "node:assert/strict";
import { parse } from "yaml";
import { documentsIn } from "../../support/json_documents.ts";
import type { ProgramResult } from "../../support/run_program.ts";
import { Administrator, etcdctl, expectSuccess } from "./administrator.ts";
import { assertCisBenchmark } from "./cis_benchmark.ts";
import {
  externalLoadBalancer,
  inNetwork,
  lab,
  labManifest,
  machines,
  masters,
  onMachine,
  run,
  startLoadBalancer,
  stopLoadBalancer,
} from "./lab.ts";
import { secretPieces, watchProcesses } from "../../support/secret_search.ts";
import { assertSecretsInPlace } from "./secrets_in_place.ts";
import { Timeline } from "./timeline.ts";
import { until } from "../../support/until.ts";

/** Installs three masters and two workers behind an external load balancer, then loses and replaces a master. */

const timeline = new Timeline();
const admin = await timeline.stage("machines", () => Administrator.withFreshMachines());
await admin.redefine(externalLoadBalancer);
const { directory } = admin;
const kubectl = (...args: string[]): Promise<ProgramResult> => admin.kubectl(...args);
/** A file with the secrets to search for, one per line. */
const patterns = `${directory}/patterns`;

/** Reads a file in the administrator's directory. */
const read = (name: string): Promise<string> => Deno.readTextFile(`${directory}/${name}`);

Deno.test("hakube installs a cluster that survives the loss of a master", async (t) => {
  try {
    await timeline.steps(t, [
      ["render", async () => void await admin.succeed("render")],
      ["install", install],
      ["kubeconfig and kubectl through the load balancer", checkNodesAndPods],
      ["a deployment can be reached through its service", checkWorkload],
      ["etcd is healthy, and Secrets in it are encrypted", checkEtcd],
      ["a new snapshot passes the restore test, and needs no update", checkSnapshot],
      ["weak ciphers are refused, and tokens of pods expire after an hour", checkHardening],
      ["the CIS benchmark finds only what SECURITY.md lists", () => assertCisBenchmark("m0", "w0")],
      ["secrets are only where they belong", () => assertSecretsInPlace(directory)],
      ["a second install changes nothing", installAgain],
      ["install on masters works without the load balancer", installWithoutLoadBalancer],
      ["hakube refuses commands that could harm the cluster", checkRefusals],
      ["the cluster survives the loss of the first master", loseFirstMaster],
      ["the first master can return", returnFirstMaster],
      ["install replaces the first master after it lost its disk", replaceFirstMaster],
    ]);
  } finally {
    await admin[Symbol.asyncDispose]();
  }
});

async function install(): Promise<void> {
  const pieces = await secretPieces(`${directory}/assets`);
  await Deno.writeTextFile(patterns, pieces.join("\n"));
  const refused = await admin.hakube("install");
  assert.equal(refused.code, 5, "unknown host keys are refused");
  assert.match(refused.stderr, /--accept-new-host-keys/);
  const stop = watchProcesses(patterns);
  await admin.succeed("install", "--accept-new-host-keys");
  const { found, scans } = await stop();
  assert.ok(scans > 50, `processes were scanned only ${scans} times`);
  assert.equal(found, "", "a secret was on a command line or in an environment");
}

async function checkNodesAndPods(): Promise<void> {
  await admin.succeed("kubeconfig", "--output", "kubeconfig");
  assert.equal(((await Deno.stat(`${directory}/kubeconfig`)).mode ?? 0) & 0o777, 0o600);
  await admin.fail(2, "kubeconfig", "--output", "kubeconfig");
  assert.equal(await admin.findNodeProblem(), undefined);
  await until(120, "all system pods Running", () => admin.findPodProblem());
  const dns = await expectSuccess(kubectl(
    ...["get", "pods", "--namespace=kube-system", "--selector=k8s-app=kube-dns"],
    '--output=jsonpath={range .items[*]}{.spec.nodeName}{"\\n"}{end}',
  ));
  assert.equal(new Set(dns.trim().split("\n")).size, 2, `CoreDNS runs on ${dns}`);
  assert.match(await expectSuccess(kubectl("get", "node", "w0", "--show-labels")), /disk=ssd/);
  const remote = await admin.hakube("ssh", "m1", "--", "sudo", "kubectl", "get", "nodes");
  assert.match(await expectSuccess(Promise.resolve(remote)), /w1 /);
  await admin.fail(7, "ssh", "w0", "--", "exit", "7");
}

async function checkWorkload(): Promise<void> {
  await admin.apply(await labManifest(new URL("workload.yaml", import.meta.url)));
  await until(120, "the client to reach the service", findClientProblem);
  const nodes = await expectSuccess(kubectl(
    ...["get", "pods", "--selector=app=web"],
    '--output=jsonpath={range .items[*]}{.spec.nodeName}{"\\n"}{end}',
  ));
  assert.ok(nodes.trim().split("\n").every((node) => node.startsWith("w")), nodes);
}

async function findClientProblem(): Promise<string | undefined> {
  const { stdout, stderr } = await kubectl("logs", "client", "--tail=1");
  return stdout.startsWith("ok ") ? undefined : `${stdout}${stderr}`;
}

async function checkEtcd(): Promise<void> {
  const health = await etcdctl("m0", "endpoint", "health", "--cluster");
  assert.equal(health.code, 0, health.stderr);
  assert.equal((health.stdout + health.stderr).match(/is healthy/g)?.length, 3, health.stdout);
  const secret = await etcdctl("m0", "get", "/registry/secrets/default/hidden");
  assert.match(secret.stdout, /k8s:enc:secretbox:v1:key1/);
  assert.doesNotMatch(secret.stdout, /this-must-not-be-readable/);
}

/** The settings for the CIS benchmark have an effect in each program. */
async function checkHardening(): Promise<void> {
  const weak = "ECDHE-ECDSA-AES128-SHA";
  const strong = "ECDHE-ECDSA-AES128-GCM-SHA256";
  for (const address of ["m0:2379", "m0:2380", "m0:6443", "m0:10250", "w0:10250"]) {
    const [name = "", port] = address.split(":");
    const connect = ["openssl", "s_client", "-tls1_2", "-connect", `${machines[name]}:${port}`];
    const accepted = await Promise.all([weak, strong].map(async (cipher) => {
      const { stdout } = await inNetwork([...connect, "-cipher", cipher], { stdin: "" });
      return /Cipher is (\S+)/.exec(stdout)?.[1];
    }));
    assert.deepEqual(accepted, ["(NONE)", strong], address);
  }
  const file = "/var/run/secrets/kubernetes.io/serviceaccount/token";
  const token = await expectSuccess(kubectl("exec", "client", "--", "cat", file));
  const claims = Uint8Array.fromBase64(token.split(".")[1] ?? "", { alphabet: "base64url" });
  const { iat, exp } = JSON.parse(new TextDecoder().decode(claims));
  assert.equal(exp - iat, 3607, "the lifetime of a pod's token in seconds");
}

async function installAgain(): Promise<void> {
  const before = await runsOnNodes();
  const again = await admin.succeed("install", "--json");
  const events = documentsIn(again.stdout);
  const steps = events.filter(({ event }) => event === "step-ended");
  assert.ok(steps.length > 45, `${steps.length} steps`);
  assert.deepEqual(steps.filter(({ result }) => result !== "ok"), []);
  assert.notEqual(await runsOnNodes(), before, "the scripts ran again");
}

/** hakube must not assume that masters have not joined when the load balancer is down. */
async function installWithoutLoadBalancer(): Promise<void> {
  await stopLoadBalancer();
  const { code, stdout, stderr } = await admin.hakube("install", ...masters, "--json");
  await startLoadBalancer();
  assert.equal(code, 0, stderr);
  assert.equal(stdout.match(/"result":"(changed|failed)"/g), null, stdout);
  assert.equal(await admin.findNodeProblem(), undefined);
}

async function runsOnNodes(): Promise<string> {
  return await expectSuccess(onMachine("m0", "ls", "/var/log/hakube"));
}

async function checkRefusals(): Promise<void> {
  const before = await runsOnNodes();
  const expectRefusal = async (code: number, message: RegExp, ...args: string[]): Promise<void> => {
    const result = await admin.hakube(...args);
    assert.equal(result.code, code, `${args.join(" ")}: ${result.stderr}`);
    assert.match(result.stderr, message);
  };
  await expectRefusal(4, /--destroy-cluster/, "render", "--overwrite-secrets");
  await checkEditedScript(expectRefusal);
  await checkNewerDefinition(expectRefusal);
  await checkOtherAssets(expectRefusal);
  await checkOtherVersion(expectRefusal);
  assert.equal(await runsOnNodes(), before, "no script ran");
}

type ExpectRefusal = (code: number, message: RegExp, ...args: string[]) => Promise<void>;

async function checkEditedScript(expectRefusal: ExpectRefusal): Promise<void> {
  const script = await read("assets/scripts/m1.sh");
  await Deno.writeTextFile(`${directory}/assets/scripts/m1.sh`, `${script}# edited\n`);
  await expectRefusal(4, /--allow-edited/, "install");
  await Deno.writeTextFile(`${directory}/assets/scripts/m1.sh`, script);
}

async function checkNewerDefinition(expectRefusal: ExpectRefusal): Promise<void> {
  const definition = parse(await read("cluster.yaml"));
  definition.workers[1].labels = { disk: "hdd" };
  await Deno.writeTextFile(`${directory}/newer.json`, JSON.stringify(definition));
  await expectRefusal(4, /render/, "install", "newer.json");
}

async function checkOtherAssets(expectRefusal: ExpectRefusal): Promise<void> {
  await admin.succeed("render", "--assets-dir", "other");
  await Deno.copyFile(`${directory}/assets/known_hosts`, `${directory}/other/known_hosts`);
  await expectRefusal(4, /another cluster/, "install", "--assets-dir", "other");
}

async function checkOtherVersion(expectRefusal: ExpectRefusal): Promise<void> {
  const definition = parse(await read("cluster.yaml"));
  const installed: string = JSON.parse(await lab("versions")).kubernetesVersion;
  const other = `${installed}0`;
  definition.kubernetesVersion = other;
  await Deno.writeTextFile(`${directory}/version.json`, JSON.stringify(definition));
  await expectSuccess(run("cp", ["-a", `${directory}/assets`, `${directory}/version`]));
  await admin.succeed("render", "version.json", "--assets-dir", "version");
  const args = ["install", "version.json", "--assets-dir", "version"];
  const message = new RegExp(`${installed} is installed, the definition has ${other}`);
  await expectRefusal(7, message, ...args);
}

async function loseFirstMaster(): Promise<void> {
  await lab("kill", "m0");
  const killed = Date.now() / 1000;
  const write = (): Promise<ProgramResult> =>
    kubectl("create", "configmap", `after-${crypto.randomUUID()}`, "--request-timeout=2s");
  const seconds = await until(60, "a write through the API", async () => {
    const { code, stderr } = await write();
    return code === 0 ? undefined : stderr;
  });
  timeline.note("  m0 lost: API writes again after", seconds);
  assert.ok(seconds <= 15, `the API was unavailable for ${seconds} s`);
  await until(60, "new lines in the client's log", async () => {
    const { stdout } = await kubectl("logs", "client", "--tail=1");
    return Number(stdout.split(" ")[1]) > killed + 20 ? undefined : stdout;
  });
  const log = await expectSuccess(kubectl("logs", "client", "--tail=120"));
  const lastFailure = Math.max(killed, ...lookups(log, "failed"));
  timeline.note("  m0 lost: last failed lookup after", lastFailure - killed);
  assert.ok(lastFailure - killed <= 15, `lookups failed for ${lastFailure - killed} s`);
  const answered = lookups(log, "ok").filter((time) => time > killed);
  assert.ok(answered.length > 5, `${answered.length} lookups were answered`);
  for (let i = 0; i < 5; i++) await expectSuccess(write());
}

/** The times of the client's lookups with this result, in seconds since 1970. */
function lookups(log: string, result: "ok" | "failed"): number[] {
  return log.split("\n")
    .filter((line) => line.startsWith(`${result} `))
    .map((line) => Number(line.split(" ")[1]));
}

async function returnFirstMaster(): Promise<void> {
  await lab("start", "m0");
  await until(180, "m0's etcd, API server and node", async () => {
    const health = await etcdctl("m0", "endpoint", "health", "--cluster");
    if (health.code !== 0) return health.stderr;
    const ready = await kubectl("get", "--raw=/readyz", `--server=https://${machines["m0"]}:6443`);
    if (ready.code !== 0) return ready.stderr;
    return await admin.findNodeProblem();
  });
  await until(120, "all system pods Running", () => admin.findPodProblem());
  await admin.succeed("install");
}

async function replaceFirstMaster(): Promise<void> {
  const before = await etcdMemberId("m0");
  await lab("wipe", "m0");
  const refused = await admin.hakube("install");
  assert.equal(refused.code, 5, "a changed host key is refused");
  assert.match(refused.stderr, /known-hosts forget/);
  await admin.succeed("known-hosts", "forget", "m0");
  await admin.succeed("install", "--accept-new-host-keys");
  assert.equal(await admin.findNodeProblem(), undefined);
  const members = await expectSuccess(etcdctl("m1", "member", "list"));
  assert.equal(members.match(/, started, .*, false$/gm)?.length, 3, members);
  assert.notEqual(await etcdMemberId("m0"), before, "the lost member is gone");
}

async function checkSnapshot(): Promise<void> {
  await admin.succeed("etcd", "snapshot", "new.db");
  const report = (await admin.succeed("etcd", "verify", "new.db")).stdout;
  assert.match(report, /^ +5 nodes$.*was decrypted with key1\.\nThis snapshot can be/ms);
}

/** The ID of a master's etcd member. */
async function etcdMemberId(name: string): Promise<string> {
  const members = await expectSuccess(etcdctl("m1", "member", "list"));
  return members.split("\n").find((line) => line.includes(`, ${name}, `))?.split(",")[0] ?? "";
}
