// needs: node namespaces, sshd, ssh, openssl
import assert from "node:assert/strict";
import { Ssh2 } from "../../../src/adapters/ssh2/ssh2.ts";
import { ConnectionError } from "../../../src/errors.ts";
import { LoginPasswords } from "../../../src/ssh/login_passwords.ts";
import type { LoginKey } from "../../../src/ports.ts";
import { typingPrompter } from "../../support/fakes/typing_prompter.ts";
import { type LoginNode, makeLoginNode } from "../../support/ssh/login_node.ts";
import { makeKey, sshTest, trustOnly } from "../../support/ssh/sshd.ts";

/** Tests OpenSSH's sshd with PAM, which requires a password. */

const password = "correct horse";
const ssh = new Ssh2({ agentSocket: undefined });
const passwordOnly = ["PubkeyAuthentication no", "PasswordAuthentication yes"];
const keyboardOnly = ["PubkeyAuthentication no", "KbdInteractiveAuthentication yes"];

async function nodeOfAnn(sshd: readonly string[], ownPassword = password): Promise<LoginNode> {
  return await makeLoginNode({ users: { ann: ownPassword }, sshd });
}

interface Attempt {
  readonly typed?: readonly string[];
  readonly file?: string;
}

/** Logs in as ann several times with the same answers. The passwords are remembered between the logins. */
function asAnn({ typed = [], file }: Attempt): {
  readonly questions: readonly string[];
  /** The number of connections that were started. */
  readonly connections: () => number;
  logIn(node: LoginNode, keys?: readonly LoginKey[], nodeName?: string): Promise<string>;
} {
  const prompter = { ...typingPrompter(typed), interactive: typed.length > 0 };
  const passwords = new LoginPasswords({ prompter, login: file });
  let connections = 0;
  return {
    questions: prompter.questions,
    connections: () => connections,
    async logIn({ sshd }, keys = [], nodeName = "m0") {
      const target = { ...sshd.target, nodeName, user: "ann" };
      await using connection = await passwords.logIn(target, (questions) => {
        connections++;
        return ssh.connect(target, {
          ...(questions === undefined ? {} : { questions }),
          keys,
          preferredHostKeyTypes: [],
          verifyHostKey: trustOnly(sshd),
          timeoutSeconds: 20,
        });
      });
      const channel = await connection.run("id -un");
      return (await new Response(ReadableStream.from(channel.stdout)).text()).trim();
    },
  };
}

async function keyOf({ sshd }: LoginNode, name = "key", authorize = true): Promise<LoginKey> {
  const path = `${sshd.directory}/${name}`;
  const publicKey = await makeKey(path, "-t", "ed25519");
  if (authorize) await sshd.authorize(publicKey);
  return await ssh.readLoginKey(path);
}

function loginRefusedWith(...parts: string[]): (error: unknown) => boolean {
  return (error) => {
    assert.ok(error instanceof ConnectionError, String(error));
    assert.equal(error.failure, "login-refused");
    const text = [error.message, ...error.hints].join("\n");
    for (const part of parts) assert.ok(text.includes(part), `"${part}" is missing in: ${text}`);
    assert.ok(!text.includes(password), text);
    return true;
  };
}

for (const [method, sshd] of [["password", passwordOnly], ["keyboard", keyboardOnly]] as const) {
  sshTest(`${method}: hakube asks once, and uses the same password for the next node`, async () => {
    await using node = await nodeOfAnn(sshd);
    const ann = asAnn({ typed: [password] });
    assert.equal(await ann.logIn(node), "ann");
    assert.equal(await ann.logIn(node, [], "m1"), "ann");
    assert.deepEqual(ann.questions, ["SSH password for ann:"]);
    assert.equal(ann.connections(), 3);
  });

  sshTest(`${method}: hakube asks again after a wrong password, three times at most`, async () => {
    await using node = await nodeOfAnn(sshd);
    assert.equal(await asAnn({ typed: ["a", "b", password] }).logIn(node), "ann");
    const lost = asAnn({ typed: ["a", "b", "c", password] });
    await assert.rejects(lost.logIn(node), loginRefusedWith("refused the password"));
    await assert.rejects(lost.logIn(node, [], "m1"), loginRefusedWith("asks for a password"));
    assert.equal(lost.questions.length, 3);
  });

  sshTest(`${method}: hakube tries a password from a file only once`, async () => {
    await using node = await nodeOfAnn(sshd);
    const ann = asAnn({ file: password });
    assert.equal(await ann.logIn(node), "ann");
    const wrong = asAnn({ file: "wrong" });
    await assert.rejects(wrong.logIn(node), loginRefusedWith("refused the password"));
    assert.equal(wrong.connections(), 2);
    await assert.rejects(wrong.logIn(node, [], "m1"), loginRefusedWith("asks for a password"));
    assert.equal(wrong.connections(), 3);
  });

  sshTest(`${method}: without a terminal, the error names the option`, async () => {
    await using node = await nodeOfAnn(sshd);
    await assert.rejects(
      asAnn({}).logIn(node, [await keyOf(node)]),
      loginRefusedWith("other than an SSH key", "in a terminal", "--ssh-password-file"),
    );
  });
}

