// needs: sshd, ssh, ip
import assert from "node:assert/strict";
import {
  BuiltInConnector,
  type BuiltInConnectorOptions,
} from "../../../src/ssh/built_in_connector.ts";
import {
  breakConnections,
  close,
  countConnections,
  failsWith,
  keyFor,
  loginSettings,
  nodesWith,
  run,
  writeConfig,
} from "../../support/ssh/login_setup.ts";
import { freePort, makeKey, sshTest, startSshd, type TestSshd } from "../../support/ssh/sshd.ts";

/** Starts a jump host and a server behind it. One key can log in to both. */
async function withJumpHost(
  nodeCount: number,
  work: (site: {
    readonly jump: TestSshd;
    readonly inner: TestSshd;
    readonly nodes: ReturnType<typeof nodesWith>;
    readonly settings: BuiltInConnectorOptions;
  }) => Promise<void>,
): Promise<void> {
  await using jump = await startSshd();
  await using inner = await startSshd({ config: ["MaxStartups 10:30:100"] });
  const key = await keyFor(jump, inner);
  await writeConfig(jump, `IdentityFile ${key}\n`);
  const { user, host } = inner.target;
  const jumpHost = `${user}@localhost:${jump.port}`;
  const nodes = nodesWith(nodeCount, { host, port: inner.port, user, jumpHost });
  await work({ jump, inner, nodes, settings: loginSettings(jump) });
}

sshTest("a hundred nodes behind a jump host share one login to it", async () => {
  await withJumpHost(100, async ({ jump, inner, nodes, settings }) => {
    await using login = await BuiltInConnector.prepare(nodes, settings);
    const connections = await Promise.all(nodes.map((node) => login.connect(node)));
    assert.equal(await countConnections(jump.port), 1);
    assert.equal(await countConnections(inner.port), 100);
    const outputs = await Promise.all(
      connections.map((connection, index) => run(connection, `echo ${index}`)),
    );
    assert.deepEqual(outputs, nodes.map((_, index) => `${index}`));
    await close(connections.slice(1));
    assert.equal(await countConnections(jump.port), 1);
    await close(connections);
    assert.equal(await countConnections(jump.port), 0);
  });
});

sshTest(
  "hakube asks for all unknown host keys at once, also for those behind a jump host",
  async () => {
    await withJumpHost(2, async ({ jump, inner, nodes, settings }) => {
      const lists: string[][] = [];
      const interactive: BuiltInConnectorOptions = {
        ...settings,
        acceptNewHostKeys: false,
        ports: { ...settings.ports, prompter: { ...settings.ports.prompter, interactive: true } },
        approveHostKeys: (unknown) => {
          lists.push(unknown.map(({ host, key }) => `${host.name} ${key.base64}`));
          return Promise.resolve(true);
        },
      };
      await using login = await BuiltInConnector.prepare(nodes, interactive);
      const [jumpKey = "", innerKey = ""] = [jump, inner].map(({ hostKeys }) =>
        [...hostKeys.values()][0]
      );
      const name = `${jump.target.user}@localhost:${jump.port}`;
      assert.deepEqual(lists, [[`${name} ${jumpKey}`, `w0 ${innerKey}`, `w1 ${innerKey}`]]);
      await close(await Promise.all(nodes.map((node) => login.connect(node))));
      const known = await Deno.readTextFile(`${jump.directory}/assets/known_hosts`);
      assert.deepEqual(known.split("\n").map((line) => line.split(" ")[0]), [
        `[localhost]:${jump.port}`,
        `[127.0.0.1]:${inner.port}`,
        "",
      ]);
    });
  },
);

sshTest("login to an unknown jump host fails without a terminal", async () => {
  await withJumpHost(1, async ({ nodes, settings }) => {
    await assert.rejects(
      BuiltInConnector.prepare(nodes, { ...settings, acceptNewHostKeys: false }),
      failsWith("host-key-unknown", "jump host", "localhost", "--accept-new-host-keys"),
    );
  });
});

sshTest(
  "login to a jump host with a changed key fails, with the command that forgets the old key",
  async () => {
    await withJumpHost(1, async ({ jump, nodes, settings }) => {
      const other = await makeKey(`${jump.directory}/other`, "-t", "ed25519");
      const path = `${jump.directory}/assets/known_hosts`;
      await Deno.writeTextFile(path, `[localhost]:${jump.port} ${other}`);
      await using login = await BuiltInConnector.prepare(nodes, settings);
      for (const node of nodes) {
        await assert.rejects(
          login.connect(node),
          failsWith("host-key-changed", "jump host", "on the way to w0", "known-hosts forget"),
        );
      }
    });
  },
);

sshTest("the next login reconnects to the jump host after its connection was lost", async () => {
  await withJumpHost(1, async ({ jump, nodes, settings }) => {
    await using login = await BuiltInConnector.prepare(nodes, settings);
    for (const node of nodes) {
      await using lost = await login.connect(node);
      const channel = await lost.run("cat");
      await breakConnections(jump.port);
      await assert.rejects(channel.exit, failsWith("lost"));
      await using again = await login.connect(node);
      assert.equal(await run(again, "echo again"), "again");
    }
  });
});

sshTest("an error behind a jump host names that host", async () => {
  await withJumpHost(1, async ({ jump, nodes, settings }) => {
    const closed = nodes.map((node) => ({ ...node, ssh: { ...node.ssh, port: freePort() } }));
    const through = `through ${jump.target.user}@localhost:${jump.port}`;
    await using login = await BuiltInConnector.prepare(closed, settings);
    for (const node of closed) {
      await assert.rejects(
        login.connect(node),
        failsWith("unreachable", "w0", `127.0.0.1:${node.ssh.port} ${through}`, "refused"),
      );
    }
  });
});

sshTest(
  "login through a jump host that forbids forwarding names the sshd option to change",
  async () => {
    await using jump = await startSshd({ config: ["AllowTcpForwarding no"] });
    await writeConfig(jump, `IdentityFile ${await keyFor(jump)}\n`);
    const { user } = jump.target;
    const jumpHost = `${user}@127.0.0.1:${jump.port}`;
    const nodes = nodesWith(1, { host: "127.0.0.1", port: freePort(), user, jumpHost });
    await using login = await BuiltInConnector.prepare(nodes, loginSettings(jump));
    for (const node of nodes) {
      await assert.rejects(
        login.connect(node),
        failsWith("unreachable", "does not forward", jumpHost, "AllowTcpForwarding"),
      );
    }
  },
);

sshTest("an error for an unreachable jump host also names the node behind it", async () => {
  await using sshd = await startSshd();
  await writeConfig(sshd, `IdentityFile ${await keyFor(sshd)}\n`);
  const jumpHost = `127.0.0.1:${freePort()}`;
  const nodes = nodesWith(1, { ...sshd.target, jumpHost });
  await using login = await BuiltInConnector.prepare(nodes, loginSettings(sshd));
  for (const node of nodes) {
    await assert.rejects(
      login.connect(node),
      failsWith("unreachable", `jump host ${jumpHost}`, "refused", "on the way to w0"),
    );
  }
});
