import assert from "node:assert/strict";
import { resolvedDefinition } from "../../../../tests/fakes/resolved_definition.ts";
import { allNodes, type ClusterDefinition } from "../../../definition/cluster_definition.ts";
import type { BootstrapPlan } from "../../../operations/install/plan_bootstrap.ts";
import { planCluster } from "../../../plan/plan_cluster.ts";
import { describeInstallation } from "./install_view.ts";

const plan = planCluster(resolvedDefinition());
const nodes = allNodes(plan.definition);
const paths = { assetsDir: "assets", definition: "cluster.json" };
const bootstrap: BootstrapPlan = {
  etcd: "existing",
  hadQuorum: true,
  initialized: true,
  returning: undefined,
};
const formatInstallation = (...args: Parameters<typeof describeInstallation>) =>
  String(describeInstallation(...args));

Deno.test("describeInstallation() marks changed scripts, and shows how to compare them", () => {
  const text = formatInstallation(
    plan,
    nodes,
    { bootstrap, inProgress: ["m1"], changed: ["m0", "w0"], joiningMasters: [] },
    paths,
  );
  assert.match(text, /\/m0\.sh, changed since its last run\n/);
  assert.match(text, /\/m1\.sh, already running\n/);
  assert.match(text, /\/m2\.sh\n/);
  assert.match(
    text,
    /\n {2}2 of 5 scripts changed since their last run; to compare: hakube diff --against nodes cluster\.json/,
  );
});

Deno.test("describeInstallation() does not mention unchanged scripts", () => {
  const text = formatInstallation(
    plan,
    nodes,
    { bootstrap, inProgress: [], changed: [], joiningMasters: [] },
    paths,
  );
  assert.doesNotMatch(text, /changed|diff/);
});

function description(
  joiningMasters: readonly string[],
  loadBalancer: ClusterDefinition["loadBalancer"] = { type: "external" },
): string {
  const plan = planCluster(resolvedDefinition({ loadBalancer }));
  const summary = { bootstrap, inProgress: [], changed: [], joiningMasters };
  return formatInstallation(plan, plan.definition.masters, summary, paths);
}

Deno.test("describeInstallation() lists joining masters for the load balancer", () => {
  assert.match(
    description(["m1", "m2"]),
    /load balancer at 10\.88\.0\.9:6443: m1 \(10\.88\.0\.11:6443\), m2 \(10\.88\.0\.12:6443\)\n$/,
  );
});

Deno.test("describeInstallation() does not mention a load balancer that needs no change", () => {
  assert.doesNotMatch(description([]), /load balancer/);
  assert.doesNotMatch(description([], { type: "local" }), /list of masters/);
});

Deno.test("describeInstallation() says that the other nodes get the new list of masters", () => {
  assert.match(description(["m1"], { type: "local" }), /\nThe list of masters on the other nodes/);
});
