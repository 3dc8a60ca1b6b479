import type { ClusterDefinition, NodeDefinition } from "../definition/cluster_definition.ts";
import { durationIn, expectedGoDuration } from "../formats/duration.ts";
import { assetPaths, type CASpec, type CertificateSpec } from "./spec.ts";

const caValidityHours = 10 * 365 * 24;
const defaultLeafHours = 365 * 24;

/** How long the certificates that hakube signs are valid: as long as kubeadm's, which is a year by default. */
export function leafValidityHours({ kubeadm }: Pick<ClusterDefinition, "kubeadm">): number {
  return validityIn(kubeadm.clusterConfiguration);
}

/** No node renews its certificates by itself, so a shorter life would stop the cluster during a vacation. */
export const minLifetimeDays = 30;

/** Whether a cluster can live with this value of `certificateValidityPeriod`. `12m` are minutes, and not months. */
export function isUsableLifetime(period: unknown): boolean {
  return expectedGoDuration(period) === undefined &&
    durationIn("s", `${period}`) >= minLifetimeDays * 86_400;
}

/** What to write instead of a lifetime that is not usable. */
export const lifetimeHint: string = `write at least ${minLifetimeDays} days, in hours: "${
  minLifetimeDays * 24
}h", or "8760h" for one year`;

/** Whether kubeadm's document in a cluster or a snapshot gives certificates the lifetime of the definition. */
export function hasLifetime(
  clusterConfiguration: Readonly<Record<string, unknown>>,
  definition: Pick<ClusterDefinition, "kubeadm">,
): boolean {
  // kubeadm writes the duration in other units, so the numbers may be rounded differently.
  return Math.abs(validityIn(clusterConfiguration) - leafValidityHours(definition)) < 1 / 3600;
}

function validityIn(clusterConfiguration: Readonly<Record<string, unknown>>): number {
  const period = clusterConfiguration["certificateValidityPeriod"];
  if (typeof period !== "string" || period.startsWith("-")) return defaultLeafHours;
  return durationIn("s", period) / 3600 || defaultLeafHours;
}

/**
 * Certificates with fewer days left are renewed: 90, or a quarter of a life that is shorter than a year. Otherwise a
 * new certificate could be due at once.
 */
export function leafRenewalDays(validityHours: number): number {
  return Math.min(90, Math.floor(validityHours / 24 / 4));
}

/** {@link leafRenewalDays} for the certificates of a cluster. */
export function clusterRenewalDays(definition: Pick<ClusterDefinition, "kubeadm">): number {
  return leafRenewalDays(leafValidityHours(definition));
}

/** Path of etcd's CA certificate in the assets directory. */
export function etcdCAPath(definition: ClusterDefinition): string {
  return `${definition.etcdPKIDir}/ca.pem`;
}

/** Paths of the front proxy's certificates in the assets directory. */
export const frontProxyPaths = {
  ca: "pki/kubernetes/front-proxy-ca.crt",
  caKey: "pki/kubernetes/front-proxy-ca.key",
  client: "pki/kubernetes/front-proxy-client.crt",
  clientKey: "pki/kubernetes/front-proxy-client.key",
} as const;

/** The cluster's CAs. Only the key of the Kubernetes CA is ever sent to nodes. */
export function caSpecs(definition: ClusterDefinition): CASpec[] {
  return [
    {
      name: "etcd",
      commonName: definition.etcdCACommonName,
      validityHours: definition.etcdCACertExpiryHours,
      certificatePath: etcdCAPath(definition),
      keyPath: `${definition.etcdPKIDir}/ca-key.pem`,
    },
    {
      name: "kubernetes",
      commonName: "kubernetes",
      validityHours: caValidityHours,
      certificatePath: assetPaths.kubernetesCA,
      keyPath: assetPaths.kubernetesCAKey,
    },
    {
      name: "front-proxy",
      commonName: "front-proxy-ca",
      validityHours: caValidityHours,
      certificatePath: frontProxyPaths.ca,
      keyPath: frontProxyPaths.caKey,
    },
  ];
}

/**
 * The leaf certificates that hakube issues, because the keys of their CAs stay on the admin machine. kubeadm issues all
 * others on the masters.
 */
export function certificateSpecs(definition: ClusterDefinition): CertificateSpec[] {
  return [
    ...definition.masters.flatMap((master) => etcdCertificates(definition, master)),
    { ...frontProxyClient, validityHours: leafValidityHours(definition) },
  ];
}

/** The purpose of a certificate for a master's etcd member. */
export type EtcdCertificate = "server" | "peer" | "client";

/** Path of an etcd certificate in the assets directory. */
export function etcdCertificatePath(
  definition: ClusterDefinition,
  master: NodeDefinition,
  certificate: EtcdCertificate,
): string {
  return `${definition.etcdPKIDir}/etcd-${master.nodeName}-${certificate}.pem`;
}

/** Path of an etcd certificate's key in the assets directory. */
export function etcdKeyPath(
  definition: ClusterDefinition,
  master: NodeDefinition,
  certificate: EtcdCertificate,
): string {
  return `${definition.etcdPKIDir}/etcd-${master.nodeName}-${certificate}-key.pem`;
}

function etcdCertificates(
  definition: ClusterDefinition,
  master: NodeDefinition,
): CertificateSpec[] {
  const leaf = (certificate: EtcdCertificate) => ({
    ca: "etcd" as const,
    certificatePath: etcdCertificatePath(definition, master, certificate),
    keyPath: etcdKeyPath(definition, master, certificate),
    validityHours: leafValidityHours(definition),
  });
  const member = {
    commonName: master.nodeName,
    organization: undefined,
    dnsNames: [master.nodeName, "localhost"],
    // The API server on this master connects to 127.0.0.1.
    ipAddresses: [master.privateIP, "127.0.0.1"],
    // etcd is also a client: its gateway connects to its own server with the server certificate, and members connect
    // to each other (etcd-io/etcd#9785).
    usages: ["serverAuth", "clientAuth"] as const,
  };
  return [
    { ...leaf("server"), ...member },
    { ...leaf("peer"), ...member },
    {
      ...leaf("client"),
      commonName: definition.etcdClientCommonName,
      // Distinguishes the masters' API servers, which all have the same common name.
      organization: master.nodeName,
      dnsNames: [master.nodeName],
      ipAddresses: [],
      usages: ["clientAuth"],
    },
  ];
}

/** API servers present it to aggregated API servers. kubeadm requires the same name on all masters. */
const frontProxyClient: Omit<CertificateSpec, "validityHours"> = {
  ca: "front-proxy",
  certificatePath: frontProxyPaths.client,
  keyPath: frontProxyPaths.clientKey,
  commonName: "front-proxy-client",
  organization: undefined,
  dnsNames: ["front-proxy-client"],
  ipAddresses: [],
  usages: ["clientAuth"],
};
