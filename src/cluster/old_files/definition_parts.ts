import {
  contentDigests,
  type KeyContents,
  keyContents,
  personalKey,
  topKeyOf,
  writtenContents,
} from "../../assets/definition_digest.ts";
import { jsonDigest } from "../../assets/digest.ts";
import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { type History, type Parts, replacedParts } from "../../runs/history.ts";

/** A key with more values than this is one part, so that the history stays small. */
const maxValues = 1000;

/**
 * Splits a definition into the parts of the history: each key at its top, such as `host`, and each value in such a key,
 * such as `host.packages.jq`. Those that only the history has are empty.
 */
export function definitionParts(definition: ClusterDefinition, history: History): Parts {
  const known = Object.keys(history.parts).filter(isOfDefinition).map((name) => [name, ""]);
  return { ...Object.fromEntries(known), ...partsIn(keyContents(definition)) };
}

/** The parts of a definition whose files are unknown. */
export function writtenParts(written: Readonly<Record<string, unknown>>): Parts {
  return partsIn(writtenContents(written));
}

/** Whether a part of the history comes from the definition. */
export function isOfDefinition(part: string): boolean {
  return !/^(secret|membership of) /.test(part);
}

function partsIn(all: KeyContents): Parts {
  const parts = contentDigests(all);
  for (const [key, contents] of all) {
    const values = contents.flatMap(([name, value], index) =>
      index === 0 && name === key ? valuesOf(value, key) : valuesOf(value, `${name}.content`)
    ).filter(([name]) => name !== key);
    if (values.length > maxValues) continue;
    for (const [name, value] of values) parts[name.slice(0, 400)] = jsonDigest(value).slice(0, 12);
  }
  return parts;
}

/** Describes a change by the values that it replaces. If one side has only the checksum of their key, it names that. */
export function namedParts(history: History, wanted: Parts): Parts {
  const sides = [history.parts, wanted].map((parts) =>
    Map.groupBy(Object.keys(parts).filter((name) => parts[name] !== ""), topKeyOf)
  );
  const byKey = Map.groupBy(
    Object.entries(replacedParts(history, wanted)),
    ([name]) => topKeyOf(name),
  );
  return Object.fromEntries([...byKey].flatMap(([key, replaced]) => {
    const hasValues = replaced.length > 1 && sides.every((side) => side.get(key)?.length !== 1);
    return replaced.filter(([name]) => hasValues ? name !== key : name === key);
  }));
}

/** The items of a list go by their names, because their places change. A node is one value. */
function valuesOf(value: unknown, path: string): (readonly [string, unknown])[] {
  if (typeof value !== "object" || value === null) return [[path, value]];
  const inner = (name: unknown): string => `${path}.${name}`;
  if (!Array.isArray(value)) {
    return Object.entries(value).flatMap(([name, one]) => valuesOf(one, inner(name)));
  }
  return value.map((item, index) => {
    if (typeof item !== "object" || item === null) return [inner(item), item];
    const shared = Object.entries(item).filter(([key]) => !personalKey.test(key));
    return [inner(item.nodeName ?? item.name ?? item.path ?? index), Object.fromEntries(shared)];
  });
}
