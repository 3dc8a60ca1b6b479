import { Buffer } from "node:buffer";
import { pack } from "tar-stream";
import type { CheckedAssets } from "../assets/check_assets.ts";
import { encryptsSecrets } from "../assets/cluster_record.ts";
import { sha256 } from "../assets/digest.ts";
import { earlierRelease } from "../earlier/scripts.ts";
import { parseEncryptionKeys } from "../assets/encryption_keys.ts";
import { issueNodeCertificate } from "../assets/kubernetes_ca.ts";
import { createKubeconfig, kubeconfigText } from "../assets/kubeconfig.ts";
import { issueMirrorCertificate } from "../assets/mirror_secrets.ts";
import { splitCertificates } from "../assets/pki/certificate_details.ts";
import { parametersFile, type RunCode } from "../assets/scripts/runnable_scripts.ts";
import { formatEndpoint } from "../definition/endpoint.ts";
import type { Ports } from "../ports.ts";
import { criLoginToml, hostsToml, kubeletLoginsJson } from "../spec/containerd_config.ts";
import { s3Configuration } from "../spec/scheduled_snapshots.ts";
import { encryptionConfig } from "../spec/secret_documents.ts";
import type { SecretFile } from "../spec/secret_files.ts";
import {
  aptLoginEntry,
  type Credentials,
  curlLogin,
  dnfLogin,
  type LoginFile,
  loginOf,
} from "../spec/site/mirror_access.ts";
import { mirrorAssets } from "../spec/site/pack_mirror.ts";
import { assetPaths, type ClusterSpec, type SecretSource, type SecretSpec } from "../spec/spec.ts";
import { hakubeVersion } from "../version.ts";
import { mirrorLoginText } from "./mirror_login.ts";
import type { HakubeError } from "../errors.ts";

/** `run.json` in the bundle: the settings of a run. They are flat, because the script reads them line by line. */
export interface RunSettings {
  readonly runId: string;
  readonly node: string;
  /** Which steps run: those in the script's function `PHASE_steps`. */
  readonly phase: string;
  /** The user that hakube logged in as. It receives the cluster's SSH key, and kubectl access on masters. */
  readonly loginUser: string;
  /** How long the node waits until hakube confirms a change through a new login. */
  readonly loginSeconds?: string;
  readonly startedBy: string;
}

/** Additional settings for boot scripts. They are the same for all nodes of an installation. */
export type BootInputs = Readonly<{
  /** Whether a member without data starts a new etcd cluster or joins an existing one. */
  etcd: "new" | "existing";
  /** Whether etcd has ever had quorum. */
  quorumSeen: "yes" | "no";
}>;

/** What hakube uploads to a node. */
export interface Bundle {
  readonly bytes: Uint8Array;
  readonly sha256: string;
  readonly scriptSha256: string;
}

/**
 * Packs script, settings and secrets into a tar archive.
 * @param secrets by path below `secrets/`
 * @param companions the library and the other files that the script reads, by their path next to it
 */
export async function packBundle(
  script: string,
  settings: RunSettings,
  secrets: ReadonlyMap<string, Uint8Array>,
  companions: ReadonlyMap<string, string> = new Map(),
): Promise<Bundle> {
  const archive = pack();
  const chunks = Array.fromAsync(archive as AsyncIterable<Uint8Array>);
  const add = (name: string, bytes: Uint8Array | string) =>
    archive.entry({ name, mode: 0o600, mtime: new Date(0) }, bytes as string);
  add("script.sh", script);
  for (const [path, text] of companions) add(path, text);
  // A script refuses a bundle of another format.
  const format = earlierRelease(script) === "second" ? "1" : "2";
  add("run.json", `${JSON.stringify({ ...settings, format, hakubeVersion }, null, 2)}\n`);
  for (const [path, bytes] of secrets) add(`secrets/${path}`, bytes);
  archive.finalize();
  const bytes = Buffer.concat(await chunks);
  return { bytes, sha256: sha256(bytes), scriptSha256: runIdentity({ script, companions }) };
}

/** hakube attaches to a run with the same identity. That of a boot script is its checksum. */
export function runIdentity({ script, companions }: RunCode): string {
  return sha256(script + (companions.get(parametersFile) ?? ""));
}

/** How long a node can join with its certificate: longer than any run takes. */
const joinHours = 2;

/** Secrets from files that the definition names. */
export interface UserSecrets {
  /** Logins for mirrors, by file name as in the definition. */
  readonly credentials: ReadonlyMap<string, LoginFile>;
  /** The cloud provider's configuration, if the definition names one. */
  readonly cloudConfig?: Uint8Array | undefined;
  /** The secret files of add-ons, by name of the add-on. */
  readonly addonFiles?: ReadonlyMap<string, Uint8Array> | undefined;
  /** The secret files of the key `host`, by file name as in the definition. */
  readonly hostFiles?: ReadonlyMap<string, Uint8Array> | undefined;
  /** The files that are missing or broken. */
  readonly unusable?: readonly UnusableSecret[];
}

/** A secret file that hakube could not read. Code that needs it throws the error. */
export interface UnusableSecret extends SecretFile {
  /** Its path on this computer. */
  readonly file: string;
  readonly error: HakubeError;
}

