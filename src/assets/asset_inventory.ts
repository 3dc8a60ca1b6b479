import { quoteForShell } from "../quote_for_shell.ts";
import { mirrorAssets } from "../spec/site/pack_mirror.ts";
import { assetPaths, type ClusterSpec, scriptPath, sshKeyPath } from "../spec/spec.ts";
import { sealedPaths } from "./sealed/sealed_paths.ts";

/** A file that `render` manages in the assets directory. */
export interface AssetFile {
  /** Relative to the assets directory. */
  readonly path: string;
  /**
   * `source`: cannot be recreated, so it is never replaced. `derived`: created from sources. `script`: a boot script.
   * `shared`: a file that scripts load. `note`: not used on nodes.
   */
  readonly kind: "source" | "derived" | "script" | "shared" | "note";
  readonly mode: 0o600 | 0o644;
}

/** Mode of secrets. */
export const secretMode = 0o600;
/** Mode of files without secrets. */
export const publicMode = 0o644;
/** Mode of all directories. */
export const directoryMode = 0o700;

/**
 * Lists all files of the assets, except for the manifest and those that only `install` writes.
 * @param shared the paths of the library, which depend on the hakube that renders
 */
export function assetInventory(spec: ClusterSpec, shared: readonly string[] = []): AssetFile[] {
  const file = (path: string, kind: AssetFile["kind"], mode: AssetFile["mode"]) => ({
    path,
    kind,
    mode,
  });
  return [
    file(assetPaths.gitignore, "note", publicMode),
    ...(spec.definition.recipients.length === 0
      ? []
      : [file(sealedPaths.attributes, "note", publicMode)]),
    file(assetPaths.serviceAccountKey, "source", secretMode),
    file(assetPaths.serviceAccountPublicKey, "derived", publicMode),
    file(assetPaths.encryptionKey, "source", secretMode),
    ...spec.cas.flatMap((ca) => [
      file(ca.keyPath, "source", secretMode),
      file(ca.certificatePath, "source", publicMode),
    ]),
    ...spec.certificates.flatMap((certificate) => [
      file(certificate.keyPath, "derived", secretMode),
      file(certificate.certificatePath, "derived", publicMode),
    ]),
    ...(spec.definition.pack === undefined ? [] : [
      file(mirrorAssets.caKey, "source", secretMode),
      file(mirrorAssets.ca, "derived", publicMode),
      file(mirrorAssets.password, "source", secretMode),
    ]),
    ...shared.map((path) => file(path, "shared", publicMode)),
    ...spec.nodes.flatMap(({ node: { nodeName } }) => [
      file(sshKeyPath(spec.definition, nodeName), "source", secretMode),
      file(`${sshKeyPath(spec.definition, nodeName)}.pub`, "derived", publicMode),
      file(scriptPath(spec.definition, nodeName), "script", publicMode),
    ]),
  ];
}

/** The option that selects an assets directory in a command, with a space before it; empty for `assets`. */
export function assetsOption(directory: string): string {
  return directory === "assets" ? "" : ` --assets-dir ${quoteForShell(directory)}`;
}

/**
 * Number of files to read or write in parallel: enough that one fsync of the file system's journal covers many files,
 * but below any limit on open files.
 */
export const fileConcurrency = 64;
