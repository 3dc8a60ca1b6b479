import process from "node:process";
import { Writable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import type { Screen } from "../ports.ts";
import { Keyboard } from "./keyboard.ts";

/** The terminal at which a person sits, wherever the standard streams lead. */
export interface UserTerminal {
  readonly keyboard: Keyboard;
  readonly output: NodeJS.WritableStream & { readonly columns?: number | undefined };
}

/**
 * Opens the terminal of this process. Streams that lead to it are used as they are, and `/dev/tty` replaces the others.
 * @returns undefined if there is none, as for a job of cron
 */
export function openUserTerminal(): UserTerminal | undefined {
  const [hasInput, hasOutput] = [Deno.stdin.isTerminal(), Deno.stderr.isTerminal()];
  const device = hasInput && hasOutput ? undefined : openDevice();
  const input = hasInput ? Deno.stdin : device;
  if (input === undefined) return undefined;
  const keyboard = keyboardOf(input);
  if (device !== undefined && !hasOutput) return { keyboard, output: outputTo(device) };
  // Node creates this stream when it is first used, which most commands never do.
  return !hasOutput ? undefined : {
    keyboard,
    get output() {
      return process.stderr;
    },
  };
}

/** Whatever the reason is that it fails, hakube cannot ask there. */
function openDevice(): Deno.FsFile | undefined {
  try {
    return Deno.openSync("/dev/tty", { read: true, write: true });
  } catch {
    return undefined;
  }
}

function keyboardOf(input: Pick<Deno.FsFile, "read" | "setRaw">): Keyboard {
  const read = async (): Promise<Uint8Array | undefined> => {
    const keys = new Uint8Array(1024);
    const count = await input.read(keys);
    return count === null ? undefined : keys.subarray(0, count);
  };
  return new Keyboard(read, (raw) => input.setRaw(raw));
}

function outputTo(device: Deno.FsFile): UserTerminal["output"] {
  const output = new Writable({
    write(bytes: Uint8Array, _encoding, done): void {
      for (let written = 0; written < bytes.length;) {
        written += device.writeSync(bytes.subarray(written));
      }
      done();
    },
  });
  // Inquirer ends its stream after each question, and a pipe would pass that on.
  output.end = () => output;
  return Object.defineProperties(output, { isTTY: { value: true }, columns: { get: columns } });
}

/** Deno learns the size only from a standard stream, and all three may be redirected. */
function columns(): number | undefined {
  try {
    return Deno.consoleSize().columns;
  } catch {
    return undefined;
  }
}

/** A program such as `tee` needs a moment to show the earlier output, which would otherwise cover the question. */
const pipeMilliseconds = 100;

/** Says which streams lead to this terminal, and writes to it. */
export function screenOf(terminal: UserTerminal | undefined): Screen {
  const isDirect = Deno.stderr.isTerminal();
  return {
    hasInput: Deno.stdin.isTerminal(),
    hasMessages: isDirect || terminal !== undefined && areMessagesPiped(),
    columns,
    async show(text) {
      if (!isDirect) await sleep(pipeMilliseconds);
      terminal?.output.write(String(text));
    },
  };
}

/** Some shells make their pipes from sockets. If hakube cannot tell, it rather shows a plan twice than not at all. */
function areMessagesPiped(): boolean {
  try {
    const { isFifo, isSocket } = Deno.statSync("/dev/fd/2");
    return Boolean(isFifo || isSocket);
  } catch {
    return false;
  }
}
