import { join } from "node:path";
import { mapLimit } from "../concurrency.ts";
import { isOnlyConverted } from "../earlier/convert_assets.ts";
import type { Files, Ports } from "../ports.ts";
import { assetPaths, type ClusterSpec, scriptPath, sshKeyPath } from "../spec/spec.ts";
import { assetInventory, fileConcurrency, secretMode } from "./asset_inventory.ts";
import { AssetWriter, type WrittenFile } from "./asset_writer.ts";
import { lacksPrivateKeys, readAssetsState } from "./assets_state.ts";
import { sha256 } from "./digest.ts";
import { readManifest } from "./manifest.ts";
import { removedNodes } from "./orphans.ts";
import { OverlayFiles } from "./overlay_files.ts";
import {
  assertPossibleChanges,
  keepSecrets,
  renderAssets,
  type RenderReport,
} from "./render_assets.ts";
import type { ScriptRenderer } from "./render_script.ts";
import { sshKeyComment } from "./shared_secrets.ts";
import { sharedPaths, writeScripts } from "./write_scripts.ts";

/** A file that a render would write or delete. */
export interface PreviewedFile extends Omit<WrittenFile, "change"> {
  readonly change: WrittenFile["change"] | "deleted";
  readonly isSecret: boolean;
  /** Whether it is a script that someone has changed since its render. */
  readonly isEdited: boolean;
  /** The current and the new text, if people can read the file. */
  readonly texts: { readonly before: string; readonly after: string } | undefined;
}

export interface RenderPreview {
  /** Sorted by path. */
  readonly changes: readonly PreviewedFile[];
  /** The report that the render would return. */
  readonly report: RenderReport;
  /** Whether there are no private keys, so that only the boot scripts were compared. */
  readonly onlyScripts: boolean;
  /** The file system as it would be afterwards. */
  readonly files: Files;
  /** The library and the values for the scripts of operations, by their path next to the boot scripts. */
  readonly sharedFiles: ReadonlyMap<string, string>;
  /** A node's new boot script. */
  script(nodeName: string): Promise<string>;
}

/**
 * Returns the old text of a file in the assets as people may see it.
 * @param after the new text, whose lines are no secret
 */
export type HideOldSecrets = (path: string, before: string, after: string) => string;

/** Replaces SSH keys that do not exist yet, because each preview would create different ones. */
const newKeyPlaceholder = "ssh-ed25519 (a new key)";

/**
 * Finds out what a render would do, by rendering in memory. It changes no files, takes no lock, and discards the keys
 * that it creates. Without the private keys, as in a clone of a Git repository, it renders only the boot scripts.
 * @throws AssetsError in the same cases as the render
 */
export async function previewRender(
  spec: ClusterSpec,
  renderer: ScriptRenderer,
  directory: string,
  ports: Pick<Ports, "files" | "clock" | "random">,
  hide: HideOldSecrets,
): Promise<RenderPreview> {
  const overlay = new OverlayFiles(ports.files);
  const state = await readAssetsState(overlay, directory);
  const onlyScripts = await lacksPrivateKeys(overlay, directory, state);
  const report = onlyScripts
    ? await renderScripts(spec, renderer, directory, overlay)
    : await renderAssets(spec, renderer, directory, { ...ports, files: overlay }, keepSecrets);
  const newKeys = new Set(await newSshKeys(spec, overlay, report));
  const read = (files: Pick<Files, "read">, path: string) => files.read(join(directory, path));
  const newText = (bytes: Uint8Array | undefined): string =>
    new TextDecoder().decode(bytes)
      .replaceAll(/ssh-ed25519 [\w+/]+/g, (key) => newKeys.has(key) ? newKeyPlaceholder : key);
  const inventory = assetInventory(spec, sharedPaths(spec, renderer));
  const assetFiles = new Map(inventory.map((file) => [file.path, file]));
  const isSame = isOnlyConverted(state.manifest, await readManifest(overlay, directory));
  const sorted = changedFiles(report).filter(({ path }) => !isSame || path !== assetPaths.manifest);
  return {
    report,
    onlyScripts,
    files: overlay,
    sharedFiles: renderer.sharedFiles,
    script: async (nodeName) => newText(await read(overlay, scriptPath(spec.definition, nodeName))),
    changes: await mapLimit(sorted, fileConcurrency, async (written): Promise<PreviewedFile> => {
      const { path } = written;
      const file = assetFiles.get(path);
      // Certificates and public keys are not secret, but people cannot read them either.
      const isText = file?.kind === "script" || file?.kind === "shared" ||
        path === assetPaths.gitignore;
      const before = isText && written.change !== "new" ? await read(ports.files, path) : undefined;
      const rendered = path === assetPaths.gitignore ? undefined : state.manifest?.files[path];
      return {
        ...written,
        isSecret: file?.mode === secretMode,
        isEdited: before !== undefined && rendered !== undefined && sha256(before) !== rendered,
        texts: isText
          ? await textsOf(path, before, await read(overlay, path), newText, hide)
          : undefined,
      };
    }),
  };
}

