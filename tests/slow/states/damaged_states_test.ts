import assert from "node:assert/strict";
import { rules } from "../../../src/cluster/rules/rules.ts";
import type { ClusterStatus } from "../../../src/cluster/cluster_status.ts";
import { exitCodes } from "../../../src/errors.ts";
import {
  type Cell,
  changedRequests,
  damage,
  type DamagedState,
  damagedStates,
  type Group,
  optionalKeys,
} from "../../support/fakes/damaged_states.ts";
import { sealedSnapshot } from "../../support/fakes/sealed_snapshot.ts";
import { SimulatedCluster } from "../../support/fakes/simulated_cluster.ts";
import { allCommands } from "../../support/fakes/all_commands.ts";

/**
 * Shows every damaged state to every command that logs in to a cluster, so that commands cannot disagree. This file has
 * the columns, and `tests/support/fakes/damaged_states.ts` the rows. Dry runs make all checks, and let one cluster serve all cells.
 */

/** What the definition asks for in addition. The first one is what the cluster has. */
const definitions = {
  same: {},
  addon: {
    addons: [{
      name: "shop",
      manifest: [{ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "shop" } }],
    }],
  },
  setting: { addons: undefined, kubeadm: { kubeletConfiguration: { maxPods: 150 } } },
  version: { kubeadm: undefined, kubernetesVersion: "1.36.3" },
};

type Column = readonly [group: Group, line: string, definition?: keyof typeof definitions];

const columns: Readonly<Record<string, Column>> = {
  "status": ["status", "status --json"],
  "reboot": ["restart", "reboot --dry-run"],
  "upgrade": ["restart", "upgrade --dry-run", "version"],
  "apply of a version": ["restart", "apply --dry-run", "version"],
  "apply of a setting": ["restart", "apply --dry-run", "setting"],
  "apply": ["apply", "apply --dry-run"],
  "apply of an add-on": ["apply", "apply --dry-run", "addon"],
  "rotate encryption-key": ["newKeys", "rotate encryption-key --dry-run"],
  "rotate service-account-key": ["newKeys", "rotate service-account-key --dry-run"],
  "rotate ca": ["newKeys", "rotate ca --dry-run"],
  "drill": ["etcd", "drill --dry-run"],
  "certs renew": ["etcd", "certs renew --dry-run"],
  "etcd defrag": ["etcd", "etcd defrag --dry-run"],
  "reset": ["api", "reset w0 --dry-run"],
  "verify": ["api", "verify --dry-run"],
  "diff": ["independent", "diff --against nodes"],
  "install": ["independent", "install --dry-run"],
  "certs list": ["independent", "certs list"],
  "rotate ssh-keys": ["independent", "rotate ssh-keys --dry-run"],
  "etcd snapshot": ["independent", "etcd snapshot --force"],
  "etcd restore": ["independent", "etcd restore /site/lab.db --dry-run"],
  "etcd recover": ["independent", "etcd recover m0 --dry-run"],
};

/** Commands that log in to nodes, but do not look at the state of a cluster that hakube manages. */
const withoutColumn: Readonly<Record<string, string>> = {
  "addons images": "renders on any machine, without a cluster",
  "adopt": "takes a cluster of kubeadm; see adopt_test.ts",
  "assets recover": "needs a cluster without assets; assets_recover_test.ts shows it all rows",
  "cancel": "only speaks to the launcher",
  "logs": "only speaks to the launcher",
  "ssh": "only logs in",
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
  const goesOn = code === healthy.code || hasFailed && !hasError && state.unreachable !== undefined;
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
  const cluster = await SimulatedCluster.install(undefined, optionalKeys);
  const installed = cluster.plan;
  cluster.files.files.set("/site/lab.db", { bytes: sealedSnapshot(512), mode: 0o600 });
  const run = async (line: string, state: Partial<DamagedState>): Promise<Result> => {
    damage(cluster, installed, state);
    const { code, stdout, stderr } = await cluster.hakube(...line.split(" "));
    return { code, output: line.startsWith("status") ? findingsIn(stdout) : stdout + stderr };
  };
  const wrong: string[] = [];
  for (const [definition, changes] of Object.entries(definitions)) {
    await cluster.edit(changes);
    for (const [name, [group, line, needed = "same"]] of Object.entries(columns)) {
      if (needed !== definition) continue;
      const healthy = await run(line, {});
      assert.equal(healthy.code === 0, name !== "etcd recover", `${name}\n${healthy.output}`);
      const [requests, logins] = [new Set(cluster.requests), new Set(cluster.logins)];
      for (const state of damagedStates) {
        const cell = state.except?.[name] ?? state.cells[group];
        // A command that asks nothing about the damaged part cannot end differently, and a run would only cost time.
        const canNotice = changedRequests(installed, state).some((one) => requests.has(one)) ||
          state.unreachable?.some((node) => logins.has(node));
        const result = canNotice ? await run(line, state) : healthy;
        const hasRules = group !== "status" ||
          state.rules.every((rule) => result.output.includes(`[${rule}]`));
        if (hasRules && fits(cell, result, healthy, state)) continue;
        wrong.push(
          `${state.title}: "${name}" ${cell}? It exits with ${result.code}:\n${result.output}`,
        );
      }
    }
  }
  assert.ok(wrong.length === 0, wrong.join("\n\n"));
});
