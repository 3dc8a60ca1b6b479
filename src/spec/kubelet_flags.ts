/** The kubelet's flags whose values hakube's scripts rely on. A definition and an adopted node may have no others. */
export const requiredKubeletFlags = {
  "config": "/var/lib/kubelet/config.yaml",
  "kubeconfig": "/etc/kubernetes/kubelet.conf",
  "root-dir": "/var/lib/kubelet",
  "cert-dir": "/var/lib/kubelet/pki",
  "cgroup-driver": "systemd",
  "pod-manifest-path": "/etc/kubernetes/manifests",
} as const;

/** Whether a flag has another value than the required one. A directory may end with a slash. */
export function differsFromRequired(value: string, required: string): boolean {
  return value.replace(/\/+$/, "") !== required;
}
