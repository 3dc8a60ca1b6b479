// needs: sshd, ssh, ip
import assert from "node:assert/strict";
import { BuiltInConnector } from "../../../src/ssh/built_in_connector.ts";
import { LoginPasswords } from "../../../src/ssh/login_passwords.ts";
import { typingPrompter } from "../../support/fakes/typing_prompter.ts";
import {
  close,
  countConnections,
  failsWith,
  keyFor,
  loginSettings,
  nodesWith,
  run,
  writeConfig,
} from "../../support/ssh/login_setup.ts";
import { makeKey, sshTest, startSshd } from "../../support/ssh/sshd.ts";

sshTest(
  "login.connect() makes two hundred connections at once to an sshd with MaxStartups 10:30:100",
  async () => {
    await using sshd = await startSshd({ config: ["MaxStartups 10:30:100"] });
    await writeConfig(sshd, "");
    const loginKey = await keyFor(sshd);
    const ssh = { host: "127.0.0.1", port: sshd.port, user: sshd.target.user, loginKey };
    const nodes = nodesWith(200, ssh);
    await using login = await BuiltInConnector.prepare(nodes, loginSettings(sshd));
    const connections = await Promise.all(nodes.map((node) => login.connect(node)));
    assert.equal(await countConnections(sshd.port), 200);
    await close(connections);
  },
);

sshTest(
  "login.connect() retries when the server closes the connection before the login",
  async () => {
    await using sshd = await startSshd();
    const loginKey = await keyFor(sshd);
    await writeConfig(sshd, "");
    // Reading the host key and logging in both need a few attempts.
    await using busy = await hangUpFirst(4, sshd.port);
    const ssh = { host: "127.0.0.1", port: busy.port, user: sshd.target.user, loginKey };
    const [node] = nodesWith(1, ssh);
    assert.ok(node !== undefined);
    const pauses: number[] = [];
    const { ports } = loginSettings(sshd);
    const clock = {
      ...ports.clock,
      sleep: (seconds: number) => Promise.resolve(void pauses.push(seconds)),
    };
    await using login = await BuiltInConnector.prepare(
      [node],
      loginSettings(sshd, { ports: { ...ports, clock } }),
    );
    await using connection = await login.connect(node);
    assert.equal(await run(connection, "echo in"), "in");
    assert.equal(pauses.length, 4);
    assert.ok(pauses.every((seconds) => seconds > 0 && seconds <= 12), pauses.join());
  },
);

/** Forwards connections to a port. The first ones are closed at once, like an sshd above MaxStartups does. */
async function hangUpFirst(
  count: number,
  to: number,
): Promise<AsyncDisposable & { readonly port: number }> {
  const listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  let left = count;
  const serve = async (): Promise<void> => {
    const transfers: Promise<unknown>[] = [];
    for await (const client of listener) {
      if (left-- > 0) {
        client.close();
        continue;
      }
      const server = await Deno.connect({ hostname: "127.0.0.1", port: to });
      const pass = (from: Deno.Conn, into: Deno.Conn): Promise<void> =>
        from.readable.pipeTo(into.writable).catch(() => {});
      transfers.push(pass(client, server), pass(server, client));
    }
    await Promise.all(transfers);
  };
  const served = serve();
  await Promise.resolve();
  return {
    port: listener.addr.port,
    async [Symbol.asyncDispose]() {
      listener.close();
      await served;
    },
  };
}

sshTest("login.connect() says that the refused user is only a default", async () => {
  await using sshd = await startSshd();
  await writeConfig(sshd, "");
  const loginKey = await keyFor(sshd);
  const [node] = nodesWith(1, { host: "127.0.0.1", port: sshd.port, loginKey });
  assert.ok(node !== undefined);
  await using login = await BuiltInConnector.prepare([node], loginSettings(sshd));
  await assert.rejects(
    login.connect(node),
    failsWith("login-refused", `"ubuntu" is only hakube's default: set sshLoginUser`),
  );
  // This user is refused too, but was chosen.
  await writeConfig(sshd, "User stranger\n");
  await using other = await BuiltInConnector.prepare([node], loginSettings(sshd));
  await assert.rejects(other.connect(node), (error) => !/default/.test(JSON.stringify(error)));
});

