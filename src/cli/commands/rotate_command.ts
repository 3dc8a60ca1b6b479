import { UsageError } from "../../errors.ts";
import { needs } from "../../workspace/needs.ts";
import type { CommandContext, ParentCommand, Program } from "../cli_context.ts";
import { type LoginFlags, operationCommand } from "../options.ts";
import { example } from "../output/help_configuration.ts";
import { runOperation } from "../session/change_command.ts";

/** `hakube rotate ssh-keys`, `encryption-key`, `service-account-key` and `ca` */
export function addRotateCommand(program: Program, context: CommandContext): void {
  const rotate = program
    .command("rotate")
    .summary("replace keys and CAs of a running cluster")
    .description(
      "Replace keys and CAs of a running cluster, for example after an attacker could have copied them.",
    )
    .addHelpText("after", example("hakube rotate ssh-keys"));
  addSshKeysCommand(rotate, context);
  addEncryptionKeyCommand(rotate, context);
  addServiceAccountKeyCommand(rotate, context);
  addCACommand(rotate, context);
}

function addSshKeysCommand(rotate: ParentCommand, context: CommandContext): void {
  operationCommand(rotate, "ssh-keys", needs.operate)
    .summary("replace the cluster's SSH keys on all nodes")
    .description(
      "Replace the cluster's SSH keys, which are in the assets, on all nodes.\n\n" +
        "Removes the old key of a node after a login with the new one has worked. Nodes that are " +
        "unreachable keep their old key. Run the same command again to continue with them.",
    )
    .addHelpText("after", example("hakube rotate ssh-keys"))
    .action((path, options, command) =>
      runOperation(path, command, context, async () => {
        assertProvable(options);
        return (await import("../../operations/rotate/rotate_ssh_keys.ts")).replaceSshKeys();
      })
    );
}

function addEncryptionKeyCommand(rotate: ParentCommand, context: CommandContext): void {
  operationCommand(rotate, "encryption-key", needs.operate)
    .summary("replace the key that encrypts Secrets in etcd")
    .description(
      "Replace the key that encrypts Secrets in etcd, and encrypt all Secrets with the new key.\n\n" +
        "Restarts the API server on one master after another, three times. With several masters there " +
        "is no downtime. It ends with a snapshot of etcd, and keeps the old key in encryption.key.old for " +
        "older snapshots. If the command is interrupted, run it again to continue.",
    )
    .addHelpText("after", example("hakube rotate encryption-key"))
    .action((path, _options, command) =>
      runOperation(path, command, context, async () => {
        const { rotateEncryptionKey } = await import(
          "../../operations/rotate/rotate_master_keys.ts"
        );
        return rotateEncryptionKey();
      })
    );
}

function addServiceAccountKeyCommand(rotate: ParentCommand, context: CommandContext): void {
  operationCommand(rotate, "service-account-key", needs.operate)
    .summary("replace the key that signs the tokens of pods")
    .description(
      "Replace the key that signs the tokens of service accounts.\n\n" +
        "The first run creates a new key. Old tokens stay valid, and within a day every pod gets a new " +
        "one. Run the same command again after that to remove the old key.",
    )
    .option("--finish", "remove the old key now, even if pods still use its tokens")
    .addHelpText(
      "after",
      example("hakube rotate service-account-key", "hakube rotate service-account-key --finish"),
    )
    .action((path, { finish = false }, command) =>
      runOperation(path, command, context, async () => {
        const { rotateServiceAccountKey } = await import(
          "../../operations/rotate/rotate_master_keys.ts"
        );
        return rotateServiceAccountKey(finish);
      })
    );
}

function addCACommand(rotate: ParentCommand, context: CommandContext): void {
  operationCommand(rotate, "ca", needs.operate)
    .summary("replace the CAs of Kubernetes, etcd and the front proxy")
    .description(
      "Replace the CAs of Kubernetes, etcd and the front proxy, and all certificates from them.\n\n" +
        "The first run creates new CAs, which issue all certificates again. Old certificates stay valid, " +
        "so you can create new kubeconfigs. Then run the same command with --finish to remove the old " +
        "CAs. If the command is interrupted, run it again to continue.",
    )
    .option("--finish", "remove the old CAs, so that their certificates stop working")
    .addHelpText("after", example("hakube rotate ca", "hakube rotate ca --finish"))
    .action((path, { finish = false }, command) =>
      runOperation(path, command, context, async () => {
        const { rotateCA } = await import("../../operations/rotate/rotate_ca.ts");
        return rotateCA(finish);
      })
    );
}

/** @throws UsageError if hakube could not prove that a login with the new key works */
function assertProvable({ sshTransport }: LoginFlags): void {
  if (sshTransport !== "openssh") return;
  throw new UsageError("rotate ssh-keys does not work with --ssh-transport openssh", [
    "remove --ssh-transport openssh, because ssh cannot be limited to the new key",
  ]);
}
