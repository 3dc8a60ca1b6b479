import assert from "node:assert/strict";
import { launcherConnection } from "../../tests/support/fakes/launcher_connection.ts";
import { ConnectionError } from "../errors.ts";
import type { PasswordAttempts } from "../ports.ts";
import { LineReader, rootCommand, startAsRoot, StderrReader } from "./remote_script.ts";

const program = { name: "test", text: "true", args: ["a b"], greeting: '{"hakube":' };

Deno.test("rootCommand() uses sudo without a prompt, unless the user is root", () => {
  const bash = `/bin/bash -c 'eval "$(head -c 9)"' test`;
  assert.equal(rootCommand("test", 9, { user: "root" }), bash);
  assert.equal(
    rootCommand("test", 9, { user: "ubuntu", toleratesSudoLog: true }),
    `sudo -n ${bash}`,
  );
});

Deno.test("startAsRoot() skips what the login prints before the greeting", async () => {
  const noise = ["welcome\n", "\n", '{"other":1}\n', "x".repeat(50_000), "\n"];
  const { connection } = launcherConnection({ stdout: [...noise, '{"hakube":1}\nmore\n'] });
  const { greeting, reader } = await startAsRoot(connection, program, "m0");
  assert.deepEqual([greeting, await reader.line()], ['{"hakube":1}', "more"]);
});

async function refused(stdout: Iterable<string>, stderr: string, message: RegExp): Promise<void> {
  const { connection, ended } = launcherConnection({ stdout, stderr });
  await assert.rejects(startAsRoot(connection, program, "m0"), (error) => {
    assert.ok(error instanceof ConnectionError, String(error));
    assert.equal(error.failure, "sudo");
    assert.match(error.message, message);
    return true;
  });
  assert.ok(ended());
}

Deno.test("startAsRoot() shows the output that came instead of the greeting", async () => {
  await refused(["welcome\n", "to m0"], "", /on "m0": welcome to m0$/);
  const needed = "sudo: a password is required";
  await refused(["welcome\n"], `${needed}\n`, new RegExp(`on "m0": ${needed} welcome$`));
  await refused([], "", /on "m0": no output$/);
});

const refusedLogins: readonly (readonly [output: string, hint: RegExp])[] = [
  [
    "WARNING: Your password has expired.\nPassword change required but no TTY available.\n",
    /set a new password/,
  ],
  ["This account is currently not available.\n", /sshLoginUser/],
  ['Please login as the user "debian" rather than the user "root".\n', /sshLoginUser/],
];

Deno.test("startAsRoot() does not suggest a sudo password if the login runs no commands", async () => {
  for (const [stderr, hint] of refusedLogins) {
    const { connection } = launcherConnection({ stdout: [], stderr });
    await assert.rejects(startAsRoot(connection, program, "m0"), (error) => {
      assert.ok(error instanceof ConnectionError, String(error));
      assert.match(error.message, /^"admin" cannot run commands on "m0": /);
      assert.equal(error.hints.length, 1);
      assert.match(error.hints[0] ?? "", hint);
      return true;
    });
  }
});

Deno.test("startAsRoot() does not suggest a password if there is no sudo", async () => {
  const outputs = [
    "bash: line 1: sudo: command not found",
    "sh: 1: sudo: not found",
    "sudo: Command not found.",
    "zsh:1: command not found: sudo",
    "fish: Unknown command: sudo",
  ];
  for (const stderr of outputs) {
    const { connection } = launcherConnection({ stdout: [], stderr });
    await assert.rejects(startAsRoot(connection, program, "m0"), {
      hints: ['install sudo there and allow "admin" to run it, or set sshLoginUser to root'],
    });
  }
});

function* endless(text: string): Generator<string> {
  for (;;) yield text;
}

Deno.test("startAsRoot() gives up when the login prints endlessly", async () => {
  await refused(endless("welcome\n"), "", /on "m0": welcome welcome/);
  await refused(endless("welcome"), "", /on "m0": welcomewelcome/);
});

