import assert from "node:assert/strict";
import { FakeTerminal } from "../../../tests/support/fakes/fake_terminal.ts";
import { FixedClock } from "../../../tests/support/fakes/fixed_clock.ts";
import { SeededRandom } from "../../../tests/support/fakes/seeded_random.ts";
import type { CliContext, CommandContext, GlobalOptions } from "../cli_context.ts";
import { createRunView } from "./choose_view.ts";

const window = { columns: 80, rows: 24 };

/** Returns the class of the view. */
function chooseView(
  options: Partial<GlobalOptions> = {},
  environment: Readonly<Record<string, string>> = { TERM: "xterm" },
  size: typeof window | null = window,
): string {
  const context: Partial<CliContext> = {
    ports: {
      clock: new FixedClock(),
      random: new SeededRandom(),
    } as unknown as CliContext["ports"],
    environment: (name) => environment[name],
  };
  const terminal = new FakeTerminal(false, size ?? undefined);
  using view = createRunView(
    { color: true, input: true, ...options },
    ["m0"],
    { ...context, terminal } as unknown as CommandContext,
  );
  return view.constructor.name;
}

Deno.test("createRunView() chooses the live view at a terminal, unless an option prevents it", () => {
  assert.equal(chooseView(), "LiveRunView");
  assert.equal(chooseView({ verbose: true }), "TextRunView");
  assert.equal(chooseView({ quiet: true }), "TextRunView");
  assert.equal(chooseView({ json: true }), "JsonRunView");
});

Deno.test("createRunView() chooses the text view for pipes, dumb terminals and CI systems", () => {
  assert.equal(chooseView({}, { TERM: "xterm" }, null), "TextRunView");
  assert.equal(chooseView({}, {}), "TextRunView");
  assert.equal(chooseView({}, { TERM: "dumb" }), "TextRunView");
  assert.equal(chooseView({}, { TERM: "xterm", CI: "true" }), "TextRunView");
  assert.equal(chooseView({}, { TERM: "xterm", CI: "false" }), "LiveRunView");
});
