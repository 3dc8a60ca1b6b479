import * as z from "zod";
import { documentHeader, type JsonDocument, jsonDocument } from "../../../json_document.ts";

const node = z.string().describe("Name of the node.");

const fields = {
  ...documentHeader("LogEvent"),
  time: z.iso.datetime().optional()
    .describe("Last time that the node recorded in its journal, by the node's clock."),
  runId: z.string().describe("Id of the run."),
  node,
};

const step = {
  step: z.string().describe("Name of the step."),
  number: z.number().describe("Number of the step, starting at 1."),
  of: z.number().describe("Total number of steps."),
};

function event<const Name extends string, Fields extends z.ZodRawShape>(
  name: Name,
  own: Fields,
) {
  return z.object({ ...fields, event: z.literal(name), ...own });
}

const runEvents = z.discriminatedUnion("event", [
  event("run-started", {
    phase: z.string().describe("Part of the script that runs: `node` or `cluster`."),
    of: z.number().describe("Total number of steps."),
  }).describe("The script has started."),
  event("step-started", step).describe("A step has started."),
  event("step-ended", {
    ...step,
    result: z.enum(["ok", "changed", "failed"]).describe("`ok` means that nothing had to change."),
    exitCode: z.number().describe("Exit code of the step's last command."),
    seconds: z.number().describe("Duration of the step."),
  }).describe("A step has finished."),
  event("output", { line: z.string().describe("The line, with secrets masked.") })
    .describe("A program has printed a line."),
  event("run-stopped", { before: z.string().describe("The next step, which did not start.") })
    .describe("The script has stopped early because a user asked for it."),
  event("run-ended", {
    result: z.string().describe("Result from systemd: `success`, `exit-code`, `timeout`, …"),
    exitCode: z.string().describe("Exit code, or the name of a signal."),
  }).describe("The script has finished."),
]);

export const logEventDocument: JsonDocument<typeof runEvents> = {
  kind: "LogEvent",
  commands: ["logs"],
  meaning: "The journal and output of a node's last run, one event per line.",
  schema: runEvents,
};

const span = {
  begin: z.iso.datetime().describe("Start time, by the clock of this machine."),
  end: z.iso.datetime()
    .describe("End time. If it is unfinished, the last time that the node recorded."),
};

const stepShape = z.object({
  ...span,
  name: z.string().describe("Name of the step."),
  result: z.enum(["ok", "changed", "failed", "unfinished"]).describe("Result of the step."),
});

const runShape = z.object({
  ...span,
  node,
  runId: z.string().describe("Id of the run. Runs of the same installation share a prefix."),
  phase: z.string().describe("`node`, or `cluster` on one master."),
  result: z.enum(["ok", "failed", "unfinished"]).describe("Result of the run."),
  steps: z.array(stepShape).describe("Steps in the order of execution."),
});

export const timelineDocument = jsonDocument("Timeline", {
  commands: ["logs"],
  meaning: "With `--timeline`: when each step ran on each node.",
}, {
  runs: z.array(runShape).describe("Runs of the last command that changed each node."),
  skipped: z.array(z.object({
    node,
    reason: z.string().describe("Why there is no timeline."),
  })).describe("Nodes without a timeline."),
});