Deno.test("startAsRoot() hides a password that the machine echoes", async () => {
  const attempts: PasswordAttempts = {
    tried: 1,
    isKnown: true,
    next: () => Promise.resolve("correct horse"),
    accepted: () => {},
    rejected: () => {},
    [Symbol.dispose]: () => {},
  };
  let prompt = "";
  const { promise: typed, resolve } = Promise.withResolvers<void>();
  const { connection } = launcherConnection({ stdout: [] });
  const bytes = (text: string) => new TextEncoder().encode(text);
  connection.run = (command) => {
    prompt = /-p (\S+)/.exec(command)?.[1] ?? "";
    return Promise.resolve({
      stdout: (async function* () {
        await typed;
        yield bytes("you typed: correct horse\n");
      })(),
      stderr: (async function* () {
        yield bytes(prompt);
        await typed;
        yield bytes("Sorry, correct horse is wrong");
      })(),
      write: () => Promise.resolve(resolve()),
      end: () => {},
      exit: typed.then(() => ({ code: 1, signal: undefined })),
    });
  };
  const asking = Object.assign(connection, { sudoPasswords: () => attempts });
  await assert.rejects(startAsRoot(asking, program, "m0"), (error) => {
    assert.match(String(error), /Sorry, \[secret\] is wrong you typed: \[secret\]$/);
    return true;
  });
});

async function* chunks(...texts: string[]): AsyncGenerator<Uint8Array> {
  for (const text of texts) yield new TextEncoder().encode(text);
}

async function rest(reader: LineReader): Promise<string> {
  const bytes = await Array.fromAsync(reader.rest());
  return bytes.map((chunk) => new TextDecoder().decode(chunk)).join("");
}

Deno.test("LineReader.line() reads lines across chunks, and rest() the remainder", async () => {
  const reader = new LineReader(chunks("fi", "rst\nsec", "ond\nand ", "more\n", "to come"));
  assert.equal(await reader.line(), "first");
  assert.equal(await reader.line(), "second");
  assert.equal(await rest(reader), "and more\nto come");
});

Deno.test("LineReader reads several lines from one chunk, including empty ones", async () => {
  const reader = new LineReader(chunks("a\n\nb\n"));
  assert.deepEqual([await reader.line(), await reader.line(), await reader.line()], ["a", "", "b"]);
  assert.equal(await reader.line(), undefined);
  assert.equal(await rest(reader), "");
});

Deno.test("LineReader.line() returns undefined for an unfinished line", async () => {
  assert.equal(await new LineReader(chunks("half a li")).line(), undefined);
  assert.equal(await new LineReader(chunks()).line(), undefined);
});

Deno.test("LineReader.line() does not split a character between chunks", async () => {
  const bytes = new TextEncoder().encode("\u20ac\n");
  const stream = (async function* () {
    yield* [bytes.slice(0, 2), bytes.slice(2)];
  })();
  assert.equal(await new LineReader(stream).line(), "\u20ac");
});

Deno.test("LineReader.line() gives up on an endless line", async () => {
  let given = 0;
  const endless = (async function* () {
    for (;;) yield new Uint8Array(1000).fill(65, 0, given++ === 0 ? 1 : 1000);
  })();
  assert.equal(await new LineReader(endless).line(), undefined);
  assert.ok(given < 100, `${given} chunks were read`);
});

Deno.test("StderrReader finds prompts across chunks, and keeps the rest", async () => {
  const text = "hello hakube-1: sorry\nhakube-1:bye";
  for (let cut = 0; cut <= text.length; cut++) {
    const stderr = new StderrReader(chunks(text.slice(0, cut), text.slice(cut)), "hakube-1:");
    assert.equal(await stderr.nextPrompt(), "prompt");
    assert.equal(await stderr.nextPrompt(), "prompt");
    assert.equal(await stderr.rest, "hello  sorry\nbye");
  }
});

Deno.test("StderrReader ignores other prompts, and keeps 4 KiB", async () => {
  const stderr = new StderrReader(chunks("hakube-2:", "x".repeat(10_000)), "hakube-1:");
  const rest = await stderr.rest;
  assert.equal(rest.length, 4096);
  assert.equal(await Promise.race([stderr.nextPrompt(), Promise.resolve("none")]), "none");
  assert.equal(await new StderrReader(chunks("plain"), undefined).rest, "plain");
});
