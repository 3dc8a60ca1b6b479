import { dirname, join } from "node:path";
import * as z from "zod";
import { formatCount } from "../text.ts";
import { AssetsError, HakubeError } from "../errors.ts";
import { parseJson } from "../formats/read_json.ts";
import type { FileAppender, Files } from "../ports.ts";
import { cleanLine } from "../safe_text.ts";
import type { OnMessage, OnProgress } from "./run_events.ts";
import { SecretMask } from "./secret_mask.ts";

/** How many lines of output the summary of a failed node shows. */
const keptLines = 10;

/** The end of a run. */
export interface RunEnd {
  readonly ok: boolean;
  /** Steps that changed something. */
  readonly changed: readonly string[];
  /** The last step that ran. */
  readonly step: string | undefined;
  /** systemd's result, for example `success` or `exit-code`; `stopped` if the user stopped it before the next step. */
  readonly result: string;
  readonly exitCode: string;
  readonly lastLines: readonly string[];
}

export interface FollowOptions {
  readonly node: string;
  readonly mask: SecretMask;
  readonly log: NodeLog;
  readonly onEvent: OnProgress;
  readonly onMessage: OnMessage;
  /** @returns why hakube could not log in again */
  readonly onLoginRequest?: (request: string) => Promise<string | undefined>;
}

/** Keeps track of a run from its output, across any number of connections. */
export class RunFollower {
  lastLines: string[] = [];
  step: string | undefined;
  /** The highest number of completed steps in any run that was followed. */
  stepsDone = 0;
  readonly #options: FollowOptions;
  readonly #changed = new Set<string>();
  #runId: string | undefined;
  #offset = 0;
  #parser: RunOutputParser;
  #end: RunRecord & { event: "end" } | undefined;
  #stopped = false;

  constructor(options: FollowOptions) {
    this.#options = options;
    this.#parser = new RunOutputParser(options.mask);
  }

  /** Steps that changed something, in all runs that were followed. */
  get changed(): readonly string[] {
    return [...this.#changed];
  }

  /** The run that is being followed; undefined before the first one. */
  get runId(): string | undefined {
    return this.#runId;
  }

  /**
   * Follows this run from now on. A run that was followed before continues where it was left.
   * @returns how many bytes of its output we already have
   */
  switchTo(runId: string): number {
    if (this.#runId !== runId) {
      this.#runId = runId;
      this.#offset = 0;
      this.#parser = new RunOutputParser(this.#options.mask);
      this.#stopped = false;
    }
    return this.#offset;
  }

  /** Reads output until the stream ends. @returns undefined when the run has not finished by then */
  async follow(output: AsyncIterable<Uint8Array>): Promise<RunEnd | undefined> {
    for await (const bytes of output) {
      this.#offset += bytes.length;
      for (const piece of this.#parser.push(bytes)) await this.#take(piece);
      await this.#options.log.flush();
    }
    if (this.#end === undefined) return undefined;
    const { exit } = this.#end;
    const result = this.#stopped ? "stopped" : this.#end.result;
    const { changed, step, lastLines } = this;
    return { ok: result === "success", changed, step, result, exitCode: exit, lastLines };
  }

  /** Takes an unfinished last line, when no more output of this run will come. */
  async takeRemainder(): Promise<void> {
    for (const piece of this.#parser.end()) await this.#take(piece);
    await this.#options.log.flush();
  }

  async #take(piece: RunOutput): Promise<void> {
    const { node, mask, log, onEvent } = this.#options;
    const line = logLine(piece);
    if (line !== undefined) log.add(piece.kind === "line" ? line : mask.hide(line));
    if (piece.kind === "line") {
      this.lastLines = [...this.lastLines, piece.text].slice(-keptLines);
      onEvent({ kind: "output", node, line: piece.text });
    } else {
      await this.#takeRecord(piece.record);
    }
  }

  async #takeRecord(record: RunRecord): Promise<void> {
    const { node, onEvent, onMessage, onLoginRequest } = this.#options;
    if (record.event === "end") this.#end = record;
    if (record.event === "fact" && record.name === "loginRequest") {
      const failure = await onLoginRequest?.(record.value);
      if (failure !== undefined) {
        await this.#take({
          kind: "line",
          text: `a new login has failed: ${this.#options.mask.hide(failure)}`,
        });
      }
    } else if (record.event === "fact") await onMessage(record.name, record.value);
    if (record.event === "stopped") {
      this.#stopped = true;
      this.step = record.before;
    }
    if (record.event === "start") {
      const { step, number, of } = record;
      this.step = step;
      onEvent({ kind: "step-started", node, step, number, of });
    }
    if (record.event === "done") {
      const { step, number, of, result, seconds, exit } = record;
      if (result === "changed") this.#changed.add(step);
      if (result !== "failed") this.stepsDone = Math.max(this.stepsDone, number);
      onEvent({ kind: "step-ended", node, step, number, of, result, seconds, exitCode: exit });
    }
  }
}

