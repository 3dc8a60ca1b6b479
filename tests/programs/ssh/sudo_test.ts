// needs: node namespaces, sshd, ssh, fish, openssl, sudo, tcsh, zsh
import assert from "node:assert/strict";
import { Ssh2 } from "../../../src/adapters/ssh2/ssh2.ts";
import { ConnectionError } from "../../../src/errors.ts";
import { LoginPasswords } from "../../../src/ssh/login_passwords.ts";
import { type RemoteSession, startAsRoot } from "../../../src/runs/remote_script.ts";
import type { SshConnection } from "../../../src/ports.ts";
import { runProgram } from "../../support/run_program.ts";
import { typingPrompter } from "../../support/fakes/typing_prompter.ts";
import {
  type LoginNode,
  type LoginNodeOptions,
  makeLoginNode,
} from "../../support/ssh/login_node.ts";
import { makeKey, sshTest, trustOnly } from "../../support/ssh/sshd.ts";

/** Tests sudo for a user who logs in with a key. sudo-rs, which Ubuntu 26.04 has, prints other messages. */

const password = "correct horse";
const needsPassword = "ann ALL=(ALL) ALL";
const program = {
  name: "test",
  text: 'echo "{\\"hakube\\":1} $(id -u) $(ps -eo args | tr "\\n" " ")"; cat',
  args: [],
  greeting: '{"hakube":',
};
const ssh = new Ssh2({ agentSocket: undefined });

/** A node for the user `ann`, who has the password {@link password}. */
async function nodeOfAnn(options: Partial<LoginNodeOptions> = {}): Promise<LoginNode> {
  const node = await makeLoginNode({
    users: { ann: password },
    sudoers: [needsPassword],
    ...options,
  });
  await node.sshd.authorize(await makeKey(`${node.sshd.directory}/key`, "-t", "ed25519"));
  return node;
}

/** The passwords that the user types, one per question, or the content of a password file. */
interface KnownPasswords {
  readonly typed?: readonly string[];
  readonly file?: string;
}

interface User extends AsyncDisposable {
  readonly passwords: LoginPasswords;
  readonly questions: readonly string[];
  /** The commands that were run on the nodes. */
  readonly commands: readonly string[];
  becomeRoot(node: LoginNode, nodeName?: string): Promise<RemoteSession>;
}

function userWith({ typed = [], file }: KnownPasswords): User {
  const prompter = { ...typingPrompter(typed), interactive: typed.length > 0 };
  const passwords = new LoginPasswords({ prompter, sudo: file });
  const commands: string[] = [];
  const connections: SshConnection[] = [];
  return {
    passwords,
    questions: prompter.questions,
    commands,
    async becomeRoot({ sshd }, nodeName = "m0") {
      const target = { ...sshd.target, nodeName, user: "ann" };
      const connection = await passwords.logIn(target, async () =>
        await ssh.connect(target, {
          keys: [await ssh.readLoginKey(`${sshd.directory}/key`)],
          preferredHostKeyTypes: [],
          verifyHostKey: trustOnly(sshd),
          timeoutSeconds: 20,
        }));
      connections.push(connection);
      const run = connection.run.bind(connection);
      connection.run = (command) => {
        commands.push(command);
        return run(command);
      };
      return await startAsRoot(connection, program, nodeName);
    },
    async [Symbol.asyncDispose]() {
      await Promise.all(connections.map((connection) => connection[Symbol.asyncDispose]()));
    },
  };
}

/** Sends a text to the script, which repeats it. @returns everything that it received */
async function readEcho({ channel, reader }: RemoteSession): Promise<string> {
  await channel.write(new TextEncoder().encode("the bundle"));
  channel.end();
  return await new Response(ReadableStream.from(reader.rest())).text();
}

async function assertRoot(session: RemoteSession): Promise<void> {
  assert.match(session.greeting, /^\{"hakube":1\} 0 /);
  assert.ok(!session.greeting.includes(password), "the password is in the list of processes");
  assert.equal(await readEcho(session), "the bundle");
}

/** Whether this machine's sudo is sudo-rs, which ignores some settings. */
const isSudoRs = (await runProgram(["sh", "-c", "sudo --version"])).stdout.startsWith("sudo-rs");

