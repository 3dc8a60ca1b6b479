import assert from "node:assert/strict";
import { plainControls } from "../../tests/support/samples/plain_controls.ts";
import { resolvedDefinition } from "../../tests/support/samples/resolved_definition.ts";
import { allNodes } from "../definition/cluster_definition.ts";
import { skippedOutcome } from "../runs/node_outcome.ts";
import type { ScriptInputs } from "../runs/script_runs.ts";
import {
  type NodeBoot,
  planReboot,
  type RebootPlan,
  rebootPlan,
  type RebootRequest,
} from "./reboot.ts";
import { RunSequence } from "./sequence.ts";
import { procedureOf } from "./stage_runs.ts";

const updates = { maxUnavailable: 1, names: [], command: "apt-get upgrade", drainSeconds: 300 };
const start = new Date("2026-12-01T02:00:00Z");
const hoursLater = (hours: number): Date => new Date(start.getTime() + hours * 3_600_000);
const request = { ...updates, now: start };
const planAt = (nodes: readonly NodeBoot[], request: RebootRequest & { now: Date }) =>
  planReboot(nodes, request, request.now);

/** The nodes of a cluster in which {@link request} was interrupted. @param boots that still have to end, by node name */
function nodes(boots: Readonly<Record<string, string>> = {}) {
  const nodes = allNodes(resolvedDefinition()).map((node) => (
    { node, inCluster: { bootId: `b00-${node.nodeName}`, rebootMark: undefined } }
  ));
  const [hash = "", seconds] = planAt(nodes, request).request.split(".");
  return nodes.map((state) => {
    const boot = boots[state.node.nodeName];
    return boot === undefined ? state : {
      ...state,
      inCluster: { ...state.inCluster, rebootMark: { boot, hash, start: Number(seconds) } },
    };
  });
}

/** Reboots nodes. The first run whose log line starts with `failing` fails. @returns one log line per run */
async function play(plan: RebootPlan, failing?: string): Promise<string[]> {
  const log: string[] = [];
  const run = (node: string, script: string, inputs: ScriptInputs = {}) => {
    const text = [node, script, inputs["nodes"] ?? inputs["boot"]].join(" ");
    log.push(text);
    const state = text.startsWith(failing ?? "none") ? "failed" as const : "ok" as const;
    return Promise.resolve({ ...skippedOutcome(node, ""), state });
  };
  const sequence = new RunSequence({ run });
  for (
    const stage of rebootPlan(resolvedDefinition(), plan, "m0", updates, plainControls).stages
  ) {
    await procedureOf(stage.runs).run(sequence);
  }
  return log;
}

Deno.test("rebootPlan() reboots one master at a time, then several workers", async () => {
  assert.deepEqual(await play(planAt(nodes(), { ...request, maxUnavailable: 2 })), [
    "m0 plan_reboot m0 m1 m2 w0 w1",
    "m0 reboot_node b00-m0",
    "m1 reboot_node b00-m1",
    "m2 reboot_node b00-m2",
    "m0 drain_nodes w0 w1",
    "w0 reboot_node b00-w0",
    "w1 reboot_node b00-w1",
    "m0 uncordon_nodes w0 w1",
  ]);
});

Deno.test("rebootPlan() starts nothing after a failure", async () => {
  const log = await play(planAt(nodes(), request), "m1 reboot_node");
  assert.equal(log.at(-1), "m1 reboot_node b00-m1");
});

Deno.test("planReboot() continues an interrupted reboot with the nodes that are left", async () => {
  // m2 has rebooted already, but hakube has not made it schedulable again.
  const plan = planAt(nodes({ m2: "a00-m2", w1: "b00-w1" }), {
    ...updates,
    now: hoursLater(48),
  });
  assert.equal(plan.request, planAt(nodes(), request).request);
  assert.deepEqual(await play(plan), [
    "m2 reboot_node a00-m2",
    "m0 drain_nodes w1",
    "w1 reboot_node b00-w1",
    "m0 uncordon_nodes w1",
  ]);
});

Deno.test("planReboot() starts again with all nodes for another request, or after three days", () => {
  const interrupted = nodes({ w1: "a00-w1" });
  const others = [
    { ...updates, now: hoursLater(73) },
    { ...request, command: "apt-get install linux-image-amd64" },
    { ...request, names: ["m0", "m1", "m2", "w0", "w1"] },
  ];
  for (const other of others) {
    const plan = planAt(interrupted, other);
    assert.deepEqual([plan.resumes, plan.replaces], [false, true]);
    assert.equal(plan.masters.length, 3);
    assert.deepEqual(plan.workers.flat().map(({ bootId }) => bootId), ["b00-w0", "b00-w1"]);
    assert.notEqual(plan.request, planAt(nodes(), request).request);
  }
});
