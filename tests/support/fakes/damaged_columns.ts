import type { ProgramResult } from "./cli_context.ts";
import {
  changedRequests,
  damage,
  type DamagedState,
  damagedStates,
  type Group,
  optionalKeys,
} from "./damaged_states.ts";
import { sealedSnapshot } from "../samples/sealed_snapshot.ts";
import { SimulatedCluster } from "./simulated_cluster.ts";

/** The columns of the table of damaged states. Dry runs make all checks, and let one cluster serve all cells. */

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
  older: { kubernetesVersion: "1.36.0", containerdVersion: "2.3.5" },
};

type Column = readonly [group: Group, line: string, definition?: keyof typeof definitions];

export const columns: Readonly<Record<string, Column>> = {
  "status": ["status", "status --json"],
  "reboot": ["restart", "reboot --dry-run"],
  "upgrade": ["restart", "upgrade --dry-run", "version"],
  "reboot if needed": ["restart", "reboot --if-needed --dry-run"],
  "rollback": ["restart", "rollback --dry-run", "older"],
  "tunnel": ["api", "tunnel"],
  "apply without the upgrade": ["restart", "apply --skip-upgrade --dry-run", "version"],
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

/** These columns also have the exceptions of another one. */
export const similarColumns: Readonly<Record<string, string>> = {
  "reboot if needed": "reboot",
  "rollback": "reboot",
  "apply without the upgrade": "apply of a setting",
};

/** One command, and a cluster whose definition gives it something to do. */
export interface PreparedColumn {
  readonly name: string;
  readonly group: Group;
  readonly cluster: SimulatedCluster;
  readonly healthy: ProgramResult;
  /** A command that asks nothing about the damaged part cannot end differently, so a run would only cost time. */
  readonly noticed: readonly DamagedState[];
  readonly run: (state: Partial<DamagedState>) => Promise<ProgramResult>;
}

/** Goes through all columns. */
export async function* preparedColumns(): AsyncGenerator<PreparedColumn> {
  const cluster = await SimulatedCluster.install(undefined, optionalKeys);
  const installed = cluster.plan;
  cluster.files.files.set("/site/lab.db", { bytes: sealedSnapshot(512), mode: 0o600 });
  for (const [definition, changes] of Object.entries(definitions)) {
    await cluster.edit(changes);
    const { containerdVersion } = installed.definition;
    cluster.ownState = () => ({ facts: { containerdVersion } });
    for (const [name, [group, line, needed = "same"]] of Object.entries(columns)) {
      if (needed !== definition) continue;
      const run = (state: Partial<DamagedState>) => {
        damage(cluster, installed, state);
        return cluster.hakube(...line.split(" "));
      };
      const healthy = await run({});
      const noticed = damagedStates.filter((state) =>
        changedRequests(installed, state).some((one) => cluster.requests.includes(one)) ||
        (state.unreachable ?? state.removed)?.some((node) => cluster.logins.includes(node))
      );
      yield { name, group, cluster, healthy, noticed, run };
    }
  }
}