sshTest("hakube names the node when it asks for a different password", async () => {
  await using node = await nodeOfAnn(passwordOnly);
  await using other = await nodeOfAnn(passwordOnly, "another");
  const ann = asAnn({ typed: [password, "another"] });
  assert.equal(await ann.logIn(node), "ann");
  assert.equal(await ann.logIn(other, [], "m1"), "ann");
  assert.equal(ann.questions.at(-1), "Wrong password. SSH password for ann on m1:");
});

sshTest("hakube asks only one question for many nodes at once", async () => {
  await using node = await nodeOfAnn([...passwordOnly, "MaxStartups 100"]);
  const ann = asAnn({ typed: ["wrong", password] });
  const names = Array.from({ length: 12 }, (_, index) => `w${index}`);
  const users = await Promise.all(names.map((name) => ann.logIn(node, [], name)));
  assert.deepEqual(new Set(users), new Set(["ann"]));
  assert.equal(ann.questions.length, 2);
});

sshTest("hakube asks no question if a key is enough", async () => {
  await using node = await nodeOfAnn(["PasswordAuthentication yes"]);
  const ann = asAnn({ typed: [password] });
  const [wrong, good] = [await keyOf(node, "wrong", false), await keyOf(node)];
  assert.equal(await ann.logIn(node, [wrong, good]), "ann");
  assert.deepEqual([ann.questions, ann.connections()], [[], 1]);
  assert.equal(await ann.logIn(node, [wrong]), "ann");
  assert.equal(ann.questions.length, 1);
});

sshTest("hakube offers no keys to a server that does not accept keys", async () => {
  await using node = await nodeOfAnn([...passwordOnly, "MaxAuthTries 2"]);
  const names = ["a", "b", "c", "d"];
  const keys = await Promise.all(names.map((name) => keyOf(node, name, false)));
  assert.equal(await asAnn({ file: password }).logIn(node, keys), "ann");
});

for (const second of ["password", "keyboard-interactive"]) {
  const methods = ["PasswordAuthentication yes", "KbdInteractiveAuthentication yes"];
  for (const order of [`publickey,${second}`, `${second},publickey`]) {
    sshTest(`login works with AuthenticationMethods ${order}`, async () => {
      await using node = await nodeOfAnn([...methods, `AuthenticationMethods ${order}`]);
      const [wrong, good] = [await keyOf(node, "wrong", false), await keyOf(node)];
      const unused = await keyOf(node, "more", false);
      assert.equal(await asAnn({ file: password }).logIn(node, [wrong, good, unused]), "ann");
      await assert.rejects(asAnn({}).logIn(node, [good]), loginRefusedWith("than an SSH key"));
      await assert.rejects(
        asAnn({ file: "wrong" }).logIn(node, [good]),
        loginRefusedWith("refused the password"),
      );
    });
  }
}

sshTest("hakube passes other questions on to the user", async () => {
  await using node = await makeLoginNode({
    users: { ann: password },
    sshd: keyboardOnly,
    pam: { sshd: ["auth", "account", "password"].map((kind) => `${kind} required pam_unix.so`) },
  });
  // The password has expired, so the user must change it.
  await node.node.shell("sed -i '/^ann/s/:19000:0:99999/:0:0:99999/' /etc/shadow");
  await assert.rejects(
    asAnn({ file: password }).logIn(node),
    loginRefusedWith('the server asks "', "in a terminal"),
  );
  const changed = "staple battery 7";
  const ann = asAnn({ typed: [password, password, changed, changed] });
  assert.equal(await ann.logIn(node), "ann");
  const [first, ...others] = ann.questions;
  assert.equal(first, "SSH password for ann:");
  assert.match(
    others.join("|"),
    /Current password:".*\|.* asks: "New password:".*\|.* asks: "Retype new password:"/,
  );
  assert.equal(await asAnn({ file: changed }).logIn(node), "ann");
});
