import assert from "node:assert/strict";
import { observedMasters } from "../../../tests/support/samples/observed_masters.ts";
import { resolvedDefinition } from "../../../tests/support/samples/resolved_definition.ts";
import { clusterSpec } from "../../spec/cluster_spec.ts";
import { checkCluster } from "../status.ts";

const now = new Date("2026-11-23T12:00:00Z");

Deno.test("checkCluster() notes newer versions, if the definition names none", () => {
  const input = { masters: [], masterLoadBalancerAddress: "" };
  const spec = clusterSpec(resolvedDefinition({ kubernetesVersion: "1.37.0", input }));
  const { healthy, findings } = checkCluster(observedMasters(spec), { spec, now });
  assert.equal(healthy, true);
  assert.match(
    findings[0]?.message ?? "",
    /into the definition: kubernetesVersion: 1\.37\.\d+, containerdVersion: 2\.4\.\d+$/,
  );
});
