import { z } from "zod";
import type { ClusterDefinition } from "../../../definition/cluster_definition.ts";
import type { AddonInput } from "../../../definition/keys/addon_keys.ts";
import { parseDefinition } from "../../../definition/parse_definition.ts";
import { UsageError } from "../../../errors.ts";
import { insertAddons } from "../../../importers/presets/insert_addons.ts";
import { parsePoolAddresses } from "../../../importers/presets/pool_addresses.ts";
import {
  hasEntry,
  parsePresets,
  presetEntries,
  presetNames,
} from "../../../importers/presets/presets.ts";
import { jsonDocument } from "../../../json_document.ts";
import { safe, safeDocument } from "../../../safe_text.ts";
import type { CommandContext } from "../../cli_context.ts";
import type { ClusterFlags } from "../../options.ts";
import { clusterArguments } from "../../output/error_report.ts";
import { printDocument } from "../../output/terminal.ts";
import {
  checkDefinitionText,
  type DefinitionText,
  readDefinitionText,
} from "../../session/load_cluster.ts";
import { addressesInUse } from "../../../definition/addons/address_pools.ts";

export const addonsAddedDocument = jsonDocument("AddonsAdded", {
  commands: ["addons add"],
  meaning: "Presets were written into the definition.",
}, {
  added: z.array(z.string()).describe("Names of the new add-ons. Those that it had already stay."),
  text: z.string().optional().describe("With `-`: the new definition."),
});

type Options = ClusterFlags & { readonly metallbAddresses?: string | undefined };

/** Runs `hakube addons add`. The file changes only if the result is valid. @throws UsageError, DefinitionError */
export async function runAddonsAdd(
  path: string,
  words: readonly string[],
  options: Options,
  { ports, readInput, terminal }: CommandContext,
): Promise<void> {
  const presets = parsePresets(words.join(" "));
  const old = await readDefinitionText(path, ports.files, readInput);
  const how = { allowTwoMasters: options.allowTwoMasters ?? false };
  const { definition } = await checkDefinitionText(old, ports, how);
  const entries = missingEntries(definition, presets, options.metallbAddresses);
  const added = entries.map(({ name }) => name);
  const text = added.length === 0 ? old.text : withEntries(old, definition, entries);
  await checkDefinitionText({ ...old, text }, ports, how);
  if (path !== "-" && added.length > 0) {
    await ports.files.rewrite(path, new TextEncoder().encode(text), 0o644);
  }
  if (options.json) {
    const fields = { added, ...path === "-" && { text } };
    return printDocument<typeof addonsAddedDocument>(terminal, { kind: "AddonsAdded", ...fields });
  }
  if (path === "-") return terminal.out(safeDocument(text));
  if (options.quiet) return;
  const next = `hakube apply --render ${clusterArguments(path, options.assetsDir)}`;
  terminal.err(
    added.length === 0
      ? safe`${path} has these add-ons already, and stays as it is\n`
      : safe`added ${added.join(", ")} to ${path}\nNext: ${next}\n`,
  );
}

/** The presets come before the user's own add-ons, which may need them. */
function withEntries(
  { text, file }: DefinitionText,
  { addons }: ClusterDefinition,
  entries: readonly AddonInput[],
): string {
  const ofPresets = presetEntries(presetNames, []).map(({ name }) => name);
  const position = addons.findLastIndex(({ name }) => ofPresets.includes(name)) + 1;
  if (text.includes("\ufffd")) {
    throw new UsageError(`${file} has characters that are not UTF-8, and would lose them`, [
      "save it as UTF-8",
    ]);
  }
  const result = insertAddons(text, parseDefinition(text, file).format, entries, position);
  if (result !== undefined) return result;
  throw new UsageError(`the add-ons of ${file} come from an alias, so hakube cannot add to them`, [
    "write them as a list below the key addons",
  ]);
}

/** An entry that the definition has is the user's, even if a newer hakube would write another version. */
function missingEntries(
  definition: ClusterDefinition,
  presets: readonly string[],
  ranges: string | undefined,
): AddonInput[] {
  const missing = (names: readonly string[], addresses: readonly string[] = []) =>
    presetEntries(names, addresses)
      .filter(({ name }) => !hasEntry(definition.addons, name));
  const needsRanges = presets.includes("metallb") && missing(["metallb"]).length > 0;
  if (needsRanges && ranges === undefined) {
    throw new UsageError("the preset metallb needs --metallb-addresses", [
      "name unused addresses in the network of the nodes, such as 10.2.0.200-220",
    ]);
  }
  if (!needsRanges && ranges !== undefined) {
    throw new UsageError("--metallb-addresses is only for adding the preset metallb", [
      "to change the addresses, edit the add-on metallb-addresses in the definition",
    ]);
  }
  const used = addressesInUse(definition);
  return missing(presets, ranges === undefined ? [] : parsePoolAddresses(ranges, used));
}