sshTest("login.connect() follows ~/.ssh/config", async () => {
  await using sshd = await startSshd();
  const key = await keyFor(sshd);
  const user = sshd.target.user;
  await writeConfig(
    sshd,
    `Include hosts/*.conf\nMatch host 127.0.0.1 user ${user}\n  IdentitiesOnly yes\n`,
  );
  await Deno.mkdir(`${sshd.directory}/.ssh/hosts`);
  await Deno.writeTextFile(
    `${sshd.directory}/.ssh/hosts/lab.conf`,
    `Host node_*\n  HostName 127.0.0.1\n  Port ${sshd.port}\n  User ${user}\n` +
      `  IdentityFile ${key}\n  HostKeyAlias lab-node\n  UserKnownHostsFile ~/lab_hosts\n`,
  );
  const [type = "", blob = ""] = [...sshd.hostKeys][0] ?? [];
  await Deno.writeTextFile(`${sshd.directory}/lab_hosts`, `lab-node ${type} ${blob}\n`);
  const nodes = nodesWith(1, { host: "node_0" });
  const settings = loginSettings(sshd, { acceptNewHostKeys: false });
  await using login = await BuiltInConnector.prepare(nodes, settings);
  for (const node of nodes) {
    await using connection = await login.connect(node);
    assert.equal(connection.user, user);
    assert.equal(await run(connection, "id -un"), user);
  }
});

sshTest(
  "Login.prepare() refuses a host that is known only through a certificate authority",
  async () => {
    await using sshd = await startSshd();
    const loginKey = await keyFor(sshd);
    await writeConfig(sshd, "");
    const ca = await makeKey(`${sshd.directory}/ca`, "-t", "ed25519");
    const line = `@cert-authority [127.0.0.1]:${sshd.port} ${ca}`;
    await Deno.writeTextFile(`${sshd.directory}/.ssh/known_hosts`, line);
    await assert.rejects(
      BuiltInConnector.prepare(nodesWith(1, { ...sshd.target, loginKey }), loginSettings(sshd)),
      failsWith("host-key-unknown", "@cert-authority", "known_hosts, line 1", "openssh"),
    );
  },
);

sshTest(
  "login.connect() asks for the passphrase of a key that the server accepts, once for all nodes",
  async () => {
    await using sshd = await startSshd();
    const [unused, locked] = [`${sshd.directory}/unused`, `${sshd.directory}/locked`];
    await makeKey(unused, "-t", "ed25519", "-N", "unused passphrase");
    const publicKey = await makeKey(locked, "-t", "ed25519", "-N", "correct horse");
    await sshd.authorize(publicKey);
    await writeConfig(sshd, `IdentityFile ${unused}\nIdentityFile ${locked}\n`);
    const prompter = typingPrompter(["wrong", "correct horse"]);
    const settings = loginSettings(sshd);
    await using login = await BuiltInConnector.prepare(nodesWith(3, sshd.target), {
      ...settings,
      ports: { ...settings.ports, prompter },
      passwords: new LoginPasswords({ prompter }),
    });
    assert.deepEqual(prompter.questions, []);
    await close(await Promise.all(nodesWith(3, sshd.target).map((node) => login.connect(node))));
    assert.deepEqual(prompter.questions, [
      `Passphrase for ${locked}:`,
      `Wrong passphrase. Passphrase for ${locked}:`,
    ]);
  },
);

sshTest("login.connect() asks nothing when it reconnects", async () => {
  await using sshd = await startSshd({ config: ["PasswordAuthentication yes"] });
  const locked = `${sshd.directory}/locked`;
  const publicKey = await makeKey(locked, "-t", "ed25519", "-N", "correct horse");
  await writeConfig(sshd, `IdentityFile ${await keyFor(sshd)}\nIdentityFile ${locked}\n`);
  const prompter = typingPrompter([]);
  const settings = loginSettings(sshd);
  const nodes = nodesWith(1, sshd.target);
  await using login = await BuiltInConnector.prepare(nodes, {
    ...settings,
    ports: { ...settings.ports, prompter },
    passwords: new LoginPasswords({ prompter }),
  });
  for (const node of nodes) {
    await close([await login.connect(node)]);
    // Now the server would accept only the locked key, or a password.
    await Deno.writeTextFile(`${sshd.directory}/authorized_keys`, publicKey);
    await assert.rejects(login.connect(node), failsWith("login-refused"));
  }
  assert.deepEqual(prompter.questions, []);
});
