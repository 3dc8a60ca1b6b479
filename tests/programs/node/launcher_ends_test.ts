// needs: node namespaces
import assert from "node:assert/strict";
import { LauncherProcess } from "../../support/node/launcher_process.ts";
import { makeNodeNamespace, type NodeNamespace } from "../../support/node/node_namespace.ts";

/** Tests what `lib/launcher/main.sh` reports about a run afterwards, also after a full disk or a restart. */

/** The record of the run's end. It is the last part of a launcher's output. */
function endRecord(output: string): Record<string, string> {
  return JSON.parse(output.slice(output.lastIndexOf("\x1e") + 1));
}

async function run(node: NodeNamespace, runId: string, script: string): Promise<string> {
  await using launcher = await LauncherProcess.open(node);
  assert.deepEqual(await launcher.start(runId, script), { hakube: "started" });
  return await launcher.rest();
}

async function lastRun(node: NodeNamespace): Promise<unknown> {
  await using launcher = await LauncherProcess.open(node);
  return launcher.greeting.lastRun;
}

Deno.test("the launcher reports the newest run, and whether it has ended", async () => {
  await using node = await makeNodeNamespace();
  assert.equal(await lastRun(node), null);
  await run(node, "run-2", "echo two");
  assert.deepEqual(await lastRun(node), { runId: "run-2", ended: true });
  await run(node, "run-1", "echo one; exit 3");
  assert.deepEqual(await lastRun(node), { runId: "run-1", ended: true });
});

Deno.test("the launcher reports a run that was interrupted by a restart as not ended", async () => {
  await using node = await makeNodeNamespace();
  await node.shell("mkfifo /run/go");
  await using launcher = await LauncherProcess.open(node);
  await launcher.start("run-1", "printf 'half a li'; read -r _ <>/run/go");
  // "started" comes before the script's first line, and half a line cannot be read as a line.
  await node.shell(
    "timeout 60 sh -c 'until [ -s /var/log/hakube/run-1.log ]; do sleep 0.05; done'",
  );
  await node.restart();
  assert.deepEqual(await lastRun(node), { runId: "run-1", ended: false });
  await using reader = await LauncherProcess.open(node);
  assert.deepEqual(await reader.request("attach run-1 0\n"), { hakube: "attached" });
  assert.equal(await reader.rest(), "half a li");
});

Deno.test("read prints the existing output, and does not wait for the end of the run", async () => {
  await using node = await makeNodeNamespace();
  await node.shell("mkfifo /run/go");
  await using launcher = await LauncherProcess.open(node);
  await launcher.start("run-1", "echo before; read -r _ <>/run/go; echo after");
  assert.equal(await launcher.line(), "before");
  {
    await using reader = await LauncherProcess.open(node);
    assert.deepEqual(await reader.request("read run-1 3\n"), { hakube: "reading" });
    assert.equal(await reader.rest(), "ore\n");
  }
  await node.shell("timeout 60 bash -c 'echo >/run/go'");
  await launcher.rest();
  await using reader = await LauncherProcess.open(node);
  await reader.request("read run-1 0\n");
  const output = await reader.rest();
  assert.match(output, /^before\nafter\n/);
  assert.equal(endRecord(output)["result"], "success");
  await using unknown = await LauncherProcess.open(node);
  assert.equal((await unknown.request("read run-9 0\n")).hakube, "refused");
});

/** Mounts file systems of 64 KiB for logs and the journal. */
const smallDisk = `
  for directory in log lib; do
    mkdir -p /var/$directory/hakube
    mount -t tmpfs -o size=64k disk /var/$directory/hakube
  done`;

Deno.test("a run whose output fills the disk still reports its result and the reason", async () => {
  await using node = await makeNodeNamespace();
  await using launcher = await LauncherProcess.open(node);
  await node.shell(smallDisk);
  await launcher.start("run-1", "set -e; head --bytes=100000 /dev/zero | tr '\\0' x; echo done", {
    secrets: { token: "abcdef\n" },
  });
  const end = endRecord(await launcher.rest());
  assert.deepEqual([end["runId"], end["result"], end["exit"]], ["run-1", "disk-full", "1"]);
  assert.deepEqual(await lastRun(node), { runId: "run-1", ended: true });
  await using again = await LauncherProcess.open(node);
  await again.request("attach run-1 60000\n");
  assert.equal(endRecord(await again.rest())["result"], "disk-full");
  assert.deepEqual(await node.filesWith("abcdef"), []);
  const { stdout } = await node.shell("ls /run/hakube");
  assert.equal(stdout, "bundle\nended.json\nlauncher.lock\nlog-is-full\npid\n");
});

Deno.test("a run that succeeds although the disk is full reports success", async () => {
  await using node = await makeNodeNamespace();
  await using launcher = await LauncherProcess.open(node);
  await node.shell(smallDisk);
  const fill =
    "for d in log lib; do head --bytes=100000 /dev/zero >/var/$d/hakube/fill || true; done";
  await launcher.start("run-1", `echo hello; ${fill} 2>/dev/null`);
  const output = await launcher.rest();
  assert.match(output, /^hello\n/);
  assert.equal(endRecord(output)["result"], "success");
});
