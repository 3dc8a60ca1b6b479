import assert from "node:assert/strict";
import { MemoryFiles } from "../../tests/support/fakes/memory_files.ts";
import { fc } from "../../tests/support/property/fast_check.ts";
import { denoFiles } from "../adapters/deno_files.ts";
import { AssetsError } from "../errors.ts";
import type { FileAppender, Files } from "../ports.ts";
import {
  logLine,
  NodeLog,
  RunFollower,
  type RunOutput,
  RunOutputParser,
  type RunRecord,
} from "./follow_run.ts";
import type { ProgressEvent } from "./run_events.ts";
import { SecretMask } from "./secret_mask.ts";

const token = "abcdef.0123456789abcdef";
const place = { step: "etcd", number: 1, of: 2 };
const changed = { event: "done", ...place, result: "changed", exit: 0, seconds: 1.5 };
const succeeded = { event: "end", result: "success", exit: "0" };

/** The output of a run: strings are lines, objects are records. */
async function* output(...pieces: (string | object)[]): AsyncGenerator<Uint8Array> {
  for (const piece of pieces) {
    const text = typeof piece === "string" ? piece : `\x1e${JSON.stringify(piece)}`;
    yield new TextEncoder().encode(`${text}\n`);
  }
}

function createFollower(
  onMessage: (name: string, value: string) => Promise<void> = async () => {},
) {
  const files = new MemoryFiles();
  const events: ProgressEvent[] = [];
  const log = new NodeLog(files, "logs", "m0");
  const mask = new SecretMask([token]);
  const onEvent = (event: ProgressEvent) => events.push(event);
  return { run: new RunFollower({ node: "m0", mask, log, onEvent, onMessage }), events, files };
}

Deno.test("RunFollower reports steps and lines as events, and returns the result", async () => {
  const { run, events, files } = createFollower();
  const end = await run.follow(
    output(
      { event: "run", phase: "node", of: 2 },
      { event: "start", ...place },
      "hello",
      changed,
      succeeded,
    ),
  );
  assert.deepEqual(end, {
    ok: true,
    changed: ["etcd"],
    step: "etcd",
    result: "success",
    exitCode: "0",
    lastLines: ["hello"],
  });
  assert.deepEqual(events, [
    { kind: "step-started", node: "m0", ...place },
    { kind: "output", node: "m0", line: "hello" },
    {
      kind: "step-ended",
      node: "m0",
      ...place,
      result: "changed",
      seconds: 1.5,
      exitCode: 0,
    },
  ]);
  assert.equal(
    files.text("logs/m0.log"),
    "=== 2 steps\n==> [1/2] etcd\nhello\n<== [1/2] etcd: changed, exit code 0, 1.5 s\n" +
      "=== finished: success\n",
  );
});

Deno.test("RunFollower returns the failed step and the last ten lines", async () => {
  const { run } = createFollower();
  const lines = Array.from({ length: 30 }, (_, index) => `line ${index}`);
  const end = await run.follow(output(
    { event: "start", ...place },
    ...lines,
    { event: "done", ...place, result: "failed", exit: 3, seconds: 0 },
    { event: "end", result: "exit-code", exit: "3" },
  ));
  assert.deepEqual(end, {
    ok: false,
    changed: [],
    step: "etcd",
    result: "exit-code",
    exitCode: "3",
    lastLines: lines.slice(-10),
  });
});

Deno.test("RunFollower hides secrets in events, last lines and log", async () => {
  const { run, events, files } = createFollower();
  const end = await run.follow(output(`join --token ${token}`, succeeded));
  const everything = JSON.stringify([events, end, files.text("logs/m0.log")]);
  assert.ok(!everything.includes(token));
  assert.deepEqual(end?.lastLines, ["join --token [secret]"]);
});

Deno.test("RunFollower continues where the output broke off, even in the middle of a line", async () => {
  const { run, events, files } = createFollower();
  const whole = await new Response(
    ReadableStream.from(output({ event: "start", ...place }, "one", changed, "two", succeeded)),
  ).bytes();
  const cut = whole.length - 70;
  async function* part(from: number, to?: number): AsyncGenerator<Uint8Array> {
    yield whole.slice(from, to);
  }
  assert.equal(run.switchTo("run-1"), 0);
  assert.equal(await run.follow(part(0, cut)), undefined);
  assert.deepEqual([run.step, run.changed, run.lastLines], ["etcd", [], ["one"]]);
  assert.equal(run.switchTo("run-1"), cut);
  assert.equal((await run.follow(part(cut)))?.ok, true);
  assert.deepEqual([run.changed, run.lastLines], [["etcd"], ["one", "two"]]);
  assert.equal(events.filter(({ kind }) => kind === "step-ended").length, 1);
  assert.match(files.text("logs/m0.log"), /one\n<== .*\ntwo\n===/);
});