/** Marks the journal's lines in a run's output: RFC 7464's record separator. */
const recordSeparator = "\x1e";

/** In UTF-16 code units. Longer lines are split. */
const maxLineLength = 64 * 1024;

/** By the node's clock. */
const timestamp = { time: z.iso.datetime().optional().catch(undefined) };

/** hakube's scripts write shorter words. A longer one could push other output off the screen. */
const word = z.string().max(200);

const step = { ...timestamp, step: word, number: z.number(), of: z.number() };

const runRecord = z.discriminatedUnion("event", [
  z.object({ ...timestamp, event: z.literal("run"), phase: word, of: z.number() }),
  z.object({ event: z.literal("start"), ...step }),
  z.object({
    event: z.literal("done"),
    ...step,
    result: z.enum(["ok", "changed", "failed"]),
    exit: z.number(),
    seconds: z.number(),
  }),
  z.object({ ...timestamp, event: z.literal("fact"), name: word, value: word }),
  z.object({ ...timestamp, event: z.literal("stopped"), before: word }),
  z.object({ ...timestamp, event: z.literal("end"), result: word, exit: word }),
]);

/** A record in a node's journal. `seconds` is the duration of the step. */
export type RunRecord = z.infer<typeof runRecord>;

/** A piece of a run's output: a line that a program printed, or a record of the journal. */
export type RunOutput =
  | { readonly kind: "line"; readonly text: string }
  | { readonly kind: "record"; readonly record: RunRecord };

/**
 * Splits a run's output into lines and records as it arrives, and hides secrets in the lines. Invalid UTF-8 becomes
 * U+FFFD. An unknown record is treated as a line.
 */
export class RunOutputParser {
  /** The text after the last line feed. */
  #rest = "";
  readonly #decoder = new TextDecoder();
  readonly #mask: SecretMask;

  /** @param mask for the run's secrets. It is applied before long lines are split, so no secret is cut in two. */
  constructor(mask: SecretMask = new SecretMask([])) {
    this.#mask = mask;
  }

  /** Takes the next bytes. @returns the pieces that are now complete */
  *push(bytes: Uint8Array): Generator<RunOutput> {
    // Search only the new text, because a line may arrive byte by byte.
    const text = this.#decoder.decode(bytes, { stream: true });
    let from = 0;
    for (let end; (end = text.indexOf("\n", from)) >= 0; from = end + 1) {
      yield* this.#line(this.#rest + text.slice(from, end));
      this.#rest = "";
    }
    this.#rest += text.slice(from);
    this.#rest = yield* this.#split(this.#rest, this.#mask.reach);
  }

  /** Returns an unfinished last line. */
  *end(): Generator<RunOutput> {
    const rest = this.#rest + this.#decoder.decode();
    this.#rest = "";
    if (rest !== "") yield* this.#line(rest);
  }

  /** Parses a complete line. A record may have interrupted it. */
  *#line(line: string): Generator<RunOutput> {
    const rest = yield* this.#split(line, 0);
    const at = rest.indexOf(recordSeparator);
    if (at < 0) {
      yield this.#shown(rest);
      return;
    }
    if (at > 0) yield this.#shown(rest.slice(0, at));
    const text = rest.slice(at + 1);
    const record = runRecord.safeParse(parseJson(text)).data;
    yield record === undefined ? this.#shown(text) : { kind: "record", record };
  }

  /**
   * Splits a line that is too long.
   * @param kept how much of its end to hold back, because a secret may start there and continue in the next bytes
   * @returns the last piece
   */
  *#split(line: string, kept: number): Generator<RunOutput, string> {
    if (line.length <= maxLineLength + kept) return line;
    let rest = this.#mask.hide(line);
    for (; rest.length > maxLineLength + kept; rest = rest.slice(maxLineLength)) {
      yield { kind: "line", text: rest.slice(0, maxLineLength) };
    }
    return rest;
  }

  #shown(text: string): RunOutput {
    return { kind: "line", text: this.#mask.hide(text) };
  }
}

