import { basename, dirname, join, parse } from "node:path";
import { isAddress } from "../../../definition/address.ts";
import { defaultDefinitionNames, hasDefinitionName } from "../../../definition/file_format.ts";
import { UsageError } from "../../../errors.ts";
import type { Files } from "../../../ports.ts";
import { severalNodesHint } from "../../../cli/output/command_hints.ts";
import { fileExistsError } from "../../../cli/output/write_output.ts";
import { quoteForShell } from "../../../quote_for_shell.ts";
import { RememberedAnswers } from "./remembered_answers.ts";

/** Decides which files `init` writes, and whether it may. */

/** People get YAML. Scripts expect cluster.json, and so does someone who has started with this name. */
export async function defaultFile(files: Files, isPerson: boolean): Promise<string> {
  const json = "cluster.json";
  const isStarted = await files.stat(json) !== undefined ||
    !(await RememberedAnswers.load(files, json)).isEmpty;
  return isPerson && !isStarted ? "cluster.yaml" : json;
}

export const schemaName = "hakube.schema.json";

/** @throws UsageError when the file exists and `force` is false, or when its directory is missing */
export async function assertWritable(files: Files, file: string, force: boolean): Promise<void> {
  if (file === "-") return;
  const existing = (await files.stat(file))?.kind;
  if (existing === "directory") {
    throw new UsageError(`"${file}" is a directory`, [
      `name a file: hakube init ${quoteForShell(join(file, "cluster.yaml"))}`,
    ]);
  }
  if (!hasDefinitionName(file)) {
    // In `--masters 10.2.0.10 10.2.0.11`, the second address would be the name of the file.
    const example = join(dirname(file), `${parse(file).name}.yaml`);
    throw new UsageError(`the name of the definition must end with .yaml or .json, not "${file}"`, [
      ...(isAddress(file) ? [] : [`write for example: hakube init ${quoteForShell(example)}`]),
      severalNodesHint,
    ]);
  }
  if (existing !== undefined && !force) throw fileExistsError(file);
  if (existing === undefined) await assertOnlyDefault(files, file);
  if ((await files.stat(dirname(file))) === undefined) {
    throw new UsageError(`directory not found: "${dirname(file)}"`, [
      `to create it: mkdir -p ${quoteForShell(dirname(file))}`,
    ]);
  }
}

/** With two definitions that have a default name, no command could choose one. @throws UsageError */
async function assertOnlyDefault(files: Files, file: string): Promise<void> {
  if (!defaultDefinitionNames.includes(basename(file))) return;
  for (const name of defaultDefinitionNames) {
    const other = join(dirname(file), name);
    if (await files.stat(other) === undefined) continue;
    throw new UsageError(`this directory already has a cluster definition: ${other}`, [
      "edit this file, or create another cluster in its own directory",
    ]);
  }
}

/** Only a schema that hakube wrote may be replaced. */
export async function canWriteSchema(files: Files, file: string): Promise<boolean> {
  if (file === "-") return false;
  const bytes = await files.read(join(dirname(file), schemaName));
  return bytes === undefined || new TextDecoder().decode(bytes).includes("Made by `hakube schema`");
}
