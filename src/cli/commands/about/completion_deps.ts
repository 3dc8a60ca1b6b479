import { bundledHooks } from "../../../assets/templates.ts";
import { expandDefinition } from "../../../definition/expand_definition.ts";
import { valueAt } from "../../../definition/json_path.ts";
import { parseDefinition } from "../../../definition/parse_definition.ts";
import { presetNames } from "../../../definition/presets/presets.ts";
import { checkIds } from "../../../preflight/preflight_checks.ts";
import { systems } from "../../../spec/sources/systems.ts";
import { expandHome } from "../../../ssh/expand_value.ts";
import type { CliContext } from "../../cli_context.ts";
import { keyNames } from "../../reference/pages/key_page.ts";
import type { CompletionDeps, ListKey, ValueKind } from "./complete.ts";

const lists: Partial<Readonly<Record<ValueKind, readonly string[]>>> = {
  architecture: ["amd64", "arm64"],
  check: checkIds,
  hook: bundledHooks.preinstall,
  network: bundledHooks.networkProvider,
  preset: [...presetNames, "all"],
  system: systems.map(({ name }) => name),
};

/** Provides values from files on this machine for completions. */
export function completionDeps({ ports, environment }: CliContext): CompletionDeps {
  return {
    listed: (kind) => Promise.resolve(lists[kind] ?? []),
    keys: keyNames,
    async names(definition, keys) {
      const path = expandHome(removeQuotes(definition), environment("HOME") ?? "~");
      // Ignore unreadable files. `hakube validate` reports them.
      const bytes = await ports.files.read(path).catch(() => undefined);
      if (bytes === undefined) return [];
      const { value } = parseDefinition(new TextDecoder().decode(bytes), path);
      return findNames(expandDefinition(value), keys);
    },
  };
}

/** bash passes words with their quotes and backslashes. */
function removeQuotes(word: string): string {
  return word.replaceAll(/\\(.)|["']/g, "$1");
}

/** Finds names in an incomplete definition. Names that are unsafe in a shell are skipped. */
function findNames(definition: unknown, keys: readonly ListKey[]): string[] {
  const names = keys.flatMap((key) =>
    [valueAt(definition, [key])].flat()
      .map((entry) => valueAt(entry, [key === "addons" ? "name" : "nodeName"]))
  );
  return names.filter((name) =>
    typeof name === "string" && /^[A-Za-z0-9.-]+$/.test(name)
  ) as string[];
}
