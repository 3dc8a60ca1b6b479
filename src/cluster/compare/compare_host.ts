import { sha256 } from "../../assets/digest.ts";
import { nodePaths } from "../../plan/node_paths.ts";
import { hostEntries, type HostEntry } from "../../plan/parts/host_settings.ts";
import type { NodePlan } from "../../plan/plan.ts";
import type { NodeInEffect } from "../facts/node_in_effect.ts";
import type { Difference } from "./difference.ts";

/** Finds what a node reports about this entry. */
export function findEntry(
  entries: readonly HostEntry[],
  { kind, name }: HostEntry,
): HostEntry | undefined {
  return entries.find((entry) => entry.kind === kind && entry.name === name);
}

/** Compares the packages, modules, kernel settings and services of `host`. Its files are compared like all others. */
export function compareHost({ node, files }: NodePlan, found: NodeInEffect): Difference[] {
  const list = files.find(({ path }) => path === nodePaths.hostList);
  if (list === undefined) return [];
  const rule = "host";
  if (found.files.get(list.path)?.sha256 !== sha256(list.content)) {
    // Nothing is broken, so the boot script need not run before the other stages.
    return [{
      rule,
      message: "it lacks the latest changes of the key host",
      repair: "changed-script",
    }];
  }
  return hostEntries(node.host).flatMap((wanted): Difference[] => {
    const { kind, name, value } = wanted;
    const state = findEntry(found.host, wanted)?.value ?? "unknown";
    if (kind === "file" || state === value) return [];
    const expected = kind === "sysctl" || kind === "service" ? `, but should be ${value}` : "";
    return [{
      rule,
      message: `its ${kind} ${name} is ${state || "empty"}${expected}`,
      repair: "boot-script",
    }];
  });
}
