import assert from "node:assert/strict";
import { FixedClock } from "../../tests/support/fakes/fixed_clock.ts";
import { loginRoute } from "../../tests/support/samples/login_route.ts";
import { MemoryFiles } from "../../tests/support/fakes/memory_files.ts";
import { ConnectionError, type ConnectionFailure } from "../errors.ts";
import type { HostKey } from "../ports.ts";
import { HostKeys } from "./host_keys.ts";
import { formatKnownHost, knownHostsName, parseHostKey } from "./known_hosts.ts";
import type { CheckedHost } from "./login_route.ts";

const knownHostsFiles = ["/home/me/.ssh/known_hosts", "/etc/ssh/ssh_known_hosts"];

const host: CheckedHost = {
  ...loginRoute({ nodeName: "master0", name: "master0", port: 2222 }),
  knownHostsFiles,
};

/** A valid key blob of this type, unique for each text. */
function key(type: string, text: string): HostKey {
  const blob = new Uint8Array([0, 0, 0, type.length, ...new TextEncoder().encode(type + text)]);
  const parsed = parseHostKey(`${type} ${btoa(String.fromCharCode(...blob))}`);
  assert.ok(parsed !== undefined);
  return parsed;
}

const ed = key("ssh-ed25519", "one");
const otherEd = key("ssh-ed25519", "two");
const rsa = key("ssh-rsa", "three");

async function load(
  texts: Record<string, string>,
): Promise<{ keys: HostKeys; files: MemoryFiles }> {
  const files = new MemoryFiles();
  for (const [path, text] of Object.entries(texts)) {
    await files.makeDirectory(path.replace(/\/[^/]+$/, ""), 0o700);
    await files.writeAtomically(path, new TextEncoder().encode(text), 0o644);
  }
  return {
    files,
    keys: await HostKeys.load({ files, clock: new FixedClock() }, "/assets", knownHostsFiles),
  };
}

function failsWith(failure: ConnectionFailure, ...parts: string[]): (error: unknown) => boolean {
  return (error) => {
    assert.ok(error instanceof ConnectionError);
    assert.equal(error.failure, failure);
    const text = [error.message, ...error.hints].join("\n");
    for (const part of parts) assert.ok(text.includes(part), `${part} is not in: ${text}`);
    return true;
  };
}

Deno.test("check() reports a host without known keys as unknown", async () => {
  const { keys } = await load({});
  assert.equal(keys.check(host, ed), "unknown");
  assert.deepEqual(keys.knownTypes(host), []);
});

for (
  const path of ["/assets/known_hosts", "/home/me/.ssh/known_hosts", "/etc/ssh/ssh_known_hosts"]
) {
  Deno.test(`check() trusts only the keys in ${path}`, async () => {
    const { keys } = await load({ [path]: formatKnownHost(knownHostsName(host), ed) });
    assert.equal(keys.check(host, ed), "trusted");
    assert.deepEqual(keys.knownTypes(host), ["ssh-ed25519"]);
    assert.throws(
      () => keys.check(host, otherEd),
      failsWith("host-key-changed", ed.fingerprint, otherEd.fingerprint, `${path}, line 1`),
    );
    assert.equal(keys.check({ ...host, port: 22 }, otherEd), "unknown");
  });
}

Deno.test("check() treats a key of another type as changed", async () => {
  const { keys } = await load({ "/assets/known_hosts": formatKnownHost(knownHostsName(host), ed) });
  assert.throws(() => keys.check(host, rsa), failsWith("host-key-changed", rsa.fingerprint));
});

Deno.test("check() prefers the assets to the user's file", async () => {
  const { keys } = await load({
    "/assets/known_hosts": formatKnownHost(knownHostsName(host), ed),
    "/home/me/.ssh/known_hosts": formatKnownHost(knownHostsName(host), otherEd),
  });
  assert.equal(keys.check(host, ed), "trusted");
  assert.throws(() => keys.check(host, otherEd), failsWith("host-key-changed", "forget"));
});

