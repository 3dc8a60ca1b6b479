import { topKeyOf } from "../../assets/definition_digest.ts";
import type { LiveCluster } from "../../cluster/live_cluster.ts";
import {
  assertCurrentFiles,
  type Change,
  findUndone,
  partsOf,
  recordChange,
} from "../../cluster/old_files/cluster_change.ts";
import { definitionParts } from "../../cluster/old_files/definition_parts.ts";
import type { UndoneChange } from "../../cluster/old_files/undone_changes.ts";
import { HakubeError } from "../../errors.ts";
import { type CheckedPlan, planAndCheck } from "../../operations/check_work.ts";
import type { Plan } from "../../operations/plan.ts";
import { ChangeLock } from "../../runs/change_lock.ts";
import type { Parts } from "../../runs/history.ts";
import type { CommandContext } from "../cli_context.ts";
import type { ClusterLogin } from "./open_cluster.ts";
import type { PendingFlags } from "./pending_render.ts";

type Login = Pick<ClusterLogin, "path" | "operation"> & {
  readonly options: ClusterLogin["options"] & PendingFlags & {
    readonly allowOldFiles?: true | undefined;
  };
};

/** Fits a command between those of colleagues. It holds the cluster's lock from the plan to the end, and writes the history. */
export class OneChange implements AsyncDisposable {
  readonly #lock: ChangeLock;
  readonly #needsLock: boolean;
  #recordSecrets = (): Promise<void> => Promise.resolve();

  constructor(
    readonly cluster: LiveCluster,
    readonly login: Login,
    readonly context: CommandContext,
  ) {
    this.#lock = new ChangeLock({
      ...cluster,
      history: cluster.runs.secretGuard.history,
      clock: cluster.ports.clock,
      reconnectSeconds: login.options.reconnectTimeout * 60,
    });
    this.#needsLock = !login.options.dryRun && !login.operation.changesNothing;
    if (!this.#needsLock) return;
    cluster.runs.guardWith(async (connected) => {
      await this.#lock.confirm();
      // There can be thousands of workers, so their secrets wait for the next write.
      if (connected?.node.role === "master") await this.#recordSecrets();
    });
  }

  /** Why the command has started nothing more, if it has lost the lock. */
  get lostLock(): HakubeError | undefined {
    return this.#lock.lost;
  }

  /** @throws PreconditionError if another command is changing the cluster; AssetsError if the user's files are old */
  async plan(): Promise<{ readonly plan: CheckedPlan; readonly undone: readonly UndoneChange[] }> {
    const { operation } = this.login;
    const refusal = this.#needsLock ? await this.#lock.take() : undefined;
    if (refusal && !this.#mayTakeOver) throw refusal;
    // The operation's own errors would lead astray, for example by offering to remove a colleague's settings.
    await this.#check({ stages: [] });
    const plan = await planAndCheck(operation, this.cluster).catch((error: unknown) => {
      throw refusal && !operation.rescues && error instanceof HakubeError ? refusal : error;
    });
    if (refusal && !isRescue(plan)) throw refusal;
    return { plan, undone: await this.#check(plan) };
  }

  /** A question that nobody answers must not block the team. */
  releaseForQuestion(): void {
    this.#lock[Symbol.dispose]();
  }

  /** Makes sure that the plan is still valid. A rescue takes the lock from its holder. */
  async lock(plan: Plan): Promise<void> {
    if (!this.#needsLock) return;
    if (this.#lock.isTaken || this.#lock.lost) return await this.#lock.confirm();
    const refusal = await this.#lock.take(this.#mayTakeOver && isRescue(plan));
    if (refusal) throw refusal;
  }

  /** Writes the change into the history, and later the secrets of its runs. */
  async record(plan: Plan): Promise<void> {
    if (!this.#needsLock) return;
    await this.#lock.confirm();
    const { cluster } = this;
    const hasStages = plan.stages.length > 0;
    this.#recordSecrets = await recordChange(cluster, this.#change(plan), this.#lock, hasStages);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    using _lock = this.#lock;
    await this.#recordSecrets();
  }

  /** `apply` may not: while a colleague restarts the only API server, it would take itself for a rescue. */
  get #mayTakeOver(): boolean {
    return !this.context.needs().offersRender || this.login.options.edit !== undefined;
  }

  #change({ stages }: Pick<Plan, "stages">): Change {
    const members = stages.flatMap(({ effects = [] }) => effects)
      .flatMap(({ node, kind }) => kind === "taint" ? [] : [[node, kind] as const]);
    const path = this.context.needs().changesSettings ? this.login.path : undefined;
    return { path, members: new Map(members) };
  }

  /** A command that does not apply the definition can still act on some of its values: a node, or the lifetime. */
  #usedParts({ members }: Change): Parts {
    const { cluster: { spec, runs }, login: { operation } } = this;
    const nodes = [...members.keys()].flatMap((name) => [`masters.${name}`, `workers.${name}`]);
    const lifetime = "kubeadm.clusterConfiguration.certificateValidityPeriod";
    const used = [...nodes, ...operation.renewsCertificates ? [lifetime] : []];
    if (used.length === 0) return {};
    const { history } = runs.secretGuard;
    const all = definitionParts(spec.definition, history);
    // The change that adds the first value to a key names only that key.
    const names = used.filter((name) => (all[name] ?? "") !== (history.parts[name] ?? ""))
      .flatMap((name) => [name, topKeyOf(name)]);
    return Object.fromEntries(names.map((name) => [name, all[name] ?? ""]));
  }

  async #check(plan: Pick<Plan, "stages">): Promise<UndoneChange[]> {
    const { cluster, context: { needs, environment }, login: { options, path } } = this;
    const { assets: { directory }, ports: { files }, runs: { secretGuard: { history } } } = cluster;
    const change = this.#change(plan);
    const parts = { ...this.#usedParts(change), ...partsOf(cluster, change) };
    const undone = await findUndone({ path, directory, files, history, environment }, parts);
    if (needs().offersRender && !options.allowOldFiles) {
      assertCurrentFiles(undone, cluster.spec.definition.clusterName);
    }
    return undone;
  }
}

function isRescue({ stages }: Plan): boolean {
  return stages.some(({ rescue }) => rescue !== undefined);
}
