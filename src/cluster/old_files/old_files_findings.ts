import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { HakubeError } from "../../errors.ts";
import { note, problem, type StatusFinding } from "../cluster_status.ts";
import { type ComparedCopy, describeUndone, findUndone } from "./compare_copy.ts";
import { definitionParts } from "./definition_parts.ts";

/**
 * Tells `status` about the changes for which `apply` would refuse these files. Old files do not make a cluster unhealthy.
 * @param hasProblems then the old files may be their cause, and no hint that follows from them is safe
 */
export async function findOldFiles(
  definition: ClusterDefinition,
  copy: Omit<ComparedCopy, "mayFetch">,
  hasProblems: boolean,
): Promise<StatusFinding[]> {
  const unsure = (reason: string): StatusFinding[] => [
    note("old-files", `cannot tell whether your files are current: ${reason}`),
  ];
  try {
    const parts = definitionParts(definition, copy.history);
    const undone = await findUndone({ ...copy, mayFetch: false }, parts);
    if (undone[0]?.doubt !== undefined) return unsure(undone[0].doubt);
    return undone.slice(-3).map((change) =>
      (hasProblems ? problem : note)(
        "old-files",
        `your files lack a change: ${describeUndone(change)}`,
      )
    );
  } catch (error) {
    if (!(error instanceof HakubeError)) throw error;
    return unsure(error.message);
  }
}
