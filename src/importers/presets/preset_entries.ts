import type { AddonInput } from "../../definition/keys/addon_keys.ts";

/**
 * The checksums of charts are those in each project's `index.yaml`. The manifest of local-path is in its Go module, and
 * `hack/build-install-yaml.sh` in the module of the Gateway API writes the released file.
 */

/** The charts wait 10 to 20 seconds before they ask whether a pod is ready. */
const soon = { initialDelaySeconds: 0, periodSeconds: 2, failureThreshold: 15 };

/** The kubelets have certificates from the cluster's CA, so it needs no `--kubelet-insecure-tls`. */
export const metricsServer: AddonInput = {
  name: "metrics-server",
  chart: {
    url:
      "https://github.com/kubernetes-sigs/metrics-server/releases/download/metrics-server-helm-chart-3.13.1/metrics-server-3.13.1.tgz",
    sha256: "084e6edb680cf4e2acc30bd496568c53fdf663cbacf6e17876b25785c35b7a13",
  },
  namespace: "kube-system",
  values: { readinessProbe: soon },
  images: ["registry.k8s.io/metrics-server/metrics-server:v0.8.1"],
};

export const localPath: AddonInput = {
  name: "local-path",
  manifest: {
    url:
      "https://raw.githubusercontent.com/rancher/local-path-provisioner/v0.0.37/deploy/local-path-storage.yaml",
    sha256: "9781b39c24f3f651bd6d6e41b561e04e4904bbdb6d4f8c7a6009df3a702dcd65",
  },
  // Only a ConfigMap names the second one, which creates the directories.
  images: ["docker.io/rancher/local-path-provisioner:v0.0.37", "docker.io/library/busybox:latest"],
};

/** The class in the manifest of local-path is not the default. */
export const defaultStorage: AddonInput = {
  name: "default-storage",
  manifest: [{
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: {
      name: "local",
      annotations: { "storageclass.kubernetes.io/is-default-class": "true" },
    },
    provisioner: "rancher.io/local-path",
    volumeBindingMode: "WaitForFirstConsumer",
  }],
  images: [],
};

export const metallb: AddonInput = {
  name: "metallb",
  chart: {
    url:
      "https://github.com/metallb/metallb/releases/download/metallb-chart-0.16.1/metallb-0.16.1.tgz",
    sha256: "fb06bb584fcb7856f15733b2a6a2aff5b61b5c350687e341c163ae24a5938adc",
  },
  namespace: "metallb-system",
  values: {
    // Only BGP needs FRR.
    frrk8s: { enabled: false },
    // Its webhook gets a certificate only after a minute or two. Until then, it would refuse the addresses.
    crds: { validationFailurePolicy: "Ignore" },
    controller: { readinessProbe: soon },
    // kubeadm excludes masters from load balancers, but a small cluster has no other nodes.
    speaker: { ignoreExcludeLB: true, readinessProbe: soon },
  },
  images: ["quay.io/metallb/controller:v0.16.1", "quay.io/metallb/speaker:v0.16.1"],
};

/** Lets MetalLB announce these ranges in the network of the nodes. */
export function addressPool(addresses: readonly string[]): AddonInput {
  const [apiVersion, metadata] = ["metallb.io/v1beta1", { name: "default" }];
  return {
    name: "metallb-addresses",
    namespace: metallb.namespace,
    manifest: [
      { apiVersion, kind: "IPAddressPool", metadata, spec: { addresses } },
      { apiVersion, kind: "L2Advertisement", metadata },
    ],
    images: [],
  };
}

export const gatewayApi: AddonInput = {
  name: "gateway-api",
  manifest: {
    url:
      "https://github.com/kubernetes-sigs/gateway-api/releases/download/v1.6.1/standard-install.yaml",
    sha256: "24d931f22abd8e40c973264319ead7cfa09d0fb7716b7ab1ee2ff174cb063a73",
  },
  images: [],
};

/** It has a gateway for HTTP that routes of all namespaces can use, and serves Ingress objects too. */
export const traefik: AddonInput = {
  name: "traefik",
  chart: {
    url: "https://traefik.github.io/charts/traefik/traefik-41.5.0.tgz",
    sha256: "30f8db73182019b2764179d7fc0a7efc9505670204f847ffc3a779bacaae3a1a",
  },
  namespace: "traefik",
  values: {
    deployment: { replicas: 2 },
    providers: { kubernetesGateway: { enabled: true } },
    gateway: { name: "traefik", listeners: { web: { namespacePolicy: { from: "All" } } } },
    global: { checkNewVersion: false },
    readinessProbe: soon,
  },
  images: ["docker.io/library/traefik:v3.7.13"],
};
