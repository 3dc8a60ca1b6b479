// needs: sshd, ssh
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { listenOnLoopback } from "../../../src/adapters/byte_streams.ts";
import { freePort, startSshd } from "../../support/ssh/sshd.ts";
import { sshClients } from "../../support/ssh/sshd_clients.ts";

for (const [name, logIn] of Object.entries(sshClients)) {
  Deno.test(`${name} forwards megabytes in both directions, and passes on the end`, async () => {
    await using sshd = await startSshd({ config: ["AllowTcpForwarding yes"] });
    await using connection = await logIn(sshd);
    const [port, sent, ended] = [freePort(), randomBytes(8_000_000), Promise.withResolvers<void>()];
    using _echo = await listenOnLoopback(port, async (client) => {
      for await (const chunk of client.chunks) await client.write(chunk);
      ended.resolve();
    });
    await assert.rejects(listenOnLoopback(port, () => {}), /another program uses this port/);
    {
      using stream = await connection.forward("127.0.0.1", port);
      const writing = stream.write(sent);
      let offset = 0;
      for await (const chunk of stream.chunks) {
        assert.ok(sent.subarray(offset, offset += chunk.length).equals(chunk));
        if (offset === sent.length) break;
      }
      await writing;
      assert.equal(offset, sent.length);
    }
    await ended.promise;
  });

  Deno.test(`${name} says if a server does not forward`, async () => {
    await using sshd = await startSshd({ config: ["AllowTcpForwarding no"] });
    await using connection = await logIn(sshd);
    await assert.rejects(async () => {
      using stream = await connection.forward("127.0.0.1", sshd.target.port);
      await Array.fromAsync(stream.chunks);
    }, /node0 does not forward connections/);
  });
}