Deno.test("RunFollower logs the unfinished last line of an interrupted run, then follows the next run", async () => {
  const { run, files } = createFollower();
  run.switchTo("run-1");
  async function* interrupted(): AsyncGenerator<Uint8Array> {
    yield* output(changed);
    yield new TextEncoder().encode("half a li");
  }
  assert.equal(await run.follow(interrupted()), undefined);
  await run.takeRemainder();
  assert.equal(run.switchTo("run-2"), 0);
  const end = await run.follow(output({ ...changed, result: "ok" }, succeeded));
  // The changes of the first run count too.
  assert.deepEqual([end?.ok, end?.changed], [true, ["etcd"]]);
  assert.match(files.text("logs/m0.log"), /changed, exit code 0, 1.5 s\nhalf a li\n<== /);
});

Deno.test("RunFollower returns the next step of a stopped run", async () => {
  const { run } = createFollower();
  const stopped = { event: "end", result: "exit-code", exit: "75" };
  const end = await run.follow(output(changed, { event: "stopped", before: "quorum" }, stopped));
  assert.deepEqual([end?.ok, end?.result, end?.step], [false, "stopped", "quorum"]);
});

Deno.test("RunFollower reports messages in order, and fails when one cannot be saved", async () => {
  const messages: string[] = [];
  const { run } = createFollower((name, value) => {
    messages.push(`${name}=${value}`);
    return value === "2" ? Promise.reject(new AssetsError("disk full")) : Promise.resolve();
  });
  const message = (value: string) => ({ event: "fact", name: "etcdClusterId", value });
  await assert.rejects(run.follow(output(message("1"), message("2"), succeeded)), AssetsError);
  assert.deepEqual(messages, ["etcdClusterId=1", "etcdClusterId=2"]);
});

const encoder = new TextEncoder();
const started = { event: "start", step: "etcd", number: 7, of: 14 } as const;
const record = `\x1e${JSON.stringify(started)}\n`;

/** Parses output that arrives in these chunks. */
function parse(...chunks: (string | Uint8Array)[]): RunOutput[] {
  const parser = new RunOutputParser();
  const bytes = chunks.map((chunk) => typeof chunk === "string" ? encoder.encode(chunk) : chunk);
  return [...bytes.flatMap((chunk) => [...parser.push(chunk)]), ...parser.end()];
}

function line(text: string): RunOutput {
  return { kind: "line", text };
}

Deno.test("RunOutputParser distinguishes lines and records", () => {
  assert.deepEqual(parse(`one\n${record}\ntwo\n`), [
    line("one"),
    { kind: "record", record: started },
    line(""),
    line("two"),
  ]);
});

Deno.test("RunOutputParser returns a line once it is complete", () => {
  const parser = new RunOutputParser();
  assert.deepEqual([...parser.push(encoder.encode("on"))], []);
  assert.deepEqual([...parser.push(encoder.encode("e\ntw"))], [line("one")]);
  assert.deepEqual([...parser.end()], [line("tw")]);
  assert.deepEqual([...parser.end()], []);
});

Deno.test("RunOutputParser recognizes a record that is split between chunks", () => {
  for (let at = 1; at < record.length; at++) {
    assert.deepEqual(parse(record.slice(0, at), record.slice(at)), [
      { kind: "record", record: started },
    ]);
  }
});

Deno.test("RunOutputParser recognizes a record after an unfinished line", () => {
  assert.deepEqual(parse(`Progress: 50%${record}done\n`), [
    line("Progress: 50%"),
    { kind: "record", record: started },
    line("done"),
  ]);
});

Deno.test("RunOutputParser recognizes a last record without a line feed", () => {
  const end = { event: "end", result: "success", exit: "0" };
  assert.deepEqual(parse(`\x1e${JSON.stringify(end)}`), [{ kind: "record", record: end }]);
});

Deno.test("RunOutputParser treats an unknown record as a line", () => {
  for (const text of ['{"event":"later"}', '{"event":"start"}', "{", "null", "", "5"]) {
    assert.deepEqual(parse(`\x1e${text}\n`), [line(text)]);
  }
});

Deno.test("RunOutputParser replaces invalid UTF-8, also at the end", () => {
  assert.deepEqual(parse(new Uint8Array([0x61, 0xff, 0x62, 0x0a])), [line("a\ufffdb")]);
  assert.deepEqual(parse(new Uint8Array([0x61, 0xe2, 0x82])), [line("a\ufffd")]);
  const euro = encoder.encode("\u20ac\n");
  assert.deepEqual(parse(euro.slice(0, 1), euro.slice(1)), [line("\u20ac")]);
});