function sudoFailsWith(...parts: string[]): (error: unknown) => boolean {
  return (error) => {
    assert.ok(error instanceof ConnectionError, String(error));
    assert.equal(error.failure, "sudo");
    const text = [error.message, ...error.hints].join("\n");
    for (const part of parts) assert.ok(text.includes(part), `"${part}" is missing in: ${text}`);
    assert.ok(!text.includes(password), text);
    return true;
  };
}

sshTest(
  "startAsRoot() needs one round trip and no question if sudo needs no password",
  async () => {
    await using node = await nodeOfAnn({ sudoers: ["ann ALL=(ALL) NOPASSWD: ALL"] });
    await using user = userWith({ typed: [password] });
    await assertRoot(await user.becomeRoot(node));
    assert.deepEqual([user.questions, user.commands.length], [[], 1]);
  },
);

for (const line of ["", "Defaults use_pty", "Defaults pwfeedback", "Defaults log_output"]) {
  sshTest(`startAsRoot() gives the password only to sudo, also with "${line}"`, async () => {
    await using node = await nodeOfAnn({ sudoers: [line, needsPassword] });
    await using user = userWith({ typed: [password] });
    await assertRoot(await user.becomeRoot(node));
    assert.deepEqual(user.questions, ["sudo password for ann:"]);
    assert.ok(user.commands.every((command) => !command.includes(password)));
    // hakube remembers the password, so it does not ask again or first try sudo without it.
    await assertRoot(await user.becomeRoot(node));
    assert.deepEqual([user.questions.length, user.commands.length], [1, 3]);
    const { stdout } = await node.node.shell(`grep -rl '${password}' /etc /run /var/log /var/lib`);
    assert.equal(stdout, "");
  });
}

const noPassword = "ann ALL=(ALL) NOPASSWD: ALL";

for (
  const sudoers of [
    ["Defaults log_input", noPassword],
    ["Defaults log_input", needsPassword],
    ["Defaults:ann log_stdin", noPassword],
    ["Defaults!/bin/bash log_input", noPassword],
    ["ann ALL=(ALL) NOPASSWD:LOG_INPUT: ALL"],
  ]
) {
  sshTest(`startAsRoot() refuses a sudo that records input: ${sudoers.join("; ")}`, async () => {
    await using node = await nodeOfAnn({ sudoers });
    await using user = userWith({ typed: [password] });
    // sudo-rs records nothing.
    if (isSudoRs) return await assertRoot(await user.becomeRoot(node));
    await assert.rejects(user.becomeRoot(node), sudoFailsWith('sudo on "m0" records its input'));
    // The password stays known, and is not taken for a wrong one.
    await assert.rejects(user.becomeRoot(node, "m1"), sudoFailsWith("records its input"));
  });
}

sshTest("startAsRoot() accepts a sudo that records the input of other users only", async () => {
  // The second line is what the hint of the refusal writes.
  const sudoers = ["Defaults log_input, log_stdin, log_output", "Defaults:#20000 !log_input"];
  await using node = await nodeOfAnn({ sudoers: [...sudoers, noPassword] });
  await using user = userWith({});
  await assertRoot(await user.becomeRoot(node));
});

sshTest("startAsRoot() accepts a sudo that replaces itself with the command", async () => {
  const defaults = "Defaults !use_pty, !pam_session, !pam_setcred, !log_exit_status";
  await using node = await nodeOfAnn({ sudoers: [defaults, noPassword] });
  await using user = userWith({});
  await assertRoot(await user.becomeRoot(node));
});

for (const shell of ["/usr/bin/fish", "/usr/bin/tcsh", "/usr/bin/zsh"]) {
  sshTest(`startAsRoot() works with the login shell ${shell}`, async () => {
    await using node = await nodeOfAnn({ shell });
    await using user = userWith({ typed: [password] });
    await assertRoot(await user.becomeRoot(node));
    await assertRoot(await user.becomeRoot(node));
    assert.deepEqual(user.questions, ["sudo password for ann:"]);
  });
}

sshTest(
  "startAsRoot() asks again after a wrong password, and uses the right one on every node",
  async () => {
    await using node = await nodeOfAnn();
    await using other = await nodeOfAnn();
    await using user = userWith({ typed: ["wrong", password] });
    const sessions = await Promise.all([
      user.becomeRoot(node, "m0"),
      user.becomeRoot(other, "m1"),
    ]);
    for (const session of sessions) await assertRoot(session);
    assert.deepEqual(user.questions, [
      "sudo password for ann:",
      "Wrong password. sudo password for ann:",
    ]);
  },
);

