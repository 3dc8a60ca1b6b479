// needs: script
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";

const root = fileURLToPath(new URL("../../../", import.meta.url));

/**
 * Asks a question in a separate process at a terminal of script(1).
 * @returns the printed answer, and everything on the screen
 */
async function ask(
  question: string,
  typed: string,
  columns = 80,
): Promise<{ answer: string; screen: string }> {
  const directory = await Deno.makeTempDir({ prefix: "hakube-prompt-" });
  try {
    const program = `
      import { terminalPrompter } from ${
      JSON.stringify(`${root}src/adapters/terminal_prompter.ts`)
    };
      import { openUserTerminal } from ${JSON.stringify(`${root}src/adapters/user_terminal.ts`)};
      const prompter = terminalPrompter(openUserTerminal());
      try {
        console.log(prompter.interactive, await prompter.${question});
      } catch (error) {
        console.log(error.name);
      }
      Deno.exit(0);`;
    await Deno.writeTextFile(`${directory}/ask.ts`, program);
    const deno = `'${Deno.execPath()}' run -A --quiet --no-check --config '${root}deno.json'`;
    const command = `stty cols ${columns}; ${deno} '${directory}/ask.ts' > '${directory}/out'`;
    const process = spawnAtTerminal(command);
    const keyboard = process.stdin.getWriter();
    let screen = "";
    let hasTyped = false;
    for await (const piece of process.stdout.pipeThrough(new TextDecoderStream())) {
      screen += piece;
      if (hasTyped || !screen.includes("Really?")) continue;
      hasTyped = true;
      await keyboard.write(new TextEncoder().encode(typed));
    }
    await keyboard.close();
    await process.status;
    return { answer: await Deno.readTextFile(`${directory}/out`), screen };
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}

function spawnAtTerminal(command: string): Deno.ChildProcess {
  const args = ["-qec", command, "/dev/null"];
  try {
    return new Deno.Command("script", { args, stdin: "piped", stdout: "piped" }).spawn();
  } catch (error) {
    if (!(error instanceof Deno.errors.NotFound)) throw error;
    throw new Error("this test needs script: apt-get install bsdutils");
  }
}

Deno.test("terminalPrompter.confirm() returns true for y, and false for Enter", async () => {
  assert.equal((await ask('confirm("Really?")', "y\r")).answer, "true true\n");
  assert.equal((await ask('confirm("Really?")', "\r")).answer, "true false\n");
});

Deno.test("terminalPrompter.text() wraps questions and error messages between words", async () => {
  const check = 'async (typed) => typed === "no" ? undefined : "it is needed: yes or no"';
  const question = `text("What do you answer? Really?", { check: ${check} })`;
  const { answer, screen } = await ask(question, "\rno\r", 20);
  assert.equal(answer, "true no\n");
  assert.match(screen, /What do you\S*\r\n\S*answer\? Really\?/);
  assert.match(screen, /> it is needed: yes\S*\r\n\S*or no/);
});

Deno.test("terminalPrompter.secret() does not display the input", async () => {
  const { answer, screen } = await ask('secret("Really?")', "hunter2\r");
  assert.equal(answer, "true hunter2\n");
  assert.ok(!screen.includes("hunter2"), screen);
});

Deno.test("terminalPrompter throws an InterruptedError after Ctrl-C", async () => {
  assert.equal((await ask('secret("Really?")', "\x03")).answer, "InterruptedError\n");
});

const twoAnswers = '[{ value: "a", name: "One" }, { value: "b", name: "Other" }]';

Deno.test("terminalPrompter.choose() preselects the first answer, and returns the selected one", async () => {
  const question = `choose("Really?", ${twoAnswers}, new AbortController().signal)`;
  assert.equal((await ask(question, "\r")).answer, "true a\n");
  assert.equal((await ask(question, "\x1b[B\r")).answer, "true b\n");
  assert.equal((await ask(question, "\x03")).answer, "InterruptedError\n");
});

Deno.test("terminalPrompter.choose() rejects with the signal's reason", async () => {
  const withdrawn = `choose("Really?", ${twoAnswers}, AbortSignal.timeout(100))`;
  assert.equal((await ask(withdrawn, "")).answer, "TimeoutError\n");
});
