import assert from "node:assert/strict";
import { TextLogView } from "../../../src/cli/commands/logs/run_logs.ts";
import { printPreflight } from "../../../src/cli/output/preflight_view.ts";
import { allNodes } from "../../../src/definition/cluster_definition.ts";
import { checkMeasurements } from "../../../src/preflight/preflight.ts";
import { answers } from "../../../src/preflight/preflight_protocol.ts";
import { makeReport } from "../../../src/preflight/preflight_report.ts";
import { RunOutputParser } from "../../../src/runs/follow_run.ts";
import { parseAnswer, parseGreeting } from "../../../src/runs/launcher.ts";
import { LineReader } from "../../../src/runs/remote_script.ts";
import { FakeTerminal } from "../../support/fakes/fake_terminal.ts";
import {
  checkContext,
  machineProfile,
  memberProfile,
  nodeMeasurement,
} from "../../support/samples/machine_profile.ts";
import { nodeGreeting } from "../../support/samples/node_greeting.ts";
import { resolvedDefinition } from "../../support/samples/resolved_definition.ts";
import { fc } from "../../support/property/fast_check.ts";
import { fuzz } from "../../support/property/fuzz.ts";
import { anyText, mutated, mutatedBytes } from "./mutations.ts";
import { assertPrintable, readSafely } from "./reading.ts";

const encoder = new TextEncoder();
const record = (fields: object) => `\x1e${JSON.stringify(fields)}\n`;
const place = { step: "etcd", number: 1, of: 2, time: "2026-11-24T01:02:03Z" };
const output = [
  record({ event: "run", phase: "node", of: 2 }),
  record({ event: "start", ...place }),
  "Reading package lists... 50%\r100%\nno line feed",
  record({ event: "done", ...place, result: "changed", exit: 0, seconds: 1.5 }),
  record({ event: "fact", name: "etcdClusterId", value: "1234" }),
  record({ event: "stopped", before: "quorum" }),
  record({ event: "end", result: "success", exit: "0" }),
].join("");
const run = {
  runId: "20261124-1",
  scriptSha256: "a".repeat(64),
  startedAt: "2026-11-24T01:02:03Z",
  startedBy: "ann@here",
};
const launcherLines: [string, ...string[]] = [
  JSON.stringify(nodeGreeting()),
  JSON.stringify(nodeGreeting({ run, lastRun: { runId: "1", ended: true } })),
  JSON.stringify({ hakube: "busy", run }),
  JSON.stringify({ hakube: "refused", reason: "no room" }),
];

/** Splits bytes into chunks at these fractions of their length. */
function splitBytes(bytes: Uint8Array, cuts: readonly number[]): Uint8Array[] {
  const at = [0, ...cuts.map((cut) => Math.floor(cut * bytes.length)), bytes.length];
  at.sort((a, b) => a - b);
  return at.slice(1).map((end, index) => bytes.slice(at[index], end));
}

const cuts = fc.array(fc.double({ min: 0, max: 1, noNaN: true }), { maxLength: 8 });

Deno.test("any output of a run is shown, without control sequences for the terminal", async () => {
  const bytes = fc.oneof(mutatedBytes([encoder.encode(output)]), fc.uint8Array());
  await fuzz(fc.property(bytes, cuts, async (bytes, cuts) => {
    const terminal = new FakeTerminal();
    const view = new TextLogView(terminal);
    await readSafely(() => {
      const parser = new RunOutputParser();
      for (const chunk of splitBytes(bytes, cuts)) {
        for (const piece of parser.push(chunk)) view.take(piece);
      }
      for (const piece of parser.end()) view.take(piece);
    });
    assertPrintable(terminal.stdout);
  }));
});

Deno.test("invalid launcher lines are ignored without an error", async () => {
  await fuzz(fc.property(fc.oneof(mutated(launcherLines), anyText), async (line) => {
    const facts = await readSafely(() => parseGreeting(line) ?? "nothing");
    const answer = await readSafely(() => parseAnswer(line) ?? "nothing");
    assert.ok(facts !== undefined && answer !== undefined);
    if (facts !== "nothing") assert.deepEqual(parseGreeting(JSON.stringify(facts)), facts);
  }));
});

Deno.test("LineReader returns the original lines, however they are split into chunks", async () => {
  const lines = fc.array(fc.string({ unit: "binary" }).map((line) => line.replaceAll("\n", " ")));
  await fuzz(fc.property(lines, cuts, async (lines, cuts) => {
    const bytes = encoder.encode(lines.map((line) => `${line}\n`).join(""));
    const reader = new LineReader(ReadableStream.from(splitBytes(bytes, cuts)));
    const read: string[] = [];
    for (let line; (line = await reader.line()) !== undefined;) read.push(line);
    // A single surrogate has no UTF-8 encoding, so it is replaced.
    assert.deepEqual(read, lines.map((line) => line.toWellFormed().replace(/^\ufeff/, "")));
  }));
});

Deno.test("preflight checks any facts from a machine, and prints no control sequences", async () => {
  const [master] = allNodes(resolvedDefinition());
  assert.ok(master !== undefined);
  const validFacts = Object.entries(machineProfile(master, memberProfile));
  const word = fc.oneof(anyText.map((text) => text.slice(0, 200)), fc.constantFrom("", "debian"));
  const wrongValue = fc.oneof(
    word,
    fc.oneof(fc.nat(), fc.constantFrom(null, 1e15, -1, 0.5)),
    fc.boolean(),
    fc.array(word, { maxLength: 4 }),
    fc.array(fc.record({ port: word, address: word, process: word }), { maxLength: 3 }),
    fc.array(fc.record({ path: word, sizeKB: fc.nat(), availableKB: fc.nat() }), { maxLength: 3 }),
  );
  const wrongFacts = fc.array(fc.tuple(fc.nat(validFacts.length - 1), wrongValue), {
    maxLength: 6,
  });
  let checked = 0;
  await fuzz(fc.property(wrongFacts, async (wrongFacts) => {
    const reported = new Map(validFacts);
    for (const [index, value] of wrongFacts) {
      reported.set(validFacts[index]?.[0] ?? "", value as never);
    }
    const facts = answers.facts.safeParse(JSON.parse(JSON.stringify(Object.fromEntries(reported))));
    if (!facts.success) return;
    checked++;
    const terminal = new FakeTerminal();
    await readSafely(() => {
      const nodes = [nodeMeasurement(master, facts.data)];
      const findings = checkMeasurements(
        { nodes, failures: new Map(), loadBalancer: new Map(), network: undefined },
        checkContext(),
      );
      printPreflight(makeReport(findings, new Set(), [master.nodeName]), terminal, "all");
    });
    assertPrintable(terminal.stderr);
  }));
  assert.ok(checked > 0, "some wrong facts have a valid type");
});
