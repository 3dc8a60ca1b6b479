import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { generateKeyPairSync } from "node:crypto";
import { examineKey, parsePrivateKey } from "../../../src/adapters/ssh2/private_key.ts";
import { keyFingerprint } from "../../../src/adapters/ssh2/public_key.ts";
import { createEd25519KeyFile } from "../../../src/assets/openssh_key.ts";
import {
  formatKnownHost,
  KnownHosts,
  knownHostsName,
  parseHostKey,
} from "../../../src/ssh/known_hosts.ts";
import { LoginResolver } from "../../../src/ssh/resolve_login.ts";
import { SshConfig } from "../../../src/ssh/ssh_config.ts";
import { MemoryFiles } from "../../support/fakes/memory_files.ts";
import { resolvedNode } from "../../support/samples/resolved_definition.ts";
import { validHostKey } from "../../support/fakes/valid_definition.ts";
import { fc } from "../../support/property/fast_check.ts";
import { fuzz } from "../../support/property/fuzz.ts";
import { anyText, mutated } from "./mutations.ts";
import { assertPrintable, readSafely } from "./reading.ts";

const hash = "|1|F1E1KeoE/eEWhi10WpGv4OdiO6Y=|3988QV0VE8wmZL7suNrYQLITLCg=";
const knownHosts = [
  "# hosts",
  validHostKey.replace(/^/, "node0,10.0.0.1 "),
  `[node0]:2222,*.example.com,!a.example.com ${validHostKey} comment`,
  `${hash} ${validHostKey}`,
  `@revoked * ${validHostKey}`,
  `@cert-authority *.example.com ${validHostKey}`,
  "",
].join("\n");

const config = `Include ~/.ssh/more
# comment
Host 10.* !10.9.* "a b"
  HostName %h.example.com
  User=ann
  Port 2222
  IdentityFile "~/.ssh/id %h"
  IdentityFile \${AGENT}/key
  ProxyJump ops@bastion:2222,inner
Match originalhost w0 user ann exec "test -e /x"
  ConnectTimeout 1m30s
  ServerAliveInterval 5
  UserKnownHostsFile ~/.ssh/one ~/.ssh/two
Match final all
  StrictHostKeyChecking accept-new
  Ciphers +aes128-cbc
Host *
  IdentityAgent SSH_AUTH_SOCK
`;

const secret = Buffer.alloc(32, 7);
const opensshKey = createEd25519KeyFile(secret, "hakube");
const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
const pem = (options: object = {}): string =>
  privateKey.export({ type: "pkcs8", format: "pem", ...options }) as string;
const keys: [string, ...string[]] = [
  opensshKey,
  pem(),
  pem({ cipher: "aes-256-cbc", passphrase: "right" }),
  privateKey.export({ type: "sec1", format: "pem" }) as string,
];

Deno.test("modified known_hosts files are read as far as possible", async () => {
  const text = fc.oneof(mutated([knownHosts]), anyText);
  const name = fc.oneof(fc.constantFrom("node0", "[node0]:2222", "b.example.com"), anyText);
  await fuzz(fc.property(text, name, async (text, name) => {
    const found = await readSafely(() => new KnownHosts(text).find(name));
    assert.ok(found !== undefined, "invalid lines are skipped");
    for (const key of found.keys) {
      const blob = Buffer.from(key.base64, "base64");
      assert.equal(key.fingerprint, keyFingerprint(blob));
      assertPrintable(`${key.fingerprint} ${key.line}`);
    }
  }));
});

Deno.test("KnownHosts finds the host key that was written for a host, and only for that host", async () => {
  const host = fc.oneof(fc.domain(), fc.ipV4()).map((host) => host.toLowerCase());
  const port = fc.integer({ min: 1, max: 65535 });
  const blob = fc.uint8Array({ minLength: 32, maxLength: 32 });
  await fuzz(fc.property(host, port, blob, mutated([knownHosts]), async (...written) => {
    const [host, port, bytes, others] = written;
    const key = parseHostKey(ed25519Line(bytes));
    assert.ok(key !== undefined);
    const name = knownHostsName({ host, port });
    const known = await readSafely(() =>
      new KnownHosts(`${others}\n${formatKnownHost(name, key)}`)
    );
    const has = (name: string) =>
      known?.find(name).keys.some(({ base64 }) => base64 === key.base64);
    assert.deepEqual([has(name), has(`other-${name}`)], [true, false]);
  }));
});

Deno.test("a modified ssh_config gives a route or is rejected", async () => {
  const texts = fc.tuple(fc.oneof(mutated([config]), anyText), mutated([config]));
  await fuzz(fc.property(texts, async ([own, included]) => {
    const files = new MemoryFiles();
    files.edit("/home/me/.ssh/config", own);
    files.edit("/home/me/.ssh/more", included);
    const route = await readSafely(async () => {
      const resolver = new LoginResolver({
        config: await SshConfig.load(files, "/home/me"),
        home: "/home/me",
        localUser: "me",
        environment: (name) => name === "AGENT" ? "/run/agent" : undefined,
        warn: () => {},
      });
      return resolver.route(resolvedNode("worker", "w0", "10.0.0.1"));
    });
    if (route !== undefined) assert.ok(route.port > 0 && route.port < 65536);
  }));
});

Deno.test("a modified private key is read or rejected with a reason", async () => {
  const text = fc.oneof(mutated(keys), anyText);
  await fuzz(fc.property(text, async (text) => {
    const { problem, encrypted } = examineKey(text);
    if (problem !== undefined || mayNeedManyRounds(text)) return;
    const key = await readSafely(() => parsePrivateKey(text, encrypted ? "wrong" : undefined));
    assert.ok(key !== undefined, "examineKey() must report the problem");
  }));
});

/** The file sets the number of key derivation rounds. Too many take very long, in ssh too. */
function mayNeedManyRounds(text: string): boolean {
  return text.includes("OPENSSH") && !text.includes(opensshKey.split("\n")[1]?.slice(0, 40) ?? "");
}

function ed25519Line(bytes: Uint8Array): string {
  const field = (content: Uint8Array): Uint8Array[] => {
    const length = Buffer.alloc(4);
    length.writeUInt32BE(content.length);
    return [length, content];
  };
  const blob = Buffer.concat([...field(Buffer.from("ssh-ed25519")), ...field(bytes)]);
  return `ssh-ed25519 ${blob.toString("base64")}`;
}
