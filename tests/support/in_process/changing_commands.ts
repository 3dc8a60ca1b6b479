import assert from "node:assert/strict";
import { adoptableCluster } from "../fakes/adoptable_cluster.ts";
import type { ProgramEnvironment, ProgramResult } from "../fakes/cli_context.ts";
import { damage, damagedStates } from "../fakes/damaged_states.ts";
import { KeysOnNodes } from "../fakes/keys_on_nodes.ts";
import { SimulatedCluster } from "../fakes/simulated_cluster.ts";
import { sealedSnapshot } from "../samples/sealed_snapshot.ts";
import { allCommands } from "./all_commands.ts";

/** A command that changes machines, and a simulated cluster in which it has something to do. */
export interface ChangingCommand {
  readonly line: string;
  /** A part of its question. */
  readonly question: string;
  readonly prepare?: () => Promise<SimulatedCluster>;
  readonly definition?: string;
}

async function installed(
  then: (cluster: SimulatedCluster) => unknown = () => {},
): Promise<SimulatedCluster> {
  const cluster = await SimulatedCluster.install();
  cluster.files.files.set("/site/lab.db", { bytes: sealedSnapshot(512), mode: 0o600 });
  damage(cluster, cluster.plan, {});
  await then(cluster);
  return cluster;
}

const outdated = () => installed((cluster) => cluster.edit({ kubernetesVersion: "1.36.3" }));

const upgraded = () =>
  installed(async (cluster) => {
    await cluster.edit({ kubernetesVersion: "1.36.3" });
    assert.equal((await cluster.hakube("upgrade")).code, 0);
    await cluster.edit({ kubernetesVersion: "1.36.0" });
  });

const withoutQuorum = () =>
  installed((cluster) => {
    const state = damagedStates.find(({ title }) => title === "etcd answers on no master");
    damage(cluster, cluster.plan, state ?? assert.fail());
  });

const busy = () =>
  installed((cluster) => {
    const run = {
      runId: "1",
      startedAt: "2027-01-01T00:00:00Z",
      scriptSha256: "0".repeat(64),
      startedBy: "me@there",
    };
    cluster.ownState = (name) => name === "m0" ? { facts: { run } } : {};
  });

const withKeys = () => installed((cluster) => KeysOnNodes.of(cluster));

const withoutAssets = () =>
  installed(async (cluster) => (await KeysOnNodes.of(cluster)).loseAssets());

const typeName = "Type the name";

export const changingCommands: readonly ChangingCommand[] = [
  { line: "install", question: "Run these scripts as root" },
  { line: "drill", question: "Stop these masters" },
  { line: "reboot", question: "Reboot these nodes?" },
  { line: "certs renew --force", question: "Renew these certificates?" },
  { line: "rotate ssh-keys", question: "Replace these SSH keys?" },
  { line: "rotate encryption-key", question: "Replace the key?" },
  { line: "rotate service-account-key", question: "Replace the key?" },
  { line: "rotate ca", question: "Replace the CAs?", prepare: withKeys },
  { line: "reset w0", question: "Remove these nodes" },
  { line: "reset --all --confirm lab", question: "Destroy the cluster" },
  { line: "etcd defrag", question: "Defragment etcd?" },
  { line: "etcd restore /site/lab.db", question: typeName },
  { line: "etcd recover m0", question: typeName, prepare: withoutQuorum },
  { line: "apply", question: "Change the cluster?", prepare: outdated },
  { line: "upgrade", question: "Upgrade the cluster?", prepare: outdated },
  { line: "rollback", question: "Take the upgrade back?", prepare: upgraded },
  { line: "cancel", question: "Stop 1 script?", prepare: busy },
  { line: "assets recover", question: "Recover the assets?", prepare: withoutAssets },
  {
    line: "adopt",
    question: "Take over this cluster?",
    prepare: adoptableCluster,
    definition: "/other/cluster.json",
  },
];

/** The commands of the program that can change machines, but have no row. */
export function commandsWithoutRow(): string[] {
  return [...allCommands()].flatMap(([name, { options }]) => {
    const has = (option: string) => options.some(({ long }) => long === option);
    // `verify` only starts pods in a namespace of its own, and deletes them.
    const changes = has("--ssh-transport") && (has("--yes") || has("--dry-run")) &&
      name !== "verify";
    return changes && !changingCommands.some(({ line }) => `${line} `.startsWith(`${name} `))
      ? [name]
      : [];
  });
}

export interface PreparedCommand extends ChangingCommand {
  readonly cluster: SimulatedCluster;
  readonly run: (
    options: readonly string[],
    environment?: ProgramEnvironment,
  ) => Promise<ProgramResult>;
}

/** @param shared clusters to use again, for tests that change nothing */
export async function prepareCommand(
  command: ChangingCommand,
  shared = new Map<unknown, SimulatedCluster>(),
): Promise<PreparedCommand> {
  const { line, prepare = installed, definition = "/site/cluster.json" } = command;
  const cluster = shared.get(prepare) ?? await prepare();
  shared.set(prepare, cluster);
  const run: PreparedCommand["run"] = (options, environment = {}) =>
    cluster.run([...line.split(" "), "--file", definition, ...options], environment);
  return { ...command, cluster, run };
}
