import assert, { equal } from "node:assert/strict";
import { Buffer } from "node:buffer";
import { createHmac } from "node:crypto";
import { FixedClock } from "../../tests/support/fakes/fixed_clock.ts";
import { MemoryFiles } from "../../tests/support/fakes/memory_files.ts";
import { lockAssets } from "../assets/assets_lock.ts";
import {
  forgetHostKeys,
  formatKnownHost,
  KnownHosts,
  knownHostsName,
  parseHostKey,
} from "./known_hosts.ts";

/** A key blob that known_hosts accepts. */
function blob(type: string, content: string): string {
  const length = Buffer.alloc(4);
  length.writeUInt32BE(type.length);
  return Buffer.concat([length, Buffer.from(type), Buffer.from(content)]).toString("base64");
}

const ed = blob("ssh-ed25519", "one");
const rsa = blob("ssh-rsa", "two");

function found(text: string, host: string, port = 22): string[] {
  return new KnownHosts(text).find(knownHostsName({ host, port })).keys.map((
    { base64, line, revoked },
  ) => `${line}${revoked ? "!" : ""}:${base64}`);
}

Deno.test("KnownHosts.find() finds plain names, lists and ports", () => {
  const text = [
    "# comment",
    "",
    `node0 ssh-ed25519 ${ed} comment with spaces`,
    `node1,10.0.0.1\tssh-rsa   ${rsa}`,
    `[node0]:2222 ssh-rsa ${rsa}`,
  ].join("\r\n");
  assert.deepEqual(found(text, "node0"), [`3:${ed}`]);
  assert.deepEqual(found(text, "NODE0"), [`3:${ed}`]);
  assert.deepEqual(found(text, "10.0.0.1"), [`4:${rsa}`]);
  assert.deepEqual(found(text, "node0", 2222), [`5:${rsa}`]);
  assert.deepEqual(found(text, "node1", 2222), []);
  assert.deepEqual(found(text, "node"), []);
});

Deno.test("KnownHosts.find() supports wildcards and negation", () => {
  const text = `*.example.com,!bad.example.com,10.0.0.? ssh-ed25519 ${ed}\n`;
  assert.deepEqual(found(text, "a.example.com"), [`1:${ed}`]);
  assert.deepEqual(found(text, "bad.example.com"), []);
  assert.deepEqual(found(text, "10.0.0.7"), [`1:${ed}`]);
  assert.deepEqual(found(text, "10.0.0.77"), []);
  assert.deepEqual(found(text, "axexample.com"), []);
});

Deno.test("KnownHosts.find() supports hashed names, with and without port", () => {
  const hashed = (name: string): string => {
    const salt = Buffer.from("01234567890123456789");
    const hash = createHmac("sha1", salt).update(name).digest("base64");
    return `|1|${salt.toString("base64")}|${hash}`;
  };
  const text = `${hashed("node0")} ssh-ed25519 ${ed}\n${hashed("[node0]:22022")} ssh-rsa ${rsa}\n`;
  assert.deepEqual(found(text, "node0"), [`1:${ed}`]);
  assert.deepEqual(found(text, "node0", 22022), [`2:${rsa}`]);
  assert.deepEqual(found(text, "node1"), []);
});

Deno.test("KnownHosts.find() reports revoked keys and lines with certificates", () => {
  const text = `@revoked * ssh-rsa ${rsa}\n@cert-authority *.example.com ssh-ed25519 ${ed}\n` +
    `@new-marker * ssh-ed25519 ${ed}\n`;
  const known = new KnownHosts(text).find("a.example.com");
  assert.deepEqual(known.keys.map((key) => [key.revoked, key.base64]), [[true, rsa]]);
  assert.deepEqual(known.caLines, [2]);
});

Deno.test("KnownHosts.find() skips malformed lines", () => {
  const lines = [
    "node0",
    "node0 ssh-ed25519",
    "node0 ssh-ed25519 %%%",
    "node0 ssh-ed25519 AAAA",
    `node0 ssh-ed25519 ${rsa}`,
    `|1|x ssh-ed25519 ${ed}`,
    `|2|x|y ssh-ed25519 ${ed}`,
    "@revoked",
    "@cert-authority node0",
    "\0\uFFFD",
    `node0 ssh-ed25519 ${ed}`,
  ];
  assert.deepEqual(found(lines.join("\n"), "node0"), [`11:${ed}`]);
});

