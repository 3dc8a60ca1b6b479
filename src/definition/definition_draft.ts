import type { DefinitionInput, MirrorInput } from "./definition_schema.ts";
import { type JsonPath, valueAt } from "./json_path.ts";
import type { RemoteInput } from "./keys/addon_keys.ts";

type Draft<T> = T extends string | number | boolean | null | undefined ? T
  : T extends readonly (infer Item)[] ? readonly (Draft<Item> | undefined)[]
  : T extends object ? { readonly [Key in keyof T]?: Draft<T[Key]> | undefined }
  : T;

/**
 * The parts of a definition that the schema accepts. They can be checked further while other parts are still invalid.
 * Invalid values are undefined; list positions do not change.
 */
export type DefinitionDraft = Draft<DefinitionInput>;

/** A node of a draft. */
export type NodeDraft = NonNullable<NonNullable<DefinitionDraft["masters"]>[number]>;

/**
 * Makes a draft of a definition.
 * @param invalid the paths of all values that the schema rejected
 */
export function makeDraft(value: unknown, invalid: readonly JsonPath[]): DefinitionDraft {
  const draft = structuredClone(value);
  if (typeof draft !== "object" || draft === null || Array.isArray(draft)) return {};
  for (const path of invalid) {
    const last = path.at(-1);
    if (last === undefined) return {};
    const parent = valueAt(draft, path.slice(0, -1));
    if (typeof parent !== "object" || parent === null) continue;
    (parent as Record<string | number, unknown>)[last] = undefined;
  }
  return draft as DefinitionDraft;
}

/** Returns true if a key has an invalid value. Its default must not be checked instead. */
export function isInvalid(draft: DefinitionDraft, key: keyof DefinitionDraft): boolean {
  return Object.hasOwn(draft, key) && draft[key] === undefined;
}

/** Returns all private and public addresses of a node. */
export function addressesOf({ privateIP, publicIP }: NodeDraft): string[] {
  return [privateIP, publicIP].flatMap((addresses) => addresses?.split(",") ?? []);
}

/** A node of a draft, and its path. */
export interface LocatedNode {
  readonly path: readonly ["masters" | "workers", number];
  readonly node: NodeDraft;
}

/** Returns the nodes of a draft that are objects, masters first. */
export function draftNodes(draft: DefinitionDraft): LocatedNode[] {
  const roles = ["masters", "workers"] as const;
  return roles.flatMap((role) =>
    (draft[role] ?? []).flatMap((node, index) =>
      node === undefined ? [] : [{ path: [role, index] as const, node }]
    )
  );
}

/** A mirror of a draft, and its path. */
export interface LocatedMirror {
  readonly path: JsonPath;
  readonly mirror: Draft<MirrorInput> | undefined;
}

/** Returns all mirrors of a draft. */
export function draftMirrors({ mirrors = {} }: DefinitionDraft): LocatedMirror[] {
  const { manifests = {}, images = {}, ...others } = mirrors;
  const groups = [[[], others], [["manifests"], manifests], [["images"], images]] as const;
  return groups.flatMap(([group, named]) =>
    Object.entries(named).map(([name, mirror]) => ({ path: ["mirrors", ...group, name], mirror }))
  );
}

/** A chart or a manifest of a draft that is on a server, and its path. */
export interface LocatedRemote {
  readonly path: JsonPath;
  readonly remote: Draft<RemoteInput>;
}

/** Returns the sources of all add-ons that a master downloads. */
export function draftRemotes({ addons = [] }: DefinitionDraft): LocatedRemote[] {
  return addons.flatMap((addon, index) =>
    (["chart", "manifest"] as const).flatMap((key) => {
      const remote = addon?.[key];
      return typeof remote !== "object" || "length" in remote
        ? []
        : [{ path: ["addons", index, key], remote }];
    })
  );
}

/** `host` of a draft or of one of its nodes, and its path. */
export interface LocatedHost {
  readonly path: JsonPath;
  readonly host: NonNullable<DefinitionDraft["host"]>;
}

/** Returns `host` of the cluster, and that of each node. */
export function draftHosts(draft: DefinitionDraft): LocatedHost[] {
  return [{ path: [], node: draft }, ...draftNodes(draft)]
    .flatMap(({ path, node: { host } }) => host ? [{ path: [...path, "host"], host }] : []);
}
