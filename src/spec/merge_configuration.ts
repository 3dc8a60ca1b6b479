import { posix } from "node:path";
import type { JsonObject, JsonValue } from "../definition/cluster_definition.ts";
import { valueAt } from "../definition/json_path.ts";
import { isObject } from "../json.ts";

/**
 * Merges a user's document into hakube's. Objects are merged key by key. Lists and scalars are replaced. An empty
 * key changes nothing: in YAML, that is what remains when the last entry of a list is commented out.
 *
 * Arguments (`extraArgs`, `kubeletExtraArgs`) and `extraVolumes` are merged by `name` instead: adding a volume must not
 * remove the API server's volumes for its audit policy and encryption key. An argument may occur more than once, so all
 * entries of a name replace all existing ones. New names are added at the end.
 */
export function mergeConfiguration(base: JsonObject, override: JsonObject): JsonObject {
  const merged: Record<string, JsonValue> = { ...base };
  for (const [key, value] of Object.entries(override)) {
    if (value !== null) merged[key] = mergeValue(key, base[key], value);
  }
  return merged;
}

function mergeValue(key: string, base: JsonValue | undefined, override: JsonValue): JsonValue {
  if (isObject(override)) return mergeConfiguration(isObject(base) ? base : {}, override);
  if (!Array.isArray(override)) return override;
  const entries: JsonValue[] = override.filter((entry) => entry !== null);
  if (!Array.isArray(base)) return entries;
  if (key === "extraVolumes") return mergeVolumes(base, entries);
  if (isArgumentList(key)) return mergeByName(base, entries.map(withNodeRestriction));
  return key === "taints" ? mergeTaints(base, entries) : entries;
}

function isArgumentList(key: string): boolean {
  return key === "extraArgs" || key.endsWith("ExtraArgs");
}

/**
 * Most guides add the volume for the audit log that hakube has already, under another name. A pod cannot have two
 * volumes at one path, so such a repetition is left out.
 */
function mergeVolumes(base: readonly JsonValue[], override: readonly JsonValue[]): JsonValue[] {
  const hasSamePaths = (one: JsonValue, other: JsonValue): boolean =>
    ["hostPath", "mountPath"].every((key) => {
      const [first, second] = [valueAt(one, [key]), valueAt(other, [key])];
      return typeof first === "string" && posix.join(first, "/") === posix.join(`${second}`, "/");
    });
  const merged = mergeByName(base, override);
  const kept = base.filter((volume) => merged.includes(volume));
  return merged.filter((volume) =>
    kept.includes(volume) || !kept.some((one) => hasSamePaths(one, volume))
  );
}

function mergeByName(base: readonly JsonValue[], override: readonly JsonValue[]): JsonValue[] {
  const replaced = new Set(override.map(entryName));
  const known = new Set(base.map(entryName));
  const merged: JsonValue[] = [];
  const placed = new Set<JsonValue | undefined>();
  for (const entry of base) {
    const name = entryName(entry);
    if (!replaced.has(name)) merged.push(entry);
    else if (!placed.has(name)) {
      merged.push(...override.filter((candidate) => entryName(candidate) === name));
      placed.add(name);
    }
  }
  return [...merged, ...override.filter((entry) => !known.has(entryName(entry)))];
}

function entryName(entry: JsonValue): JsonValue | undefined {
  return isObject(entry) ? entry["name"] : undefined;
}

/** This argument replaces kubeadm's own, which keeps a kubelet from changing other nodes. */
function withNodeRestriction(argument: JsonValue): JsonValue {
  if (!isObject(argument) || argument["name"] !== "enable-admission-plugins") return argument;
  const plugins = `${argument["value"] ?? ""}`.split(",").filter((name) => name !== "");
  if (plugins.includes("NodeRestriction")) return argument;
  return { ...argument, value: ["NodeRestriction", ...plugins].join(",") };
}

/** A node keeps its own taints. Kubernetes refuses two with the same key and effect. */
function mergeTaints(own: readonly JsonValue[], added: readonly JsonValue[]): JsonValue[] {
  const identity = (taint: JsonValue): string =>
    isObject(taint) ? `${taint["key"]}:${taint["effect"]}` : "";
  const known = new Set(own.map(identity));
  return [...own, ...added.filter((taint) => !known.has(identity(taint)))];
}
