import * as z from "zod";
import type { ClusterDefinition } from "../../../definition/cluster_definition.ts";
import type { AddonInput } from "../../../definition/keys/addon_keys.ts";
import { UsageError } from "../../../errors.ts";
import { insertAddons } from "../../../definition/edit/edit_definition.ts";
import { parsePoolAddresses } from "../../../definition/presets/pool_addresses.ts";
import {
  hasEntry,
  parsePresets,
  presetEntries,
  presetPosition,
} from "../../../definition/presets/presets.ts";
import { jsonDocument } from "../../../json_document.ts";
import type { CommandContext } from "../../cli_context.ts";
import type { ClusterFlags } from "../../options.ts";
import { printDocument } from "../../output/terminal.ts";
import type { DefinitionText } from "../../../workspace/load_definition.ts";
import { EditedDefinition, textField } from "../../session/edited_definition.ts";
import { type EntryFlags, lookUpEntry, writtenEntries } from "./new_entry.ts";
import { addressesInUse } from "../../../definition/addons/address_pools.ts";

export const addonsAddedDocument = jsonDocument("AddonsAdded", {
  commands: ["addons add"],
  meaning: "Add-ons were written into the definition.",
}, {
  added: z.array(z.string()).describe("Names of the new add-ons. Those that it had already stay."),
  ...textField,
});

type Options = ClusterFlags & EntryFlags;

/** Runs `hakube addons add`. The file changes only if the result is valid. @throws UsageError, DefinitionError */
export async function runAddonsAdd(
  path: string,
  words: readonly string[],
  options: Options,
  context: CommandContext,
): Promise<void> {
  const readings = writtenEntries(words, options, path, context);
  const presets = readings === undefined ? parsePresets(words.join(" ")) : [];
  const edited = await EditedDefinition.read(path, options, context);
  const definition = await edited.check();
  const { addons } = definition;
  // The presets come before the user's own add-ons, which may need them.
  const textWith = (entries: readonly AddonInput[]): string =>
    withEntries(edited.source, entries, readings ? addons.length : presetPosition(addons, entries));
  const entries = readings === undefined
    ? missingEntries(definition, presets, options.metallbAddresses)
    : [await lookUpEntry(readings, edited, (entry) => textWith([entry]))];
  const lines = entries.length === 0 ? [`${path} has these add-ons already, and stays as it is`] : [
    `added ${entries.map(describeEntry).join(", ")} to ${path}`,
    "Next: hakube apply DEFINITION",
  ];
  const saved = await edited.save(textWith(entries), lines);
  if (!options.json) return;
  const added = entries.map(({ name }) => name);
  printDocument<typeof addonsAddedDocument>(context.terminal, {
    kind: "AddonsAdded",
    added,
    ...saved,
  });
}

function describeEntry({ name, chart }: AddonInput): string {
  return typeof chart === "object" && chart.version ? `${name} ${chart.version}` : name;
}

function withEntries(
  { text, file }: DefinitionText,
  entries: readonly AddonInput[],
  position: number,
): string {
  if (entries.length === 0) return text;
  const result = insertAddons(text, file, entries, position);
  if (result !== undefined) return result;
  throw new UsageError(
    `the add-ons of ${file} are a YAML alias (*name), so hakube cannot add one`,
    [
      "write them as a list below the key addons",
    ],
  );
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
    const edit = "to change the addresses, edit the add-on metallb-addresses in the definition";
    if (presets.includes("metallb")) {
      throw new UsageError("the definition has the preset metallb already, with its addresses", [
        "to add the other presets, leave out --metallb-addresses",
        edit,
      ]);
    }
    throw new UsageError("--metallb-addresses is only for adding the preset metallb", [edit]);
  }
  const used = addressesInUse(definition);
  return missing(presets, ranges === undefined ? [] : parsePoolAddresses(ranges, used));
}
