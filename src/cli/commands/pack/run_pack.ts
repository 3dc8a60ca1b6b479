import { basename, dirname } from "node:path";
import * as z from "zod";
import { quote } from "../../../text.ts";
import { UsageError } from "../../../errors.ts";
import { type DocumentFields, jsonDocument } from "../../../json_document.ts";
import { writePack } from "../../../pack/write_pack.ts";
import type { Files } from "../../../ports.ts";
import { safeLines, type SafeText } from "../../../safe_text.ts";
import type { CommandContext } from "../../cli_context.ts";
import type { ClusterFlags } from "../../options.ts";
import { printDocument, warn } from "../../output/terminal.ts";
import { fileExistsError } from "../../output/write_output.ts";
import { plainWork } from "../../session/connect_masters.ts";
import { openFiles } from "../../session/open_files.ts";
import { readLogins } from "./pack_logins.ts";
import { packScope, type ScopeFlags } from "./pack_scope.ts";
import { withRoute } from "../../session/download_route.ts";

export const packDocument = jsonDocument("Pack", {
  commands: ["pack"],
  meaning: "A pack was written.",
}, {
  path: z.string().describe("The file."),
  size: z.int().describe("In bytes."),
  sha256: z.string().describe("SHA-256 of the file."),
  architectures: z.array(z.string()).describe("Its architectures."),
  systems: z.array(z.string()).describe("Its systems."),
  systemsWithoutPackages: z.array(z.string()).describe("Systems that need their own sources too."),
  warnings: z.array(z.string()).describe("What it lacks, or what expires soon."),
});

type PackFlags = ClusterFlags & ScopeFlags & {
  readonly force?: true | undefined;
  readonly login?: readonly string[] | undefined;
  readonly public?: true | undefined;
};

/** `hakube pack`: load, download, write one file, report. */
export async function runPack(
  definitionPath: string,
  options: PackFlags,
  context: CommandContext,
): Promise<void> {
  const { ports, terminal } = context;
  const { spec } = await openFiles(definitionPath, options, context);
  const routed = withRoute(spec.definition, options, context);
  const scope = packScope(routed, options);
  const path = options.output ?? `${routed.clusterName}-${routed.kubernetesVersion}.tar`;
  const replace = options.force ?? false;
  await assertWritable(ports.files, path, replace, definitionPath);
  const { definition, credentials } = await readLogins(
    { ...spec, definition: routed },
    options.login ?? [],
    definitionPath,
    context,
  );

  using work = plainWork(options, context);
  const warnings = new Set<string>();
  const written = await writePack(
    { ...spec, definition },
    { ...scope, path, replace, credentials },
    { ...work, ports, warn: (text) => warnings.add(text) },
  );
  if (written === undefined) throw fileExistsError(path);

  const { size, sha256, index: { architectures, systems, suites } } = written;
  const systemsWithoutPackages = systems.filter((name) =>
    !suites.some((one) => one.system === name)
  );
  const report = {
    ...{
      kind: "Pack",
      path,
      size,
      sha256,
      architectures,
      systems,
      systemsWithoutPackages,
    } as const,
    warnings: [...warnings],
  };
  if (options.json) return printDocument<typeof packDocument>(terminal, report);
  if (options.quiet) return;
  for (const text of warnings) warn(terminal, text);
  terminal.err(summary(report, /\.jsonc?$/.test(definitionPath)));
}

/** Checks the path before the downloads start. */
async function assertWritable(
  files: Files,
  path: string,
  replace: boolean,
  definitionPath: string,
): Promise<void> {
  const kind = path === "" ? undefined : (await files.stat(path))?.kind;
  const isInDirectory = dirname(path) === "." || await files.stat(dirname(path)) !== undefined;
  if (/^-?$|\/$/.test(path) || !isInDirectory || (kind !== undefined && kind !== "file")) {
    throw new UsageError(`--output ${quote(path)} is not a file in an existing directory`, [
      "name a regular file, for example site.tar",
    ]);
  }
  if (kind !== undefined && await files.realPath(path) === await files.realPath(definitionPath)) {
    throw new UsageError(`--output ${quote(path)} would overwrite the definition`, [
      "name another file, for example site.tar",
    ]);
  }
  if (kind !== undefined && !replace) throw fileExistsError(path);
}

function summary(report: DocumentFields<typeof packDocument>, isJson: boolean): SafeText {
  const { path, size, sha256, systems, architectures, systemsWithoutPackages: without } = report;
  return safeLines([
    `${path}: ${Math.ceil(size / 2 ** 20)} MiB for ${systems.join(", ")} on ${
      architectures.join(", ")
    }`,
    `sha256 ${sha256}`,
    ...(without.length === 0 ? [] : [
      `Nodes with ${without.join(", ")} also need the package sources of their distribution.`,
    ]),
    "Carry it to the site, put it next to the definition, and add this key:",
    keyText(report, isJson),
  ]);
}

/** One line to paste into the definition. */
function keyText({ path, sha256 }: DocumentFields<typeof packDocument>, isJson: boolean): string {
  const file = JSON.stringify(`./${basename(path)}`);
  return isJson
    ? `"pack": { "file": ${file}, "sha256": "${sha256}" }`
    : `pack: { file: ${file}, sha256: "${sha256}" }`;
}
