import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { Evidence } from "../cluster/evidence.ts";
import { cache, labProgram } from "../cluster/lab.ts";
import { hostState, leftBehind } from "../infra/nspawn/host_state.ts";
import { outputOf, type ProgramResult, runProgram } from "../../support/run_program.ts";

/**
 * Runs the README's demo like a new user: as root on Linux, without a terminal, on a host with swap. Packages come only from the
 * local mirror, which is built if it does not exist.
 */

const root = fileURLToPath(new URL("../../../", import.meta.url));
/** The demo's files. The machines' name appears in the names and paths of everything they create. */
const directory = `${root}demo`;
const name = "demotest";
const env = { CI: "", HAKUBE_DEMO_NAME: name, HAKUBE_DEMO_NET: "10.90.0" };

/** `.ci/run` tests the versions that users get by default, and `.ci/nightly` passes `--prebuilt`. */
const [source = "--from-source"] = Deno.args;

/** Matches changes made by the demo, on a host that is also used by others. */
const demoChanges = new RegExp(
  `${name}|10\\.90\\.0|hkbr|vb-|^(mounts|interfaces|settings|packetFilter):|` +
    "\\+ .*(nspawn|kube|etcd|haproxy|docker-registry)",
);

async function task(words: readonly string[], more = {}): Promise<ProgramResult> {
  const run = ["task", "--quiet", "--config", `${root}deno.json`, ...words];
  return await runProgram([Deno.execPath(), ...run], { env: { ...env, ...more } });
}

/** Runs the demo, and saves the logs if it fails, because `demo:down` deletes them. @returns its output */
async function runDemo(...options: readonly string[]): Promise<string> {
  const { code, stderr } = await task(["demo", ...options]);
  if (code === 0) return stderr;
  const machines = { HAKUBE_LAB_NAME: name, HAKUBE_LAB_NET: env.HAKUBE_DEMO_NET };
  const evidence = new Evidence(cache, labProgram, machines);
  await evidence.saveMachines([]);
  if (existsSync(directory)) await evidence.saveAdministrator(directory);
  assert.fail(`${stderr}${evidence.keep(`demo: ${stderr}`)}`);
}

async function kubectl(...args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await runProgram([`${directory}/kubectl`, ...args]);
  assert.equal(code, 0, stderr);
  return stdout;
}

/** The names and creation times of all Ready nodes. */
async function readyNodes(): Promise<string[]> {
  const columns = "custom-columns=NAME:.metadata.name,CREATED:.metadata.creationTimestamp," +
    'READY:.status.conditions[?(@.type=="Ready")].status';
  const lines = (await kubectl("get", "nodes", "--no-headers", "--output", columns)).trim();
  return lines.split("\n").filter((line) => line.endsWith("True"));
}

const swapAreas = () => outputOf(["swapon", "--show=NAME", "--noheadings"]);

/** Nearly every laptop has swap, and containers see it. */
async function turnOnSwap(): Promise<AsyncDisposable> {
  const file = `${cache}/swap`;
  const start =
    `swapoff "$1" 2>/dev/null; set -e; umask 077; head --bytes=8M /dev/zero >"$1"; mkswap "$1"; swapon "$1"`;
  await outputOf(["bash", "-c", start, "-", file]);
  return {
    [Symbol.asyncDispose]: async () =>
      void await outputOf(["sh", "-c", 'swapoff "$1" && rm "$1"', "-", file]),
  };
}

Deno.test("the first command prints no downloads, even without a cache", async () => {
  const empty = await Deno.makeTempDir();
  try {
    const { stdout, stderr } = await task(["demo", "--help"], { DENO_DIR: empty });
    assert.match(`${stderr}${stdout}`, /^Creates a test cluster/);
  } finally {
    await Deno.remove(empty, { recursive: true });
  }
});

Deno.test("deno task demo creates a cluster, and demo:down removes it completely", async (t) => {
  assert.ok(!existsSync(directory), "a demo exists: run deno task demo:down");
  // Build first, because the comparison must not include the build's files.
  const built =
    await (source === "--prebuilt"
      ? runProgram([labProgram, "build", "--demo"], { env: { HAKUBE_LAB_PREBUILT: "yes" } })
      : runProgram([labProgram, "build"]));
  assert.equal(built.code, 0, built.stderr);
  await using _swap = await turnOnSwap();
  const swap = await swapAreas();
  const before = await hostState();
  let nodes: string[] = [];
  try {
    await t.step("the demo has five Ready nodes, and suggests commands to try", async () => {
      const stderr = await runDemo(source);
      assert.match(stderr, /5 of 5 nodes ok/);
      assert.match(stderr, /cd demo\n/);
      nodes = await readyNodes();
      assert.equal(nodes.length, 5, `${nodes}`);
      assert.equal(await swapAreas(), swap);
    });
    await t.step("each node has its own load balancer, as users get it", async () => {
      const stored = await kubectl(
        "get",
        "configmap/kubeadm-config",
        "-n",
        "kube-system",
        "-o=yaml",
      );
      assert.match(stored, /controlPlaneEndpoint: 127\.0\.0\.1:7443/);
      assert.ok(existsSync(`${directory}/cluster.yaml`));
    });
    await t.step("only root can read its files", async () => {
      assert.equal(((await Deno.stat(directory)).mode ?? 0) & 0o777, 0o700);
      assert.equal(((await Deno.stat(`${directory}/kubeconfig`)).mode ?? 0) & 0o777, 0o600);
    });
    await t.step("the suggested commands work", async () => {
      const logs = await runProgram([`${directory}/hakube`, "logs", "w0"]);
      assert.equal(logs.code, 0, logs.stderr);
      const shell = ["ssh", "w0", "--", "hostname"];
      assert.equal((await runProgram([`${directory}/hakube`, ...shell])).stdout.trim(), "w0");
      assert.match(await kubectl("get", "pods", "--all-namespaces"), /kube-apiserver-m0/);
    });
    await t.step("a second run changes nothing", async () => {
      assert.match(await runDemo(), /5 of 5 nodes ok, nothing changed/);
      assert.deepEqual(await readyNodes(), nodes);
    });
  } finally {
    await t.step("demo:down removes everything", async () => {
      const { code, stderr } = await task(["demo:down"]);
      assert.equal(code, 0, stderr);
      assert.ok(!existsSync(directory));
      assert.deepEqual(leftBehind(before, await hostState(), demoChanges), []);
    });
  }
});
