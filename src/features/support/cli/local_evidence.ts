import { join } from "node:path";
import { openFiles } from "../../../cli/session/open_files.ts";
import { parseDefinition } from "../../../definition/parse_definition.ts";
import { writtenDefinition } from "../../../definition/written_definition.ts";
import { AssetsError, DefinitionError } from "../../../errors.ts";
import { parseJson } from "../../../formats/read_json.ts";
import { isObject } from "../../../json.ts";
import { assetPaths, type ClusterSpec } from "../../../spec/spec.ts";
import { type DefinitionText, readDefinitionText } from "../../../workspace/load_definition.ts";
import { needs } from "../../../workspace/needs.ts";
import { publicDefinition, publicPointer } from "../public_definition.ts";
import { publicRecord } from "../public_record.ts";
import { hookSteps, readLocalLog, withoutHookOutput } from "../run_logs.ts";
import type { Collection } from "./collection.ts";

/**
 * Adds the definition, also one with errors.
 * @returns undefined if it is not valid
 * @throws UsageError if there is none
 */
export async function addDefinition(collection: Collection): Promise<ClusterSpec | undefined> {
  const { path, context: { ports, readInput }, archive, secrets } = collection;
  const text = await readDefinitionText(path, ports.files, readInput);
  // The text itself stays out, because a comment can have anything.
  const { value } = parseDefinition(text.text, text.file);
  const spec = await archive.attempt("all nodes", () => openDefinition(text, value, collection));
  if (!isObject(value)) archive.addGap("definition.json", "hakube cannot parse it");
  else {
    const content = publicDefinition(value, secrets.leftOut) as object;
    archive.add({ path: "definition.json", about: "the definition", content });
  }
  if (spec === undefined) return undefined;
  secrets.addNamedFiles(spec.definition);
  const content = publicDefinition(writtenDefinition(spec.definition), secrets.leftOut) as object;
  archive.add({ path: "defaults.json", about: "the definition with all defaults", content });
  return spec;
}

/** @param value the parsed text */
async function openDefinition(
  text: DefinitionText,
  value: unknown,
  { path, options, context, archive }: Collection,
): Promise<ClusterSpec> {
  // This command changes nothing, so it has no reason to refuse two masters.
  const flags = { ...options, text, allowTwoMasters: true } as const;
  try {
    return (await openFiles(path, flags, context)).spec;
  } catch (error) {
    if (error instanceof DefinitionError) {
      // Messages and hints quote keys and values.
      const content = error.problems.map(({ severity, rule, line, column, path }) => (
        { severity, rule, line, column, path: publicPointer(value, path) }
      ));
      archive.add({ path: "errors.json", about: "the errors in the definition", content });
    }
    if (!(error instanceof AssetsError)) throw error;
    archive.addGap("the versions in the assets", error.message);
    return (await openFiles(path, flags, context, needs.logIn)).spec;
  }
}

/** Adds what the assets have recorded about the cluster, if there is one. */
export async function addRecord({ options, context, archive, secrets }: Collection): Promise<void> {
  const bytes = await context.ports.files.read(join(options.assetsDir, assetPaths.cluster));
  if (bytes === undefined) return;
  const record = parseJson(bytes);
  if (!isObject(record)) return archive.addGap("record.json", `${assetPaths.cluster} is damaged`);
  const about = "what the assets have recorded about the cluster";
  archive.add({ path: "record.json", about, content: publicRecord(record, secrets.leftOut) });
}

/** Adds a node's log from this computer. It is all there is if the node is off, and it was masked when it was written. */
export async function addLocalLog(
  nodeName: string,
  maxBytes: number,
  spec: ClusterSpec | undefined,
  { options, context, archive }: Collection,
): Promise<void> {
  const path = `logs/${nodeName}.log`;
  await archive.attempt(path, async () => {
    const end = await readLocalLog(
      context.ports.files,
      options.logDir,
      `${nodeName}.log`,
      maxBytes,
    );
    if (end === undefined) return;
    const about = "the runs on this node that were started from this computer";
    const content = withoutHookOutput(end, hookSteps(spec?.definition));
    archive.add({ path, about, content, maxBytes, isShortened: end.isShortened });
  });
}
