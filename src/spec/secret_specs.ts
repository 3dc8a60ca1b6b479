import type { ClusterDefinition, NodeDefinition } from "../definition/cluster_definition.ts";
import {
  etcdCAPath,
  type EtcdCertificate,
  etcdCertificatePath,
  etcdKeyPath,
  frontProxyPaths,
} from "./certificate_specs.ts";
import { nodePaths } from "./node_paths.ts";
import { s3Secret } from "./scheduled_snapshots.ts";
import { mirrorLogins } from "./site/mirror_access.ts";
import { assetPaths, type InstalledSecret, type SecretSource, type SecretSpec } from "./spec.ts";

/**
 * The secrets that a node gets in the bundle. They never include the CA keys of etcd and of the front proxy: with these
 * keys an attacker could read and change all etcd data, or impersonate any user to the API server.
 */
export function secretSpecs(definition: ClusterDefinition, node: NodeDefinition): SecretSpec[] {
  const fromUser = [...mirrorLogins(definition, node.packageManager), ...hostSecrets(node)];
  if (node.role === "worker") return [...fromUser, discovery(node), nodeCertificate(node)];
  return [
    ...fromUser,
    ...kubernetesSecrets(definition, node),
    ...etcdSecrets(definition, node),
    ...(definition.encryptionAtRest ? [encryptionConfig] : []),
    ...(definition.hooks.cloudProviderConfig === undefined ? [] : [cloudConfig]),
    ...s3Secret(definition),
    discovery(node),
    nodeCertificate(node),
  ];
}

/** Whether this is the certificate or the key of one of the leaf certificates that hakube renews. */
export function isLeafFile({ source, installAs }: SecretSpec): boolean {
  return source.kind === "asset" && installAs !== undefined && leafPaths.has(installAs.path);
}

/** Whether this is a key that all masters share and that can be replaced while the cluster is running. */
export function isSharedKey({ source }: SecretSpec): boolean {
  return source.kind === "encryption-config" ||
    source.kind === "asset" && serviceAccountKeys.includes(source.path);
}

const serviceAccountKeys: readonly string[] = [
  assetPaths.serviceAccountKey,
  assetPaths.serviceAccountPublicKey,
];

/** Whether this is the certificate or the key of the Kubernetes CA. */
export function isKubernetesCA({ source }: SecretSpec): boolean {
  return source.kind === "signing-ca" ||
    source.kind === "asset" && kubernetesCA.includes(source.path);
}

const kubernetesCA: readonly string[] = [assetPaths.kubernetesCA, assetPaths.kubernetesCAKey];

/** Whether hakube issues it for each run, and does not keep it. */
export function isIssuedPerRun({ kind }: SecretSource): boolean {
  return kind === "discovery" || kind === "node-certificate" || kind === "mirror-certificate";
}

/** Whether this is a certificate, or the key of one. */
export function isCertificateFile(secret: SecretSpec): boolean {
  return /\.(crt|key)$/.test(secret.installAs?.path ?? "") && !isSharedKey(secret) &&
    secret.source.kind !== "host-file";
}

const leafPaths: ReadonlySet<string> = new Set([
  `${nodePaths.etcdPKI}/server`,
  `${nodePaths.etcdPKI}/peer`,
  `${nodePaths.kubernetesPKI}/apiserver-etcd-client`,
  `${nodePaths.kubernetesPKI}/front-proxy-client`,
].flatMap((path) => [`${path}.crt`, `${path}.key`]));

function hostSecrets({ host }: NodeDefinition): SecretSpec[] {
  return (host?.secretFiles ?? []).map(({ path, reference, mode }) =>
    installed({ kind: "host-file", reference }, {
      step: "host-settings",
      path,
      mode,
      owner: "root",
    })
  );
}

/** Not installed, because a node needs it only to join. */
function discovery({ nodeName }: NodeDefinition): SecretSpec {
  return {
    source: { kind: "discovery", nodeName },
    bundlePath: "discovery.conf",
    installAs: undefined,
  };
}

/** A step installs it only if the node needs a new one, because every run gets a different one. */
function nodeCertificate(node: NodeDefinition): SecretSpec {
  return {
    source: { kind: "node-certificate", node },
    bundlePath: "node-certificate.pem",
    installAs: undefined,
  };
}

const signingCA = installed(
  { kind: "signing-ca" },
  { step: "pki", path: nodePaths.signingCA, mode: "0644", owner: "root" },
);

const encryptionConfig = installed(
  { kind: "encryption-config" },
  { step: "pki", path: nodePaths.encryptionConfig, mode: "0600", owner: "root" },
);

const cloudConfig = installed(
  { kind: "cloud-config" },
  { step: "pki", path: nodePaths.cloudConfig, mode: "0600", owner: "root" },
);

function kubernetesSecrets(
  definition: ClusterDefinition,
  master: NodeDefinition,
): SecretSpec[] {
  const { kubernetesPKI: pki } = nodePaths;
  return [
    publicFile(assetPaths.kubernetesCA, `${pki}/ca.crt`),
    // The controller manager uses these two files to sign the kubelets' certificates.
    privateFile(assetPaths.kubernetesCAKey, `${pki}/ca.key`),
    signingCA,
    privateFile(assetPaths.serviceAccountKey, `${pki}/sa.key`),
    publicFile(assetPaths.serviceAccountPublicKey, `${pki}/sa.pub`),
    publicFile(frontProxyPaths.ca, `${pki}/front-proxy-ca.crt`),
    publicFile(frontProxyPaths.client, `${pki}/front-proxy-client.crt`),
    privateFile(frontProxyPaths.clientKey, `${pki}/front-proxy-client.key`),
    publicFile(etcdCAPath(definition), `${pki}/etcd/ca.crt`),
    publicFile(
      etcdCertificatePath(definition, master, "client"),
      `${pki}/apiserver-etcd-client.crt`,
    ),
    privateFile(etcdKeyPath(definition, master, "client"), `${pki}/apiserver-etcd-client.key`),
  ];
}

function etcdSecrets(definition: ClusterDefinition, master: NodeDefinition): SecretSpec[] {
  const { etcdPKI: pki } = nodePaths;
  const pair = (name: EtcdCertificate): SecretSpec[] => [
    publicFile(etcdCertificatePath(definition, master, name), `${pki}/${name}.crt`, "etcd"),
    privateFile(etcdKeyPath(definition, master, name), `${pki}/${name}.key`, "etcd"),
  ];
  return [
    publicFile(etcdCAPath(definition), `${pki}/ca.crt`, "etcd"),
    ...pair("server"),
    ...pair("peer"),
  ];
}

function publicFile(
  asset: string,
  path: string,
  owner: InstalledSecret["owner"] = "root",
): SecretSpec {
  return installed({ kind: "asset", path: asset }, { step: "pki", path, mode: "0644", owner });
}

function privateFile(
  asset: string,
  path: string,
  owner: InstalledSecret["owner"] = "root",
): SecretSpec {
  return installed({ kind: "asset", path: asset }, { step: "pki", path, mode: "0600", owner });
}

/** The path in the bundle is the same as on the node. */
function installed(source: SecretSource, installAs: InstalledSecret): SecretSpec {
  return { source, bundlePath: installAs.path.slice(1), installAs };
}
