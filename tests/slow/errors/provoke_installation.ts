import { assertSameAddress } from "../../../src/assets/cluster_settings.ts";
import {
  type ClusterFacts,
  planBootstrap,
} from "../../../src/operations/install/plan_bootstrap.ts";
import { planCluster } from "../../../src/plan/plan_cluster.ts";
import { nodeFacts } from "../../support/samples/node_facts.ts";
import { resolvedDefinition } from "../../support/samples/resolved_definition.ts";
import { byCall, type Provocation } from "../../support/in_process/provocation.ts";

const names = ["m0", "m1", "m2", "w0", "w1"];

/** The facts about new machines that all answer. */
function clusterFacts(changes: Partial<ClusterFacts>): ClusterFacts {
  return {
    definition: resolvedDefinition(),
    facts: new Map(names.map((name) => [name, nodeFacts()])),
    selected: new Set(names),
    hasClusterRecord: false,
    caSha256: ["c".repeat(64)],
    allowPartial: false,
    ...changes,
  };
}

function without(name: string): ClusterFacts["facts"] {
  return new Map(names.filter((it) => it !== name).map((it) => [it, nodeFacts()]));
}

/** Reasons why an installation cannot start. */
export const installationErrors: readonly Provocation[] = [
  byCall("an unreachable master", () => planBootstrap(clusterFacts({ facts: without("m1") }))),
  byCall(
    "an installed cluster without etcd data",
    () => planBootstrap(clusterFacts({ hasClusterRecord: true })),
  ),
  byCall(
    "first installation without all masters",
    () => planBootstrap(clusterFacts({ selected: new Set(["m0", "w0"]) })),
  ),
  byCall(
    "a node of another cluster",
    () =>
      planBootstrap(
        clusterFacts({ facts: new Map([["w0", nodeFacts({ caSha256: "d".repeat(64) })]]) }),
      ),
  ),
  byCall("another address of the API than the nodes use", () => {
    const settings = { masterLoadBalancerAddress: "10.88.0.10:6443" };
    assertSameAddress({ settings }, planCluster(resolvedDefinition()));
  }),
  byCall("nodes with other versions than the definition", () =>
    planBootstrap(clusterFacts({
      facts: new Map(names.map((name) => [
        name,
        nodeFacts({ kubeletVersion: "1.36.1", etcdVersion: "3.5.9" }),
      ])),
    }))),
  byCall("a new node with a newer release than its cluster", () =>
    planBootstrap(clusterFacts({
      selected: new Set(["w1"]),
      facts: new Map(names.map((name) => [
        name,
        name.startsWith("m")
          ? nodeFacts({ controlPlane: true, initialised: "yes", kubeletVersion: "1.36.1" })
          : nodeFacts(),
      ])),
    }))),
];
