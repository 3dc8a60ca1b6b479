// needs: sshd, ssh
import assert from "node:assert/strict";
import { denoClock } from "../../../src/adapters/deno_clock.ts";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { denoRandom } from "../../../src/adapters/deno_random.ts";
import { canUseP521 } from "../../../src/adapters/ssh2/algorithms.ts";
import { Ssh2 } from "../../../src/adapters/ssh2/ssh2.ts";
import type { HostKey } from "../../../src/ports.ts";
import {
  ConnectionThrottle,
  Connector,
  type ConnectorOptions,
} from "../../../src/ssh/connector.ts";
import { approveHostKeys, scanHostKeys } from "../../../src/ssh/host_key_approval.ts";
import { HostKeys } from "../../../src/ssh/host_keys.ts";
import type { LoginRoute } from "../../../src/ssh/login_route.ts";
import { loginRoute } from "../../support/samples/login_route.ts";
import { failsWith } from "../../support/ssh/login_setup.ts";
import { outputOf } from "../../support/run_program.ts";
import { freePort, makeKey, sshTest, startSshd, type TestSshd } from "../../support/ssh/sshd.ts";

const ssh = new Ssh2({ agentSocket: undefined });
const scanning = { concurrency: 10 };

function hostRoute(sshd: TestSshd): LoginRoute {
  return loginRoute({ ...sshd.target, name: sshd.target.nodeName, timeoutSeconds: 20 });
}

function connecting(keys: HostKeys): ConnectorOptions {
  return {
    ssh,
    throttle: new ConnectionThrottle({ clock: denoClock, random: denoRandom }),
    keysFor: () => Promise.resolve([]),
    knownKeyTypes: (host) => keys.knownTypes(host),
    verify: (host, key) => keys.assertTrusted(host, key),
  };
}

/** Logs in like hakube does. @returns the server's host key */
async function logIn(sshd: TestSshd, keys: HostKeys, host: LoginRoute): Promise<HostKey> {
  const path = `${sshd.directory}/login-${crypto.randomUUID()}`;
  await sshd.authorize(await makeKey(path, "-t", "ed25519"));
  const shown: HostKey[] = [];
  await using _connection = await ssh.connect(host, {
    keys: [await ssh.readLoginKey(path)],
    preferredHostKeyTypes: keys.knownTypes(host),
    verifyHostKey: (key) => {
      shown.push(key);
      keys.assertTrusted(host, key);
    },
    timeoutSeconds: 20,
  });
  assert.equal(shown.length, 1);
  return shown[0] ?? assert.fail("no host key was shown");
}

async function emptyHostKeys(sshd: TestSshd): Promise<HostKeys> {
  return await HostKeys.load({ files: denoFiles, clock: denoClock }, sshd.directory, []);
}

sshTest("login fails for an unknown host key, and shows its fingerprint", async () => {
  await using sshd = await startSshd();
  const listed = await outputOf(["ssh-keygen", "-l", "-f", `${sshd.directory}/host_ed25519.pub`]);
  const keys = await emptyHostKeys(sshd);
  await assert.rejects(
    logIn(sshd, keys, hostRoute(sshd)),
    failsWith("host-key-unknown", listed.split(" ")[1] ?? "?", "--accept-new-host-keys"),
  );
});

sshTest("approveHostKeys() stores keys in a file that OpenSSH can read", async () => {
  await using sshd = await startSshd();
  const keys = await emptyHostKeys(sshd);
  const questions: string[][] = [];
  const failures = await approveHostKeys([hostRoute(sshd)], keys, connecting(keys), {
    ...scanning,
    acceptNew: false,
    approveUnknown: (unknown) => {
      questions.push(unknown.map(({ host, key }) => `${host.nodeName} ${key.type}`));
      return Promise.resolve(true);
    },
  });
  assert.deepEqual([failures, questions], [[], [["node0 ssh-ed25519"]]]);
  const again = await emptyHostKeys(sshd);
  assert.equal((await logIn(sshd, again, hostRoute(sshd))).type, "ssh-ed25519");
  const name = `[127.0.0.1]:${sshd.port}`;
  const found = await outputOf([
    "ssh-keygen",
    "-F",
    name,
    "-f",
    `${sshd.directory}/known_hosts`,
  ]);
  assert.ok(found.includes(sshd.hostKeys.get("ssh-ed25519") ?? "?"), found);
});

