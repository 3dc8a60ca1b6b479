import { existsSync } from "node:fs";
import { minorVersion } from "../../src/definition/version.ts";
import { cache, labDefinition } from "../e2e/lab.ts";
import { olderReleases } from "../e2e/lab_versions.ts";

/** The release of Kubernetes before the newest, for upgrade tests. */
export const oldRelease = { kubernetesVersion: olderReleases.at(-1) ?? "" };

/** The lab's definition with that release. @throws Error if the lab was built without it */
export async function oldDefinition(
  keyFile: string,
  names?: readonly string[],
): Promise<object> {
  const { kubernetesVersion: version } = oldRelease;
  if (!existsSync(`${cache}/mirror/kubernetes/core:/stable:/v${minorVersion(version)}`)) {
    throw new Error(`the lab has no Kubernetes ${version}: lab build ${version}`);
  }
  return await labDefinition(keyFile, names, oldRelease);
}
