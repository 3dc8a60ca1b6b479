import {
  earlierAwsReleases,
  earlierCalico,
  earlierComponents,
  firstFlannel,
} from "./default_versions.ts";
import type { Versions } from "../definition/cluster_definition.ts";
import type { ComponentVersions } from "../definition/known_releases.ts";
import { compareVersions, minorVersion } from "../definition/version.ts";
import type { ClusterRecord } from "../assets/cluster_record.ts";
import type { Manifest } from "../assets/manifest.ts";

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
