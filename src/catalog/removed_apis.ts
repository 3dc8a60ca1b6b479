/** An API that a release of Kubernetes no longer serves. */
export interface RemovedApi {
  readonly minor: string;
  readonly apiVersion: string;
  /** The other kinds of this version stay. Without a list, all go. */
  readonly kinds?: readonly string[];
}

const validatingPolicies = ["ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding"];

/**
 * The removals of stored kinds between the supported releases. Source: `APILifecycleRemoved` in the Go module k8s.io/api,
 * from v0.34 to v0.37. An alpha API can also go without this notice.
 */
export const removedApis: readonly RemovedApi[] = [
  { minor: "1.32", apiVersion: "admissionregistration.k8s.io/v1alpha1", kinds: validatingPolicies },
  { minor: "1.32", apiVersion: "flowcontrol.apiserver.k8s.io/v1beta3" },
  { minor: "1.34", apiVersion: "admissionregistration.k8s.io/v1beta1", kinds: validatingPolicies },
  { minor: "1.35", apiVersion: "storage.k8s.io/v1alpha1" },
  { minor: "1.36", apiVersion: "storagemigration.k8s.io/v1alpha1" },
  { minor: "1.37", apiVersion: "certificates.k8s.io/v1alpha1", kinds: ["ClusterTrustBundle"] },
  { minor: "1.37", apiVersion: "networking.k8s.io/v1beta1" },
  { minor: "1.37", apiVersion: "storage.k8s.io/v1beta1" },
  { minor: "1.38", apiVersion: "admissionregistration.k8s.io/v1alpha1" },
  { minor: "1.38", apiVersion: "coordination.k8s.io/v1alpha2" },
  { minor: "1.38", apiVersion: "resource.k8s.io/v1beta1" },
];
