import assert from "node:assert/strict";
import { ConnectionError } from "../../../src/errors.ts";
import { localUser, resolveRoute, withHome } from "./ssh_home.ts";

/** Directives that only OpenSSH supports, and a part of hakube's explanation. */
const unsupported: readonly (readonly [string, string])[] = [
  ["ProxyCommand nc %h %p", "ProxyJump"],
  ["CanonicalizeHostname yes", "canonical"],
  ["CertificateFile ~/.ssh/id-cert.pub", "certificates"],
  ["KnownHostsCommand /bin/true", "host keys"],
  ["PKCS11Provider /lib/p11.so", "agent"],
  ["SecurityKeyProvider /lib/sk.so", "security keys"],
  ["PubkeyAuthentication no", "keys"],
  ["PreferredAuthentications gssapi-with-mic", "SSH keys first"],
  ["AddressFamily inet6", "IPv4"],
  ["BindAddress 127.0.0.2", "address"],
  ["ProxyJump fe80::1:22", "[user@]host[:port]"],
  ["User $x", "$x"],
  ["IdentityFile ~/.ssh/%C", "%C"],
  ["IdentityFile ~/.ssh/${NOT_SET}", "NOT_SET"],
];

for (const [line, reason] of unsupported) {
  Deno.test(`${line} is rejected with its file, line and host, but only for hosts that it applies to`, async () => {
    await withHome({ config: `Host b\n  User x\nHost a\n  ${line}\n` }, async (home) => {
      assert.equal((await resolveRoute(home, "b")).user, "x");
      await assert.rejects(resolveRoute(home, "a"), (error) => {
        assert.ok(error instanceof ConnectionError);
        assert.equal(error.failure, "ssh-config");
        for (const part of [`${home}/.ssh/config:4`, line.split(" ")[0] ?? "?", reason]) {
          assert.ok(error.message.includes(part), `${part} is not in: ${error.message}`);
        }
        return true;
      });
    });
  });
}

Deno.test("Match exec is rejected only where it has an effect", async () => {
  const text = (line: string): string => `Match originalhost a exec "test -e /x"\n  ${line}\n`;
  await withHome({ config: text("User x") }, async (home) => {
    assert.equal((await resolveRoute(home, "b")).user, localUser);
    await assert.rejects(
      resolveRoute(home, "a"),
      /config:1: .*Match originalhost a exec.*"a".*"exec"/,
    );
  });
  await withHome({ config: text("ForwardAgent yes") }, async (home) => {
    assert.equal((await resolveRoute(home, "a")).user, localUser);
  });
});

Deno.test("hakube ignores irrelevant directives, and warns once about others that it does not support", async () => {
  const warned = "StrictHostKeyChecking no\nCiphers aes128-ctr\nNewFeature yes\n";
  const ignored =
    "GSSAPIAuthentication yes\nForwardAgent yes\nControlMaster auto\nUseKeychain yes\n" +
    "StrictHostKeyChecking accept-new\nHostKeyAlgorithms +ssh-rsa\nKexAlgorithms -diffie-*\nIgnoreUnknown My*\nMyOwn x\n";
  const warnings: string[] = [];
  const warn = (message: string): void => void warnings.push(message);
  for (const config of [`Host b\n${warned}`, `Host a\n${ignored}`, `Host a\n${warned}`]) {
    await withHome({ config }, async (home) => void await resolveRoute(home, "a", warn));
  }
  assert.deepEqual(warnings.map((text) => text.replace(/^.*config:/, "")), [
    "2: StrictHostKeyChecking is ignored: hakube always checks host keys",
    "3: Ciphers is ignored: hakube uses its own list of algorithms",
    "4: NewFeature is ignored: hakube does not know this directive",
  ]);
});

const unreadable: readonly (readonly [string, string])[] = [
  ["User\n Port 3\n", "config:1"],
  ["Host\n", "config"],
  ['Host "a\n', "config"],
  ["User 'x\n", "config:1"],
  ["Port x\n", 'config:1: Port "x"'],
  ["Include $HOME/.ssh/config\n", "more than 16"],
  ["\nInclude ${HOME}/x\n", "config:2"],
];

for (const [text, message] of unreadable) {
  Deno.test(`an invalid configuration is rejected: ${JSON.stringify(text)}`, async () => {
    await withHome({ config: text }, async (home) => {
      await assert.rejects(resolveRoute(home, "a"), (error) => {
        assert.ok(error instanceof ConnectionError);
        assert.equal(error.failure, "ssh-config");
        assert.ok(error.message.includes(message), error.message);
        return true;
      });
    });
  });
}

Deno.test("a configuration that others can write is rejected, like in Debian's OpenSSH", async () => {
  await withHome({ config: "User x\n" }, async (home) => {
    const path = `${home}/.ssh/config`;
    await Deno.chmod(path, 0o602);
    await assert.rejects(resolveRoute(home, "a"), /other users can change/);
    const { uid } = await Deno.stat(path);
    if (uid !== 0) return;
    // Only root can change the group: first to a private one, then to one with other members.
    for (const [group, isAccepted] of [[4001, true], [100, false]] as const) {
      await Deno.chown(path, 4001, group);
      await Deno.chmod(path, 0o664);
      if (isAccepted) assert.equal((await resolveRoute(home, "a")).user, "x");
      else await assert.rejects(resolveRoute(home, "a"), /other users can change/);
    }
  });
});

Deno.test("jump hosts that depend on themselves are rejected", async () => {
  for (const config of ["Host *\n ProxyJump a\n", "Host a\n ProxyJump b\nHost b\n ProxyJump a\n"]) {
    await withHome({ config }, async (home) => {
      await assert.rejects(resolveRoute(home, "a"), /reached through itself/);
    });
  }
});
