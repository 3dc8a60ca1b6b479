import type { Difference } from "../../cluster/compare/difference.ts";
import type { NodeInEffect } from "../../cluster/facts/node_in_effect.ts";
import { nodePaths } from "../../spec/node_paths.ts";

export const setBack: Difference = {
  rule: "older-hakube",
  message:
    "hakube 0.1.0 has run an old boot script after the update; replace that hakube and its assets",
  fixedBy: "changed-script",
  isNote: true,
};

/** hakube 0.1.0 cannot see that a newer one has updated a node. It replaces the script, but not the version next to it. */
export function wasSetBack({ files }: NodeInEffect): boolean {
  const [script, version] = [files.get(nodePaths.lastScript), files.get(nodePaths.lastVersion)];
  return script !== undefined && version !== undefined && script.writtenAt > version.writtenAt + 30;
}
