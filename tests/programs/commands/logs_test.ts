// needs: node namespaces, sshd, ssh, script
import assert from "node:assert/strict";
import { documentIn, documentsIn } from "../../support/json_documents.ts";
import type { ProgramResult } from "../../support/run_program.ts";
import { InstallSite, type SiteNode } from "../../support/ssh/install_site.ts";
import { sshTest } from "../../support/ssh/sshd.ts";
import type { TerminalProcess } from "../../support/terminal_process.ts";

/** Tests `hakube logs`, which shows the last run as stored on the node. */

async function install(site: InstallSite): Promise<ProgramResult> {
  return await site.hakube("install", "--yes", "--accept-new-host-keys", "cluster.json");
}

/** Sets additional bash commands for a node's second step. */
async function setBehavior(site: InstallSite, name: string, script: string): Promise<void> {
  await Deno.writeTextFile(`${site.node(name).directory}/run/behavior`, `${script}\n`);
}

function nodeOf(site: InstallSite, name: string): SiteNode {
  const node = site.nodes.find((node) => node.name === name);
  assert.ok(node);
  return node;
}

/** Starts `hakube logs --follow` at a terminal for w0, whose run waits in its second step. */
async function follow(site: InstallSite): Promise<TerminalProcess> {
  await site.node("w0").shell("mkfifo /run/go");
  await setBehavior(
    site,
    "w0",
    "echo waiting; read -r _ <>/run/go; echo resumed; [ ! -e /run/fail ]",
  );
  const words = ["install", "--yes", "--accept-new-host-keys", "--verbose", "cluster.json"];
  await using installer = site.atTerminal(words);
  await installer.until("  waiting\n");
  await installer.signal("SIGTERM");
  assert.equal((await installer.end()).code, 8);
  const viewer = site.atTerminal(["logs", "--follow", "cluster.json", "w0"]);
  await viewer.until("==> [2/2] second\nwaiting\n");
  return viewer;
}

sshTest("logs shows the same text as install's own log", async () => {
  await using site = await InstallSite.make({ masters: 1, workers: 1 });
  assert.equal((await install(site)).code, 0);
  const { code, stdout, stderr } = await site.hakube("logs", "cluster.json", "w0");
  assert.deepEqual([code, stdout], [0, await Deno.readTextFile(`${site.directory}/logs/w0.log`)]);
  assert.match(stdout, /^=== 2 steps\n==> \[1\/2\] first\nw0 out 1\n/);
  assert.match(stdout, /\n=== finished: success\n$/);
  assert.doesNotMatch(stderr, /error/);
});

sshTest("logs --json prints one document per event, with the node's time", async () => {
  await using site = await InstallSite.make({ masters: 1, workers: 1 });
  await setBehavior(site, "w0", "exit 3");
  assert.equal((await install(site)).code, 6);
  const { code, stdout } = await site.hakube("logs", "--json", "cluster.json", "w0");
  assert.equal(code, 0, "the log was read");
  documentsIn(stdout);
  const documents = stdout.trimEnd().split("\n").map((line) => JSON.parse(line));
  for (const { apiVersion, kind, runId, node, time } of documents) {
    assert.deepEqual([apiVersion, kind, node], ["hakube/v1", "LogEvent", "w0"]);
    assert.match(runId, /-node$/);
    assert.ok(Math.abs(Date.parse(time) - Date.now()) < 600_000, time);
  }
  const events = documents.map(({ event }) => event).filter((event) => event !== "output");
  const steps = ["step-started", "step-ended", "step-started", "step-ended"];
  assert.deepEqual(events, ["run-started", ...steps, "run-ended"]);
  const { result, exitCode } = documents.at(-2);
  assert.deepEqual([result, exitCode], ["failed", 3]);
  await site.fail(6, "logs", "--follow", "cluster.json", "w0");
});

sshTest("logs hides the secrets in the assets, and works without assets", async () => {
  await using site = await InstallSite.make({ masters: 3, workers: 0 });
  await setBehavior(site, "m1", "cat /run/hakube/bundle/secrets/etc/kubernetes/pki/sa.key");
  assert.equal((await install(site)).code, 0);
  const key = await Deno.readTextFile(`${site.directory}/assets/pki/kubernetes/sa.key`);
  const { stdout } = await site.hakube("logs", "cluster.json", "m1");
  assert.ok(stdout.includes("[secret]"), stdout);
  assert.ok(!stdout.includes(key.split("\n")[1] ?? ""), stdout);
  // The host keys are also known without the assets.
  await Deno.mkdir(`${site.directory}/.ssh`, { recursive: true });
  await Deno.rename(`${site.directory}/assets/known_hosts`, `${site.directory}/.ssh/known_hosts`);
  const bare = await site.succeed("logs", "--assets-dir", "nowhere", "cluster.json", "m1");
  assert.match(bare.stdout, /\n=== finished: success\n$/);
});

