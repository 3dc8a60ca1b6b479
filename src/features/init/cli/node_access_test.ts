import assert from "node:assert/strict";
import { launcherConnection } from "../../../../tests/support/fakes/launcher_connection.ts";
import { resolvedDefinition } from "../../../../tests/support/samples/resolved_definition.ts";
import { allNodes } from "../../../definition/cluster_definition.ts";
import { FixedClock } from "../../../../tests/support/fakes/fixed_clock.ts";
import { MemoryFiles } from "../../../../tests/support/fakes/memory_files.ts";
import { lockAssets } from "../../../assets/assets_lock.ts";
import { OverlayFiles } from "../../../assets/overlay_files.ts";
import { FakeTerminal } from "../../../../tests/support/fakes/fake_terminal.ts";
import { printLoginTests, saveAcceptedKeys, testLogins } from "./node_access.ts";

const clock = new FixedClock();
const path = "assets/known_hosts";

async function write(files: Pick<MemoryFiles, "writeAtomically">, text: string): Promise<void> {
  await files.writeAtomically(path, new TextEncoder().encode(text), 0o644);
}

const read = async (files: MemoryFiles): Promise<string> =>
  new TextDecoder().decode(await files.read(path));

Deno.test("saveAcceptedKeys() keeps keys that another process has added", async () => {
  const files = new MemoryFiles();
  await files.makeDirectory("assets", 0o700);
  await write(files, "a key\n");
  const staged = new OverlayFiles(files);
  await write(staged, "a key\nb key\n");
  await write(files, "a key\nc key\n");
  await saveAcceptedKeys(staged, { files, clock }, "assets");
  assert.equal(await read(files), "a key\nc key\nb key\n");
});

Deno.test("saveAcceptedKeys() waits for the lock of the assets", async () => {
  const files = new MemoryFiles();
  await files.makeDirectory("assets", 0o700);
  const staged = new OverlayFiles(files);
  await write(staged, "b key\n");
  const lock = await lockAssets(files, "assets");
  const kept = saveAcceptedKeys(staged, { files, clock }, "assets");
  assert.equal(await files.read(path), undefined);
  await lock[Symbol.asyncDispose]();
  await kept;
  assert.equal(await read(files), "b key\n");
});

Deno.test("saveAcceptedKeys() creates no directory without accepted keys", async () => {
  const files = new MemoryFiles();
  await saveAcceptedKeys(new OverlayFiles(files), { files, clock }, "assets");
  assert.equal(await files.stat("assets"), undefined);
});

Deno.test("testLogins() finds the hostname and the package manager", async () => {
  const outputs = [
    "web1.example.com\n/usr/bin/dnf\n",
    "web2\n/usr/bin/apt-get\n/usr/bin/dnf\n",
    "",
  ];
  const connect = () =>
    Promise.resolve(launcherConnection({ stdout: [outputs.shift() ?? ""] }).connection);
  const tests = await testLogins({ connect }, allNodes(resolvedDefinition()).slice(0, 3));
  assert.deepEqual(tests.map(({ hostname, packageManager }) => [hostname, packageManager]), [
    ["web1", "dnf"],
    ["web2", "apt"],
    [undefined, undefined],
  ]);
});

Deno.test("testLogins() tells a missing sudo from one that asks for a password", async () => {
  const nodes = allNodes(resolvedDefinition()).slice(0, 3);
  const codes = [0, 1, 127];
  const connect = () => {
    const { connection } = launcherConnection({ stdout: [] });
    const exit = Promise.resolve({ code: codes.shift(), signal: undefined });
    const run = async (command: string) => ({ ...await connection.run(command), exit });
    return Promise.resolve({ ...connection, run });
  };
  const tests = await testLogins({ connect }, nodes);
  assert.deepEqual(tests.map(({ sudoProblem }) => sudoProblem), [
    undefined,
    "sudo needs a password",
    "sudo is not installed",
  ]);
});

Deno.test("printLoginTests() does not call a node without sudo ok, and says what to do", () => {
  const terminal = new FakeTerminal();
  printLoginTests([
    { nodeName: "m0", user: "ann", sudoProblem: "sudo needs a password" },
    { nodeName: "m1", user: "ann", sudoProblem: "sudo is not installed" },
  ], terminal);
  assert.match(terminal.stderr, /^ {2}m0 {2}ok {2}logged in as ann; sudo needs a password$/m);
  assert.match(terminal.stderr, /^ {2}m1 {2}warning {2}.*not installed\n {4}hint: .*install sudo/m);
});
