// needs: sshd, ssh
import assert from "node:assert/strict";
import { canUseP521 } from "../../../src/adapters/ssh2/algorithms.ts";
import { Ssh2 } from "../../../src/adapters/ssh2/ssh2.ts";
import type { LoginKey, Ssh } from "../../../src/ports.ts";
import { failsWith } from "../../support/ssh/login_setup.ts";
import { outputOf } from "../../support/run_program.ts";
import { makeKey, sshTest, startSshd, type TestSshd, trustOnly } from "../../support/ssh/sshd.ts";

/** Logs in with keys only. @returns the first line of the output; by default the user name on the server */
async function whoAmI(
  ssh: Ssh,
  sshd: TestSshd,
  keys: readonly LoginKey[],
  command = "id -un",
): Promise<string> {
  await using connection = await ssh.connect(sshd.target, {
    keys,
    preferredHostKeyTypes: [],
    verifyHostKey: trustOnly(sshd),
    timeoutSeconds: 20,
  });
  const channel = await connection.run(command);
  const chunks = await Array.fromAsync(channel.stdout);
  return new TextDecoder().decode(chunks[0]).trim();
}

const types: readonly (readonly string[])[] = [
  ["-t", "ed25519"],
  ["-t", "rsa", "-b", "3072"],
  ["-t", "ecdsa", "-b", "256"],
  ["-t", "ecdsa", "-b", "384"],
  ["-t", "ecdsa", "-b", "521"],
];
/** Formats for `ssh-keygen -m`. `PEM` is PKCS#1 or SEC1, and does not exist for ed25519. */
const formats: readonly string[] = ["RFC4716", "PEM", "PKCS8"];
const ssh = new Ssh2({ agentSocket: undefined });

for (const type of types) {
  sshTest(`login with ${type.join(" ")} works in every key format, encrypted or not`, async () => {
    await using sshd = await startSshd();
    const usable = type.at(-1) !== "521" || canUseP521();
    for (const format of formats) {
      for (const passphrase of ["", "correct horse"]) {
        const path = `${sshd.directory}/key-${format}-${passphrase.length}`;
        const args = [...type, ...(format === "RFC4716" ? [] : ["-m", format]), "-N", passphrase];
        await sshd.authorize(await makeKey(path, ...args));
        const ask = (): Promise<string> => Promise.resolve(passphrase);
        if (!usable) {
          await assert.rejects(ssh.readLoginKey(path, ask), failsWith("login-key", path));
          continue;
        }
        const key = await ssh.readLoginKey(path, passphrase === "" ? undefined : ask);
        const listed = await outputOf(["ssh-keygen", "-l", "-f", `${path}.pub`]);
        assert.ok(listed.includes(key.fingerprint), `${key.fingerprint} is missing in: ${listed}`);
        assert.equal(await whoAmI(ssh, sshd, [key]), sshd.target.user);
        await Deno.writeTextFile(`${sshd.directory}/authorized_keys`, "");
      }
    }
  });
}

sshTest(
  "login works with P-256 keys whose number starts with a zero byte or a set bit",
  async () => {
    await using sshd = await startSshd();
    const keys: LoginKey[] = [];
    // Half of the keys have the first bit set. OpenSSH stores these with an additional byte.
    for (let index = 0; index < 8; index++) {
      const path = `${sshd.directory}/key${index}`;
      await sshd.authorize(await makeKey(path, "-t", "ecdsa", "-b", "256"));
      keys.push(await ssh.readLoginKey(path));
    }
    const names = await Promise.all(keys.map((key) => whoAmI(ssh, sshd, [key])));
    assert.deepEqual(new Set(names), new Set([sshd.target.user]));
  },
);

/** OpenSSH's ssh-agent with its own socket. */
interface TestSshAgent extends AsyncDisposable {
  readonly socket: string;
  /** Adds a private key without passphrase. */
  add(path: string): Promise<void>;
  removeAll(): Promise<void>;
}

/** Starts an agent. Resolves when it listens. */
async function startSshAgent(): Promise<TestSshAgent> {
  const directory = await Deno.makeTempDir({ prefix: "hakube-agent-" });
  const socket = `${directory}/agent`;
  // It prints its process ID, and moves to the background once it listens.
  const output = await outputOf(["ssh-agent", "-s", "-a", socket]);
  const pid = Number(/SSH_AGENT_PID=(\d+)/.exec(output)?.[1]);
  const env = { SSH_AUTH_SOCK: socket };
  return {
    socket,
    add: async (path) => void await outputOf(["ssh-add", "-q", path], { env }),
    removeAll: async () => void await outputOf(["ssh-add", "-q", "-D"], { env }),
    async [Symbol.asyncDispose]() {
      Deno.kill(pid, "SIGTERM");
      await Deno.remove(directory, { recursive: true });
    },
  };
}

