/** This folder stops one master after another, and measures what clients of the API notice. */

import * as z from "zod";
import type { LiveCluster } from "../../cluster/live_cluster.ts";
import type { Work } from "../../cluster/rules/rule.ts";
import { type ClusterDefinition, namesOf } from "../../definition/cluster_definition.ts";
import { PreconditionError } from "../../errors.ts";
import { type DocumentFields, jsonDocument } from "../../json_document.ts";
import { waitUntilAllowed } from "../../operations/check_work.ts";
import { ask, type Operation } from "../../operations/plan.ts";
import { scriptsField, scriptsOf } from "../../operations/planned_scripts.ts";
import type { RunSequence } from "../../operations/sequence.ts";
import { downSeconds, Drill } from "./drill.ts";
import { createDrillReport, type DrillReport, drillReportSchema } from "./drill_report.ts";

export const drillPlanDocument = jsonDocument("DrillPlan", {
  commands: ["drill"],
  meaning: "What will be stopped, before the first event. With `--dry-run`, nothing follows.",
}, {
  clusterName: z.string().describe("Name of the cluster."),
  masters: z.array(z.string()).describe("Names of the masters, in the order in which they stop."),
  maxSeconds: z.int().describe("How long writes may fail."),
  downSeconds: z.int().describe("How long each master stays down."),
  ...scriptsField,
});

export const drillReportDocument = jsonDocument("DrillReport", {
  commands: ["drill"],
  meaning: "The effects of each master's failure. Printed last, if the drill started.",
}, drillReportSchema.shape);

export interface DrillRequest {
  /** How long writes to the API may fail. */
  readonly maxSeconds: number;
  /** Gets the measurements so far, even if the drill ends early. */
  readonly onReport: (report: DrillReport) => void;
}

/** Stops one master after another, and measures the downtime. */
export function drillMasters(request: DrillRequest): Operation {
  return {
    prepare({ spec }) {
      assertThreeMasters(spec.definition);
      return [];
    },
    async plan(cluster) {
      const { spec: { definition }, runs, ports: { clock } } = cluster;
      const { maxSeconds } = request;
      const work: Work = { kind: "stop", nodes: namesOf(definition.masters) };
      const drill = new Drill({
        definition,
        runs,
        clock,
        waitUntilMayStop: () => waitUntilAllowed([work], cluster),
        probeProgram: await runs.scripts.program("availability_probe"),
        maxSeconds,
      });
      // A load balancer may not have noticed yet that a master is back from the last drill.
      const observed = await waitUntilAllowed([work], cluster, { seconds: 20 });
      const document = drillPlan(definition, maxSeconds);
      const { masters, downSeconds } = document;
      const run = (sequence: RunSequence) => runDrill(drill, sequence, cluster, request);
      const scripts = scriptsOf(["drill"], { holdSeconds: downSeconds });
      return {
        document,
        observed,
        heading: `hakube will stop etcd and the API server on ${
          masters.join(", ")
        }, one master after another.`,
        stages: [{ title: "drill", details: [], runs: { nodes: masters, scripts, run } }],
        notes: [
          `Each stays down for ${downSeconds} s, while a test client writes to the API through the load balancer.`,
          "A stopped master starts again by itself within three minutes, even if hakube is interrupted.",
          `This takes about ${Math.ceil(masters.length * (maxSeconds + 60) / 60)} minutes.`,
        ],
        confirmation: ask("Stop these masters, one after another?"),
      };
    },
  };
}

async function runDrill(
  drill: Drill,
  sequence: RunSequence,
  { spec: { definition: { clusterName, masters } }, ports }: LiveCluster,
  { maxSeconds, onReport }: DrillRequest,
): Promise<void> {
  const startedAt = ports.clock.now().toISOString();
  try {
    await drill.run(sequence);
  } finally {
    const { reports } = drill;
    const skipped = namesOf(masters).filter((name) =>
      !reports.some(({ master }) => master === name)
    );
    onReport(createDrillReport({ clusterName, startedAt, maxSeconds, masters: reports, skipped }));
  }
}

function assertThreeMasters({ masters, clusterName }: ClusterDefinition): void {
  if (masters.length >= 3) return;
  const count = masters.length === 1 ? "one master" : "two masters";
  throw new PreconditionError(
    `a drill needs at least three masters, but "${clusterName}" has ${count}`,
    [
      "a cluster with fewer masters does not survive the loss of one",
    ],
  );
}

/** Describes what a drill will do. */
export function drillPlan(
  { clusterName, masters }: ClusterDefinition,
  maxSeconds: number,
): DocumentFields<typeof drillPlanDocument> {
  const times = { maxSeconds, downSeconds: downSeconds(maxSeconds) };
  return { kind: "DrillPlan", clusterName, masters: namesOf(masters), ...times };
}