sshTest("HostKeys reads hashed known_hosts lines from ssh-keygen", async () => {
  await using sshd = await startSshd();
  const path = `${sshd.directory}/known_hosts`;
  const key = sshd.hostKeys.get("ssh-ed25519");
  await Deno.writeTextFile(path, `[127.0.0.1]:${sshd.port} ssh-ed25519 ${key}\n`);
  await outputOf(["ssh-keygen", "-H", "-f", path]);
  assert.ok((await Deno.readTextFile(path)).startsWith("|1|"));
  await logIn(sshd, await emptyHostKeys(sshd), hostRoute(sshd));
});

sshTest(
  "approveHostKeys() fails without approval, and does not ask with acceptNew",
  async () => {
    await using sshd = await startSshd();
    const keys = await emptyHostKeys(sshd);
    const approve = (acceptNew: boolean, answer?: boolean): Promise<unknown> =>
      approveHostKeys([hostRoute(sshd)], keys, connecting(keys), {
        ...scanning,
        acceptNew,
        approveUnknown: answer === undefined ? undefined : () => Promise.resolve(answer),
      });
    await assert.rejects(approve(false), failsWith("host-key-unknown", "SHA256:"));
    await assert.rejects(approve(false, false), failsWith("host-key-unknown", "ssh-keygen -lf"));
    await approve(true);
    await logIn(sshd, keys, hostRoute(sshd));
  },
);

sshTest("login stops at a changed host key before it offers an SSH key", async () => {
  await using sshd = await startSshd();
  const other = await makeKey(`${sshd.directory}/other`, "-t", "ed25519");
  const line = `[127.0.0.1]:${sshd.port} ${other}`;
  await Deno.writeTextFile(`${sshd.directory}/known_hosts`, line);
  await assert.rejects(
    logIn(sshd, await emptyHostKeys(sshd), hostRoute(sshd)),
    failsWith("host-key-changed", "known_hosts, line 1", "SHA256:"),
  );
});

sshTest("login requests the type of host key that is already known", async () => {
  await using sshd = await startSshd({ hostKeyTypes: ["ed25519", "rsa", "ecdsa"] });
  for (const [type, blob] of sshd.hostKeys) {
    const given = { ...hostRoute(sshd), hostKey: `${type} ${blob}` };
    assert.equal((await logIn(sshd, await emptyHostKeys(sshd), given)).type, type);
  }
});

const sizes: readonly (readonly string[])[] = [["ecdsa", "384"], ["ecdsa", "521"], ["rsa", "3072"]];
for (const [type = "", bits = ""] of sizes) {
  sshTest(`login works with a server whose only host key is ${type} ${bits}`, async () => {
    await using sshd = await startSshd({ hostKeyTypes: [`${type}:${bits}`] });
    const keys = await emptyHostKeys(sshd);
    const { presented, failures } = await scanHostKeys(
      [hostRoute(sshd)],
      new Connector(connecting(keys)),
      10,
    );
    if (bits === "521" && !canUseP521()) {
      assert.equal(failures[0]?.error.failure, "unreachable");
      return;
    }
    assert.deepEqual(presented.map(({ key }) => sshd.hostKeys.get(key.type)), [
      presented[0]?.key.base64,
    ]);
    await keys.accept(presented);
    await logIn(sshd, keys, hostRoute(sshd));
  });
}

sshTest("scanHostKeys() returns keys and failures, in the order of the hosts", async () => {
  await using sshd = await startSshd();
  const unreachable = { ...hostRoute(sshd), nodeName: "dead", port: freePort() };
  const hosts = [unreachable, hostRoute(sshd), { ...unreachable, nodeName: "dead2" }];
  const { presented, failures } = await scanHostKeys(
    hosts,
    new Connector(connecting(await emptyHostKeys(sshd))),
    2,
  );
  assert.deepEqual(presented.map(({ host }) => host.nodeName), ["node0"]);
  assert.deepEqual(failures.map(({ host, error }) => [host.nodeName, error.failure]), [
    ["dead", "unreachable"],
    ["dead2", "unreachable"],
  ]);
});
