import { type JsonPath, valueAt } from "./json_path.ts";

export type HookKind =
  | "preinstall"
  | "networkProvider"
  | "cloudControllerManager"
  | "postinstall";

/** All kinds of hooks, in the order in which they run. */
export const hookKinds: readonly HookKind[] = [
  "preinstall",
  "networkProvider",
  "cloudControllerManager",
  "postinstall",
];

export const defaultNetworkProvider = "flannel";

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
