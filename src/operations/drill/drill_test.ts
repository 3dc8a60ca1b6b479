import assert from "node:assert/strict";
import { resolvedDefinition } from "../../../tests/support/fakes/resolved_definition.ts";
import { observedMasters } from "../../../tests/support/fakes/observed_masters.ts";
import { ConnectionError } from "../../errors.ts";
import { planCluster } from "../../plan/plan_cluster.ts";
import { drillViolations } from "./drill.ts";

const plan = planCluster(resolvedDefinition());
const { definition } = plan;
const dead = new ConnectionError("unreachable", '"m2" does not answer');

Deno.test("drillViolations() allows a drill of a healthy cluster", () => {
  assert.deepEqual(drillViolations(definition, observedMasters(plan)), []);
});

Deno.test("drillViolations() requires three masters", () => {
  for (const count of [1, 2]) {
    const few = { ...definition, masters: definition.masters.slice(0, count) };
    assert.equal(drillViolations(few, observedMasters(planCluster(few))).length, 1);
  }
});

Deno.test("drillViolations() reports an unreachable master", () => {
  const observations = observedMasters(
    plan,
    (answer, name) => name === "m2" ? undefined : answer,
    dead,
  );
  assert.deepEqual(drillViolations(definition, observations), [dead.message]);
});

Deno.test("drillViolations() reports a master that an earlier drill has stopped", () => {
  const observations = observedMasters(plan, (answer, name) => {
    const master = { ...answer.master, restore: name === "m1" ? "active\n" : "inactive\n" };
    return { ...answer, master };
  });
  assert.deepEqual(drillViolations(definition, observations), [
    '"m1" is still stopped by an earlier drill',
  ]);
});

Deno.test("drillViolations() reports an unhealthy etcd member, with the numbers", () => {
  const observations = observedMasters(plan, (answer) => {
    const health = JSON.parse(answer.etcd.health);
    health[2].health = false;
    return { ...answer, etcd: { ...answer.etcd, health: JSON.stringify(health) } };
  });
  const violations = drillViolations(definition, observations);
  assert.ok(violations.includes('the etcd member "m2" is unhealthy'));
  assert.ok(violations.some((text) => /1 of 3 members would be healthy, 2 are needed/.test(text)));
});

Deno.test("drillViolations() reports an API server or load balancer that is not ready", () => {
  for (
    const [host, expected] of [
      ["10.88.0.11:6443", ['the API server of "m1" is not ready']],
      [
        "10.88.0.9:6443",
        ["m0", "m1", "m2"].map((name) => `"${name}" gets no answer through the load balancer`),
      ],
    ] as const
  ) {
    const observations = observedMasters(plan, (answer) => {
      const apiServers = answer.master.apiServers.replace(`${host} 200`, `${host} 500`);
      return { ...answer, master: { ...answer.master, apiServers } };
    });
    assert.deepEqual(drillViolations(definition, observations), expected);
  }
});
