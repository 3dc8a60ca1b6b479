// needs: sshd, ss
import assert from "node:assert/strict";
import { Ssh2 } from "../../../src/adapters/ssh2/ssh2.ts";
import { breakConnections, failsWith, run } from "../../support/ssh/login_setup.ts";
import { sshTest, startSshd, type TestSshd, trustOnly } from "../../support/ssh/sshd.ts";
import { authorizedKey, sshClients } from "../../support/ssh/sshd_clients.ts";
import type { SshConnection, SshKeepalive } from "../../../src/ports.ts";

/** The built-in client loses a node behind a jump host that keeps working. */

async function logInThrough(through: SshConnection, node: TestSshd, keepalive?: SshKeepalive) {
  const ssh = new Ssh2({ agentSocket: undefined });
  return await ssh.connect(node.target, {
    keys: [await ssh.readLoginKey(await authorizedKey(node))],
    preferredHostKeyTypes: [],
    verifyHostKey: trustOnly(node),
    timeoutSeconds: 20,
    through,
    keepalive,
  });
}

sshTest("a node that hangs up behind a jump host is lost, as in a reboot", async () => {
  await using gate = await startSshd();
  await using node = await startSshd();
  await using jump = await sshClients.ssh2(gate);
  await using connection = await logInThrough(jump, node);
  const { exit } = await connection.run("cat");
  await breakConnections(node.port);
  await assert.rejects(exit, failsWith("lost"));
  assert.equal(await run(jump, "echo alive"), "alive");
});

sshTest("a node that goes silent behind a jump host is lost, also during an upload", async () => {
  await using gate = await startSshd();
  await using node = await startSshd();
  await using jump = await sshClients.ssh2(gate);
  await using connection = await logInThrough(jump, node, { intervalSeconds: 0.5, countMax: 4 });
  // Each command has its own window, so together they send more than the jump host can take.
  const uploads = await Promise.all([1, 2, 3, 4, 5, 6].map(() => connection.run("cat >/dev/null")));
  const server = Number(await run(connection, "echo $PPID"));
  Deno.kill(server, "SIGSTOP");
  try {
    const lose = (upload: (typeof uploads)[number]) =>
      assert.rejects(upload.write(new Uint8Array(8_000_000)), failsWith("lost"));
    await Promise.all(uploads.map(lose));
  } finally {
    Deno.kill(server, "SIGCONT");
  }
  assert.equal(await run(jump, "echo alive"), "alive");
});
