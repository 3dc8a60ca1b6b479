import assert from "node:assert/strict";
import { rules } from "../../../src/cluster/rules/rules.ts";
import type { ClusterStatus } from "../../../src/cluster/cluster_status.ts";
import { exitCodes } from "../../../src/errors.ts";
import { columns, preparedColumns, similarColumns } from "../../support/fakes/damaged_columns.ts";
import { type Cell, type DamagedState, damagedStates } from "../../support/fakes/damaged_states.ts";
import { SimulatedCluster } from "../../support/fakes/simulated_cluster.ts";
import { allCommands } from "../../support/in_process/all_commands.ts";
import type { ProgramResult } from "../../support/fakes/cli_context.ts";

/**
 * Shows every damaged state to every command that logs in to a cluster, so that commands cannot disagree. The rows are
 * in `tests/support/fakes/damaged_states.ts`, and the columns next to them.
 */

/** Commands that log in to nodes, but do not look at the state of a cluster that hakube manages. */
const withoutColumn: Readonly<Record<string, string>> = {
  "addons images": "renders on any machine, without a cluster",
  "adopt": "takes a cluster of kubeadm; see adopt_test.ts",
  "assets recover": "needs a cluster without assets; assets_recover_test.ts shows it all rows",
  "cancel": "only speaks to the launcher",
  "logs": "only speaks to the launcher",
  "ssh": "only logs in",
  "support": "writes its file in every state; see support_test.ts",
  "preflight": "measures machines",
  "etcd verify": "restores a file next to the cluster",
};

Deno.test("the table of damaged states has every command that logs in", () => {
  const withLogin = [...allCommands()].flatMap(([name, { options }]) =>
    options.some(({ long }) => long === "--ssh-transport") ? [name] : []
  );
  const known = Object.keys({ ...columns, ...withoutColumn });
  assert.deepEqual(withLogin.filter((name) => !known.includes(name)), []);
  const named = damagedStates.flatMap(({ except = {} }) => Object.keys(except));
  assert.deepEqual(named.filter((name) => !(name in columns)), []);
});

Deno.test("the table of damaged states has every rule that blocks work", () => {
  const inRows = damagedStates.flatMap(({ rules }) => rules);
  const missing = rules.filter(({ id, blocks }) => blocks.length > 0 && !inRows.includes(id));
  assert.deepEqual(missing.map(({ id }) => id), []);
});

Deno.test("apply without changes reads each node once, and asks each question about the cluster once", async () => {
  const cluster = await SimulatedCluster.install();
  assert.equal((await cluster.hakube("apply")).code, 0);
  assert.equal(cluster.received.filter((text) => text.includes("stored_objects()")).length, 4);
  assert.deepEqual(cluster.requests.toSorted(), [
    "etcd",
    ...Array(4).fill("in_effect"),
    ...Array(3).fill("master"),
    "stored",
    "versions",
  ]);
});

interface Result {
  readonly code: number;
  readonly output: string;
}

/** One line for each finding of `status --json`: `[RULE] NODE: MESSAGE`. */
function findingsIn(json: string): string {
  const { findings }: ClusterStatus = JSON.parse(json);
  return findings.map(({ rule, node, message }) => `[${rule}] ${node ?? "cluster"}: ${message}`)
    .join("\n");
}

/** @param healthy the result of the same command without the damage */
function fits(cell: Cell, { code, output }: Result, healthy: Result, state: DamagedState): boolean {
  const hasFailed = code === exitCodes["check-failed"] || code === exitCodes.connection;
  const hasError = /^error: /m.test(output);
  // A command that leaves a node out does its work, but does not exit with 0.
  const goesOn = code === healthy.code ||
    hasFailed && !hasError && (state.unreachable ?? state.removed) !== undefined;
  switch (cell) {
    case "reports":
      return !hasError && state.words.test(output);
    case "refuses":
      return hasFailed && hasError && state.words.test(output);
    case "repairs":
      return goesOn && state.words.test(output);
    case "continues":
      return goesOn;
    case "starts":
      return code === 0 && healthy.code !== 0;
    case "stops":
      return hasFailed && hasError;
  }
}

Deno.test("every command reports, refuses, repairs or continues as the table says", async () => {
  const wrong: string[] = [];
  for await (const { name, group, healthy, noticed, run } of preparedColumns()) {
    const resultOf = ({ code, stdout, stderr }: ProgramResult): Result => ({
      code,
      output: group === "status" ? findingsIn(stdout) : stdout + stderr,
    });
    assert.equal(healthy.code === 0, name !== "etcd recover", `${name}\n${healthy.stderr}`);
    for (const state of damagedStates) {
      const cell = state.except?.[name] ?? state.except?.[similarColumns[name] ?? name] ??
        state.cells[group];
      const result = resultOf(noticed.includes(state) ? await run(state) : healthy);
      const hasRules = group !== "status" ||
        state.rules.every((rule) => result.output.includes(`[${rule}]`));
      if (hasRules && fits(cell, result, resultOf(healthy), state)) continue;
      wrong.push(
        `${state.title}: "${name}" ${cell}? It exits with ${result.code}:\n${result.output}`,
      );
    }
  }
  assert.ok(wrong.length === 0, wrong.join("\n\n"));
});
