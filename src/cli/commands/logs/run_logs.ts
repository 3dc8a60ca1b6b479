import { readAssetsUnverified } from "../../../assets/check_assets.ts";
import { selectNode } from "../../../cluster/select_nodes.ts";
import { listNames } from "../../../text.ts";
import { exitCodes, PreconditionError } from "../../../errors.ts";
import type { DocumentFields } from "../../../json_document.ts";
import { ConnectedNode } from "../../../runs/connect_nodes.ts";
import { logLine, type RunOutput, type RunRecord } from "../../../runs/follow_run.ts";
import { createNodeMask, findLastRun, readLog } from "../../../runs/read_log.ts";
import { safe } from "../../../safe_text.ts";
import type { CliContext, CommandContext } from "../../cli_context.ts";
import { printDocument, type Terminal, warn } from "../../output/terminal.ts";
import { openFiles } from "../../session/open_files.ts";
import { reachNodes, type ReadOptions } from "../../session/reach_nodes.ts";
import { readUsableSecrets } from "../../../workspace/secrets/user_secrets.ts";
import type { logEventDocument } from "./logs_documents.ts";

/** The options of `hakube logs`. */
export type LogsOptions = ReadOptions & { readonly follow?: true | undefined };

/**
 * `hakube logs`: load, log in, find the last run, print its log.
 * @returns the exit code: with `--follow` the result of the run, otherwise 0
 */
export async function runLogs(
  path: string,
  name: string,
  options: LogsOptions,
  context: CommandContext,
): Promise<number> {
  const { ports, terminal } = context;
  const { spec } = await openFiles(path, options, context);
  const node = selectNode(spec, name);
  const userSecrets = await readUsableSecrets(spec.definition, path, context);
  const missing = new Set(userSecrets.unusable.map(({ file }) => file));
  const onMissing = (file: string) => missing.add(file);
  const mask = await createNodeMask(spec, node, {
    assets: await readAssetsUnverified(spec, options.assetsDir, ports.files) ??
      { directory: options.assetsDir, read: () => Promise.resolve(undefined) },
    ports,
    onMissing,
    ...userSecrets,
  });
  const warning = "the log may show secrets, because files are missing: ";
  if (missing.size > 0) warn(terminal, warning + listNames([...missing], 2));

  await using access = await reachNodes(spec, [node], options, context);
  await using connected = await ConnectedNode.connect(node, access);
  const session = await connected.session();
  const run = findLastRun(session.greeting);
  if (run === undefined) {
    throw new PreconditionError(`"${name}" has no runs yet`, [
      `to install it: hakube install DEFINITION ${name}`,
    ]);
  }

  const view = options.json
    ? new JsonLogView(terminal, name, run.runId)
    : new TextLogView(terminal);
  const output = readLog(session, { ...run, follow: options.follow ?? false, mask });
  const end = await untilInterrupted(printOutput(output, view, terminal), context);
  if (end === "interrupted") return exitCodes.interrupted;
  return options.follow ? runExitCode(end) : 0;
}

type EndRecord = RunRecord & { event: "end" };

/** @returns the last record of the run; undefined when it did not finish */
async function printOutput(
  output: ReturnType<typeof readLog>,
  view: LogView,
  terminal: Terminal,
): Promise<EndRecord | undefined> {
  let end: EndRecord | undefined;
  for await (const piece of output) {
    view.take(piece);
    if (piece.kind === "record" && piece.record.event === "end") end = piece.record;
    // For example when piped to `head`.
    if (!terminal.isOutOpen) return undefined;
  }
  return end;
}

/** Ctrl-C stops printing. The run continues on the node. */
async function untilInterrupted<Result>(
  work: Promise<Result>,
  { onInterrupt }: Pick<CliContext, "onInterrupt">,
): Promise<Result | "interrupted"> {
  const { promise, resolve } = Promise.withResolvers<"interrupted">();
  const stopListening = onInterrupt(() => resolve("interrupted"));
  try {
    return await Promise.race([work, promise]);
  } finally {
    stopListening();
    // After Ctrl-C nothing awaits this promise, and an unhandled rejection would end the program.
    work.catch(() => {});
  }
}

/** A run without an end was interrupted, for example because the node was switched off. */
function runExitCode(end: EndRecord | undefined): number {
  return end?.result === "success" ? 0 : exitCodes.script;
}

/** Prints the log of a run. */
export interface LogView {
  take(piece: RunOutput): void;
}

/** Prints a log as text. */
export class TextLogView implements LogView {
  readonly #terminal: Terminal;

  constructor(terminal: Terminal) {
    this.#terminal = terminal;
  }

  take(piece: RunOutput): void {
    const line = logLine(piece);
    if (line !== undefined) this.#terminal.out(safe`${line}\n`);
  }
}

/** Prints a log as JSON, one event per line. The events are like those of `install --json`. */
export class JsonLogView implements LogView {
  readonly #terminal: Terminal;
  readonly #node: string;
  readonly #runId: string;
  /** The last time in the journal. Output lines contain no time. */
  #time: string | undefined;

  constructor(terminal: Terminal, node: string, runId: string) {
    this.#terminal = terminal;
    this.#node = node;
    this.#runId = runId;
  }

  take(piece: RunOutput): void {
    if (piece.kind === "record") this.#time = piece.record.time ?? this.#time;
    const event = piece.kind === "line"
      ? { event: "output", line: piece.text } as const
      : recordEvent(piece.record);
    if (event === undefined) return;
    printDocument<typeof logEventDocument>(this.#terminal, {
      kind: "LogEvent",
      time: this.#time,
      runId: this.#runId,
      node: this.#node,
      ...event,
    });
  }
}

type RunEvent = DocumentFields<typeof logEventDocument>;

/** The fields of each event without those that all events share. */
type OwnFields<Event> = Event extends unknown ? Omit<Event, "kind" | "runId" | "node"> : never;

/** @returns undefined for records that a log does not show */
function recordEvent(record: RunRecord): OwnFields<RunEvent> | undefined {
  switch (record.event) {
    case "run":
      return { ...record, event: "run-started" };
    case "start":
      return { ...record, event: "step-started" };
    case "done": {
      const { exit: exitCode, ...fields } = record;
      return { ...fields, event: "step-ended", exitCode };
    }
    case "stopped":
      return { ...record, event: "run-stopped" };
    case "end": {
      const { exit: exitCode, ...fields } = record;
      return { ...fields, event: "run-ended", exitCode };
    }
    case "fact":
      return undefined;
  }
}
