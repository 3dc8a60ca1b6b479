import assert from "node:assert/strict";
import process from "node:process";
import { reportError } from "../../../src/cli/output/error_report.ts";
import { HakubeError } from "../../../src/errors.ts";
import { FakeTerminal } from "../../support/fakes/fake_terminal.ts";

/**
 * Characters that must never reach a terminal: control characters except line feed and tab, and those that change the
 * direction of text.
 */
// deno-lint-ignore no-control-regex -- the pattern must match control characters
const unsafe = /[\x00-\x08\x0b-\x1f\x7f-\x9f\u202a-\u202e\u2066-\u2069]/;

/** The CPU time in seconds that it may take to read a megabyte. */
const maxSeconds = 10;

/**
 * Reads input that may be hostile.
 * @returns the result, or undefined if hakube rejected the input with a HakubeError
 * @throws any other error; AssertionError when the error message is unsafe for a terminal, when reading took too long,
 * or when it changed the prototype of all objects
 */
export async function readSafely<Result>(
  read: () => Result | Promise<Result>,
): Promise<Result | undefined> {
  const start = cpuSeconds();
  try {
    return await read();
  } catch (error) {
    assertPrintableError(error);
    return undefined;
  } finally {
    const seconds = cpuSeconds() - start;
    assert.ok(seconds < maxSeconds, `reading took too long: ${seconds} s`);
    assert.deepEqual(Reflect.ownKeys(Object.prototype).sort(), prototypeKeys);
    assert.equal(({} as Record<string, unknown>).polluted, undefined);
  }
}

/** The CPU time of this thread. Before Deno 2.9, of the whole process. */
function cpuSeconds(): number {
  // The type definitions are from an older Node version.
  const newer: typeof process & { threadCpuUsage?: typeof process.cpuUsage } = process;
  const { user, system } = newer.threadCpuUsage?.() ?? process.cpuUsage();
  return (user + system) / 1e6;
}

const prototypeKeys = Reflect.ownKeys(Object.prototype).sort();

/** Checks that an error is one of hakube's, and safe to print. @throws the error itself if it is not one of hakube's */
export function assertPrintableError(error: unknown): asserts error is HakubeError {
  if (!(error instanceof HakubeError)) throw error;
  const terminal = new FakeTerminal();
  reportError(error, terminal, { json: false });
  assertPrintable(terminal.stderr);
  assert.equal(terminal.stderr.includes("this is a bug"), false);
  const json = new FakeTerminal();
  reportError(error, json, { json: true });
  assert.equal(JSON.parse(json.stdout).error, error.kind);
}

/** Checks that a text has no characters that are unsafe for a terminal. */
export function assertPrintable(text: string): void {
  assert.doesNotMatch(text, unsafe);
}
