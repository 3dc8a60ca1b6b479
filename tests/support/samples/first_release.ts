import { stringify } from "yaml";
import type { StateAnswer } from "../../../src/cluster/facts/state_protocol.ts";
import { controlPlaneManifests } from "./observed_masters.ts";

const flags = (values: Record<string, string>) => ({
  extraArgs: Object.entries(values).map(([name, value]) => ({ name, value })),
});

/** The defaults of the release 950bc4c, as its boot scripts have them. */
export const firstDefaults = {
  apiServer: flags({
    "profiling": "false",
    "audit-policy-file": "/etc/kubernetes/audit/policy.yaml",
    "audit-log-path": "/var/log/kubernetes/audit/audit.log",
    "audit-log-maxage": "30",
    "audit-log-maxbackup": "10",
    "audit-log-maxsize": "100",
    "encryption-provider-config": "/etc/kubernetes/encryption/config.yaml",
  }),
  controllerManager: flags({ profiling: "false" }),
  scheduler: flags({ profiling: "false" }),
  kubelet: {
    cgroupDriver: "systemd",
    authentication: { anonymous: { enabled: false }, webhook: { enabled: true } },
    authorization: { mode: "Webhook" },
    readOnlyPort: 0,
    rotateCertificates: true,
    seccompDefault: true,
    protectKernelDefaults: true,
  },
  kubeProxy: { metricsBindAddress: "127.0.0.1:10249" },
};

const extraVolumes = ([
  ["audit-policy", "/etc/kubernetes/audit/policy.yaml", true, "File"],
  ["audit-logs", "/var/log/kubernetes/audit", false, "DirectoryOrCreate"],
  ["encryption-config", "/etc/kubernetes/encryption/config.yaml", true, "File"],
] as const).map(([name, path, readOnly, pathType]) => (
  { name, hostPath: path, mountPath: path, readOnly, pathType }
));

/** What a master of that release answers to `settings`. It has the address and ranges of `resolvedDefinition()`. */
export function firstReleaseAnswer(own: Record<string, string> = {}): StateAnswer<"settings"> {
  const { kubelet, kubeProxy, ...defaults } = firstDefaults;
  const extraArgs = [...defaults.apiServer.extraArgs, ...flags(own).extraArgs];
  const programs = { ...defaults, apiServer: { extraArgs, extraVolumes } };
  const documents = [
    { kind: "ClusterConfiguration", ...programs },
    { kind: "KubeletConfiguration", ...kubelet },
    { kind: "KubeProxyConfiguration", ...kubeProxy },
  ];
  // kubeadm adds this flag itself.
  const controllerManager = flags({
    "profiling": "false",
    "cluster-signing-cert-file": "/etc/kubernetes/pki/ca.crt",
  });
  return {
    manifests: "compared",
    given: documents.map((document) => stringify(document)).join("---\n"),
    network: "# flannel\n",
    controlPlane: controlPlaneManifests({ ...programs, controllerManager }),
    cluster: stringify({
      ...programs,
      controlPlaneEndpoint: "10.88.0.9:6443",
      networking: {
        podSubnet: "10.32.0.0/12",
        serviceSubnet: "10.96.0.0/12",
        dnsDomain: "cluster.local",
      },
    }),
    kubelet: stringify({
      apiVersion: "kubelet.config.k8s.io/v1beta1",
      kind: "KubeletConfiguration",
      ...kubelet,
    }),
    kubeProxy: stringify(kubeProxy),
  };
}
