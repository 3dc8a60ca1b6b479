import { Buffer } from "node:buffer";
import { join } from "node:path";
import {
  allNodes,
  archivePath,
  type ClusterDefinition,
  type ManifestFiles,
} from "../definition/cluster_definition.ts";
import type { LocalChart } from "../definition/definition_facts.ts";
import { recoverInputs } from "../earlier/inputs.ts";
import type { Files } from "../ports.ts";
import { type Manifest, readManifest, sharedScripts } from "./manifest.ts";
import { addonFileNames } from "./scripts/addon_files.ts";

/** Add-ons have their values in files of their own. A file of `host` counts as the nodes get it, or not at all. */
const storedOtherwise = /^(addons\.\d+\.values|(\w+\.\d+\.)?host\.files)\b/;

/** The texts that a render copies into scripts, by their path as the definition has it. The manifest stores them. */
export function inputTexts(definition: ClusterDefinition): Record<string, string> {
  const decoder = new TextDecoder("utf-8", { ignoreBOM: true });
  const textsOf = (...kinds: string[]): [string, string][] =>
    (definition.copiedFiles ?? [])
      .filter(({ kind, path }) => kinds.includes(kind) && !storedOtherwise.test(path.join(".")))
      .map(({ reference, copy }) => [reference, decoder.decode(copy)]);
  const onNodes = allNodes(definition).flatMap(({ host }) => host?.files ?? [])
    .flatMap(({ reference, text }) => reference ? [[reference, text]] : []);
  // If two keys name one file, its most complete form counts.
  return Object.fromEntries([
    ...textsOf("certificates"),
    ...onNodes,
    ...textsOf("text", "hook", "setting"),
  ]);
}

/**
 * The assets have a copy of each file that a definition names, except for secrets. With these copies, a backup or a login does not depend on
 * the user's own files, which other people edit.
 */
export class RenderedInputs {
  private constructor(
    private readonly files: Pick<Files, "read">,
    private readonly directory: string,
    readonly manifest: Manifest | undefined,
  ) {}

  /** Without assets, it has no copies. @throws AssetsError if their manifest is damaged */
  static async open(files: Pick<Files, "read">, directory: string): Promise<RenderedInputs> {
    return new RenderedInputs(files, directory, await readManifest(files, directory));
  }

  /** What `inputTexts()` was for the last render. */
  async texts(): Promise<Map<string, string>> {
    const { manifest, directory, files } = this;
    if (manifest === undefined) return new Map();
    return new Map(
      Object.entries(manifest.inputs ?? await recoverInputs(manifest, directory, files)),
    );
  }

  async textOf(addon: string, file: string): Promise<string | undefined> {
    const [, path] = this.#pathsOf(addon).find(([name]) => name === file) ?? [];
    return path === undefined ? undefined : await this.#text(path);
  }

  async chartOf(addon: string): Promise<LocalChart | undefined> {
    const files = await this.#filesOf(addon, "chart");
    // The digest of a definition depends on the order in which a chart is read: one level after another.
    const key = (path: string): string =>
      `${String(path.split("/").length).padStart(4)}${path.replaceAll("/", "\0")}`;
    files.sort(([one], [other]) => key(one) < key(other) ? -1 : 1);
    return files.length === 0 ? undefined : { files: new Map(files) };
  }

  async manifestFilesOf(addon: string): Promise<ManifestFiles | undefined> {
    const files = (await this.#filesOf(addon, "manifest")).sort(([one], [other]) =>
      one < other ? -1 : 1
    );
    const kustomization = (await this.textOf(addon, addonFileNames.kustomization))?.slice(0, -1);
    return files.length === 0 ? undefined : { files: new Map(files), kustomization };
  }

  /** The files below a directory of an add-on, or the archive that stands in its place. */
  async #filesOf(addon: string, directory: string): Promise<[path: string, bytes: Uint8Array][]> {
    const files: [string, Uint8Array][] = [];
    for (const [name, path] of this.#pathsOf(addon)) {
      const [, encoded, top, inside] = /^(base64\/)?(\w+)(?:\.tgz|\/(.+))$/.exec(name) ?? [];
      if (top !== directory) continue;
      const bytes = await this.files.read(join(this.directory, path)) ?? new Uint8Array();
      files.push([
        inside ?? archivePath,
        encoded ? Buffer.from(Buffer.from(bytes).toString(), "base64") : bytes,
      ]);
    }
    return files;
  }

  /** The files of an add-on: their names in its directory, and their paths in the assets. */
  #pathsOf(addon: string): [name: string, path: string][] {
    const marker = `/cluster/addons/${addon}/`;
    return sharedScripts(this.manifest ?? { files: {} }).filter((path) => path.includes(marker))
      .map((path) => [path.slice(path.indexOf(marker) + marker.length), path]);
  }

  async #text(path: string): Promise<string | undefined> {
    const bytes = await this.files.read(join(this.directory, path));
    return bytes && new TextDecoder().decode(bytes);
  }
}
