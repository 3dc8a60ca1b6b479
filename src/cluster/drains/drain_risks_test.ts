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
    allowedEvictions: 0,
    mayRecover: false,
    allowsUnready: false,
    hasOwner: false,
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
  [{ pods: spread, budgets: budgets() }, "w0 w1", "overridden-budget w0,w1"],
  [{ pods: spread, budgets: budgets({ allowedEvictions: 1 }) }, "w0", ""],
  [{ pods: spread, budgets: budgets({ namespace: "other" }) }, "w0", ""],
  [{ pods: spread, budgets: budgets({ allowsUnready: true }) }, "w0", "overridden-budget w0"],
  [{ pods: unready, budgets: budgets() }, "w0", "overridden-budget w0"],
  [{ pods: unready, budgets: budgets({ allowsUnready: true }) }, "w0", ""],
  [{ pods: [pod("w0", { isPending: true, isReady: false })], budgets: budgets() }, "w0", ""],
  [{ pods: [pod("w0")], budgets: budgets(), deadNodes: new Set(["w0"]) }, "w0", ""],
  [{ pods: spread, volumes: volumeAt("w0") }, "w0", "local-volume w0"],
  [{ pods: spread, volumes: volumeAt("zone-a") }, "w0", ""],
];

const none: Workloads = {
  pods: [],
  budgets: [],
  volumes: [],
  deadNodes: new Set(),
  nodes: [],
};

Deno.test("findDrainRisks() finds only what these drains would break", () => {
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

Deno.test("findDrainRisks() gives up only the budgets that no drain could keep", () => {
  const verdict = (workloads: Partial<Workloads>, places?: string[], batches = [["w0"]]): string =>
    findDrainRisks({ ...none, pods: spread, budgets: budgets(), ...workloads }, batches, places)
      .filter(({ reason }) => reason.endsWith("-budget"))
      .map(({ reason }) => reason === "overridden-budget" ? "asks" : "waits").join();
  assert.equal(verdict({}), "asks");
  assert.equal(verdict({ budgets: budgets({ hasOwner: true }) }), "waits");
  assert.equal(verdict({ pods: [pod("w0", ownedBy("InstanceManager"))] }), "waits");
  const lenient = { budgets: budgets({ allowedEvictions: 1 }) };
  const second = budgets({ name: "b", allowedEvictions: 1 });
  assert.equal(verdict({ budgets: [...lenient.budgets, ...second] }), "asks,asks");

  const twice = [pod("w0"), pod("w0")];
  assert.equal(verdict({ pods: [pod("w0"), pod("")] }, ["w0"]), "asks");
  assert.equal(verdict({ pods: twice, budgets: budgets({ hasOwner: true }) }, ["w0"]), "asks");
  assert.equal(verdict({ ...lenient, pods: [pod("w0")] }, ["w0"]), "");
  assert.equal(verdict({ ...lenient, pods: twice }, ["w0"]), "asks");
  // A master takes these pods.
  assert.equal(verdict({ ...lenient, pods: [...twice, pod("m0")] }, ["w0"]), "waits");

  const two = ["w0", "w1"];
  const cordoned = { nodes: [{ name: "w1", isCordoned: true }] };
  assert.equal(verdict({ ...lenient, pods: twice }, two), "");
  assert.equal(verdict(lenient, two, [two]), "asks");
  assert.equal(verdict({ ...lenient, pods: twice, ...cordoned }, two), "asks");
  assert.equal(verdict({ ...lenient, pods: twice, deadNodes: new Set(["w1"]) }, two), "asks");

  // An interrupted command has left w1 drained, and brings it back first.
  const resumed = [["w1"], ["w0"]];
  const degraded = { pods: [pod("w0"), pod("")], budgets: budgets({ mayRecover: true }) };
  assert.equal(verdict({ ...lenient, pods: twice, ...cordoned }, two, resumed), "waits");
  assert.equal(verdict({ ...degraded, ...cordoned }, two, resumed), "waits");
  assert.equal(verdict({ pods: twice, ...cordoned }, two, resumed), "asks");
  assert.equal(verdict(degraded, two, resumed), "asks");
});
