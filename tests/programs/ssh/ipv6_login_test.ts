// needs: sshd, ssh, IPv6
import assert from "node:assert/strict";
import { BuiltInConnector } from "../../../src/ssh/built_in_connector.ts";
import {
  keyFor,
  loginSettings,
  nodesWith,
  run,
  writeConfig,
} from "../../support/ssh/login_setup.ts";
import { sshTest, startSshd } from "../../support/ssh/sshd.ts";
import { authorizedKey, connectInstalled } from "../../support/ssh/sshd_clients.ts";

sshTest("login.connect() reaches nodes and jump hosts over IPv6", async () => {
  await using sshd = await startSshd({ config: ["ListenAddress ::1"] });
  await writeConfig(sshd, "");
  const { port, target: { user } } = sshd;
  const ssh = { host: "::1", port, user, loginKey: await keyFor(sshd) };
  for (const jumpHost of [undefined, `[::1]:${port}`]) {
    const nodes = nodesWith(1, { ...ssh, jumpHost });
    await using login = await BuiltInConnector.prepare(nodes, loginSettings(sshd));
    for (const node of nodes) {
      await using connection = await login.connect(node);
      assert.equal(await run(connection, "id -un"), user);
    }
  }
});

Deno.test("the installed ssh reaches nodes over IPv6", async () => {
  await using sshd = await startSshd({ config: ["ListenAddress ::1"] });
  const keyFile = await authorizedKey(sshd);
  const target = { ...sshd.target, host: "::1" };
  await using connection = await connectInstalled({ ...sshd, target }, { keyFile });
  assert.equal(await run(connection, "id -un"), target.user);
});
