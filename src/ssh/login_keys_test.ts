import assert from "node:assert/strict";
import { dirname } from "node:path";
import { KeyReadingSsh } from "../../tests/support/fakes/key_reading_ssh.ts";
import { loginRoute, usualKeys } from "../../tests/support/samples/login_route.ts";
import { MemoryFiles } from "../../tests/support/fakes/memory_files.ts";
import { noTerminal, typingPrompter } from "../../tests/support/fakes/typing_prompter.ts";
import { ConnectionError } from "../errors.ts";
import type { LoginKey } from "../ports.ts";
import { LoginKeys, type LoginKeysOptions } from "./login_keys.ts";
import type { LoginKeySettings, LoginRoute } from "./login_route.ts";

function route(loginKey: string | undefined, keys: Partial<LoginKeySettings> = {}): LoginRoute {
  return loginRoute({ keys: { ...usualKeys, loginKey, ...keys } });
}

async function setUp(
  agent: readonly string[],
  files: readonly string[],
  options: Partial<LoginKeysOptions> = {},
): Promise<{ keys: LoginKeys; ssh: KeyReadingSsh; warnings: readonly string[] }> {
  const memory = new MemoryFiles();
  for (const path of files) {
    await memory.makeDirectory(dirname(path), 0o700);
    await memory.writeAtomically(path, new Uint8Array(1), 0o600);
  }
  const ssh = new KeyReadingSsh(agent);
  const warnings: string[] = [];
  const keys = new LoginKeys({
    ssh,
    files: memory,
    prompter: noTerminal,
    home: "/home/me",
    warn: (message) => warnings.push(message),
    ...options,
  });
  return { keys, ssh, warnings };
}

const labels = (keys: readonly LoginKey[]): string[] => keys.map(({ label }) => label);

Deno.test("forRoute() returns the agent's keys, then the default keys that exist", async () => {
  const { keys } = await setUp(["agent: a"], ["/home/me/.ssh/id_rsa", "/home/me/.ssh/id_ed25519"]);
  assert.deepEqual(labels(await keys.forRoute(route(undefined), undefined)), [
    "agent: a",
    "/home/me/.ssh/id_ed25519",
    "/home/me/.ssh/id_rsa",
  ]);
});

Deno.test("forRoute() returns a key only once if agent and file have it", async () => {
  const path = "/home/me/.ssh/id_rsa";
  const { keys } = await setUp([path], [path]);
  assert.deepEqual(labels(await keys.forRoute(route(undefined), undefined)), [path]);
});

Deno.test("forRoute() returns only sshLoginKey, after the cluster's own key", async () => {
  const { keys } = await setUp(["agent: a"], ["/home/me/.ssh/id_rsa"]);
  assert.deepEqual(labels(await keys.forRoute(route("/home/me/k/deploy"), undefined)), [
    "/home/me/k/deploy",
  ]);
  assert.deepEqual(labels(await keys.forRoute(route("/abs"), "own")), ["own", "/abs"]);
});

Deno.test("forRoute() returns the keys of IdentityFile before other keys of the agent", async () => {
  const { keys } = await setUp(["agent: a", "/k1"], ["/home/me/.ssh/id_rsa"]);
  const named = { identityFiles: ["/k1", "/bad", "/k2"] };
  assert.deepEqual(labels(await keys.forRoute(route(undefined, named), undefined)), [
    "/k1",
    "/k2",
    "agent: a",
  ]);
  const only = route(undefined, { ...named, identitiesOnly: true });
  assert.deepEqual(labels(await keys.forRoute(only, undefined)), ["/k1", "/k2"]);
});

Deno.test("forRoute() warns once about an unusable key of IdentityFile", async () => {
  const { keys, warnings } = await setUp(["agent: a"], ["/home/me/.ssh/bad"]);
  const identityFiles = ["/home/me/.ssh/bad", "/home/me/.ssh/bad-and-not-there"];
  const named = route(undefined, { identityFiles });
  for (const _ of [1, 2]) {
    assert.deepEqual(labels(await keys.forRoute(named, undefined)), ["agent: a"]);
  }
  assert.deepEqual(warnings, ["/home/me/.ssh/bad is bad, so it is not used"]);
});

Deno.test("forRoute() explains why the keys of IdentityFile cannot be used", async () => {
  const { keys } = await setUp([], ["/home/me/.ssh/id_rsa"]);
  const named = route(undefined, { identityFiles: ["/bad1", "/bad2"] });
  await assert.rejects(keys.forRoute(named, undefined), /worker0: \/bad1 is bad; \/bad2 is bad/);
});