Deno.test("RunOutputParser splits a very long line before it ends", () => {
  const parser = new RunOutputParser();
  const pieces = [...parser.push(encoder.encode("x".repeat(150_000)))];
  assert.deepEqual(pieces.map((piece) => piece.kind === "line" && piece.text.length), [
    65_536,
    65_536,
  ]);
  const whole = parse(`${"x".repeat(150_000)}\n`);
  assert.deepEqual(whole, [...pieces, line("x".repeat(150_000 - 2 * 65_536))]);
});

Deno.test("RunOutputParser hides a secret where a very long line is split", () => {
  const token = "abcdef.0123456789abcdef";
  for (const before of [65_530, 2 * 65_536 - 1, 65_536 - token.length]) {
    const line = `${"x".repeat(before)}${token}${"x".repeat(70_000)}`;
    for (
      const chunk of [line, `${line}\n`, `${line.slice(0, before + 5)}|${line.slice(before + 5)}`]
    ) {
      const parser = new RunOutputParser(new SecretMask([token]));
      const bytes = chunk.split("|").map((part) => encoder.encode(part));
      const pieces = [...bytes.flatMap((part) => [...parser.push(part)]), ...parser.end()];
      const shown = pieces.map((piece) => piece.kind === "line" ? piece.text : "").join("");
      assert.equal(shown, line.replace(token, "[secret]"));
    }
  }
});

Deno.test("RunOutputParser treats a record with overlong words as a line", () => {
  const text = JSON.stringify({ ...started, step: "x".repeat(1000) });
  assert.deepEqual(parse(`\x1e${text}\n`), [line(text)]);
});

Deno.test("RunOutputParser returns the same pieces however the output is split into chunks", async () => {
  const piece = fc.oneof(
    fc.constantFrom(record, "\x1e", "\n", "\r\n", `\x1e{"event":"x"}\n`),
    fc.string({ unit: "binary", maxLength: 20 }),
    fc.integer({ min: 65_530, max: 65_540 }).map((length) => "y".repeat(length)),
  ).map((text) => encoder.encode(text));
  const bytes = fc.array(fc.oneof(piece, fc.uint8Array({ maxLength: 8 })), { maxLength: 12 });
  const cuts = fc.array(fc.double({ min: 0, max: 1, noNaN: true }), { maxLength: 12 });
  await fc.assert(
    fc.property(bytes, cuts, (parts, places) => {
      const whole = new Uint8Array(parts.flatMap((part) => [...part]));
      const at = [0, ...places.map((place) => Math.floor(place * whole.length)), whole.length];
      at.sort((a, b) => a - b);
      const chunks = at.slice(1).map((end, index) => whole.slice(at[index], end));
      assert.deepEqual(parse(...chunks), parse(whole));
    }),
    { numRuns: 60 },
  );
});

Deno.test("NodeLog appends lines to a file that only its owner can read", async () => {
  const files = new MemoryFiles();
  for (const lines of [["one", "two"], ["three"]]) {
    const log = new NodeLog(files, "logs", "m0");
    assert.equal(log.path, "logs/m0.log");
    for (const line of lines) log.add(line);
    assert.equal(await log.close(), undefined);
  }
  assert.equal(files.text("logs/m0.log"), "one\ntwo\nthree\n");
  assert.equal(files.files.get("logs/m0.log")?.mode, 0o600);
  assert.equal(files.directories.get("logs"), 0o700);
});

Deno.test("NodeLog.flush() writes immediately", async () => {
  const files = new MemoryFiles();
  const log = new NodeLog(files, "logs", "m0");
  log.add("one");
  await log.flush();
  assert.equal(files.text("logs/m0.log"), "one\n");
  await log.close();
});

Deno.test("NodeLog creates no file without output", async () => {
  const files = new MemoryFiles();
  assert.equal(await new NodeLog(files, "logs", "m0").close(), undefined);
  assert.deepEqual([...files.files.keys()], []);
  assert.ok(!files.directories.has("logs"));
});

/** A disk that is full after this many writes. */
class FullDisk extends MemoryFiles {
  closed = 0;
  writes = 0;
  #room: number;

  constructor(room: number, readonly failure: Error) {
    super();
    this.#room = room;
  }