sshTest("logs reports that nothing has run on the node yet", async () => {
  await using site = await InstallSite.make({ masters: 1, workers: 1 });
  const words = ["--accept-new-host-keys", "cluster.json", "w0"];
  const { code, stdout, stderr } = await site.hakube("logs", ...words);
  assert.deepEqual([code, stdout], [7, ""]);
  assert.match(
    stderr,
    /error: "w0" has no runs yet\n {2}hint: to install it: hakube install cluster.json w0\n/,
  );
});

sshTest("logs --follow shows a run to its end, and exits with its exit code", async () => {
  for (const [fails, expected] of [[false, 0], [true, 6]] as const) {
    await using site = await InstallSite.make({ masters: 1, workers: 1 });
    await using viewer = await follow(site);
    if (fails) await site.node("w0").shell("touch /run/fail");
    await site.resume("w0");
    const { code, output } = await viewer.end();
    assert.match(output, /^resumed\n/);
    assert.equal(code, expected, output);
  }
});

sshTest("Ctrl-C stops logs --follow, but not the run", async () => {
  await using site = await InstallSite.make({ masters: 1, workers: 1 });
  await using viewer = await follow(site);
  await viewer.type("\x03");
  assert.equal((await viewer.end()).code, 130);
  const { stdout } = await site.hakube("logs", "cluster.json", "w0");
  assert.match(stdout, /waiting\n$/);
  await site.resume("w0");
  await site.succeed("logs", "--follow", "cluster.json", "w0");
});

sshTest("logs --timeline draws the steps of all nodes and of the cluster phase", async () => {
  await using site = await InstallSite.make({ masters: 1, workers: 2 });
  await setBehavior(site, "w1", "exit 3");
  assert.equal((await install(site)).code, 6);
  await setBehavior(site, "w1", "true");
  assert.equal((await install(site)).code, 0);
  const { stdout } = await site.succeed("logs", "--timeline", "cluster.json");
  const labels = stdout.split("\n").map((line) => line.slice(0, 13).trim());
  const node = (name: string) => [name, "first", "second"];
  assert.deepEqual(labels.slice(3, 15), [
    ...node("m0"),
    ...["m0 (cluster)", "labels"],
    ...node("w0"),
    ...node("w1"),
    "",
  ]);
  assert.match(stdout, /^w1 .*─.* ok\n {2}first .* ok\n {2}second .*█.* changed\n/m);
});

sshTest("logs --timeline --json has the start and end of every step, in local time", async () => {
  await using site = await InstallSite.make({ masters: 1, workers: 1 });
  await setBehavior(site, "w0", "exit 3");
  const before = Date.now();
  assert.equal((await install(site)).code, 6);
  const after = Date.now();
  const { stdout } = await site.succeed("logs", "--timeline", "--json", "cluster.json", "w0");
  assert.equal(documentIn(stdout).kind, "Timeline");
  const { apiVersion, kind, runs, skipped } = JSON.parse(stdout);
  assert.deepEqual([apiVersion, kind, skipped], ["hakube/v1", "Timeline", []]);
  assert.equal(runs.length, 1);
  const [{ node, runId, result, begin, end, steps }] = runs;
  assert.deepEqual([node, result], ["w0", "failed"]);
  assert.match(runId, /-node$/);
  const named = steps.map(({ name, result }: Record<string, string>) => [name, result]);
  assert.deepEqual(named, [["first", "changed"], ["second", "failed"]]);
  // The launcher reports the end of the run in whole seconds, and its greeting takes a moment to arrive.
  const times = [begin, ...steps.flatMap(({ begin, end }: Record<string, string>) => [begin, end])];
  const sorted = times.map((time: string) => Date.parse(time));
  assert.deepEqual(sorted, sorted.toSorted((one, other) => one - other));
  assert.ok(Date.parse(begin) > before - 2000 && Date.parse(end) < after + 2000, stdout);
});

sshTest("logs --timeline lists nodes without a log, and draws the others", async () => {
  await using site = await InstallSite.make({ masters: 1, workers: 2 });
  const words = ["install", "--yes", "--accept-new-host-keys", "cluster.json", "m0", "w0"];
  await site.succeed(...words);
  const timeline = ["logs", "--timeline", "--accept-new-host-keys", "cluster.json"];
  const { stdout, stderr } = await site.fail(7, ...timeline);
  assert.match(stderr, /^warning: w1: no runs yet$/m);
  assert.match(stdout, /^w0 .*─/m);
  await Deno.writeTextFile(`${site.directory}/enter/${nodeOf(site, "w0").address}`, "exit 1\n");
  const unreachable = await site.fail(5, ...timeline, "--json");
  const document = JSON.parse(unreachable.stdout);
  const names = document.skipped.map(({ node }: { node: string }) => node);
  assert.deepEqual(names.toSorted(), ["w0", "w1"]);
});

sshTest("logs accepts only one node, unless --timeline is given", async () => {
  await using site = await InstallSite.make({ masters: 1, workers: 1 });
  for (const names of [[], ["m0", "w0"]]) {
    const { stderr } = await site.fail(2, "logs", "cluster.json", ...names);
    assert.match(stderr, /error: logs needs the name of exactly one node\n {2}hint: .*--timeline/);
  }
  await site.fail(2, "logs", "--timeline", "--follow", "cluster.json", "w0");
});
