// needs: node namespaces, sshd, ssh, openssl
import assert from "node:assert/strict";
import { BuiltInConnector } from "../../../src/ssh/built_in_connector.ts";
import { LoginPasswords } from "../../../src/ssh/login_passwords.ts";
import { typingPrompter } from "../../support/fakes/typing_prompter.ts";
import { makeLoginNode } from "../../support/ssh/login_node.ts";
import { loginSettings, nodesWith, writeConfig } from "../../support/ssh/login_setup.ts";
import { makeKey, sshTest, startSshd } from "../../support/ssh/sshd.ts";

/** Tests a jump host that requires a password, with a node behind it that accepts a key. */

sshTest(
  "a jump host gets its password once, and only after its host key was accepted",
  async () => {
    const sshd = ["PubkeyAuthentication no", "PasswordAuthentication yes"];
    await using jump = await makeLoginNode({ users: { ann: "correct horse" }, sshd });
    await using inner = await startSshd();
    await writeConfig(inner, "");
    const loginKey = `${inner.directory}/key`;
    await inner.authorize(await makeKey(loginKey, "-t", "ed25519"));
    const jumpHost = `ann@127.0.0.1:${jump.sshd.port}`;
    const { host, port, user } = inner.target;
    const nodes = nodesWith(3, { host, port, user, loginKey, jumpHost });
    const settings = loginSettings(inner, { acceptNewHostKeys: false });
    const prompter = typingPrompter(["correct horse"]);
    const approved: string[] = [];
    await using login = await BuiltInConnector.prepare(nodes, {
      ...settings,
      ports: { ...settings.ports, prompter },
      passwords: new LoginPasswords({ prompter }),
      approveHostKeys: (unknown) => {
        approved.push(...unknown.map(({ host: { name } }) => name), `${prompter.questions.length}`);
        return Promise.resolve(true);
      },
    });
    const connections = await Promise.all(nodes.map((node) => login.connect(node)));
    assert.deepEqual(approved, [jumpHost, "0", "w0", "w1", "w2", "1"]);
    assert.deepEqual(prompter.questions, ["SSH password for ann:"]);
    await Promise.all(connections.map((connection) => connection[Symbol.asyncDispose]()));
  },
);
