import type { UnverifiedAssets } from "../../assets/check_assets.ts";
import { sha256 } from "../../assets/digest.ts";
import { withLoginInFallback } from "../../earlier/hosts_toml.ts";
import { userLoginText, type UserSecrets } from "../../runs/bundle.ts";
import { mirrorLoginText } from "../../runs/mirror_login.ts";
import { loginOf } from "../../spec/site/mirror_access.ts";
import { mirrorAssets } from "../../spec/site/pack_mirror.ts";
import type { ClusterSpec, NodeSpec, SecretSource } from "../../spec/spec.ts";
import type { NodeInEffect } from "../facts/node_in_effect.ts";
import type { Difference } from "./difference.ts";

/**
 * Finds the user's secret files whose content a node does not have. It compares checksums, and names only files.
 * @param script the node's last boot script, which is the one in the assets
 */
export async function compareUserSecrets(
  spec: ClusterSpec,
  { secrets }: NodeSpec,
  { files }: NodeInEffect,
  { script, assets, userSecrets }: {
    readonly script: string;
    readonly assets: Pick<UnverifiedAssets, "read">;
    readonly userSecrets: UserSecrets;
  },
): Promise<Difference[]> {
  const outdated = new Set<string>();
  for (const { source, installAs } of secrets) {
    // `compareSecrets()` reports a file that is missing.
    const file = installAs && script.includes(installAs.path)
      ? files.get(installAs.path)
      : undefined;
    const wanted = file && await contentFromUser(spec, source, assets, userSecrets);
    if (!wanted || sha256(wanted.content) === file.sha256) continue;
    const isOlderForm = installAs?.path.endsWith("/hosts.toml") &&
      sha256(withLoginInFallback(`${wanted.content}`)) === file.sha256;
    if (!isOlderForm) outdated.add(wanted.origin);
  }
  return [...outdated].map((origin) => ({
    rule: "secret",
    message: `it does not have the current content of ${origin}`,
    fixedBy: "boot-script",
  }));
}

/** Says which secret files were not compared, so that nobody takes them for unchanged. */
export function uncomparedSecrets({ unusable = [] }: UserSecrets): Difference[] {
  return [...new Set(unusable.map(({ reference }) => reference))].map((reference) => ({
    rule: "secret-unchecked",
    message: `${reference} cannot be used on this computer, so its content is not compared`,
    fixedBy: "none",
    isNote: true,
  }));
}

/** @returns undefined if the secret comes from no file of the user, or if that file was not read */
async function contentFromUser(
  spec: ClusterSpec,
  source: SecretSource,
  assets: Pick<UnverifiedAssets, "read">,
  { credentials, cloudConfig, hostFiles }: UserSecrets,
): Promise<{ readonly origin: string; readonly content: Uint8Array | string } | undefined> {
  if (source.kind === "cloud-config") {
    return cloudConfig && { origin: "cloudProviderConfig", content: cloudConfig };
  }
  if (source.kind === "host-file") {
    const content = hostFiles?.get(source.reference);
    return content && { origin: source.reference, content };
  }
  if ("credentialsFile" in source) {
    const login = loginOf(source, credentials);
    return login && { origin: source.credentialsFile, content: userLoginText(spec, source, login) };
  }
  if (source.kind !== "pack-login" || source.format !== "containerd") return undefined;
  // One file has the logins of the pack's mirror and of the user's registry behind it.
  const { mirrors } = spec.definition;
  const origin = mirrors.images[source.registry]?.credentialsFile;
  if (origin === undefined || !credentials.has(origin)) return undefined;
  const password = await assets.read(mirrorAssets.password);
  return password &&
    {
      origin,
      content: mirrorLoginText(
        source,
        new TextDecoder().decode(password).trim(),
        mirrors,
        credentials,
      ),
    };
}
