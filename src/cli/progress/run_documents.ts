import { z } from "zod";
import { nodeOutcomeSchema, progressEventSchemas } from "../../runs/run_events.ts";
import {
  documentHeader,
  eventFields,
  type JsonDocument,
  jsonDocument,
} from "../../json_document.ts";

/** Every command that runs scripts on nodes. */
const commands = [
  "install",
  "apply",
  "certs renew",
  "drill",
  "etcd recover",
  "etcd restore",
  "reboot",
  "reset",
  "rotate ssh-keys",
  "rotate encryption-key",
  "rotate service-account-key",
  "rotate ca",
  "upgrade",
  "verify",
];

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
    "The result on each node, after the last event. `drill` and `verify` print their report " +
    "after it. `install` and `reset` print another one if they update the list of masters on other nodes.",
}, {
  ...eventFields,
  nodes: z.array(nodeOutcomeSchema).describe("One outcome per node."),
});
