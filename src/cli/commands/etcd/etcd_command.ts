/** This folder has the `etcd` commands, which save, verify and restore the data of a cluster. */

import { needs } from "../../../workspace/needs.ts";
import type { CommandContext, ParentCommand, Program } from "../../cli_context.ts";
import { clusterCommand, operationCommand, withLoginOptions } from "../../options.ts";
import { example } from "../../output/help_configuration.ts";
import { runOperation } from "../../session/change_command.ts";

/** `hakube etcd` and its subcommands */
export function addEtcdCommand(program: Program, context: CommandContext): void {
  const etcd = program
    .command("etcd")
    .summary("back up and restore etcd, or recover it after losing quorum")
    .description(
      "Back up and restore etcd, or recover it after losing quorum. etcd stores the entire " +
        "state of the cluster.",
    )
    .addHelpText(
      "after",
      example(
        "hakube etcd snapshot",
        "hakube etcd verify snapshots/prod-20261128T093000Z.db",
        "hakube etcd restore snapshots/prod-20261128T093000Z.db",
        "hakube etcd recover master1",
        "hakube etcd defrag",
      ),
    );
  addSnapshot(etcd, context);
  addVerify(etcd, context);
  addRestore(etcd, context);
  addRecover(etcd, context);
  addDefrag(etcd, context);
}

function addDefrag(etcd: ParentCommand, context: CommandContext): void {
  operationCommand(etcd, "defrag", needs.useKeys)
    .summary("free unused space in etcd")
    .description(
      "Free unused space in etcd, on one master after another. If etcd is full, hakube also " +
        "deletes old revisions, and allows changes again.\n\n" +
        "To give etcd more space, set etcd.quotaBytes in the definition, and run hakube " +
        "apply.\n\n" +
        "If etcd is still full after this command, hakube apply cannot run. Then raise the limit " +
        "by hand: on one master after another, set ETCD_QUOTA_BACKEND_BYTES in /etc/etcd/etcd.env " +
        "and restart etcd. Afterwards, run this command again.",
    )
    .addHelpText("after", example("hakube etcd defrag"))
    .action((path, _options, command) =>
      runOperation(path, command, context, async () => {
        const { defrag } = await import("../../../operations/etcd/defrag.ts");
        return defrag();
      })
    );
}

function addSnapshot(etcd: ParentCommand, context: CommandContext): void {
  withLoginOptions(clusterCommand(etcd, "snapshot", needs.useKeys))
    .summary("save a snapshot of etcd on this machine")
    .description(
      "Save a snapshot of etcd on this machine. It is taken from the healthiest member and " +
        "checked.\n\n" +
        "The exit code is 4 if a master belongs to another cluster than the assets.",
    )
    .argument("[file]", "file to write; default: snapshots/NAME-TIME.db next to the definition")
    .option("--force", "replace the file if it exists")
    .addHelpText("after", example("hakube etcd snapshot", "hakube etcd snapshot /backup/today.db"))
    .action(async (path, file, _options, command) => {
      const { runEtcdSnapshot } = await import("./run_etcd_snapshot.ts");
      await runEtcdSnapshot(path, file, command.optsWithGlobals(), context);
    });
}

const snapshotFile =
  "snapshot file; s3:latest or s3:NAME for a snapshot in the bucket of the definition";
const identityFile = "file with an age identity, mode 0600, to decrypt the snapshot";

function addVerify(etcd: ParentCommand, context: CommandContext): void {
  withLoginOptions(clusterCommand(etcd, "verify", needs.useKeys))
    .summary("test whether a snapshot can be restored")
    .description(
      "Test whether a snapshot can be restored. hakube restores it into a temporary etcd on one " +
        "master, decrypts its Secrets with the assets, and reports what it contains. The cluster " +
        "does not change, and all copies are removed.\n\n" +
        "The exit code is 4 if the file is damaged or belongs to another cluster, and 7 if the " +
        "test fails.",
    )
    .argument("<file>", snapshotFile)
    .option("--identity-file <file>", identityFile)
    .option("--other-cluster", "allow a snapshot from another cluster")
    .addHelpText(
      "after",
      example(
        "hakube etcd verify snapshots/prod.db",
        "hakube etcd verify s3:latest --identity-file age.key --json",
      ),
    )
    .action(async (path, file, _options, command) => {
      const { runEtcdVerify } = await import("./run_etcd_verify.ts");
      context.setExitCode(await runEtcdVerify(path, file, command.optsWithGlobals(), context));
    });
}

const takeOver =
  "start even if an earlier etcd restore or etcd recover was not finished, and give that one up";

function addRestore(etcd: ParentCommand, context: CommandContext): void {
  operationCommand(etcd, "restore", needs.restore)
    .summary("replace the etcd data on all masters with a snapshot")
    .description(
      "Replace the etcd data on all masters with a snapshot. The masters can be new machines. " +
        "hakube also reads FILE.json next to the snapshot, if it exists.\n\n" +
        "If keys or settings have changed since the snapshot, hakube updates the restored data. " +
        "The masters keep a copy of the replaced data. If the command is interrupted, run it " +
        "again to finish. On new machines, run hakube install afterwards to create the control " +
        "plane.",
    )
    .argument("<file>", snapshotFile)
    .option("--identity-file <file>", identityFile)
    .option(
      "--confirm <name>",
      "name of the cluster, to confirm that all changes since the snapshot will be lost",
    )
    .option("--other-cluster", "allow a snapshot from another cluster")
    .option("--take-over", takeOver)
    .addHelpText(
      "after",
      example(
        "hakube etcd restore snapshots/prod.db --confirm prod",
        "hakube etcd restore s3:latest --identity-file age.key",
      ),
    )
    .action((path, file, options, command) =>
      runOperation(path, command, context, async () => {
        const { restore } = await import("../../../operations/etcd/restore.ts");
        const { readDecryptionKey } = await import("../../session/age_secrets.ts");
        return restore({
          file,
          readKey: (kind, name) => readDecryptionKey(kind, name, options, context.ports),
          allowsOtherCluster: options.otherCluster ?? false,
          takeOver: options.takeOver ?? false,
          directory: context.directories().snapshots,
          onInterrupt: context.onInterrupt,
        });
      })
    );
}

function addRecover(etcd: ParentCommand, context: CommandContext): void {
  operationCommand(etcd, "recover", needs.restore)
    .summary("rebuild etcd from one master after losing quorum")
    .description(
      "Rebuild etcd from the data of one master. Use this if etcd has lost its quorum for good, " +
        "which means that half of the masters or more will not come back.\n\n" +
        "The command refuses to run while etcd still has quorum. It stops etcd on all masters, and " +
        "saves a snapshot of the master's data on this machine. Afterwards, run hakube install " +
        "to add the other masters again. If the command is interrupted, run it again to finish.",
    )
    .argument("<master>", "surviving master; if there are several, the one that lost contact last")
    .option("--confirm <name>", "name of the cluster, to confirm that recent changes may be lost")
    .option(
      "--lost <masters>",
      "confirm that these unreachable masters are switched off or wiped, and will not return " +
        "with their old data",
    )
    .option("--discard-newer-data", "use this master even if another one has newer data")
    .option("--take-over", takeOver)
    .addHelpText("after", example("hakube etcd recover master1 --confirm prod"))
    .action((path, master, { takeOver = false }, command) =>
      runOperation(path, command, context, async () => {
        const { recover } = await import("../../../operations/etcd/recover.ts");
        return recover({ master, takeOver });
      })
    );
}
