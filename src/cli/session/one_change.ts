import { recordRemovedNodes } from "../../assets/cluster_record.ts";
import { topKeyOf } from "../../assets/definition_digest.ts";
import type { LiveCluster } from "../../cluster/live_cluster.ts";
import { type Change, recordChange } from "../../cluster/old_files/cluster_change.ts";
import { assertCurrentFiles, findUndone } from "../../cluster/old_files/compare_copy.ts";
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
    const { cluster, cluster: { ports, assets, removedNodes }, context: { ports: { git } } } = this;
    const change = this.#change(plan);
    const staying = removedNodes.filter((name) => !change.returning.includes(name));
    if (`${staying}` !== `${assets.clusterRecord?.removedNodes ?? []}`) {
      await assets.change(() => recordRemovedNodes(ports, assets.directory, () => staying));
    }
    const hasStages = plan.stages.length > 0;
    this.#recordSecrets = await recordChange(cluster, change, this.#lock, git, hasStages);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    using _lock = this.#lock;
    await this.#recordSecrets();
  }

  /** `apply` may not: while a colleague restarts the only API server, it would take itself for a rescue. */
  get #mayTakeOver(): boolean {
    return !this.context.needs().offersRender || this.login.options.edit !== undefined;
  }

  #change(plan: Pick<Plan, "stages">): Change {
    const { cluster: { removedNodes }, login: { path, operation: { bringsBack = [] } } } = this;
    const [joining, leaving] = [nodesThat("join", plan), nodesThat("leave", plan)];
    // `apply` removes a lost node before it installs the new machine with that name.
    const returning = [...new Set([...removedNodes, ...leaving])].filter((name) =>
      joining.includes(name) || bringsBack.includes(name)
    );
    return { path: this.context.needs().changesSettings ? path : undefined, leaving, returning };
  }

  /** A command that does not apply the definition can still act on some of its values: a node, or the lifetime. */
  #usedParts(plan: Pick<Plan, "stages">): Parts {
    const { cluster: { spec, runs }, login: { operation } } = this;
    const { history } = runs.secretGuard;
    if (this.context.needs().changesSettings) return definitionParts(spec.definition, history);
    const nodes = nodesThat("leave", plan).flatMap((
      name,
    ) => [`masters.${name}`, `workers.${name}`]);
    const lifetime = "kubeadm.clusterConfiguration.certificateValidityPeriod";
    const used = [...nodes, ...operation.renewsCertificates ? [lifetime] : []];
    if (used.length === 0) return {};
    const all = definitionParts(spec.definition, history);
    // The change that adds the first value to a key names only that key.
    const names = used.filter((name) => (all[name] ?? "") !== (history.parts[name] ?? ""))
      .flatMap((name) => [name, topKeyOf(name)]);
    return Object.fromEntries(names.map((name) => [name, all[name] ?? ""]));
  }

  async #check(plan: Pick<Plan, "stages">): Promise<UndoneChange[]> {
    const { cluster, context: { ports }, login: { options, path } } = this;
    const { assets: { directory }, runs: { secretGuard: { history } } } = cluster;
    const copy = { path, directory, ports, history, mayFetch: true };
    const undone = await findUndone(copy, this.#usedParts(plan));
    if (!options.allowOldFiles) assertCurrentFiles(undone, cluster.spec.definition.clusterName);
    return undone;
  }
}

function nodesThat(wanted: "join" | "leave", { stages }: Pick<Plan, "stages">): string[] {
  return stages.flatMap(({ effects = [] }) => effects)
    .flatMap(({ node, kind }) => kind === wanted ? node : []);
}

function isRescue({ stages }: Plan): boolean {
  return stages.some(({ rescue }) => rescue !== undefined);
}
