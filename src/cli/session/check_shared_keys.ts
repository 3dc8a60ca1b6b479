import { readAcceptedKeys } from "../../assets/accepted_keys.ts";
import { compareWithAssets, keyMismatchError } from "../../cluster/compare_keys.ts";
import type { LoadedCluster } from "../../cluster/live_cluster.ts";
import type { AssetsError } from "../../errors.ts";
import type { Operation } from "../../operations/plan.ts";
import type { NodeGreeting } from "../../runs/launcher.ts";
import { safeLines } from "../../safe_text.ts";
import type { CommandContext } from "../cli_context.ts";
import type { ClusterFlags } from "../options.ts";
import { clusterArguments, withDefinition } from "../output/error_report.ts";
import { warn } from "../output/terminal.ts";

/** `path` is that of the definition. */
type SharedKeyCheck = ClusterFlags & Pick<Operation, "installsKeys"> & { readonly path: string };

/**
 * Compares the assets with the keys on all masters. An empty machine cannot tell that the assets are old, but the other
 * masters can.
 * @param nodes by name; what workers report is ignored
 * @returns the difference, if there is one
 * @throws AssetsError if they differ, and the command would install keys. Other commands only warn
 */
export async function checkSharedKeys(
  nodes: ReadonlyMap<string, { readonly greeting: Pick<NodeGreeting, "sharedKeys"> }>,
  { spec, assets: { directory } }: Pick<LoadedCluster, "spec" | "assets">,
  check: SharedKeyCheck,
  context: CommandContext,
): Promise<AssetsError | undefined> {
  const reported = spec.definition.masters
    .map(({ nodeName }) => [nodeName, nodes.get(nodeName)?.greeting.sharedKeys ?? ""] as const);
  const keys = await readAcceptedKeys({ spec, directory, ports: context.ports });
  const mismatches = compareWithAssets(keys, new Map(reported));
  const error = keyMismatchError(
    mismatches,
    spec.definition.recipients,
  );
  if (error !== undefined) reportOldFiles(error, check, context);
  return error;
}

/** @throws the error if the command would install keys. Other commands only warn */
export function reportOldFiles(
  error: AssetsError,
  { path, assetsDir, json, installsKeys }: SharedKeyCheck,
  { terminal }: CommandContext,
): void {
  if (installsKeys) throw error;
  if (json) return;
  // Also with --quiet: a nightly backup is useless if its assets cannot decrypt it.
  const hints = withDefinition(error.hints, clusterArguments(path, assetsDir));
  warn(terminal, error.message);
  terminal.err(safeLines(hints.map((hint) => `  hint: ${hint}`)));
}
