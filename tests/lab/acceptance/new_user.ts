import assert from "node:assert/strict";
import { hakubeVersion } from "../../../src/version.ts";
import { EmulatedTerminal } from "../../support/fakes/emulated_terminal.ts";
import { outputOf } from "../../support/run_program.ts";
import { TerminalProcess } from "../../support/terminal_process.ts";
import { labProgram } from "../cluster/lab.ts";

/** It is so wide that paths of different lengths break no line. */
const window = { columns: 200, rows: 60 };

/** A text to wait for, and what to type then. */
export type Answer = readonly [question: string, keys: string];

/** Someone without root and with an empty home, who has unpacked an archive of hakube. */
export class NewUser implements AsyncDisposable {
  readonly #directory = Deno.makeTempDirSync({ prefix: "hakube-user-" });
  readonly #become = [`${import.meta.dirname}/as-new-user`, this.#directory];
  readonly home = `${this.#directory}/home`;

  /** Runs commands whose output does not matter. */
  async prepare(commands: string, stdin = ""): Promise<void> {
    await outputOf([...this.#become, "sh", "-ec", commands], { stdin });
  }

  /** Runs commands in a real terminal. They must succeed. @returns everything that the terminal shows afterwards */
  async type(
    commands: string,
    { inLab = false, answers = [] as readonly Answer[] } = {},
  ): Promise<string> {
    const words = [...inLab ? [labProgram, "net"] : [], ...this.#become, "sh", "-ec", commands];
    const env = { ...Deno.env.toObject(), TERM: "xterm-256color", NO_COLOR: "" };
    await using shell = TerminalProcess.start(words, {
      cwd: this.#directory,
      env,
      window,
      deadline: 600,
    });
    for (const [question, keys] of answers) {
      await shell.until(question);
      await shell.type(keys);
    }
    const { code } = await shell.end();
    const terminal = new EmulatedTerminal(window);
    terminal.write(shell.raw);
    const screen = (await terminal.lines()).join("\n");
    assert.equal(code, 0, screen);
    return screen.replaceAll(this.home, "HOME").replaceAll(hakubeVersion, "VERSION");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Deno.remove(this.#directory, { recursive: true });
  }
}

/**
 * Compares a whole screen with a file in `screens/`, line by line. There, `{}` stands for what differs between runs,
 * such as a time or a fingerprint. It never stands for more than a part of one line.
 */
export async function assertScreen(name: string, screen: string): Promise<void> {
  const linesOf = (text: string) =>
    text.trimEnd().split("\n").map((line) => line.trimEnd().replaceAll(/ +/g, " "));
  const expected = linesOf(await Deno.readTextFile(`${import.meta.dirname}/screens/${name}.txt`));
  const actual = linesOf(screen).map((line, index) => {
    const pattern = expected[index]?.split("{}").map(RegExp.escape).join(".+");
    return new RegExp(`^${pattern}$`).test(line) ? expected[index] : line;
  });
  assert.deepEqual(actual, expected, `this is not screens/${name}.txt:\n${screen}\n`);
}
