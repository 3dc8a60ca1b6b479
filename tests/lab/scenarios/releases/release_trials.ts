import { defaultKubernetes } from "../../../../src/catalog/kubernetes.ts";
import { minorVersion } from "../../../../src/definition/version.ts";
import { labReleases, newerEtcd, olderReleases } from "../../../support/lab_versions.ts";
import type { LabTest } from "../../runner/suite.ts";

/** Keys of a definition. Everything else has the default that users get. */
export interface Versions {
  readonly kubernetesVersion: string;
  readonly etcdVersion?: string;
}

/** A cluster that is installed with one minor release, and upgraded to the next. */
export interface ReleaseTrial extends LabTest {
  readonly from: Versions;
  readonly to: Versions;
  readonly machines: readonly string[];
}

/**
 * The upgrade from 1.33 also takes etcd from 3.5 to 3.6, which only several members can get wrong. The upgrade from the
 * default is the one that most clusters have ahead of them.
 */
const withThreeMasters = ["1.33", minorVersion(defaultKubernetes)];

/** One trial per supported release, oldest first. After the newest, only etcd can be upgraded. */
export const releaseTrials: readonly ReleaseTrial[] = labReleases.map(
  (kubernetesVersion, index) => {
    const id = minorVersion(kubernetesVersion);
    const next = labReleases[index + 1];
    const others = labReleases.slice(index, index + 2).filter((one) => one !== defaultKubernetes);
    return {
      id,
      what: `install, operate and upgrade Kubernetes ${kubernetesVersion}`,
      // Other versions of etcd come with any release besides the default.
      build: others.length > 0 ? others : olderReleases.slice(0, 1),
      from: { kubernetesVersion },
      to: next === undefined
        ? { kubernetesVersion, etcdVersion: newerEtcd }
        : { kubernetesVersion: next },
      machines: withThreeMasters.includes(id) ? ["m0", "m1", "m2", "w0"] : ["m0", "w0"],
    };
  },
);
