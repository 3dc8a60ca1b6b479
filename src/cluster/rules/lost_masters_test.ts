import assert from "node:assert/strict";
import { observedMasters } from "../../../tests/support/samples/observed_masters.ts";
import { resolvedDefinition } from "../../../tests/support/samples/resolved_definition.ts";
import { ConnectionError } from "../../errors.ts";
import { clusterSpec } from "../../spec/cluster_spec.ts";
import type { StateAnswer } from "../facts/state_protocol.ts";
import { checkCluster } from "../status.ts";

type Answer = StateAnswer<"status">;

const now = new Date("2026-11-28T00:00:00Z");
const spec = clusterSpec(resolvedDefinition());
const dead = new ConnectionError("unreachable", '"m2" does not answer');

/** Changes the answers of the running masters as if these masters were down. */
function without(...gone: readonly number[]) {
  return (answer: Answer, nodeName: string): Answer | undefined => {
    const hasLostQuorum = gone.length > 1;
    if (gone.includes(Number(nodeName.slice(1)))) return undefined;
    const health = JSON.parse(answer.etcd.health);
    const statuses = JSON.parse(answer.etcd.statuses);
    for (const index of hasLostQuorum ? [0, 1, 2] : gone) health[index].health = false;
    const hosts = gone.map((index) => `10.88.0.1${index}:6443`);
    const apiServers = answer.master.apiServers.replaceAll(
      /^(\S+) 200$/gm,
      (line, host) => hasLostQuorum ? `${host} 500` : hosts.includes(host) ? `${host} 000` : line,
    );
    return {
      etcd: {
        ...answer.etcd,
        health: JSON.stringify(health),
        listening: answer.etcd.listening.split("\n").filter((_, index) => !gone.includes(index))
          .join("\n"),
        statuses: JSON.stringify(
          statuses.filter((_: unknown, index: number) => !gone.includes(index)),
        ),
      },
      master: {
        ...answer.master,
        apiServers,
        answers: answer.master.answers.replaceAll(
          /^seen .*\n/gm,
          (line) => gone.some((index) => line.includes(`=A${index}`)) ? "" : line,
        ),
      },
      cluster: hasLostQuorum ? { nodes: "", pods: "", podRefusals: "" } : {
        ...answer.cluster,
        nodes: answer.cluster.nodes.replaceAll(/("name":"m2".*)True/g, "$1Unknown"),
      },
    };
  };
}

Deno.test("checkCluster() reports a dead master, and that no other may fail", () => {
  const status = checkCluster(observedMasters(spec, without(2), dead), { spec, now });
  assert.deepEqual(status.findings.map(({ rule, node }) => [node, rule]), [
    ["m2", "unreachable"],
    [undefined, "no-tolerance"],
    ["m2", "etcd-unhealthy"],
    ["m2", "api-not-ready"],
    ["m2", "node-silent"],
  ]);
  assert.deepEqual(status.masters.map(({ etcd }) => etcd), ["leader", "follower", "down"]);
});

Deno.test("checkCluster() explains what lost quorum means", () => {
  const status = checkCluster(observedMasters(spec, without(1, 2), dead), { spec, now });
  const quorum = status.findings.find(({ rule }) => rule === "etcd-no-quorum");
  assert.match(
    quorum?.message ?? "",
    /1 of 3 members answers, 2 are needed\. .* API does not work/,
  );
  assert.equal(status.etcd?.tolerated, -2);
  assert.deepEqual(status.masters.map(({ etcd }) => etcd), ["no quorum", "down", "down"]);
  assert.ok(status.findings.some(({ rule }) => rule === "api-silent"));
  assert.deepEqual(status.nodes.map(({ ready }) => ready), Array(5).fill(undefined));
});

Deno.test("checkCluster() ignores the member list of a master that was left out of a recovered cluster", () => {
  const observations = observedMasters(spec, (answer, nodeName) => {
    const health = JSON.parse(answer.etcd.health);
    health[0].health = false;
    const { members } = answer.etcd;
    return {
      ...answer,
      etcd: {
        ...answer.etcd,
        health: JSON.stringify(health),
        members: nodeName === "m0" ? members : members.replace(/\{"ID":1,[^}]*\},/, ""),
      },
    };
  });
  const { etcd, masters } = checkCluster(observations, { spec, now });
  assert.deepEqual(etcd?.members.map(({ name }) => name), ["m1", "m2"]);
  assert.equal(masters[0]?.etcd, "not a member");
});
