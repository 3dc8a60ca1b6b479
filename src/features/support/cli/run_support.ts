import { dirname } from "node:path";
import { limitLines } from "../../../cli/output/table.ts";
import { printDocument, type Terminal } from "../../../cli/output/terminal.ts";
import { fileExistsError, writeOutput } from "../../../cli/output/write_output.ts";
import { selectNodes } from "../../../cluster/select_nodes.ts";
import { UsageError } from "../../../errors.ts";
import type { Files } from "../../../ports.ts";
import { quoteForShell } from "../../../quote_for_shell.ts";
import { safe, safeLines } from "../../../safe_text.ts";
import { formatCount, listNames } from "../../../text.ts";
import { hakubeVersion } from "../../../version.ts";
import { KnownSecrets } from "../known_secrets.ts";
import { maxLogBytes } from "../node_evidence.ts";
import { type PackedArchive, SupportArchive } from "../support_archive.ts";
import { addClusterEvidence } from "./cluster_evidence.ts";
import type { Collection } from "./collection.ts";
import { addDefinition, addLocalLog, addRecord } from "./local_evidence.ts";
import type { supportArchiveDocument } from "./support_documents.ts";

/**
 * Runs `hakube support`.
 * @throws UsageError without a definition, for an unknown node, and if the file cannot be written
 */
export async function runSupport(
  names: readonly string[],
  command: Omit<Collection, "archive" | "secrets">,
): Promise<void> {
  const { options, context } = command;
  const { ports: { files, clock }, terminal } = context;
  const now = clock.now();
  const name = `hakube-support-${now.toISOString().replaceAll(/[-:]|\.\d+/g, "")}`;
  const { output = `${name}.tar.gz`, force = false } = options;
  await assertWritable(files, output, force);
  const [archive, secrets] = [new SupportArchive(), new KnownSecrets()];
  await collect(names, { ...command, archive, secrets });
  const packed = await archive.pack(name, heading(now), secrets.createMask(), now);
  await writeOutput(files, output, packed.bytes, { mode: 0o600, force });
  if (options.json) {
    printDocument<typeof supportArchiveDocument>(terminal, {
      ...{ kind: "SupportArchive", path: output, bytes: packed.bytes.length },
      ...{ files: packed.files, missing: packed.missing },
    });
  } else if (!options.quiet) printSummary(output, packed, terminal);
}

/** Collecting takes time, so a wrong name should not wait for its end. */
async function assertWritable(files: Files, output: string, force: boolean): Promise<void> {
  const kind = (await files.stat(output))?.kind;
  if (output === "-" || output.endsWith("/") || (kind !== undefined && kind !== "file")) {
    throw new UsageError(`--output "${output}" is not a valid file name`, [
      "name a file, for example bug.tar.gz",
    ]);
  }
  if (kind !== undefined && !force) throw fileExistsError(output);
  if (dirname(output) === "." || await files.stat(dirname(output)) !== undefined) return;
  throw new UsageError(`directory "${dirname(output)}" does not exist`, [
    `create it first: mkdir -p ${quoteForShell(dirname(output))}`,
  ]);
}

async function collect(names: readonly string[], collection: Collection): Promise<void> {
  const { options, context: { ports: { files }, terminal }, archive, secrets } = collection;
  const spec = await addDefinition(collection);
  const nodes = spec && selectNodes(spec, names);
  await archive.attempt("the keys to hide", () => secrets.addAssets(files, options.assetsDir));
  await archive.attempt("record.json", () => addRecord(collection));
  if (spec === undefined || nodes === undefined) {
    await archive.attempt("logs", () => addAllLocalLogs(collection));
    return;
  }
  if (!options.json && !options.quiet) {
    terminal.err(
      safe`reading logs, status and preflight of ${formatCount(nodes.length, "node")}\n`,
    );
  }
  await addClusterEvidence(spec, nodes, collection);
}

/** Without a valid definition, only the names of the logs say which nodes there are. */
async function addAllLocalLogs(collection: Collection): Promise<void> {
  const { options, context } = collection;
  const names = (await context.ports.files.list(options.logDir))
    .flatMap((name) => /^([a-z0-9][a-z0-9.-]*)\.log$/.exec(name)?.[1] ?? []);
  const maxBytes = maxLogBytes("worker", names.length);
  for (const name of names) await addLocalLog(name, maxBytes, undefined, collection);
}

function heading(now: Date): string[] {
  const { version: { deno }, build: { target, standalone } } = Deno;
  return [
    `Support archive of ${now.toISOString()}`,
    `hakube ${hakubeVersion} (${standalone ? "binary" : "source"}, deno ${deno}, ${target})`,
  ];
}

function printSummary(
  output: string,
  { bytes, files, missing }: PackedArchive,
  terminal: Terminal,
): void {
  const paths = files.map(({ path }) => path);
  const nodes = new Set(paths.flatMap((path) => /^nodes\/([^/]+)/.exec(path)?.[1] ?? []));
  const local = paths.filter((path) => path.startsWith("logs/")).length;
  terminal.err(safeLines([
    `wrote ${output} (${Math.ceil(bytes.length / 1024)} KiB) with:`,
    `  ${["README.txt", ...paths.filter((path) => !path.includes("/"))].join(", ")}`,
    ...local === 0 ? [] : [`  logs/: ${formatCount(local, "log")} from this computer`],
    ...nodes.size === 0 ? [] : [`  nodes/: ${listNames([...nodes], 10)}`],
    ...missing.length === 0 ? [] : ["missing:"],
    ...limitLines(missing.map(({ what, reason }) => `${what}: ${reason}`)),
    "It has names and addresses, and a log can have a secret that hakube does not know. Read it first:",
    `  tar -xzOf ${quoteForShell(output)} | less`,
  ]));
}