/** The files that were written or deleted, sorted by path. */
function changedFiles(
  { written, pruned }: RenderReport,
): Pick<PreviewedFile, "path" | "change" | "reason">[] {
  const deleted = pruned.map((path) => ({ path, change: "deleted", reason: "deleted" } as const));
  return [...written, ...deleted].sort((one, other) => one.path < other.path ? -1 : 1);
}

/** Decodes the texts only while they are used, because the scripts of thousands of nodes may change. */
async function textsOf(
  path: string,
  before: Uint8Array | undefined,
  after: Uint8Array | undefined,
  newText: (bytes: Uint8Array | undefined) => string,
  hide: HideOldSecrets,
): Promise<PreviewedFile["texts"]> {
  if (/\/cluster\/addons\/[^/]+\/base64\//.test(path)) {
    // Few definitions have an archive, and its library would slow down every start.
    const { binaryText } = await import("./binary_text.ts");
    const text = await binaryText(after);
    return { before: hide(path, await binaryText(before), text), after: text };
  }
  return {
    get before() {
      return hide(path, new TextDecoder().decode(before), newText(after));
    },
    get after() {
      return newText(after);
    },
  };
}

/** Renders the boot scripts, which need only the public SSH keys. */
async function renderScripts(
  spec: ClusterSpec,
  renderer: ScriptRenderer,
  directory: string,
  files: Files,
): Promise<RenderReport> {
  const state = await readAssetsState(files, directory);
  assertPossibleChanges(state, spec, directory);
  const writer = new AssetWriter(files, directory);
  const sshKeys = await mapLimit(spec.nodes, fileConcurrency, async ({ node: { nodeName } }) => {
    const line = await writer.readText(`${sshKeyPath(spec.definition, nodeName)}.pub`) ??
      `${newKeyPlaceholder} ${sshKeyComment(spec.definition, nodeName)}`;
    return [nodeName, line.trim()] as const;
  });
  await writeScripts(spec, renderer, writer, new Map(sshKeys));
  const { written, unchanged } = writer;
  const removed = state.manifest === undefined ? [] : removedNodes(state.manifest, spec);
  const orphans = removed.map((name) => scriptPath(spec.definition, name));
  const none = { pruned: [], restricted: [], warnings: [] };
  return { directory, written, unchanged, orphans, removedNodes: removed, ...none };
}

/** The public keys of SSH keys that do not exist on disk. */
async function newSshKeys(
  { definition, nodes }: ClusterSpec,
  files: OverlayFiles,
  { written, directory }: RenderReport,
): Promise<string[]> {
  const created = new Set(written.filter(({ change }) => change === "new").map(({ path }) => path));
  const paths = nodes.map(({ node }) => sshKeyPath(definition, node.nodeName))
    .filter((path) => created.has(path));
  return await mapLimit(paths, fileConcurrency, async (path) => {
    const line = new TextDecoder().decode(await files.read(join(directory, `${path}.pub`)));
    return line.split(" ").slice(0, 2).join(" ");
  });
}
