import { existsSync } from "node:fs";
import { defaultKubernetes } from "../../../../src/catalog/kubernetes.ts";
import { minorVersion } from "../../../../src/definition/version.ts";
import { cache, labDefinition } from "../../cluster/lab.ts";
import { olderReleases } from "../../../support/lab_versions.ts";

/** The release of Kubernetes before the default, for upgrade tests. */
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

/** The lab's definition for an upgrade. It names the version, because a running cluster would keep its own. */
export async function newDefinition(keyFile: string, names?: readonly string[]): Promise<object> {
  return await labDefinition(keyFile, names, { kubernetesVersion: defaultKubernetes });
}
