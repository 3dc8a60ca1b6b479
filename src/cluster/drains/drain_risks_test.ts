import assert from "node:assert/strict";
import { findDrainRisks } from "./drain_risks.ts";
import type { Budget, Pod, Workloads } from "./workloads.ts";

const pod = (node: string, changes: Partial<Pod> = {}): Pod => ({
  namespace: "shop",
  name: `web-${node}`,
  node,
  isPending: false,
  isReady: true,
  labels: new Map(),
  controller: { kind: "Deployment", name: "web" },
  emptyDirs: [],
  hostPaths: [],
  claims: ["data"],
  ...changes,
});
const spread = [pod("w0"), pod("w1")];
const unready = [pod("w0", { isReady: false }), pod("w9")];
const budgets = (changes: Partial<Budget> = {}): Budget[] => [
  {
    namespace: "shop",
    name: "web",
    selector: [],
    allowsEviction: false,
    allowsUnready: false,
    ...changes,
  },
];
const volumeAt = (...values: string[]) => [
  {
    name: "pv",
    claim: "shop/data",
    isLocal: false,
    nodeTerms: [[{ key: "csi", operator: "In", values }]],
  },
];
const ownedBy = (kind: string) => ({ controller: { kind, name: "x" } });

/** What runs, the batches, and the risks. */
const table: readonly (readonly [Partial<Workloads>, string, string])[] = [
  [{ pods: spread }, "w0 w1", ""],
  [{ pods: spread }, "w0,w1", "all-replicas w0,w1"],
  [{ pods: [pod("w0"), pod("w1", { isReady: false })] }, "w0 w1", "single-replica w0"],
  [{ pods: [pod("w9")] }, "w0", ""],
  [{ pods: ["Job", "DaemonSet", "Node"].map((kind) => pod("w0", ownedBy(kind))) }, "w0", ""],
  [{ pods: spread, budgets: budgets() }, "w0 w1", "disruption-budget w0,w1"],
  [{ pods: spread, budgets: budgets({ allowsEviction: true }) }, "w0", ""],
  [{ pods: spread, budgets: budgets({ namespace: "other" }) }, "w0", ""],
  [{ pods: spread, budgets: budgets({ allowsUnready: true }) }, "w0", "disruption-budget w0"],
  [{ pods: unready, budgets: budgets() }, "w0", "disruption-budget w0"],
  [{ pods: unready, budgets: budgets({ allowsUnready: true }) }, "w0", ""],
  [{ pods: [pod("w0", { isPending: true, isReady: false })], budgets: budgets() }, "w0", ""],
  [{ pods: [pod("w0")], budgets: budgets(), deadNodes: new Set(["w0"]) }, "w0", ""],
  [{ pods: spread, volumes: volumeAt("w0") }, "w0", "local-volume w0"],
  [{ pods: spread, volumes: volumeAt("zone-a") }, "w0", ""],
];

Deno.test("findDrainRisks() finds only what these drains would break", () => {
  const none = { pods: [], budgets: [], volumes: [], deadNodes: new Set<string>() };
  for (const [index, [workloads, batches, expected]] of table.entries()) {
    const risks = findDrainRisks(
      { ...none, ...workloads },
      batches.split(" ").map((one) => one.split(",")),
    );
    assert.equal(
      risks.map(({ reason, nodes }) => `${reason} ${nodes}`).join(),
      expected,
      `row ${index}`,
    );
  }
});