Deno.test("check() prefers the definition to all files", async () => {
  const { keys } = await load({ "/assets/known_hosts": formatKnownHost(knownHostsName(host), ed) });
  const given = { ...host, hostKey: `${rsa.type} ${rsa.base64} comment` };
  assert.equal(keys.check(given, rsa), "trusted");
  assert.deepEqual(keys.knownTypes(given), ["ssh-rsa"]);
  assert.throws(() => keys.check(given, ed), failsWith("host-key-changed", "cluster definition"));
  assert.throws(
    () => keys.check({ ...host, hostKey: "nonsense" }, ed),
    failsWith("host-key-changed", "nonsense"),
  );
});

Deno.test("check() never trusts a revoked key", async () => {
  const line = formatKnownHost(knownHostsName(host), ed);
  const { keys } = await load({
    "/assets/known_hosts": line,
    "/etc/ssh/ssh_known_hosts": `@revoked * ${ed.type} ${ed.base64}\n`,
  });
  assert.throws(() => keys.check(host, ed), failsWith("host-key-changed", "revoked"));
});

Deno.test("accept() trusts keys and saves each line once in the assets", async () => {
  const before = "# mine, without line feed";
  const { keys, files } = await load({ "/assets/known_hosts": before });
  await keys.accept([{ host, key: ed }, { host: { ...host, nodeName: "master1" }, key: ed }]);
  assert.equal(keys.check(host, ed), "trusted");
  assert.throws(() => keys.check(host, otherEd), failsWith("host-key-changed"));
  const text = new TextDecoder().decode(await files.read("/assets/known_hosts"));
  assert.equal(text, `${before}\n${formatKnownHost(knownHostsName(host), ed)}`);
  const again = await HostKeys.load({ files, clock: new FixedClock() }, "/assets", knownHostsFiles);
  assert.equal(again.check(host, ed), "trusted");
});

Deno.test("assertTrusted() shows the fingerprint and the option for an unknown key", async () => {
  const { keys } = await load({});
  assert.throws(
    () => keys.assertTrusted(host, ed),
    failsWith("host-key-unknown", ed.fingerprint, "--accept-new-host-keys", "master0"),
  );
});

Deno.test("check() finds a host by its HostKeyAlias", async () => {
  const { keys } = await load({
    "/assets/known_hosts": "",
    "/home/me/.ssh/known_hosts": formatKnownHost("bastion", ed),
  });
  const aliased = { ...host, hostKeyAlias: "Bastion" };
  assert.equal(keys.check(aliased, ed), "trusted");
  assert.throws(
    () => keys.check(aliased, otherEd),
    failsWith("host-key-changed", "ssh-keygen -R bastion -f /home/me/.ssh/known_hosts"),
  );
  await keys.accept([{ host: { ...aliased, hostKeyAlias: "other" }, key: otherEd }]);
  assert.equal(keys.check({ ...aliased, hostKeyAlias: "other" }, otherEd), "trusted");
});

Deno.test("check() trusts a key that is known without the port, and reports others as unknown", async () => {
  const { keys } = await load({ "/home/me/.ssh/known_hosts": formatKnownHost("10.0.0.1", ed) });
  assert.equal(keys.check(host, ed), "trusted");
  assert.equal(keys.check(host, otherEd), "unknown");
});

Deno.test("check() refuses a host that is only known by a certificate", async () => {
  const line = `@cert-authority *.1 ${ed.type} ${ed.base64}\n`;
  const at22 = { ...host, port: 22 };
  const { keys } = await load({ "/etc/ssh/ssh_known_hosts": line });
  assert.throws(
    () => keys.check(at22, otherEd),
    failsWith("host-key-unknown", "ssh_known_hosts, line 1", "--ssh-transport openssh"),
  );
  const known = await load({
    "/etc/ssh/ssh_known_hosts": line,
    "/assets/known_hosts": formatKnownHost("10.0.0.1", otherEd),
  });
  assert.equal(known.keys.check(at22, otherEd), "trusted");
});
