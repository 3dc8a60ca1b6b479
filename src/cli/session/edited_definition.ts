import * as z from "zod";
import type { Addon, ClusterDefinition } from "../../definition/cluster_definition.ts";
import { type JsonPath, valueAt } from "../../definition/json_path.ts";
import { didYouMean } from "../../definition/suggest.ts";
import { UsageError } from "../../errors.ts";
import { type NewValue, setValues } from "../../definition/edit/edit_definition.ts";
import { safeDocument, safeLines } from "../../safe_text.ts";
import { quote } from "../../text.ts";
import type { CommandContext } from "../cli_context.ts";
import type { ClusterFlags } from "../options.ts";
import { clusterArguments, withDefinition } from "../output/error_report.ts";
import {
  checkDefinitionText,
  type DefinitionOptions,
  type DefinitionText,
  readDefinitionText,
} from "../../workspace/load_definition.ts";
import type { RouteFlags } from "./download_route.ts";
import { parseDefinition } from "../../definition/parse_definition.ts";

/** The field of a JSON document that {@link EditedDefinition.save} fills. */
export const textField = { text: z.string().optional().describe("With `-`: the new definition.") };

/** The options of the commands that edit a definition. */
export type EditFlags = ClusterFlags & RouteFlags & {
  readonly allowOutsideFiles?: true | undefined;
};

/** A definition whose text a command changes. Its methods throw UsageError and DefinitionError. */
export class EditedDefinition {
  private constructor(
    readonly path: string,
    readonly source: DefinitionText,
    readonly options: EditFlags,
    readonly context: CommandContext,
  ) {}

  static async read(
    path: string,
    options: EditFlags,
    context: CommandContext,
  ): Promise<EditedDefinition> {
    const source = await readDefinitionText(path, context.ports.files, context.readInput);
    return new EditedDefinition(path, source, options, context);
  }

  /** Checks its text, or a new one. By default, checksums may be missing. */
  async check(
    text: string = this.source.text,
    stricter: Partial<DefinitionOptions> = {},
  ): Promise<ClusterDefinition> {
    const { allowTwoMasters = false, assetsDir: directory } = this.options;
    const how = {
      allowTwoMasters,
      allowsUnpinned: true,
      assets: { directory, rendersAgain: false },
      ...stricter,
    };
    return (await checkDefinitionText({ ...this.source, text }, this.context.ports, how))
      .definition;
  }

  /** Its text with these values. */
  withValues(values: readonly NewValue[]): string {
    const { text, file } = this.source;
    const result = setValues(text, file, values);
    if (result !== undefined) return result;
    const nameAt = (path: JsonPath): unknown =>
      valueAt(parseDefinition(text, file).value, [...path.slice(0, 2), "name"]);
    throw new UsageError(
      `hakube cannot edit ${file}, because it has a YAML alias (*name) or an unusual layout; make these changes by hand`,
      values.map(({ path, value }) =>
        path.length === 1
          ? `set ${path[0]} to ${JSON.stringify(value)}`
          : `in the add-on ${quote(nameAt(path))}, set ${path.slice(2).join(".")} to ${
            JSON.stringify(value)
          }`
      ),
    );
  }

  /**
   * Writes a new text if it is valid, and tells people about it.
   * @param lines for people; DEFINITION stands for the arguments of the next command
   */
  async save(text: string, lines: readonly string[]): Promise<{ readonly text?: string }> {
    const { path, options: { json, quiet, assetsDir }, context: { terminal } } = this;
    if (text !== this.source.text) await this.#write(text);
    if (!json && path === "-") terminal.out(safeDocument(text));
    else if (!json && !quiet) {
      terminal.err(safeLines(withDefinition(lines, clusterArguments(path, assetsDir))));
    }
    return path === "-" ? { text } : {};
  }

  async #write(text: string): Promise<void> {
    const { path, source, context: { ports: { files }, readInput } } = this;
    if (text.includes("\ufffd")) {
      throw new UsageError(
        `${source.file} has characters that are not UTF-8, and hakube would lose them if it edited the file`,
        ["save it as UTF-8"],
      );
    }
    await this.check(text);
    if (path === "-") return;
    // Downloads take time, in which people go on editing.
    if ((await readDefinitionText(path, files, readInput)).text !== source.text) {
      throw new UsageError(`${source.file} has changed in the meantime, and stays as it is`, [
        "run the command again",
      ]);
    }
    await files.rewrite(path, new TextEncoder().encode(text), 0o644);
  }
}

/** The add-ons with these names, or all. @throws UsageError for an unknown name */
export function selectAddons({ addons }: ClusterDefinition, names: readonly string[]): Addon[] {
  const known = addons.map(({ name }) => name);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined) {
    throw new UsageError(`the definition has no add-on ${quote(unknown)}`, [
      didYouMean(unknown, known),
    ]);
  }
  return addons.filter(({ name }) => names.length === 0 || names.includes(name));
}
