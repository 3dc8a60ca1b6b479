import assert from "node:assert/strict";
import { networkInEffect } from "../../../tests/support/samples/network_in_effect.ts";
import { certificateEnding } from "../../../tests/support/samples/node_certificate.ts";
import { observedMasters } from "../../../tests/support/samples/observed_masters.ts";
import { resolvedDefinition } from "../../../tests/support/samples/resolved_definition.ts";
import { ConnectionError } from "../../errors.ts";
import { clusterSpec } from "../../spec/cluster_spec.ts";
import { parsed } from "../observation.ts";
import type { MirrorStatus } from "../cluster_status.ts";
import type { Background, Work } from "./rule.ts";
import { findAll, findBlocking, refusalOf } from "./rules.ts";
import { lineOf } from "../../../tests/support/samples/api_lists.ts";

/** `tests/slow/states/damaged_states_test.ts` tries whole commands. These tests are about work on only some of the nodes. */

const spec = clusterSpec(resolvedDefinition());
const now = new Date("2026-11-28T00:00:00Z");
const all = ["m0", "m1", "m2", "w0", "w1"];

type Replacement = readonly [string | RegExp, string];

/** Observes a healthy cluster, in whose answers these texts are replaced. */
function observed(...replacements: readonly Replacement[]) {
  const replace = (_: string, value: unknown): unknown =>
    typeof value === "string"
      ? replacements.reduce((text, [from, to]) => text.replace(from, to), value)
      : value;
  return observedMasters(spec, (answer) => JSON.parse(JSON.stringify(answer, replace)));
}

const apiDown = (last: number): Replacement => [`.${last}:6443 200`, `.${last}:6443 000`];
const memberDown = (
  last: number,
): Replacement => [`${last}:2379","health":true`, `${last}:2379","health":false`];
const notReady = (
  name: string,
): Replacement => [new RegExp(`(?<=${lineOf(name)}.*)"True"`, "m"), '"False"'];
const drained = (name: string): Replacement => [
  new RegExp(`(?<=${lineOf(name)}.*)"hakube/masters"`, "m"),
  '"hakube/upgrade":"","hakube/masters"',
];
const expired = (path: string): Replacement => [
  /^\/etc\/etcd\/pki\/server.crt.*/,
  `${path}\t${certificateEnding("2026-11-20")}`,
];
const full: Replacement = [/"raftTerm"/g, '"errors":["memberID:1 alarm:NOSPACE"],"raftTerm"'];

/** What is wrong, the restart, and the findings that block it. */
const restarts: readonly (readonly [string, Replacement[], Omit<Work, "kind">, string])[] = [
  ["nothing", [], { nodes: all }, ""],
  ["one API server", [apiDown(12)], { nodes: all }, "api-not-ready m2"],
  ["one API server, and another one remains", [apiDown(12)], { nodes: ["m0"] }, ""],
  [
    "the other API servers",
    [apiDown(11), apiDown(12)],
    { nodes: ["m0"] },
    "api-not-ready m1, api-not-ready m2",
  ],
  ["API servers, and only their masters restart", [apiDown(11), apiDown(12)], {
    nodes: ["m1", "m2"],
  }, ""],
  ["API servers, and only workers restart", [apiDown(11), apiDown(12)], { nodes: ["w0"] }, ""],
  ["an API server that the work may repair", [apiDown(11)], { nodes: all, mayRepair: ["m1"] }, ""],
  ["a master whose reboot was interrupted", [apiDown(11), notReady("m1"), drained("m1")], {
    nodes: all,
  }, ""],
  ["a worker", [notReady("w1")], { nodes: all }, "node-not-ready w1"],
  ["a worker that does not restart", [notReady("w1")], { nodes: ["m0", "w0"] }, ""],
  [
    "a worker that is not in the cluster",
    [[/.*"name":"w1".*/, ""]],
    { nodes: all },
    "node-missing w1",
  ],
  ["another etcd member", [memberDown(12)], { nodes: ["m0"] }, "no-tolerance"],
  ["the etcd member that restarts", [memberDown(12)], { nodes: ["m2", "w0"] }, ""],
  ["two etcd members", [memberDown(11), memberDown(12)], { nodes: all }, "etcd-slow"],
  ["a master that is no member", [[/,\{"ID":3,[^}]*\}/, ""]], { nodes: all }, "etcd-missing m2"],
  ["a full etcd, which may cause all else", [full, notReady("w1")], { nodes: all }, "etcd-full"],
  [
    "a certificate of etcd",
    [expired("/etc/etcd/pki/peer.crt")],
    { nodes: ["m1"] },
    "certificate m1",
  ],
  ["a certificate that hakube does not manage", [expired("/etc/kubernetes/pki/other.crt")], {
    nodes: all,
  }, ""],
];

