import * as z from "zod";
import type { DeepReadonly } from "../deep_readonly.ts";

const node = z.string().describe("Name of the node.");

export const nodeOutcomeSchema = z.object({
  node,
  state: z.enum([
    "ok",
    "failed",
    "unreachable",
    "disconnected",
    "detached",
    "stopped",
    "skipped",
  ]).describe(
    "`failed`: the script failed. `unreachable`: hakube could not connect or log in. " +
      "`disconnected`: the connection broke, and the script keeps running. `detached`: the user " +
      "left, and the script keeps running. `stopped`: the user stopped the script before its next " +
      "step. `skipped`: the script was not started.",
  ),
  changed: z.array(z.string()).describe("Steps that changed something."),
  step: z.string().optional().describe("The step that failed or was interrupted."),
  message: z.string().optional().describe("One sentence, unless the state is `ok`."),
  reason: z.string().optional()
    .describe("For some unreachable nodes: the message without the node's name and address."),
  hints: z.array(z.string()).describe("What to do, one sentence or command each."),
  lastLines: z.array(z.string())
    .describe("The last lines of output, at most ten, with secrets hidden."),
  log: z.string().optional().describe("Path of the node's log on this machine."),
});

/** The result of a command on one node. */
export type NodeOutcome = DeepReadonly<z.infer<typeof nodeOutcomeSchema>> & {
  /** What the node has reached, such as `upgraded`. In JSON, only a {@link NodeResult} has this and the next. */
  readonly done?: string | undefined;
  readonly delegation?: Delegation | undefined;
};

/** A run that a master makes for other nodes. */
export interface Delegation {
  /** Name of the master. */
  readonly ranOn: string;
  /** Names of the nodes that it is for. After a failure, only those whose part has not succeeded. */
  readonly nodes: readonly string[];
  /** What a failure means for them, such as `could not be drained`. */
  readonly failure: string;
}

export const nodeResultSchema = nodeOutcomeSchema.extend({
  state: z.enum([...nodeOutcomeSchema.shape.state.options, "partly-done"]).describe(
    "As in `nodes`, but for the scripts that affect this node, wherever they ran. `partly-done`: " +
      "the node has reached what `done` says, but the command has stopped before its later work.",
  ),
  message: z.string().optional().describe("What has happened to the node, for people."),
  done: z.string().optional()
    .describe("What it has reached, for example `upgraded`, `rolled back`, `rebooted` or `reset`."),
  ranOn: z.string().optional().describe(
    "The master that ran the last script for this node, such as a drain. `log` is that master's.",
  ),
});

/** What a command has done to one node, also through scripts that masters have run for it. */
export type NodeResult = DeepReadonly<z.infer<typeof nodeResultSchema>>;

const affectedNodes = z.array(z.string()).optional().describe(
  "If the node is a master that works for other nodes, as in a drain: their names.",
);

const step = {
  node,
  affectedNodes,
  step: z.string().describe("Name of the step."),
  number: z.int().describe("Position of the step, from 1."),
  of: z.int().describe("Number of steps."),
};

/** The fields of each kind of event. */
export const progressEventSchemas = {
  "connected": z.object({ node }).describe("A node answered."),
  "decided": z.object({
    etcd: z.enum(["new", "existing"])
      .describe("Whether members without data start a new etcd cluster or join an existing one."),
    hadQuorum: z.boolean().describe("Whether etcd has ever had quorum."),
    initialized: z.boolean().describe("Whether the cluster exists already."),
    initMaster: z.string().meta({
      description: "The first master to install; empty if the cluster exists. All masters run " +
        "`kubeadm init` at the same time.",
      deprecated: true,
    }),
  }).describe("All masters were asked, and the bootstrap is planned."),
  "run-started": z.object({
    node,
    affectedNodes,
    phase: z.string().describe(
      "For `install`: `node` runs the node's own steps; `cluster` runs once, on one " +
        "master. For other commands the operation, for example `upgrade_node`.",
    ),
    attached: z.boolean().describe("Whether the script was already running."),
  }).describe("A script started on a node."),
  "waiting": z.object({
    node,
    startedBy: z.string().describe("Who started the other run, for example `ann@laptop`."),
  }).describe(
    "Another run is in progress on the node (for `verify`: in the cluster). This one starts afterwards.",
  ),
  "connection-lost": z.object({
    node,
    message: z.string().describe("Why the connection was lost."),
    retryIn: z.number().describe("Seconds until hakube tries to reconnect."),
  }).describe("The connection broke. The script keeps running."),
  "reconnected": z.object({ node }).describe("hakube follows the script again."),
  "restarted": z.object({ node }).describe("The node rebooted, so its script starts again."),
  "step-started": z.object(step).describe("A step started."),
  "step-ended": z.object({
    ...step,
    result: z.enum(["ok", "changed", "failed"]).describe("`ok`: there was nothing to do."),
    exitCode: z.int().describe("Exit code of the step's last command."),
    seconds: z.number().describe("Duration of the step."),
  }).describe("A step finished."),
  "output": z.object({
    node,
    affectedNodes,
    line: z.string().describe("The line, with secrets hidden."),
  })
    .describe("A program on the node printed a line."),
  "run-ended": z.object({ node, outcome: nodeOutcomeSchema.describe("The result on this node.") })
    .describe("All scripts on a node finished."),
} as const;

type EventKind = keyof typeof progressEventSchemas;

/** What happens while scripts run on nodes. The live, text and JSON views show these events. */
export type ProgressEvent = Exclude<PublicEvent, { kind: "run-ended" }> | RunEnded | ScriptEnded;

type RunEnded = {
  readonly kind: "run-ended";
  readonly node: string;
  readonly outcome: NodeOutcome;
};

/** Another script may start on the node later. `--json` leaves it out: programs know a fixed list of events. */
type ScriptEnded =
  & { readonly kind: "script-ended"; readonly affectedNodes?: readonly string[] }
  & Pick<NodeOutcome, "node" | "state" | "message">;

/** The events that `--json` prints. */
export type PublicEvent = {
  [Kind in EventKind]:
    & { readonly kind: Kind }
    & DeepReadonly<z.infer<(typeof progressEventSchemas)[Kind]>>;
}[EventKind];

/** Called for each event, in order. Must not throw. */
export type OnProgress = (event: ProgressEvent) => void;

/** Called with each message that a script reports, for example `etcdClusterId`. */
export type OnMessage = (name: string, value: string) => unknown;
