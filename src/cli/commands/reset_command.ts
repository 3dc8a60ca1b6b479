import { UsageError } from "../../errors.ts";
import type { Operation } from "../../operations/plan.ts";
import { needs } from "../../workspace/needs.ts";
import type { CommandContext, Program } from "../cli_context.ts";
import { drainTimeoutOption, oldFilesOption, operationCommand } from "../options.ts";
import { example } from "../output/help_configuration.ts";
import { overrideBudgetsOption } from "../rollout_options.ts";
import { runOperation } from "../session/change_command.ts";

/** `hakube reset DEFINITION [NODE...]` */
export function addResetCommand(program: Program, context: CommandContext): void {
  operationCommand(program, "reset", needs.reset)
    .summary("remove nodes from the cluster, or destroy the cluster")
    .description(
      "Remove nodes from the cluster and clean their machines. With --all, destroy the cluster.\n\n" +
        "Reset a node before you remove it from the definition, because hakube needs the entry " +
        "to log in. If a node is unreachable or no longer in the definition, hakube removes it from " +
        "the cluster but cannot clean its machine.\n\n" +
        "A removed node stays out until you name it in hakube install NODE.",
    )
    .argument("[nodes...]", "names of nodes")
    .option("--all", "reset all nodes and delete all data of the cluster")
    .option("--confirm <name>", "with --all: name of the cluster, to confirm")
    .addOption(drainTimeoutOption())
    .addOption(overrideBudgetsOption())
    .option("--force", "delete pods that have no controller or cannot be evicted in time")
    .option(
      "--force-quorum-loss <name>",
      "name of the cluster, to continue even if etcd loses quorum",
    )
    .option(
      "--no-clean",
      "only remove the nodes from the cluster: do not clean their machines, and do not log in " +
        "to workers; use it for a machine that an intruder controls",
    )
    .option("--rejoin", "let the next apply add the nodes again, to repair them")
    .addOption(oldFilesOption())
    .option("--other-cluster", "also clean nodes that belong to another cluster")
    .option("--purge-packages", "also uninstall Kubernetes, containerd and etcd")
    .addHelpText("after", example("hakube reset worker1", "hakube reset --all --confirm mycluster"))
    .action((path, names, options, command) =>
      runOperation(path, command, context, () => chooseReset([...new Set(names)], options))
    );
}

interface ResetOptions {
  readonly all?: true | undefined;
  readonly rejoin?: true | undefined;
  /** Whether to log in to the nodes and clean them. */
  readonly clean: boolean;
  readonly confirm?: string | undefined;
  /** In seconds. */
  readonly drainTimeout: number;
  readonly force?: true | undefined;
  readonly forceQuorumLoss?: string | undefined;
  readonly otherCluster?: true | undefined;
  readonly purgePackages?: true | undefined;
}

async function chooseReset(names: readonly string[], options: ResetOptions): Promise<Operation> {
  checkArguments(names, options);
  const common = {
    forceQuorumLoss: options.forceQuorumLoss,
    purgePackages: options.purgePackages ?? false,
    allowsOtherCluster: options.otherCluster ?? false,
  };
  if (options.all) {
    const { destroy } = await import("../../operations/reset/destroy.ts");
    return destroy({ ...common, confirm: options.confirm });
  }
  const { reset } = await import("../../operations/reset/reset.ts");
  const { clean: cleans, drainTimeout: drainSeconds, force = false } = options;
  return reset({
    ...common,
    names,
    cleans,
    allowsReturn: options.rejoin ?? false,
    drainSeconds,
    force,
  });
}

/** @throws UsageError unless there are either names or `--all` */
function checkArguments(names: readonly string[], { all, confirm, clean }: ResetOptions): void {
  if (all && names.length > 0) {
    throw new UsageError("--all cannot be combined with names of nodes", [
      "remove --all, or remove the names to reset every node",
    ]);
  }
  if (!all && names.length === 0) {
    throw new UsageError("no node was named", ["name nodes, or reset the whole cluster: --all"]);
  }
  if (all && !clean) {
    throw new UsageError("--all cannot be combined with --no-clean", [
      "to destroy the cluster, hakube has to clean its machines: remove --no-clean",
    ]);
  }
  if (!all && confirm !== undefined) {
    throw new UsageError("--confirm requires --all", [
      "remove --confirm, or use --all without names to reset every node",
    ]);
  }
}
