import { assertNoUpdate, assertScriptsCanRun } from "../../../src/earlier/clusters.ts";
import { assertSeparateSigningCA } from "../../../src/operations/rotate/rotate_ca.ts";
import { assertNoNewerMaster } from "../../../src/runs/newer_nodes.ts";
import { clusterSpec } from "../../../src/spec/cluster_spec.ts";
import { firstReleaseAnswer } from "../../support/samples/first_release.ts";
import { resolvedDefinition } from "../../support/samples/resolved_definition.ts";
import { byCall, type Provocation } from "../../support/in_process/provocation.ts";

const definition = resolvedDefinition();

/** Assets and clusters of other releases of hakube. */
export const releaseErrors: readonly Provocation[] = [
  byCall("boot scripts of the first release", () =>
    assertScriptsCanRun(clusterSpec(definition), {
      directory: "assets",
      script: () => Promise.resolve('[ "$(decision format)" = 1 ]'),
    })),
  byCall(
    "install on a cluster of the first release",
    () => assertNoUpdate("lab", ["m0", "w0"], ["w1"]),
  ),
  byCall("rotate ca on a cluster of the first release", () =>
    assertSeparateSigningCA({
      answers: new Map([["m0", firstReleaseAnswer()]]),
      failures: new Map(),
    })),
  byCall(
    "a master that a newer hakube installed",
    () =>
      assertNoNewerMaster(definition, new Map([["m1", { greeting: { hakubeVersion: "99.0.0" } }]])),
  ),
];