sshTest("startAsRoot() names the node when it asks for a different password", async () => {
  await using node = await nodeOfAnn();
  await using other = await nodeOfAnn({ users: { ann: "another" } });
  await using user = userWith({ typed: [password, "another"] });
  await assertRoot(await user.becomeRoot(node, "m0"));
  await assertRoot(await user.becomeRoot(other, "m1"));
  assert.deepEqual(user.questions.at(-1), "Wrong password. sudo password for ann on m1:");
});

sshTest(
  "startAsRoot() stops asking and trying after three wrong passwords, on all nodes",
  async () => {
    await using node = await nodeOfAnn();
    await using user = userWith({ typed: ["a", "b", "c", password] });
    await assert.rejects(user.becomeRoot(node), sudoFailsWith('"m0"', "ann", "log in as root"));
    assert.equal(user.questions.length, 3);
    await assert.rejects(
      user.becomeRoot(node, "m1"),
      sudoFailsWith('"m1"', "another node has rejected"),
    );
    assert.equal(user.questions.length, 3);
  },
);

sshTest("startAsRoot() tries a wrong password from a file only once, on one node", async () => {
  await using node = await nodeOfAnn();
  await using wrong = userWith({ file: "wrong" });
  await assert.rejects(
    wrong.becomeRoot(node),
    sudoFailsWith("--sudo-password-file", "attempts: 1"),
  );
  await assert.rejects(wrong.becomeRoot(node, "m1"), sudoFailsWith("another node has rejected"));
  await using user = userWith({ file: password });
  await assertRoot(await user.becomeRoot(node));
});

sshTest("startAsRoot() needs no password while sudo remembers it", async () => {
  if (isSudoRs) return; // it always remembers it for one session only
  await using node = await nodeOfAnn({
    sudoers: ["Defaults timestamp_type=global", needsPassword],
  });
  await using first = userWith({ file: password });
  await assertRoot(await first.becomeRoot(node));
  await using second = userWith({});
  await assertRoot(await second.becomeRoot(node));
  assert.equal(second.commands.length, 1);
});

sshTest("startAsRoot() explains how to provide a password", async () => {
  await using node = await nodeOfAnn();
  await using user = userWith({});
  await assert.rejects(
    user.becomeRoot(node),
    sudoFailsWith(
      isSudoRs ? "authentication is required" : "password is required",
      "in a terminal",
      "--sudo-password-file",
    ),
  );
  assert.equal(user.commands.length, 1);
});

sshTest(
  "startAsRoot() shows sudo's message if the user may not use sudo, after one question at most",
  async () => {
    await using node = await nodeOfAnn({ sudoers: [] });
    await using user = userWith({ typed: [password, password] });
    const refusal = isSudoRs ? "I'm sorry ann" : "not in the sudoers file";
    await assert.rejects(user.becomeRoot(node), sudoFailsWith(refusal));
    assert.ok(user.questions.length <= 1);
  },
);

sshTest("startAsRoot() asks nothing if sudo needs a terminal or is missing", async () => {
  await using terminal = await nodeOfAnn({ sudoers: ["Defaults requiretty", needsPassword] });
  await using none = await nodeOfAnn({ sshd: ["SetEnv PATH=/nonexistent"] });
  await using user = userWith({ typed: [password] });
  if (!isSudoRs) {
    await assert.rejects(user.becomeRoot(terminal), sudoFailsWith("must have a tty"));
  }
  await assert.rejects(user.becomeRoot(none), sudoFailsWith("sudo", "not found"));
  assert.deepEqual(user.questions, []);
});

sshTest("startAsRoot() does not mistake the login's output for sudo's question", async () => {
  await using node = await nodeOfAnn();
  const noise = "echo Welcome, password:; echo '[sudo] password for ann: ' >&2\n";
  await Deno.writeTextFile(`${node.node.directory}/var/lib/ann/.bashrc`, noise);
  await using user = userWith({ typed: [password] });
  await assertRoot(await user.becomeRoot(node));
});
