import { stringify } from "yaml";
import { type DefinitionKey, listKeys } from "../../../definition/keys/list_keys.ts";
import { closestMatch, similarNames } from "../../../definition/suggest.ts";
import { keysWithOtherName } from "../../../definition/unknown_keys.ts";
import { UsageError } from "../../../errors.ts";
import { releaseCatalog } from "../../../spec/release_catalog.ts";
import { listAlternatives, quote, quoteAll } from "../../../text.ts";
import type { Block, ReferencePage } from "../reference_page.ts";
import { keyEntries } from "./definition_page.ts";

/** The names that `hakube help definition KEY` takes, such as `masters.labels`. A shell needs no quotes for them. */
export function keyNames(): string[] {
  return [...new Set(listKeys(releaseCatalog).map(nameOf))];
}

function nameOf({ path }: DefinitionKey): string {
  return path.replaceAll(/\[\]|\.<[^>]*>/g, "");
}

/**
 * Builds the page for one key of the definition, with the keys directly inside it.
 * @param asked its path, with or without list indexes, or the end of its path if no other key has that
 * @throws UsageError if this is no key, or several
 */
export function keyPage(asked: string): Pick<ReferencePage, "title" | "blocks"> {
  const keys = listKeys(releaseCatalog);
  const key = findKey(asked.replaceAll(/\[\d*\]|[.:]$/g, ""), keys);
  const name = nameOf(key);
  const inside = keys.filter((one) => parentOf(nameOf(one)) === name);
  const [first] = inside;
  const blocks: Block[] = [keyEntries([key]), ...fixedBlocks(key), ...exampleBlocks(key)];
  if (first !== undefined) {
    blocks.push({ kind: "heading", text: "Keys inside it" }, keyEntries(inside), {
      kind: "text",
      text: `For one of them, run for example: hakube help definition ${nameOf(first)}`,
    });
  }
  return { title: `Cluster definition: ${name}`, blocks };
}

function parentOf(name: string): string {
  return name.split(".").slice(0, -1).join(".");
}

function fixedBlocks({ fixed }: DefinitionKey): Block[] {
  if (fixed === undefined) return [];
  const limit = fixed === true ? "" : `, ${fixed}`;
  return [{ kind: "text", text: `It cannot change after the installation${limit}.` }];
}

function exampleBlocks(key: DefinitionKey): Block[] {
  const [last = ""] = nameOf(key).split(".").slice(-1);
  const parent = key.path.slice(0, -last.length - 1);
  const lines = stringify({ [last]: key.example ?? key.default }).trimEnd().split("\n");
  const place = parent.endsWith("[]") ? `an entry of ${parent.slice(0, -2)}` : parent;
  return [
    { kind: "heading", text: parent === "" ? "Example" : `Example, in ${place}` },
    { kind: "code", language: "yaml", lines },
  ];
}

function findKey(asked: string, keys: readonly DefinitionKey[]): DefinitionKey {
  const exact = keys.find((key) => nameOf(key) === asked || pathPattern(key).test(asked));
  if (exact !== undefined) return exact;
  // Workers have the same keys as masters, and must not make each of them ambiguous.
  const distinct = keys.filter(({ path }) => !path.startsWith("workers[]"));
  const [only, ...others] = distinct.filter((key) => nameOf(key).endsWith(`.${asked}`));
  if (only === undefined) {
    const hint = unknownKeyHint(asked, keys.map(nameOf), distinct.map(nameOf));
    throw new UsageError(`a definition has no key ${quote(asked)}`, [hint]);
  }
  if (others.length === 0) return only;
  throw new UsageError(`several keys of a definition are named ${quote(asked)}`, [
    `choose one of ${quoteAll([only, ...others].map(nameOf))}`,
  ]);
}

/** Matches the path with any name where users choose one, such as `mirrors.images.docker.io.url`. */
function pathPattern({ path }: DefinitionKey): RegExp {
  const parts = path.replaceAll("[]", "").split(".");
  return new RegExp(`^${parts.map((part) => part.startsWith("<") ? ".+" : part).join("\\.")}$`);
}

/** @param distinct the names without those inside `workers` */
function unknownKeyHint(
  asked: string,
  names: readonly string[],
  distinct: readonly string[],
): string {
  const [outer = ""] = names.filter((name) => asked.startsWith(`${name}.`)).slice(-1);
  const lastParts = (all: readonly string[]): string[] =>
    all.map((name) => name.slice(name.lastIndexOf(".") + 1));
  const rest = outer === "" ? asked : asked.slice(outer.length + 1);
  const beside = lastParts(names.filter((name) => parentOf(name) === outer));
  const renamed = keysWithOtherName(rest, beside);
  const meant = (renamed.length > 0 ? renamed : similarNames(rest, beside))
    .map((name) => outer === "" ? name : `${outer}.${name}`);
  if (meant.length > 0) return `did you mean ${listAlternatives(meant.map(quote))}?`;
  if (outer !== "") return `for what it can contain: hakube help definition ${outer}`;
  const similar = closestMatch(asked, [...distinct, ...lastParts(distinct)]);
  return similar === undefined
    ? "to see all keys: hakube help definition"
    : `did you mean ${quote(similar)}?`;
}
