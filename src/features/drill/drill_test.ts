import assert from "node:assert/strict";
import { resolvedDefinition } from "../../../tests/support/samples/resolved_definition.ts";
import { observedMasters } from "../../../tests/support/samples/observed_masters.ts";
import { findBlocking } from "../../cluster/rules/rules.ts";
import { namesOf } from "../../definition/cluster_definition.ts";
import { ConnectionError } from "../../errors.ts";
import { describeFinding } from "../../finding.ts";
import { clusterSpec } from "../../spec/cluster_spec.ts";

const spec = clusterSpec(resolvedDefinition());
const { definition } = spec;
const dead = new ConnectionError("unreachable", '"m2" does not answer');

function blocking(seen: ReturnType<typeof observedMasters>): string[] {
  const work = { kind: "stop", nodes: namesOf(definition.masters) } as const;
  return findBlocking(seen, { spec, now: new Date("2026-11-28T00:00:00Z") }, work).map(
    describeFinding,
  );
}

Deno.test("the rules allow a drill of a healthy cluster", () => {
  assert.deepEqual(blocking(observedMasters(spec)), []);
});

Deno.test("the rules refuse a drill with an unreachable master", () => {
  const observations = observedMasters(
    spec,
    (answer, name) => name === "m2" ? undefined : answer,
    dead,
  );
  assert.deepEqual(blocking(observations), [`m2: ${dead.message}`]);
});

Deno.test("the rules refuse a drill with a master that an earlier drill has stopped", () => {
  const observations = observedMasters(spec, (answer, name) => {
    const master = { ...answer.master, restore: name === "m1" ? "active\n" : "inactive\n" };
    return { ...answer, master };
  });
  assert.deepEqual(blocking(observations), [
    "m1: was stopped by hakube drill, and will start again automatically",
  ]);
});

Deno.test("the rules refuse a drill with an unhealthy etcd member, with the numbers", () => {
  const observations = observedMasters(spec, (answer) => {
    const health = JSON.parse(answer.etcd.health);
    health[2].health = false;
    return { ...answer, etcd: { ...answer.etcd, health: JSON.stringify(health) } };
  });
  const violations = blocking(observations);
  assert.ok(
    violations.includes("m2: its etcd member is slow: it did not answer a read within 3 seconds"),
  );
  assert.ok(violations.some((text) => /2 of 3 members are healthy, 2 are needed/.test(text)));
});

Deno.test("the rules refuse a drill with an API server or load balancer that is not ready", () => {
  for (
    const [host, expected] of [
      ["10.88.0.11:6443", ["m1: its API server is not ready (/readyz: 500)"]],
      [
        "10.88.0.9:6443",
        ["no API server answers through the load balancer 10.88.0.9:6443"],
      ],
    ] as const
  ) {
    const observations = observedMasters(spec, (answer) => {
      const apiServers = answer.master.apiServers.replace(`${host} 200`, `${host} 500`);
      return { ...answer, master: { ...answer.master, apiServers } };
    });
    assert.deepEqual(blocking(observations), expected);
  }
});