Deno.test("forRoute() uses the agent of IdentityAgent", async () => {
  const { keys, ssh } = await setUp(["agent: a"], ["/home/me/.ssh/id_rsa"]);
  await keys.forRoute(route(undefined, { agentSocket: "/run/agent" }), undefined);
  await keys.forRoute(route(undefined, { agentSocket: "/run/agent" }), undefined);
  const without = route(undefined, { agentSocket: "none" });
  assert.deepEqual(labels(await keys.forRoute(without, undefined)), ["/home/me/.ssh/id_rsa"]);
  assert.deepEqual(ssh.sockets, ["/run/agent"]);
});

Deno.test("forRoute() returns sshLoginKey first for a jump host, then other keys", async () => {
  const { keys } = await setUp(["agent: a"], ["/home/me/.ssh/id_rsa"]);
  const jump = route("/k", { onlyLoginKey: false });
  const all = ["/k", "agent: a", "/home/me/.ssh/id_rsa"];
  assert.deepEqual(labels(await keys.forRoute(jump, undefined)), all);
  const bad = route("/bad", { onlyLoginKey: false });
  assert.deepEqual(labels(await keys.forRoute(bad, undefined)), all.slice(1));
});

Deno.test("forRoute() needs no other key if the node has the cluster's own key", async () => {
  const { keys } = await setUp([], []);
  assert.deepEqual(labels(await keys.forRoute(route(undefined), "own")), ["own"]);
});

Deno.test("forRoute() fails if sshLoginKey cannot be used", async () => {
  const { keys } = await setUp(["agent: a"], []);
  await assert.rejects(keys.forRoute(route("/bad"), undefined), /bad is bad/);
});

Deno.test("forRoute() explains what to do if there is no key", async () => {
  const { keys } = await setUp([], []);
  await assert.rejects(keys.forRoute(route(undefined), undefined), (error) => {
    assert.ok(error instanceof ConnectionError);
    assert.equal(error.failure, "login-key");
    assert.match(error.message, /id_ed25519/);
    assert.match(error.hints.join(), /sshLoginKey.*ssh-add/);
    return true;
  });
});

Deno.test("forRoute() reads each file and asks for its passphrase once for all nodes", async () => {
  const prompter = typingPrompter(["", "", "", ""]);
  const { keys, ssh } = await setUp([], [], { prompter });
  const nodes = ["/encrypted1", "/encrypted2", "/encrypted1"].map((path) => route(path));
  await Promise.all(nodes.map((each) => keys.forRoute(each, undefined)));
  assert.deepEqual(ssh.reads, ["/encrypted1", "/encrypted2"]);
  assert.deepEqual(prompter.questions.toSorted(), [
    "Passphrase for /encrypted1:",
    "Passphrase for /encrypted2:",
    "Wrong passphrase. Passphrase for /encrypted1:",
    "Wrong passphrase. Passphrase for /encrypted2:",
  ]);
});

Deno.test("forRoute() ignores an unusable sshLoginKey if the node has the cluster's own key", async () => {
  const { keys } = await setUp([], []);
  assert.deepEqual(labels(await keys.forRoute(route("/bad"), "own")), ["own"]);
});

Deno.test("forRoute() needs no key if there may be a password, but says why it uses none", async () => {
  const options = { home: "/encrypted", keyOptional: true };
  const { keys, warnings } = await setUp([], ["/encrypted/.ssh/id_rsa"], options);
  assert.deepEqual(await keys.forRoute(route(undefined), undefined), []);
  assert.deepEqual(warnings, ["/encrypted/.ssh/id_rsa is encrypted, so it is not used"]);
});

Deno.test("forRoute() ignores an encrypted default key if there is another key", async () => {
  const files = ["/encrypted/.ssh/id_rsa"];
  const held = await setUp(["agent: a"], files, { home: "/encrypted" });
  assert.deepEqual(labels(await held.keys.forRoute(route(undefined), undefined)), ["agent: a"]);
  const none = await setUp([], files, { home: "/encrypted" });
  await assert.rejects(none.keys.forRoute(route(undefined), undefined), (error) => {
    assert.ok(error instanceof ConnectionError);
    assert.match(error.message, /id_rsa is encrypted/);
    assert.match(error.hints.join(), /ssh-add/);
    return true;
  });
});
