import { Buffer } from "node:buffer";
import { stringify } from "yaml";
import type { Ports } from "../ports.ts";
import type { CheckedAssets } from "./check_assets.ts";
import { validity } from "./pki/certificate_details.ts";
import { issueCertificate } from "./pki/x509_certificates.ts";
import { readKubernetesCA } from "./kubernetes_ca.ts";

/** The group to which kubeadm gives the role cluster-admin (since Kubernetes 1.29). */
const administratorsGroup = "kubeadm:cluster-admins";

export interface KubeconfigOptions {
  readonly clusterName: string;
  /** URL of the API server: `https://10.0.0.9:6443`. */
  readonly server: string;
  /** The name that kubectl expects in the server's certificate. Default: the host of `server`. */
  readonly serverName?: string | undefined;
  /** Further URLs of the same API, by the name of a master. Each gets a context of its own. */
  readonly masterServers?: ReadonlyMap<string, string>;
  /** Common name of the certificate, which appears in the audit log. Default: `hakube-admin`. */
  readonly user?: string;
  /** Organization of the certificate. Default: {@link administratorsGroup}. */
  readonly group?: string;
  readonly ttlHours: number;
}

interface ClusterEntry {
  readonly name: string;
  readonly cluster: {
    readonly server: string;
    readonly "tls-server-name"?: string;
    readonly "certificate-authority-data": string;
  };
}

interface ContextEntry {
  readonly name: string;
  readonly context: object;
}

/** What kubectl reads, as YAML or as JSON. The first entry of each list belongs to the current context. */
export interface KubeconfigDocument {
  readonly apiVersion: "v1";
  readonly kind: "Config";
  readonly clusters: readonly [ClusterEntry, ...ClusterEntry[]];
  readonly users: readonly [{ readonly name: string; readonly user: object }];
  readonly contexts: readonly [ContextEntry, ...ContextEntry[]];
  readonly "current-context": string;
}

/** A kubeconfig with its own client certificate. It contains a private key. */
export interface Kubeconfig {
  readonly document: KubeconfigDocument;
  /** When the certificate expires. */
  readonly expires: Date;
  /** When the CA expires, if that is before the requested time. The certificate expires then, too. */
  readonly expiresEarly: Date | undefined;
}

/** Formats a kubeconfig as YAML. */
export function kubeconfigText({ document }: Kubeconfig): string {
  return stringify(document, kubeconfigFormat);
}

/** The layout of kubectl. Programs that still read YAML 1.1 need quotes around names such as `on`. */
export const kubeconfigFormat = {
  lineWidth: 0,
  indentSeq: false,
  compat: "yaml-1.1",
} as const;

/**
 * Creates a kubeconfig with a new client certificate. This needs only the assets, not a node.
 * @throws AssetsError when the Kubernetes CA in the assets is damaged
 */
export async function createKubeconfig(
  assets: Pick<CheckedAssets, "directory" | "readLine">,
  options: KubeconfigOptions,
  ports: Pick<Ports, "clock" | "random">,
): Promise<Kubeconfig> {
  const user = options.user ?? "hakube-admin";
  const { ca, caPem } = await readKubernetesCA(assets);
  const request = {
    commonName: user,
    organization: options.group ?? administratorsGroup,
    dnsNames: [],
    ipAddresses: [],
    usages: ["clientAuth"],
    validityHours: options.ttlHours,
  } as const;
  const issued = await issueCertificate(request, ca, ports);
  const { notAfter } = ca.certificate;
  const requestedEnd = ports.clock.now().getTime() + options.ttlHours * 3_600_000;
  return {
    document: kubeconfigDocument(options, user, caPem, issued),
    expires: validity(ports.clock.now(), options.ttlHours, notAfter).notAfter,
    expiresEarly: requestedEnd > notAfter.getTime() ? notAfter : undefined,
  };
}

function kubeconfigDocument(
  { clusterName, server, serverName, masterServers = new Map() }: KubeconfigOptions,
  user: string,
  caPem: string,
  issued: { certificatePem: string; keyPem: string },
): KubeconfigDocument {
  // kubectl merges kubeconfigs by name, so the users of two clusters need different names.
  const name = `${user}@${clusterName}`;
  const trust = { "certificate-authority-data": base64(caPem) };
  // The name of a cluster has no slash, so these cannot be the names of other clusters.
  const others = [...masterServers].map(([master, server]) => (
    { name: `${clusterName}/${master}`, cluster: { server, ...trust } }
  ));
  const context = (cluster: string): ContextEntry => (
    { name: `${user}@${cluster}`, context: { cluster, user: name } }
  );
  return {
    apiVersion: "v1",
    kind: "Config",
    clusters: [{
      name: clusterName,
      cluster: {
        server,
        ...serverName !== undefined && { "tls-server-name": serverName },
        ...trust,
      },
    }, ...others],
    users: [{
      name,
      user: {
        "client-certificate-data": base64(issued.certificatePem),
        "client-key-data": base64(issued.keyPem),
      },
    }],
    contexts: [context(clusterName), ...others.map((other) => context(other.name))],
    "current-context": name,
  };
}

function base64(text: string): string {
  return Buffer.from(text).toString("base64");
}