Deno.test("KnownHosts.find() is fast with many wildcards", () => {
  const text = `${"*a".repeat(40)}b ssh-ed25519 ${ed}\n`;
  const start = performance.now();
  assert.deepEqual(found(text, "a".repeat(60)), []);
  assert.ok(performance.now() - start < 1000);
});

Deno.test("formatKnownHost() writes what KnownHosts.find() finds", () => {
  const key = parseHostKey(`ssh-ed25519 ${ed} comment`);
  assert.ok(key !== undefined);
  assert.equal(
    formatKnownHost(knownHostsName({ host: "Node0", port: 22 }), key),
    `node0 ssh-ed25519 ${ed}\n`,
  );
  assert.deepEqual(
    found(formatKnownHost(knownHostsName({ host: "10.0.0.1", port: 2222 }), key), "10.0.0.1", 2222),
    [`1:${ed}`],
  );
});

Deno.test("parseHostKey() returns ssh-keygen's fingerprint, and undefined for other text", () => {
  // The output of ssh-keygen -lf for GitHub's published key.
  const github = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl";
  assert.equal(
    parseHostKey(github)?.fingerprint,
    "SHA256:+DiY3wvvV6TuJJhbpZisF/zLDA0zPMSvHdkr4UvCOqU",
  );
  assert.equal(parseHostKey("ssh-ed25519"), undefined);
  assert.equal(parseHostKey(`ssh-ed25519 ${rsa}`), undefined);
});

const clock = new FixedClock();
const key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJdD7y3aLq454yWBdwLWbieU1ebz9/cu7/QEXn9OIeZJ";

async function setUp(text: string): Promise<MemoryFiles> {
  const files = new MemoryFiles();
  await files.makeDirectory("/assets", 0o700);
  await files.writeAtomically("/assets/known_hosts", new TextEncoder().encode(text), 0o644);
  return files;
}

const read = async (files: MemoryFiles): Promise<string> =>
  new TextDecoder().decode(await files.read("/assets/known_hosts"));

Deno.test("forgetHostKeys() removes only the lines of a host", async () => {
  const files = await setUp(`# mine\n10.0.0.1 ${key}\n[10.0.0.1]:2222 ${key}\n10.0.0.2 ${key}\n`);
  equal(await forgetHostKeys({ files, clock }, "/assets", { host: "10.0.0.1", port: 22 }), 1);
  equal(await read(files), `# mine\n[10.0.0.1]:2222 ${key}\n10.0.0.2 ${key}\n`);
});

Deno.test("forgetHostKeys() changes nothing if the host is unknown", async () => {
  const text = `10.0.0.2 ${key}\n`;
  const files = await setUp(text);
  equal(await forgetHostKeys({ files, clock }, "/assets", { host: "10.0.0.1", port: 22 }), 0);
  equal(await read(files), text);
});

Deno.test("forgetHostKeys() finds a host by its HostKeyAlias", async () => {
  const files = await setUp(`bastion ${key}\n10.0.0.1 ${key}\n`);
  const host = { host: "10.0.0.1", port: 2222, hostKeyAlias: "Bastion" };
  equal(await forgetHostKeys({ files, clock }, "/assets", host), 1);
  equal(await read(files), `10.0.0.1 ${key}\n`);
});

Deno.test("forgetHostKeys() waits for the lock of the assets", async () => {
  const files = await setUp(`10.0.0.1 ${key}\n10.0.0.2 ${key}\n`);
  const held = await lockAssets(files, "/assets");
  const forgotten = forgetHostKeys({ files, clock }, "/assets", {
    host: "10.0.0.1",
    port: 22,
  });
  await held[Symbol.asyncDispose]();
  equal(await forgotten, 1);
  equal(await read(files), `10.0.0.2 ${key}\n`);
});