/** Whether hakube has the user's file from which a secret comes, if there is one. */
export function isAvailable({ source }: SecretSpec, secrets: UserSecrets): boolean {
  if (source.kind === "addon-file") return secrets.addonFiles?.has(source.addon) ?? false;
  if (source.kind === "host-file") return secrets.hostFiles?.has(source.reference) ?? false;
  if (source.kind === "cloud-config") return secrets.cloudConfig !== undefined;
  if (source.kind === "kubelet-login") {
    return source.registries.every((one) => loginOf(one, secrets.credentials));
  }
  return !("credentialsFile" in source) || secrets.credentials.has(source.credentialsFile);
}

export interface SecretSources extends UserSecrets {
  readonly assets: Pick<CheckedAssets, "clusterRecord" | "directory" | "read" | "readLine">;
  readonly ports: Pick<Ports, "clock" | "random">;
  /** false: the node gets no certificate for joining. Its file is empty then, because boot scripts demand that it exists. */
  readonly mayJoin?: boolean;
}

/**
 * Reads or generates the secrets for a node's bundle.
 * @param wanted the secrets that this run needs
 * @returns their content, by path below `secrets/`
 */
export async function bundleSecrets(
  spec: ClusterSpec,
  wanted: readonly SecretSpec[],
  sources: SecretSources,
): Promise<Map<string, Uint8Array>> {
  const files = wanted.map(async ({ bundlePath, source }) =>
    [bundlePath, await secretBytes(spec, source, sources)] as const
  );
  return new Map(await Promise.all(files));
}

async function secretBytes(
  spec: ClusterSpec,
  source: SecretSource,
  sources: SecretSources,
): Promise<Uint8Array> {
  const { assets, ports } = sources;
  switch (source.kind) {
    case "asset":
      return await assets.read(source.path);
    case "signing-ca": {
      const pem = new TextDecoder().decode(await assets.read(assetPaths.kubernetesCA));
      return encode(splitCertificates(pem)[0] ?? "");
    }
    case "encryption-config":
      return encode(encryptionConfig(
        parseEncryptionKeys(await assets.readLine(assetPaths.encryptionKey)),
        encryptsSecrets(assets.clusterRecord),
      ));
    case "discovery":
      if (sources.mayJoin === false) return new Uint8Array();
      return await joinKubeconfig(spec, source.nodeName, sources);
    case "node-certificate":
      return encode(await issueNodeCertificate(assets, spec.definition, source.node, ports));
    case "mirror-certificate":
      return encode(await issueMirrorCertificate(assets, source.node, ports));
    case "cloud-config":
      return wasRead(sources.cloudConfig, "cloudProviderConfig");
    case "addon-file":
      return wasRead(sources.addonFiles?.get(source.addon), `the secretFile of ${source.addon}`);
    case "host-file":
      return wasRead(sources.hostFiles?.get(source.reference), source.reference);
    case "kubelet-login":
      return encode(
        kubeletLoginsJson(
          source.registries.map((one) => [one.name, findCredentials(one, sources)]),
        ),
      );
    case "pack-login": {
      const password = await assets.readLine(mirrorAssets.password);
      return encode(
        mirrorLoginText(source, password, spec.definition.mirrors, sources.credentials),
      );
    }
    default:
      return encode(userLoginText(spec, source, findCredentials(source, sources)));
  }
}

async function joinKubeconfig(
  spec: ClusterSpec,
  nodeName: string,
  { assets, ports }: SecretSources,
): Promise<Uint8Array> {
  const { clusterName, masterLoadBalancerAddress } = spec.definition;
  const kubeconfig = await createKubeconfig(assets, {
    clusterName,
    server: `https://${formatEndpoint(masterLoadBalancerAddress)}`,
    // The API server lets this user request a certificate only for the same name.
    user: `system:node:${nodeName}`,
    group: "system:nodes",
    ttlHours: joinHours,
  }, ports);
  return encode(kubeconfigText(kubeconfig));
}

/** Writes a login from one of the user's files for the program that needs it. */
export function userLoginText(
  { definition }: ClusterSpec,
  source: Extract<SecretSource, { readonly credentialsFile: string }>,
  credentials: Credentials,
): string {
  switch (source.kind) {
    case "s3-configuration":
      return s3Configuration(definition, credentials);
    case "curl-login":
      return curlLogin(credentials);
    case "dnf-login":
      return dnfLogin(credentials);
    case "apt-login":
      return aptLoginEntry(source.url, credentials);
    case "registry-login": {
      const mirror = definition.mirrors.images[source.registry];
      if (mirror === undefined) throw new Error(`no mirror of ${source.registry}`);
      if (source.isForCri) return criLoginToml(mirror, credentials);
      return hostsToml(source.registry, mirror, credentials);
    }
  }
}

function wasRead(bytes: Uint8Array | undefined, what: string): Uint8Array {
  if (bytes === undefined) throw new Error(`${what} was not read`);
  return bytes;
}

/** @throws UsageError if the file is missing or broken */
export function findCredentials(
  server: { readonly credentialsFile: string | undefined; readonly url?: string },
  { credentials, unusable = [] }: UserSecrets,
): Credentials {
  const { credentialsFile } = server;
  const found = loginOf(server, credentials);
  if (found !== undefined) return found;
  throw unusable.find(({ reference }) => reference === credentialsFile)?.error ??
    new Error(`the login in ${credentialsFile} was not read`);
}

function encode(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}
