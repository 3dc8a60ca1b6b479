import { resolve } from "node:path";
import { assetsOption } from "../../../assets/asset_inventory.ts";
import { AssetsError, UsageError } from "../../../errors.ts";
import { quoteForShell } from "../../../quote_for_shell.ts";
import { safe } from "../../../safe_text.ts";
import { formatCount } from "../../../text.ts";
import { needs } from "../../../workspace/needs.ts";
import type { CommandContext, GlobalOptions, ParentCommand, Program } from "../../cli_context.ts";
import { assetsDirectoryOption, withNeeds } from "../../options.ts";
import { example } from "../../output/help_configuration.ts";
import { printDocument } from "../../output/terminal.ts";
import { fileExistsError, writeOutput } from "../../output/write_output.ts";
import {
  type DecryptionOptions,
  type EncryptionOptions,
  readDecryptionKey,
  readEncryption,
} from "../../session/age_secrets.ts";
import type { assetsExportDocument, assetsImportDocument } from "./assets_documents.ts";

const exportExample = [
  "hakube assets export cluster.age",
  'hakube assets export cluster.age --recipient "$(age-keygen -y key.txt)"',
];
const importExample = "hakube assets import cluster.age --assets-dir assets";

/** `hakube assets export` and `import`. @returns `hakube assets`, for its other subcommands */
export function addAssetsCommand(program: Program, context: CommandContext): ParentCommand {
  const assets = program
    .command("assets")
    .summary("back up the assets, restore them, or rebuild lost ones")
    .description("Back up all assets to an encrypted file, restore them, or rebuild lost ones.")
    .addHelpText("after", example(...exportExample, importExample));
  withNeeds(assets.command("export"), needs.exportAssets)
    .summary("back up all assets to an encrypted file")
    .description(
      "Back up all assets to an encrypted file. The program age can also decrypt it.\n\n" +
        "Without --recipient or --passphrase-file, the command asks for a passphrase.",
    )
    .argument("<file>", "file to write, with mode 0600")
    .addOption(assetsDirectoryOption())
    .option("-f, --file <definition>", "cluster definition, only to find its assets")
    .option(
      "--recipient <age1...>",
      "encrypt for this public key from age-keygen, instead of with a passphrase (repeatable)",
      (value: string, before: string[] = []) => [...before, value],
    )
    .option("--passphrase-file <file>", "read the passphrase from this file, mode 0600")
    .option("--force", "replace the file if it exists")
    .addHelpText("after", example(...exportExample))
    .action(async (file, _options, command) => {
      await runExport(file, command.optsWithGlobals(), context);
    });
  withNeeds(assets.command("import"), needs.importAssets)
    .summary("restore assets from a backup")
    .description(
      "Restore assets from a backup. Existing files with other content are never overwritten.",
    )
    .argument("<file>", "file from hakube assets export")
    .addOption(assetsDirectoryOption())
    .option("-f, --file <definition>", "cluster definition, only to find its assets")
    .option("--identity-file <file>", "file with an age identity, mode 0600")
    .option("--passphrase-file <file>", "read the passphrase from this file, mode 0600")
    .addHelpText("after", example(importExample))
    .action(async (file, _options, command) => {
      await runImport(file, command.optsWithGlobals(), context);
    });
  return assets;
}

interface ExportOptions extends GlobalOptions, EncryptionOptions {
  readonly assetsDir: string;
  readonly force?: true | undefined;
}

async function runExport(
  file: string,
  options: ExportOptions,
  { ports, terminal }: CommandContext,
): Promise<void> {
  const { assetsDir, force = false } = options;
  assertOutside(file, assetsDir);
  // Check this before asking for a passphrase.
  if (!force && await ports.files.stat(file) !== undefined) throw fileExistsError(file);
  const { exportAssets } = await import("../../../assets/archive/export_assets.ts");
  const encryption = await readEncryption(options, ports);
  const { clusterName, files, bytes } = await exportAssets(ports.files, assetsDir, encryption);
  await writeOutput(ports.files, file, bytes, { mode: 0o600, force });
  if (options.json) {
    const document = {
      clusterName,
      path: file,
      files,
      bytes: bytes.length,
      encryption: encryption.kind,
    };
    printDocument<typeof assetsExportDocument>(terminal, { kind: "AssetsExport", ...document });
  } else if (!options.quiet) {
    terminal.err(
      safe`saved ${files} files of cluster "${clusterName}" to ${file}\nTo restore them: hakube assets import ${
        quoteForShell(file)
      }${assetsOption(assetsDir)}\n`,
    );
  }
}

/** An export within the assets would be part of the next one. */
function assertOutside(file: string, assetsDir: string): void {
  if (!resolve(file).startsWith(`${resolve(assetsDir)}/`)) return;
  throw new UsageError(`"${file}" is inside the assets directory`, [
    "write the backup somewhere else, best on another machine",
  ]);
}

interface ImportOptions extends GlobalOptions, DecryptionOptions {
  readonly assetsDir: string;
}

async function runImport(
  file: string,
  options: ImportOptions,
  { ports, terminal }: CommandContext,
): Promise<void> {
  const { assetsDir } = options;
  const bytes = await ports.files.read(file);
  if (bytes === undefined) {
    throw new UsageError(`file not found: "${file}"`, [
      "use a file that hakube assets export created",
    ]);
  }
  const [age, { importAssets }] = await Promise.all([
    import("../../../assets/archive/age_file.ts"),
    import("../../../assets/archive/import_assets.ts"),
  ]);
  const kind = age.encryptionKind(bytes);
  if (kind === undefined) {
    throw new AssetsError(`${file} is not an age file, or it is damaged`, [
      "use a file that hakube assets export created",
    ]);
  }
  const key = await readDecryptionKey(kind, file, options, ports);
  const decrypter = age.createDecrypter(key, "--identity-file");
  const archive = await age.decryptFile(decrypter, bytes, file);
  const report = await importAssets(ports.files, archive, file, assetsDir);
  const { clusterName, written, unchanged } = report;
  if (options.json) {
    const document = { clusterName, directory: assetsDir, written, unchanged };
    printDocument<typeof assetsImportDocument>(terminal, { kind: "AssetsImport", ...document });
  } else if (!options.quiet) {
    const count = formatCount(written.length, "file");
    terminal.err(
      safe`wrote ${count} of cluster "${clusterName}" to ${assetsDir}, ${unchanged} unchanged\n`,
    );
  }
}