sshTest("agentKeys() returns keys of each type that can log in through the agent", async () => {
  await using sshd = await startSshd();
  await using agent = await startSshAgent();
  for (const [index, type] of types.entries()) {
    const path = `${sshd.directory}/key${index}`;
    await sshd.authorize(await makeKey(path, ...type, "-C", `key-${index}`));
    await agent.add(path);
  }
  const withAgent = new Ssh2({ agentSocket: agent.socket });
  const keys = await withAgent.agentKeys();
  assert.deepEqual(keys.map((key) => key.label), types.map((_, index) => `agent: key-${index}`));
  for (const key of keys) assert.equal(await whoAmI(withAgent, sshd, [key]), sshd.target.user);
  // The server must not be able to use the agent.
  const socket = await whoAmI(withAgent, sshd, keys.slice(0, 1), 'echo "socket: $SSH_AUTH_SOCK"');
  assert.equal(socket, "socket:");
});

sshTest("agentKeys() returns nothing if no agent answers at the socket", async () => {
  assert.deepEqual(await new Ssh2({ agentSocket: "/nonexistent/agent" }).agentKeys(), []);
  assert.deepEqual(await ssh.agentKeys(), []);
});

sshTest("login skips and names a key that the agent no longer has", async () => {
  await using sshd = await startSshd();
  const path = `${sshd.directory}/key`;
  await sshd.authorize(await makeKey(path, "-t", "ed25519"));
  await using agent = await startSshAgent();
  await agent.add(path);
  const withAgent = new Ssh2({ agentSocket: agent.socket });
  const keys = await withAgent.agentKeys();
  await agent.removeAll();
  await assert.rejects(
    whoAmI(withAgent, sshd, keys),
    failsWith("login-refused", "agent:", "could not sign"),
  );
  const file = await ssh.readLoginKey(path);
  assert.equal(await whoAmI(withAgent, sshd, [...keys, file]), sshd.target.user);
});

sshTest(
  "login tries keys in order, and names the rejected ones by label and fingerprint",
  async () => {
    await using sshd = await startSshd();
    const [wrong, right] = [`${sshd.directory}/wrong`, `${sshd.directory}/right`];
    await makeKey(wrong, "-t", "ed25519");
    await sshd.authorize(await makeKey(right, "-t", "ed25519"));
    const [first, second] = [await ssh.readLoginKey(wrong), await ssh.readLoginKey(right)];
    assert.equal(await whoAmI(ssh, sshd, [first, second]), sshd.target.user);
    await assert.rejects(
      whoAmI(ssh, sshd, [first]),
      failsWith("login-refused", `${sshd.target.user}@127.0.0.1`, wrong, first.fingerprint),
    );
  },
);

/** Creates several keys. @returns their paths, and the last public key */
async function makeKeys(
  sshd: TestSshd,
  count: number,
): Promise<{ readonly paths: string[]; readonly last: string }> {
  const paths = Array.from({ length: count }, (_, index) => `${sshd.directory}/many${index}`);
  let last = "";
  for (const path of paths) last = await makeKey(path, "-t", "ed25519");
  return { paths, last };
}

sshTest("login finds an agent's twelfth key on a server with MaxAuthTries 6", async () => {
  await using sshd = await startSshd({ config: ["MaxAuthTries 6"] });
  await using agent = await startSshAgent();
  const { paths, last } = await makeKeys(sshd, 12);
  await sshd.authorize(last);
  for (const path of paths) await agent.add(path);
  const keys = await ssh.agentKeys(agent.socket);
  assert.equal(keys.length, 12);
  assert.equal(await whoAmI(ssh, sshd, keys), sshd.target.user);
});

sshTest(
  "login distinguishes a server that rejected all keys from one that did not see them all",
  async () => {
    await using sshd = await startSshd({ config: ["MaxAuthTries 2"] });
    const { paths } = await makeKeys(sshd, 14);
    const keys: LoginKey[] = [];
    for (const path of paths) keys.push(await ssh.readLoginKey(path));
    await assert.rejects(
      whoAmI(ssh, sshd, keys),
      failsWith("login-refused", "MaxAuthTries", "12 of 14"),
    );
    await assert.rejects(
      whoAmI(ssh, sshd, keys.slice(0, 4)),
      failsWith("login-refused", "refused all SSH keys", keys[0]?.fingerprint ?? "?"),
    );
  },
);

sshTest("login reports what a server accepts instead of keys", async () => {
  await using sshd = await startSshd({
    config: ["PubkeyAuthentication no", "PasswordAuthentication yes"],
  });
  await makeKey(`${sshd.directory}/key`, "-t", "ed25519");
  const key = await ssh.readLoginKey(`${sshd.directory}/key`);
  await assert.rejects(
    whoAmI(ssh, sshd, [key]),
    failsWith("login-refused", "other than an SSH key: password"),
  );
});

sshTest("login never signs with SHA-1 for RSA keys", async () => {
  await using sshd = await startSshd({ config: ["PubkeyAcceptedAlgorithms ssh-rsa"] });
  const path = `${sshd.directory}/key`;
  await sshd.authorize(await makeKey(path, "-t", "rsa", "-b", "2048"));
  await assert.rejects(
    whoAmI(ssh, sshd, [await ssh.readLoginKey(path)]),
    failsWith("login-refused", path),
  );
});
