import * as z from "zod";
import {
  documentHeader,
  eventFields,
  type JsonDocument,
  jsonDocument,
} from "../../json_document.ts";
import {
  nodeOutcomeSchema,
  nodeResultSchema,
  progressEventSchemas,
} from "../../runs/run_events.ts";

/** Stands for every command that runs scripts on nodes. */
export const changingCommands = "**";
const commands = [changingCommands];

function event<Kind extends keyof typeof progressEventSchemas>(kind: Kind) {
  const { shape, description = "" } = progressEventSchemas[kind];
  return z.object({
    ...documentHeader("ProgressEvent"),
    ...eventFields,
    event: z.literal(kind),
    ...(shape as (typeof progressEventSchemas)[Kind]["shape"]),
  }).describe(description);
}

const progressEvents = z.discriminatedUnion("event", [
  event("connected"),
  event("decided"),
  event("run-started"),
  event("waiting"),
  event("connection-lost"),
  event("reconnected"),
  event("restarted"),
  event("step-started"),
  event("step-ended"),
  event("output"),
  event("run-ended"),
]);

export const progressEventDocument: JsonDocument<typeof progressEvents> = {
  kind: "ProgressEvent",
  commands,
  meaning: "One event per line, as it happens.",
  schema: progressEvents,
};

export const runSummaryDocument = jsonDocument("RunSummary", {
  commands,
  meaning:
    "The result on each node, once, after the last event. `drill` and `verify` print their report " +
    "after it. If a stage was refused, an `Error` follows.",
}, {
  ...eventFields,
  nodes: z.array(nodeOutcomeSchema).describe(
    "One outcome per node, for the scripts that ran there. A master fails if it cannot drain a worker.",
  ),
  results: z.array(nodeResultSchema).describe(
    "What has happened to each node that the command affects. A worker fails if it cannot be drained.",
  ),
});

export const stageDocument = jsonDocument("Stage", {
  commands,
  meaning: "A stage of the plan starts. Printed only if the plan has several.",
}, {
  title: z.string().describe("What the stage does."),
  number: z.int().describe("Position of the stage, from 1."),
  of: z.int().describe("Number of stages."),
  nodes: z.array(z.string()).describe("Names of the nodes that run scripts in it."),
  affectedNodes: z.array(z.string()).describe("Names of the nodes that these scripts are about."),
});
