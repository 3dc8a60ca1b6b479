import { createHash } from "node:crypto";
import type { ApiServerFile, ClusterDefinition } from "../definition/cluster_definition.ts";
import { nodePaths } from "./node_paths.ts";
import type { FileSpec } from "./spec.ts";

/**
 * The name depends on the content. So a changed file is a changed flag: it goes to one master first, and the old file
 * is still there if the API server rejects the new one.
 */
export function apiServerFilePath({ flag, text }: ApiServerFile): string {
  const digest = createHash("sha256").update(text).digest("hex");
  return `${nodePaths.apiServerFiles}/${flag}-${digest.slice(0, 12)}`;
}

/** The files of `apiServerFiles` on a master. */
export function apiServerFiles(definition: ClusterDefinition): FileSpec[] {
  return definition.apiServerFiles.map((file) => (
    { step: "control-plane", path: apiServerFilePath(file), mode: "0600", content: file.text }
  ));
}

/** Whether the definition has a file for this flag, whose content it has checked. */
export function hasApiServerFile({ apiServerFiles }: ClusterDefinition, flag: string): boolean {
  return apiServerFiles.some((file) => file.flag === flag);
}
