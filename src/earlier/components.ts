import type { Versions } from "../definition/cluster_definition.ts";
import type { ComponentVersions } from "../definition/known_releases.ts";
import { compareVersions, minorVersion } from "../definition/version.ts";
import type { ClusterRecord } from "../assets/cluster_record.ts";
import type { Manifest } from "../assets/manifest.ts";

/** What all releases up to 32fa728d chose if the definition named nothing. Their assets do not record it. */
export const earlierComponents = {
  flannel: "0.28.11",
  calico: "3.33.0",
  cilium: "1.20.2",
  weave: "2.9.0",
  helm: "3.22.0",
  "kube-network-policies": "1.1.1",
} as const;

/** For Kubernetes 1.34 and older. */
export const earlierCalico = "3.32.2";

/** In 950bc4c. */
export const firstFlannel = "0.28.10";

/** The AWS cloud-controller-manager of 32fa728d, by Kubernetes minor release. hakube 0.1.0 had no row for 1.37. */
export const earlierAwsReleases: Readonly<Record<string, string>> = {
  "1.31": "1.31.8",
  "1.32": "1.32.5",
  "1.33": "1.33.0",
  "1.34": "1.34.0",
  "1.35": "1.35.2",
  "1.36": "1.36.1",
  "1.37": "1.37.0",
};

/** The versions of the components for assets that do not record them, by the release that installed the cluster. */
export function componentsOfEarlierRelease(
  manifest: Manifest | undefined,
  record: ClusterRecord | undefined,
  versions: Versions | undefined,
): ComponentVersions {
  if (versions === undefined) return {};
  // Then the manifest was deleted.
  if (manifest === undefined && compareVersions(record?.createdWith ?? "0", "0.2.0") > 0) return {};
  const isRecordOf010 = record !== undefined && record.createdWith === undefined;
  const isRenderOf010 = manifest !== undefined && manifest.versions === undefined;
  const minor = minorVersion(versions.kubernetesVersion);
  const aws =
    earlierAwsReleases[minor === "1.37" && (isRecordOf010 || isRenderOf010) ? "1.36" : minor];
  return {
    ...earlierComponents,
    ...(compareVersions(minor, "1.35") < 0 && { calico: earlierCalico }),
    ...(isRecordOf010 && record.settings === undefined && { flannel: firstFlannel }),
    ...(aws !== undefined && { "aws-cloud-controller-manager": aws }),
  };
}
