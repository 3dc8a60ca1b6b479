import { type JsonPath, valueAt } from "./json_path.ts";

export type HookKind =
  | "preinstall"
  | "networkProvider"
  | "cloudControllerManager"
  | "postinstall";

/** A hook that the definition uses. */
export interface HookReference {
  readonly kind: HookKind;
  /** As written in the definition. */
  readonly reference: string;
}

/** All kinds of hooks, in the order in which they run. */
export const hookKinds: readonly HookKind[] = [
  "preinstall",
  "networkProvider",
  "cloudControllerManager",
  "postinstall",
];

export const defaultNetworkProvider = "flannel";

/**
 * Lists the hooks whose text {@link DefinitionFacts} must provide. Accepts any input and skips
 * invalid references, which `checkDefinition` reports.
 */
export function hookReferences({ value }: { readonly value: unknown }): HookReference[] {
  return hookKinds.flatMap((kind) => {
    const written = valueAt(value, hookPath(value, kind));
    const isDefault = kind === "networkProvider" && written === undefined;
    const reference = isDefault ? defaultNetworkProvider : written;
    return typeof reference === "string" && reference !== "" ? [{ kind, reference }] : [];
  });
}

/** Where a definition names a hook. The pod network has two keys. */
export function hookPath(definition: unknown, kind: HookKind): JsonPath {
  const own = ["podNetwork", "provider"];
  const hasOwn = kind === "networkProvider" && valueAt(definition, own) !== undefined;
  return hasOwn ? own : ["hooks", kind];
}

/** Returns true for the path of a script, and false for the name of a bundled hook. */
export function isHookPath(reference: string): boolean {
  return reference.includes("/");
}

/** Returns the name of a bundled hook, without the file extension that hakube-installer used. */
export function bundledHookName(reference: string): string {
  return reference.replace(/\.sh(?:\.j2)?$/, "");
}
