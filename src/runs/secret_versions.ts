import { Buffer } from "node:buffer";
import type { CheckedAssets } from "../assets/check_assets.ts";
import { sha256 } from "../assets/digest.ts";
import { isSharedKey } from "../spec/secret_specs.ts";
import { mirrorAssets } from "../spec/site/pack_mirror.ts";
import { type ClusterSpec, type SecretSpec, sshKeyPath } from "../spec/spec.ts";
import type { UserSecrets } from "./bundle.ts";

/** Identifies one value of a secret, without revealing it. */
export interface SecretVersion {
  /** Which secret it is, as 8 hexadecimal digits. */
  readonly place: string;
  /** Of the value, as 12 hexadecimal digits. */
  readonly digest: string;
  /** Where the user has the value, for messages. */
  readonly origin: string;
}

/** The secrets that a run brings to a node. */
interface SentSecrets {
  readonly secrets: readonly SecretSpec[];
  /** The name of the node, if the run concerns the cluster's SSH key for it. That key is not in the bundle. */
  readonly sshKeyOf?: string | undefined;
}

/** The places on this computer that have secrets. */
export interface VersionSources extends UserSecrets {
  readonly assets: Pick<CheckedAssets, "read" | "manifest">;
}

type Value = readonly [origin: string, content: Uint8Array | string | undefined];

/** Finds the values that these secrets have on this computer. A user's file that was not read is left out. */
export async function secretVersions(
  spec: ClusterSpec,
  { secrets, sshKeyOf }: SentSecrets,
  sources: VersionSources,
): Promise<SecretVersion[]> {
  const { assets } = sources;
  // With the ID of the cluster, a table of common passwords is useless, and the list of another cluster means nothing.
  const hash = (content: Uint8Array | string): string =>
    sha256(Buffer.concat([Buffer.from(assets.manifest.clusterId), Buffer.from(content)]));
  const found = secrets.map(async (secret) =>
    [nameOf(secret), await valueOf(spec, secret, sources)] as const
  );
  if (sshKeyOf !== undefined) {
    const path = `${sshKeyPath(spec.definition, sshKeyOf)}.pub`;
    found.push(assets.read(path).then((key) => [path, [`the SSH key of ${sshKeyOf}`, key]]));
  }
  return (await Promise.all(found)).flatMap(([name, value]) => {
    const [origin = "", content] = value ?? [];
    if (content === undefined) return [];
    return [{ place: hash(name).slice(0, 8), digest: hash(content).slice(0, 12), origin }];
  });
}

/** Each node can have its own certificates and files of `host`, at the same paths as the others. */
function nameOf({ source, bundlePath }: SecretSpec): string {
  if (source.kind === "asset") return source.path;
  return `${source.kind} ${source.kind === "host-file" ? source.reference : bundlePath}`;
}

/**
 * Takes the secret itself and not the file around it, because that file also changes with the definition. The compiler
 * demands a case for each kind, so a new kind of secret cannot be forgotten.
 * @returns undefined if an old value can do no harm, or if another check finds it
 */
async function valueOf(
  { definition, cas }: ClusterSpec,
  secret: SecretSpec,
  { assets, credentials, cloudConfig, addonFiles, hostFiles }: VersionSources,
): Promise<Value | undefined> {
  const { source } = secret;
  const login = (file: string): string | undefined => JSON.stringify(credentials.get(file));
  switch (source.kind) {
    // These are new in each run, or disappear with the bundle.
    case "discovery":
    case "node-certificate":
    case "mirror-certificate":
    case "curl-login":
      return undefined;
    // Each of its logins is also in a file for containerd.
    case "kubelet-login":
      return undefined;
    // The keys that masters share change in states, which `compareWithAssets()` knows.
    case "signing-ca":
    case "encryption-config":
      return undefined;
    case "asset": {
      const isCA = cas.some((ca) => [ca.certificatePath, ca.keyPath].includes(source.path));
      if (isCA || isSharedKey(secret)) return undefined;
      return [source.path, await assets.read(source.path)];
    }
    case "pack-login": {
      const password = Buffer.from(await assets.read(mirrorAssets.password)).toString();
      const next = source.format === "containerd"
        ? definition.mirrors.images[source.registry]?.credentialsFile
        : undefined;
      return next === undefined
        ? [mirrorAssets.password, password]
        : [`${mirrorAssets.password} or ${next}`, `${password}${login(next)}`];
    }
    case "cloud-config":
      return ["cloudProviderConfig", cloudConfig];
    case "addon-file":
      return [`the secretFile of ${source.addon}`, addonFiles?.get(source.addon)];
    case "host-file":
      return [source.reference, hostFiles?.get(source.reference)];
    case "s3-configuration":
    case "dnf-login":
    case "apt-login":
    case "registry-login":
      return [source.credentialsFile, login(source.credentialsFile)];
  }
}