Deno.test("findBlocking() finds only what endangers this restart", async (t) => {
  for (const [title, replacements, work, expected] of restarts) {
    await t.step(title, () => {
      const found = findBlocking(observed(...replacements), { spec, now }, {
        ...work,
        kind: "restart",
      });
      assert.equal(found.map(({ id, node = "" }) => `${id} ${node}`.trim()).join(", "), expected);
    });
  }
});

Deno.test("refusalOf() says whether the same command can work later", () => {
  const off = new ConnectionError("unreachable", "no answer");
  const work = { kind: "restart", nodes: all } as const;
  const kindOf = (seen: ReturnType<typeof observed>) =>
    refusalOf(work, findBlocking(seen, { spec, now }, work), seen, "lab")?.kind;
  assert.equal(kindOf({ ...observed(), failures: new Map([["w1", off]]) }), "connection");
  assert.equal(kindOf(observed(notReady("w1"))), "check-failed");
});

Deno.test("findBlocking() suggests to remove an unreachable master only if its member is down", () => {
  const failures = new Map([["m2", new ConnectionError("unreachable", "no answer")]]);
  const repairs = (seen: ReturnType<typeof observed>): string =>
    findBlocking({ ...seen, failures }, { spec, now }, { kind: "restart", nodes: all })
      .map(({ hint }) => hint).join("\n");
  assert.doesNotMatch(repairs(observed()), /hakube reset/);
  assert.match(repairs(observed(memberDown(12))), /hakube reset DEFINITION m2/);
});

Deno.test("findAll() reports a master without any pack as a problem, and one with an earlier pack as a note", () => {
  const earlier = [{ sha256: "1", kubernetesVersion: "1.36.0", ageSeconds: 1 }];
  const findings = (...stores: MirrorStatus["packs"][]): string[] => {
    const mirrors = stores.map((packs, index): MirrorStatus => ({
      node: `m${index}`,
      state: "not uploaded",
      packs,
    }));
    return findAll(observed(), { spec, now, mirrors }).map(({ severity, rule }) =>
      `${severity} ${rule}`
    );
  };
  assert.deepEqual(findings(earlier, []), ["note mirror", "problem mirror"]);
  assert.deepEqual(findings([], []), ["problem mirror", "problem mirror", "problem no-pack"]);
});

function ruleNames(
  seen: ReturnType<typeof observed>,
  background: Partial<Background> = {},
): string[] {
  return findAll(seen, { spec, now, ...background }).map(({ rule, node = "" }) =>
    `${rule} ${node}`.trim()
  );
}

Deno.test("findAll() compares the keys of the masters with each other, and with the assets", () => {
  const withKeys = (digestOf: (name: string) => string) =>
    observedMasters(spec, (answer, name) => ({
      ...answer,
      master: { ...answer.master, sharedKeys: `encryption:${digestOf(name).repeat(64)} ` },
    }));
  assert.deepEqual(ruleNames(withKeys((name) => name === "m2" ? "b" : "a")), ["keys-differ m2"]);
  const keys = [{ kind: "encryption", digests: ["c".repeat(64)], hasSwitched: false }] as const;
  assert.deepEqual(ruleNames(withKeys(() => "a"), { keys }), ["old-assets"]);
});

Deno.test("findAll() reports an unfinished restore, and notes newer versions", () => {
  assert.deepEqual(ruleNames(observed(), { record: { repairs: ["settings"] } }), [
    "unfinished-restore",
  ]);
  const input = { masters: [], masterLoadBalancerAddress: "" };
  const old = clusterSpec(resolvedDefinition({ kubernetesVersion: "1.37.0", input }));
  assert.deepEqual(ruleNames(observedMasters(old), { spec: old }), ["new-versions"]);
  const network = parsed(networkInEffect({ version: "0.1.0" }));
  assert.deepEqual(ruleNames({ ...observed(), network }), ["newer-pod-network"]);
});

Deno.test("findAll() does not suggest to remove a healthy master that has another address than the definition says", () => {
  const findings = findAll(observed([/10\.88\.0\.10\b/g, "10.88.0.99"]), { spec, now });
  const messages = findings.map(({ rule, message }) => `${rule}: ${message}`).join("\n");
  assert.match(messages, /^etcd-ghost: .*files may be old[^]*^node-address: .*files may be old/m);
  assert.doesNotMatch(messages, /hakube reset/);
});