/** A normal log has less than 1 MB. A compromised node must not fill the disk of this machine. */
const maxLogSize = 100_000_000;

/** A node's log on this machine: the output and steps of its runs. The caller hides secrets first. */
export class NodeLog {
  readonly path: string;
  readonly #files: Files;
  #file: FileAppender | undefined;
  #lines: string[] = [];
  #failure: unknown;
  #size = 0;
  /** Settles when all writes so far are done. Nothing is written after {@link close}. */
  #written: Promise<void> = Promise.resolve();
  #closed = false;

  constructor(files: Files, directory: string, nodeName: string) {
    this.path = join(directory, `${nodeName}.log`);
    this.#files = files;
  }

  /** Adds a line without control characters, so that `cat` can show the log. {@link flush} writes it. */
  add(line: string): void {
    this.#lines.push(cleanLine(line));
  }

  /** Writes the added lines. {@link close} reports a failure, so that it does not disturb the run. */
  async flush(): Promise<void> {
    if (this.#closed) return;
    await (this.#written = this.#written.then(() => this.#write(this.#lines.splice(0))));
  }

  async #write(lines: readonly string[]): Promise<void> {
    if (lines.length === 0 || this.#failure !== undefined) return;
    try {
      this.#file ??= await this.#open();
      const bytes = new TextEncoder().encode(`${lines.join("\n")}\n`);
      this.#size += bytes.length;
      if (this.#size > maxLogSize) throw new AssetsError(`${this.path} is larger than 100 MB`);
      await this.#file.write(bytes);
    } catch (error) {
      this.#failure = error;
    }
  }

  /** Creates the directory only when there is something to write. A run that never starts leaves nothing behind. */
  async #open(): Promise<FileAppender> {
    await makeIgnoredDirectory(this.#files, dirname(this.path));
    await assertNoLink(this.#files, this.path);
    return await this.#files.append(this.path, 0o600);
  }

  /**
   * Writes the remaining lines and closes the file. Lines that are added later are ignored.
   * @returns why a line could not be written, for example because the disk is full
   */
  async close(): Promise<HakubeError | undefined> {
    await this.flush();
    this.#closed = true;
    await this.#file?.close();
    if (this.#failure === undefined || this.#failure instanceof HakubeError) return this.#failure;
    throw this.#failure;
  }
}

/**
 * Creates a directory next to the definition, with a `.gitignore` that keeps it out of a repository.
 * @throws AssetsError when it is a symbolic link
 */
export async function makeIgnoredDirectory(files: Files, directory: string): Promise<void> {
  await assertNoLink(files, directory);
  if (await files.stat(directory) !== undefined) return;
  await files.makeDirectory(directory, 0o700);
  await files.createNew(join(directory, ".gitignore"), new TextEncoder().encode("*\n"), 0o600);
}

/**
 * Another person's repository can contain links. What a hook prints could then become part of your `~/.bashrc`.
 * @throws AssetsError
 */
async function assertNoLink(files: Pick<Files, "stat">, path: string): Promise<void> {
  if ((await files.stat(path))?.kind !== "symlink") return;
  throw new AssetsError(`${path} is a symbolic link, and hakube does not write to other places`, [
    "delete the link; someone may have added it to the repository",
  ]);
}

/** Formats a piece of output as a line of a log. @returns undefined for messages, which are not logged */
export function logLine(output: RunOutput): string | undefined {
  if (output.kind === "line") return output.text;
  const { record } = output;
  switch (record.event) {
    case "start":
      return `==> [${record.number}/${record.of}] ${record.step}`;
    case "done":
      return `<== [${record.number}/${record.of}] ${record.step}: ${record.result}, ` +
        `exit code ${record.exit}, ${record.seconds.toFixed(1)} s`;
    case "end":
      return `=== finished: ${record.result}`;
    case "stopped":
      return `=== stopped before ${record.before}`;
    case "run":
      return `=== ${formatCount(record.of, "step")}`;
    case "fact":
      return undefined;
  }
}
