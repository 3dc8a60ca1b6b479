import assert from "node:assert/strict";
import { exitCodes } from "../../src/errors.ts";
import { SimulatedCluster } from "../support/fakes/simulated_cluster.ts";
import { validHostKey } from "../support/fakes/valid_definition.ts";

/** No command takes the last node that accepts pods by accident. The nodes are simulated. */

function node(nodeName: string, host: number, keys: object = {}): object {
  return { nodeName, privateIP: `10.88.0.${host}`, sshHostKey: validHostKey, ...keys };
}

const tainted = (effect = "NoSchedule") => node("w0", 20, { taints: [{ key: "a", effect }] });
const master = node("m0", 10);
const openMaster = node("m0", 10, { schedulable: true });

interface Row {
  readonly before?: object;
  readonly lost?: string;
  readonly after: object;
  readonly command: readonly string[];
  /** Without it, the plan is accepted. */
  readonly refusal?: RegExp;
  readonly note?: true;
}

const rows: Readonly<Record<string, Row>> = {
  "a taint for the last worker": {
    after: { workers: [tainted()] },
    command: ["apply"],
    refusal: /w0 would get the taint a:NoSchedule[^]*"schedulable": true[^]*"onlyAtJoin": true/,
  },
  "the control-plane taint without workers": {
    before: { masters: [openMaster], workers: [] },
    after: { masters: [master] },
    command: ["apply"],
    refusal: /m0 would get the taint node-role/,
  },
  "a taint while the other worker is down": {
    before: { workers: [node("w0", 20), node("w1", 21)] },
    after: { workers: [tainted("NoExecute"), node("w1", 21)] },
    lost: "w1",
    command: ["apply"],
    refusal: /w1 has no such taint, but is not Ready/,
  },
  "apply removes the last worker": {
    after: { workers: [] },
    command: ["apply", "--remove-nodes"],
    refusal: /hakube reset --force \S+ w0/,
  },
  "reset removes it for good": {
    after: { workers: [] },
    command: ["reset", "w0"],
    refusal: /add a worker/,
  },
  "reset with --force": { after: { workers: [] }, command: ["reset", "--force", "w0"], note: true },
  "reset of a worker that stays in the definition": {
    after: {},
    command: ["reset", "w0"],
    note: true,
  },
  "an autoscaler can bring new workers": {
    before: { autoscaling: { namePrefix: "auto-" } },
    after: { workers: [] },
    command: ["reset", "w0"],
    note: true,
  },
  "the last worker is lost already": {
    after: { workers: [] },
    lost: "w0",
    command: ["reset", "w0"],
  },
  "a taint that pods can ignore": {
    after: { workers: [tainted("PreferNoSchedule")] },
    command: ["apply"],
  },
  "the master opens": {
    after: { masters: [openMaster], workers: [tainted()] },
    command: ["apply"],
  },
  "another worker joins": {
    after: { workers: [node("w1", 21)] },
    command: ["apply", "--remove-nodes"],
  },
  "no node accepts pods before": {
    before: { workers: [tainted()] },
    after: { workers: [tainted("NoExecute")] },
    command: ["apply"],
  },
};

for (const [name, { before, lost, after, command, refusal, note }] of Object.entries(rows)) {
  Deno.test(`a plan is ${refusal ? "refused" : "accepted"}: ${name}`, async () => {
    const cluster = await SimulatedCluster.install(undefined, {
      masters: [master],
      autoscaling: undefined,
      ...before,
    });
    await cluster.edit(after);
    if (lost !== undefined) {
      cluster.wipe(lost);
      cluster.unreachable.add(lost);
    }
    const { code, stdout, stderr } = await cluster.hakube(
      ...command,
      refusal ? "--yes" : "--dry-run",
    );
    assert.deepEqual([code, cluster.runs], [refusal ? exitCodes["check-failed"] : 0, []], stderr);
    assert.equal(/no node accepts new pods/.test(stdout + stderr), note ?? false, stderr);
    if (refusal === undefined) return;
    assert.match(stderr, /no node of "\w+" would accept new pods/);
    assert.match(stderr, refusal);
  });
}