  override async append(path: string, mode: number): Promise<FileAppender> {
    const file = await super.append(path, mode);
    return {
      write: async (bytes) => {
        this.writes++;
        if (this.#room-- <= 0) throw this.failure;
        await file.write(bytes);
      },
      close: () => {
        this.closed++;
        return file.close();
      },
    };
  }
}

Deno.test("NodeLog.close() reports that the disk is full; flush() does not", async () => {
  const failure = new AssetsError("cannot write logs/m0.log: the disk is full");
  const files = new FullDisk(1, failure);
  const log = new NodeLog(files, "logs", "m0");
  for (const line of ["one", "two", "three"]) {
    log.add(line);
    await log.flush();
  }
  assert.equal(await log.close(), failure);
  assert.equal(files.text("logs/m0.log"), "one\n");
  assert.deepEqual([files.writes, files.closed], [2, 1]);
});

Deno.test("NodeLog.close() throws bugs", async () => {
  const log = new NodeLog(new FullDisk(0, new TypeError("bug")), "logs", "m0");
  log.add("one");
  await assert.rejects(log.close(), TypeError);
});

Deno.test("logLine() keeps lines unchanged and describes records", () => {
  assert.equal(logLine({ kind: "line", text: " as it is" }), " as it is");
  const place = { step: "etcd", number: 6, of: 14 };
  const expected: [RunRecord, string | undefined][] = [
    [{ event: "run", phase: "node", of: 14 }, "=== 14 steps"],
    [{ event: "run", phase: "cluster", of: 1 }, "=== 1 step"],
    [{ event: "start", ...place }, "==> [6/14] etcd"],
    [
      { event: "done", ...place, result: "changed", exit: 0, seconds: 4.06 },
      "<== [6/14] etcd: changed, exit code 0, 4.1 s",
    ],
    [{ event: "stopped", before: "quorum" }, "=== stopped before quorum"],
    [{ event: "end", result: "success", exit: "0" }, "=== finished: success"],
    [{ event: "fact", name: "etcdClusterId", value: "1" }, undefined],
  ];
  for (const [record, text] of expected) assert.equal(logLine({ kind: "record", record }), text);
});

Deno.test("NodeLog.close() waits for a write in progress, and nothing is written afterwards", async () => {
  const opened = Promise.withResolvers<void>();
  let open = 0;
  class SlowDisk extends MemoryFiles {
    override async append(path: string, mode: number): Promise<FileAppender> {
      const file = await super.append(path, mode);
      await opened.promise;
      open++;
      return { write: (bytes) => file.write(bytes), close: () => (open--, file.close()) };
    }
  }
  const files = new SlowDisk();
  const log = new NodeLog(files, "logs", "m0");
  log.add("one");
  const flushed = log.flush();
  const closed = log.close();
  opened.resolve();
  await Promise.all([flushed, closed]);
  log.add("two");
  await log.flush();
  assert.deepEqual([open, files.text("logs/m0.log")], [0, "one\n"]);
});

Deno.test("NodeLog stops at 100 MB, so that a node cannot fill the disk", async () => {
  let written = 0;
  const files = {
    stat: () => Promise.resolve({}),
    append: () =>
      Promise.resolve({
        write: (bytes: Uint8Array) => Promise.resolve(void (written += bytes.length)),
        close: () => Promise.resolve(),
      }),
  } as unknown as Files;
  const log = new NodeLog(files, "logs", "m0");
  const line = "x".repeat(999_999);
  for (let count = 0; count < 110; count++) {
    log.add(line);
    await log.flush();
  }
  assert.equal((await log.close())?.message, "logs/m0.log is larger than 100 MB");
  assert.equal(written, 100_000_000);
});

Deno.test("NodeLog does not follow the symbolic links of another person's repository", async () => {
  for (const link of ["logs", "logs/m0.log"]) {
    const directory = await Deno.makeTempDir();
    try {
      await Deno.mkdir(`${directory}/home/.bashrc.d`, { recursive: true });
      await Deno.writeTextFile(`${directory}/home/.bashrc`, "");
      if (link !== "logs") await Deno.mkdir(`${directory}/logs`);
      const target = link === "logs" ? ".bashrc.d" : ".bashrc";
      await Deno.symlink(`${directory}/home/${target}`, `${directory}/${link}`);
      const log = new NodeLog(denoFiles, `${directory}/logs`, "m0");
      log.add("a command of a hook");
      assert.match((await log.close())?.message ?? "", /is a symbolic link/);
      assert.deepEqual(await denoFiles.list(`${directory}/home/.bashrc.d`), []);
      assert.equal(await Deno.readTextFile(`${directory}/home/.bashrc`), "");
    } finally {
      await Deno.remove(directory, { recursive: true });
    }
  }
});
