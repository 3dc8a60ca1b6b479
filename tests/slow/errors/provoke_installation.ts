import { assertSameAddress } from "../../../src/assets/cluster_settings.ts";
import {
  type BootstrapInput,
  planBootstrap,
} from "../../../src/operations/install/plan_bootstrap.ts";
import { clusterSpec } from "../../../src/spec/cluster_spec.ts";
import { nodeGreeting } from "../../support/samples/node_greeting.ts";
import { resolvedDefinition } from "../../support/samples/resolved_definition.ts";
import { byCall, type Provocation } from "../../support/in_process/provocation.ts";

const names = ["m0", "m1", "m2", "w0", "w1"];

/** The greetings about new machines that all answer. */
function bootstrapInput(changes: Partial<BootstrapInput>): BootstrapInput {
  return {
    definition: resolvedDefinition(),
    greetings: new Map(names.map((name) => [name, nodeGreeting()])),
    selected: new Set(names),
    hasClusterRecord: false,
    caSha256: ["c".repeat(64)],
    allowPartial: false,
    ...changes,
  };
}

function without(name: string): BootstrapInput["greetings"] {
  return new Map(names.filter((it) => it !== name).map((it) => [it, nodeGreeting()]));
}

/** Reasons why an installation cannot start. */
export const installationErrors: readonly Provocation[] = [
  byCall(
    "an unreachable master",
    () => planBootstrap(bootstrapInput({ greetings: without("m1") })),
  ),
  byCall(
    "an installed cluster without etcd data",
    () => planBootstrap(bootstrapInput({ hasClusterRecord: true })),
  ),
  byCall(
    "first installation without all masters",
    () => planBootstrap(bootstrapInput({ selected: new Set(["m0", "w0"]) })),
  ),
  byCall(
    "a node of another cluster",
    () =>
      planBootstrap(
        bootstrapInput({
          greetings: new Map([["w0", nodeGreeting({ caSha256: "d".repeat(64) })]]),
        }),
      ),
  ),
  byCall("another address of the API than the nodes use", () => {
    const settings = { masterLoadBalancerAddress: "10.88.0.10:6443" };
    assertSameAddress({ settings }, clusterSpec(resolvedDefinition()));
  }),
  byCall("nodes with other versions than the definition", () =>
    planBootstrap(bootstrapInput({
      greetings: new Map(names.map((name) => [
        name,
        nodeGreeting({ kubeletVersion: "1.36.1", etcdVersion: "3.5.9" }),
      ])),
    }))),
  byCall("a new node with a newer release than its cluster", () =>
    planBootstrap(bootstrapInput({
      selected: new Set(["w1"]),
      greetings: new Map(names.map((name) => [
        name,
        name.startsWith("m")
          ? nodeGreeting({ controlPlane: true, initialised: "yes", kubeletVersion: "1.36.1" })
          : nodeGreeting(),
      ])),
    }))),
];
