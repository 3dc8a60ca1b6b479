import assert from "node:assert/strict";
import { EmulatedTerminal } from "../../../tests/support/fakes/emulated_terminal.ts";
import { noTerminal } from "../../../tests/support/fakes/typing_prompter.ts";
import type { CommandContext, GlobalOptions } from "../cli_context.ts";
import { PlanView } from "./plan_view.ts";

Deno.test("PlanView draws nothing over an open question", async () => {
  const terminal = new EmulatedTerminal({ columns: 80, rows: 24 });
  let seconds = 0;
  const ports = { clock: { monotonicSeconds: () => ++seconds } };
  const environment = (name: string) => name === "TERM" ? "xterm" : undefined;
  const context = { terminal, ports, environment } as unknown as CommandContext;
  using view = new PlanView(["m0", "m1", "m2"], "cluster.yaml", {} as GlobalOptions, context);
  view.show({ kind: "connected", node: "m0" });

  const answer = Promise.withResolvers<string>();
  const asked = view.around({ ...noTerminal, text: () => answer.promise }).text("Key:");
  view.show({ kind: "connected", node: "m1" });
  assert.deepEqual(await terminal.lines(), []);
  answer.resolve("1");
  await asked;
  assert.deepEqual(await terminal.lines(), ["2 of 3 nodes connected"]);
});
