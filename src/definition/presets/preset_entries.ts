import { presetPins, presetVersion, traefikTag } from "../../catalog/presets.ts";
import type { AddonInput, RemoteInput } from "../keys/addon_keys.ts";

/** The charts wait 10 to 20 seconds before they ask whether a pod is ready. */
const soon = { initialDelaySeconds: 0, periodSeconds: 2, failureThreshold: 15 };

/** The kubelets have certificates from the cluster's CA, so it needs no `--kubelet-insecure-tls`. */
export const metricsServer: AddonInput = {
  name: "metrics-server",
  chart: namedChart(presetPins.metricsServer),
  namespace: "kube-system",
  values: { readinessProbe: soon },
  images: presetPins.metricsServer.images,
};

/** The pods that create its directories mount a path of the node. */
export const localPathNamespace: AddonInput = privileged("local-path", "local-path-storage");

export const localPath: AddonInput = {
  name: "local-path",
  manifest: presetPins.localPath.file,
  images: presetPins.localPath.images,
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

/** Its speakers use the network of the node (MetalLB, "Installation with Helm"). */
export const metallbNamespace: AddonInput = privileged("metallb", "metallb-system");

export const metallb: AddonInput = {
  name: "metallb",
  chart: namedChart(presetPins.metallb),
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
  images: presetPins.metallb.images,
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
  manifest: presetPins.gatewayApi.file,
  images: presetPins.gatewayApi.images,
};

/** It has a gateway for HTTP and HTTPS that routes of all namespaces can use, and serves Ingress objects too. */
export const traefik: AddonInput = {
  name: "traefik",
  chart: namedChart(presetPins.traefik),
  namespace: "traefik",
  values: {
    image: { tag: traefikTag },
    deployment: { replicas: 2 },
    providers: { kubernetesGateway: { enabled: true } },
    gateway: {
      name: "traefik",
      listeners: {
        web: { namespacePolicy: { from: "All" } },
        // The service forwards 443 to this port. Until the Secret exists, only the listener for HTTP has routes.
        websecure: {
          port: 8443,
          protocol: "HTTPS",
          namespacePolicy: { from: "All" },
          certificateRefs: [{ name: "traefik-tls" }],
        },
      },
    },
    global: { checkNewVersion: false },
    readinessProbe: soon,
  },
  images: presetPins.traefik.images,
};

/**
 * A hook of the chart waits until the webhook answers, so the next add-on can have issuers and certificates.
 * Its support for the Gateway API stays off, because with it the controller does not start without those CRDs.
 */
export const certManager: AddonInput = {
  name: "cert-manager",
  chart: namedChart(presetPins.certManager),
  namespace: "cert-manager",
  values: { crds: { enabled: true } },
  images: presetPins.certManager.images,
};

/** It has no `once`, because nothing else updates Flux until the user puts it into a repository. */
export const flux: AddonInput = {
  name: "flux",
  manifest: presetPins.flux.file,
  images: presetPins.flux.images,
};

/**
 * Lets the pods of an add-on start in a cluster that enforces a Pod Security Standard by default. The presets without
 * such an entry meet the standard `restricted`.
 */
function privileged(addon: string, namespace: string): AddonInput {
  const labels = Object.fromEntries(
    ["enforce", "audit", "warn"].map((
      mode,
    ) => [`pod-security.kubernetes.io/${mode}`, "privileged"]),
  );
  return {
    name: `${addon}-namespace`,
    manifest: [{ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace, labels } }],
    images: [],
  };
}

/** With its repository, `addons outdated` and Renovate find the newer versions of a chart. */
function namedChart({ home, file: { url, sha256 } }: typeof presetPins.traefik): RemoteInput {
  return { ...home, version: presetVersion(url), sha256 };
}
