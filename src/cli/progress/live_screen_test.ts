import assert from "node:assert/strict";
import { EmulatedTerminal } from "../../../tests/support/fakes/emulated_terminal.ts";
import { fc } from "../../../tests/support/property/fast_check.ts";
import { safe } from "../../safe_text.ts";
import { textWidth } from "../output/table.ts";
import { cutLine, lineWidth, LiveScreen, type ScreenLine, span } from "./live_screen.ts";

const size = { columns: 30, rows: 8 };

function lines(...texts: string[]): ScreenLine[] {
  return texts.map((text) => [span(text, "cyan")]);
}

/** Returns this many numbered texts. The first one has another label. */
function texts(count: number, label: string): string[] {
  return Array.from({ length: count }, (_, index) => `${index === 0 ? label : "line"} ${index}`);
}

Deno.test("LiveScreen.draw() replaces the drawn lines with one write per frame", async () => {
  const terminal = new EmulatedTerminal(size);
  terminal.err(safe`before\n`);
  const screen = new LiveScreen(terminal);
  screen.draw(lines("one is long", "two", "three"), terminal.window());
  screen.draw(lines("1", "2"), terminal.window());
  assert.deepEqual(await terminal.lines(), ["before", "1", "2"]);
  screen.draw(lines("1", "2"), terminal.window());
  assert.equal(terminal.writes, 3, "no frame without changes");
  screen.draw(lines("1", "2", "3", "4"), terminal.window());
  assert.deepEqual(await terminal.lines(), ["before", "1", "2", "3", "4"]);
});

Deno.test("LiveScreen.print() writes text above the drawn lines, also while scrolling", async () => {
  const terminal = new EmulatedTerminal(size);
  const screen = new LiveScreen(terminal);
  const printed: string[] = [];
  for (let round = 0; round < 20; round++) {
    screen.draw(lines(...texts(5, `round ${round}`)), terminal.window());
    screen.print(safe`note ${round} that is too long for a line of it\n`);
    printed.push(`note ${round} that is too long for a`);
  }
  screen.draw(lines(...texts(5, "last")), terminal.window());
  const shown = await terminal.lines();
  const notes = shown.filter((line) => line.startsWith("note"));
  assert.deepEqual(notes.map((line) => line.trimEnd()), printed);
  assert.deepEqual(shown.slice(-5), texts(5, "last"));
  assert.equal(shown.filter((line) => line.startsWith("line 1")).length, 1);
});

Deno.test("LiveScreen.draw() leaves no remains when the window shrinks", async () => {
  for (
    const smaller of [{ columns: 11, rows: 8 }, { columns: 30, rows: 5 }, { columns: 60, rows: 20 }]
  ) {
    const terminal = new EmulatedTerminal(size);
    terminal.err(safe`before\n`);
    const screen = new LiveScreen(terminal);
    screen.draw(lines("a line of quite some width", "another"), terminal.window());
    await terminal.resize(smaller);
    screen.draw(lines("short"), terminal.window());
    assert.deepEqual(await terminal.lines(), ["before", "short"], JSON.stringify(smaller));
  }
});

Deno.test("LiveScreen.draw() does not wrap lines that are wider than expected", async () => {
  const terminal = new EmulatedTerminal({ columns: 10, rows: 5 });
  const screen = new LiveScreen(terminal);
  for (const round of ["1", "2", "3"]) {
    screen.draw(lines("0123456789abcdef", round), terminal.window());
  }
  assert.deepEqual((await terminal.lines()).slice(1), ["3"]);
});

Deno.test("LiveScreen.clear() erases only the drawn lines", async () => {
  const terminal = new EmulatedTerminal(size);
  const screen = new LiveScreen(terminal);
  screen.draw(lines("one", "two"), terminal.window());
  screen.print(safe`note\n`);
  screen.clear(terminal.window());
  terminal.err(safe`after\n`);
  assert.deepEqual(await terminal.lines(), ["note", "after"]);
  assert.ok(terminal.written.lastIndexOf("\x1b[?7h") > terminal.written.lastIndexOf("\x1b[?7l"));
});

function cutText(texts: readonly string[], columns: number): string {
  return cutLine(texts.map((text) => span(text)), columns).map(({ text }) => text).join("");
}

Deno.test("cutLine() does not change a line that fits", () => {
  assert.equal(cutText(["abc", "def"], 6), "abcdef");
  assert.equal(cutText(["日本", ""], 4), "日本");
});

Deno.test("cutLine() adds an ellipsis, and never splits a character", () => {
  assert.equal(cutText(["abc", "def"], 5), "abcd…");
  assert.equal(cutText(["abc", "def"], 3), "ab…");
  assert.equal(cutText(["日本語"], 5), "日本…");
  assert.equal(cutText(["日本語"], 4), "日…");
  assert.equal(cutText(["👩‍👩‍👧👩‍👩‍👧👩‍👩‍👧"], 4), "👩‍👩‍👧…");
  assert.equal(cutText(["abc"], 1), "…");
  assert.equal(cutText(["abc"], 0), "");
});

Deno.test("cutLine() never exceeds the width", async () => {
  const texts = fc.array(fc.string({ unit: "binary" }), { maxLength: 4 });
  await fc.assert(fc.property(texts, fc.nat(30), (texts, columns) => {
    assert.ok(lineWidth(cutLine(texts.map((text) => span(text)), columns)) <= columns);
  }));
});

Deno.test("span() removes control characters", () => {
  assert.equal(span("a\tb\r\n\x1b[2Jc\x07\x9b").text, "a b c");
  assert.equal(textWidth(span("a\tb").text), 3);
});
