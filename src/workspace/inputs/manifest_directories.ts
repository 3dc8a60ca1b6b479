import { basename, dirname, join, normalize, relative, resolve } from "node:path";
import { encryptedWith } from "../../definition/addons/encrypted_files.ts";
import {
  findRepositoryProblem,
  kustomizationNames,
  readReferences,
} from "../../definition/addons/kustomization.ts";
import type { ManifestDirectory } from "../../definition/definition_deps.ts";
import { formatLimit, maxFileSize } from "../../definition/limits.ts";
import type { Files } from "../../ports.ts";
import { quote } from "../../text.ts";
import { decodeText } from "../../formats/decode_text.ts";

type Reader = Pick<Files, "read" | "stat" | "list">;

const maxFiles = 2000;

/**
 * Reads those of the manifests that are directories. It takes only the files that kubectl would read.
 * @param directory of the definition
 */
export async function readManifestDirectories(
  references: readonly string[],
  directory: string,
  files: Reader,
): Promise<Map<string, ManifestDirectory>> {
  const found = new Map<string, ManifestDirectory>();
  for (const reference of new Set(references)) {
    const path = resolve(directory, reference);
    if ((await files.stat(path))?.kind !== "directory") continue;
    try {
      found.set(reference, await new DirectoryReader(path, files).read());
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      found.set(reference, { problem: error.message, hint: error.hint });
    }
  }
  return found;
}

class Refusal extends Error {
  constructor(problem: string, readonly hint?: string) {
    super(problem);
  }
}

/** kubectl would also read hidden files, but those are the settings of tools, such as `.sops.yaml`. */
function isManifestName(name: string): boolean {
  return /^[^.].*\.(json|ya?ml)$/s.test(name);
}

class DirectoryReader {
  /** By absolute path. */
  readonly #found = new Map<string, Uint8Array>();
  readonly #resources = new Set<string>();
  /** The highest directory through which a path of a kustomization leads. */
  #top: string;
  #size = 0;

  constructor(private readonly start: string, private readonly files: Reader) {
    this.#top = start;
  }

  /** @throws Refusal */
  async read(): Promise<ManifestDirectory> {
    const isKustomization = await this.#addKustomization(this.start);
    const skipped = isKustomization ? [] : await this.#addManifests();
    const files = [...this.#found].map(([path, bytes]) =>
      [relative(this.#top, path), bytes] as const
    )
      .sort(([one], [other]) => one < other ? -1 : 1);
    const kustomization = isKustomization ? relative(this.#top, this.start) || "." : undefined;
    return {
      content: { files: new Map(files), kustomization },
      skipped,
      resources: [...this.#resources].map((path) => relative(this.#top, path)),
    };
  }

  /** @returns what else looks like manifests */
  async #addManifests(): Promise<string[]> {
    const names = await this.files.list(this.start);
    if (names.includes("Chart.yaml")) throw new Refusal("is a chart", 'use the key "chart"');
    const skipped: string[] = [];
    for (const name of names.filter((one) => !one.startsWith("."))) {
      const path = join(this.start, name);
      if ((await this.files.stat(path))?.kind === "directory") {
        if (await this.#hasManifests(path)) skipped.push(`${name}/`);
      } else if (isManifestName(name)) {
        const text = decodeText(await this.#add(path));
        // The checks of each manifest name the program that has encrypted it.
        if (/[\0\ufffd]/.test(text) && encryptedWith(text) === undefined) {
          throw new Refusal(`has ${quote(name)}, which is not UTF-8`, "save it as UTF-8");
        }
        this.#found.set(path, new TextEncoder().encode(text));
      } else if (await this.#hasManifests(path)) skipped.push(name);
    }
    if (this.#found.size > 0) return skipped;
    throw new Refusal(
      "has no file that ends with .yaml, .yml or .json",
      "like kubectl apply, hakube does not look into the directories below it",
    );
  }

  /** A link can lead to any. Other endings are those of encrypted files and of templates. */
  async #hasManifests(path: string): Promise<boolean> {
    const kind = (await this.files.stat(path))?.kind;
    if (kind !== "directory") {
      return kind === "symlink" ||
        /\.(json|ya?ml)(\.(age|gpg|asc|enc|vault|j2|tm?pl|gotmpl|txt))?$/i.test(path);
    }
    for (const name of await this.files.list(path)) {
      if (!name.startsWith(".") && await this.#hasManifests(join(path, name))) return true;
    }
    return false;
  }

  /** @returns false if the directory has no kustomization */
  async #addKustomization(directory: string, hasPlugins = false): Promise<boolean> {
    const paths = (await this.files.list(directory))
      .filter((name) => kustomizationNames.includes(name)).map((name) => join(directory, name));
    for (const path of paths) await this.#addWithReferences(path, directory, hasPlugins);
    return paths.length > 0;
  }

  /** @param hasPlugins whether the resources of this kustomization configure generators or transformers */
  async #addWithReferences(file: string, directory: string, hasPlugins = false): Promise<void> {
    if (this.#found.has(file)) return;
    const { paths, plugins, resources, problem, hint } = readReferences(
      decodeText(await this.#add(file)),
      !kustomizationNames.includes(basename(file)),
    );
    const refuse = (problem: string, hint?: string): never => {
      throw new Refusal(`has ${this.#name(file)}, which ${problem}`, hint);
    };
    if (problem !== undefined) refuse(problem, hint);
    for (const written of paths) {
      const path = await this.#follow(directory, written);
      const kind = (await this.files.stat(path))?.kind;
      const remote = kind === "file" ? undefined : findRepositoryProblem(written);
      if (remote?.problem !== undefined) refuse(remote.problem, remote.hint);
      const isPlugin = plugins.includes(written) || hasPlugins && resources.includes(written);
      if (kind === "file" && !isPlugin && resources.includes(written)) this.#resources.add(path);
      if (kind === undefined) refuse(`names ${quote(written)}, but that does not exist`);
      if (kind === "directory") {
        if (!await this.#addKustomization(path, isPlugin)) {
          refuse(`names ${quote(written)}, but that has no kustomization.yaml`);
        }
      } else if (relative(directory, path).startsWith("../")) {
        refuse(
          `names the file ${quote(written)} outside of its directory`,
          "kustomize allows that only for a directory with its own kustomization.yaml",
        );
      } else if (isPlugin) await this.#addWithReferences(path, directory);
      else await this.#add(path);
    }
  }

  /** Resolves a path, and checks each directory on the way. */
  async #follow(directory: string, written: string): Promise<string> {
    let path = directory;
    for (const name of normalize(written).split("/")) {
      if (name === ".." && path === this.#top) this.#top = dirname(path);
      path = join(path, name);
      if (name !== "..") await this.#assertPlain(path);
    }
    return path;
  }

  async #add(path: string): Promise<Uint8Array> {
    const known = this.#found.get(path);
    if (known !== undefined) return known;
    await this.#assertPlain(path);
    const bytes = await this.files.read(path, maxFileSize) ?? new Uint8Array();
    this.#found.set(path, bytes);
    this.#size += bytes.length;
    if (this.#size <= maxFileSize && this.#found.size <= maxFiles) return bytes;
    throw new Refusal(
      `has more than ${formatLimit(maxFileSize)} or ${maxFiles} files`,
      "make several add-ons of it",
    );
  }

  /** A link in another person's directory could send any of the user's files to a master. */
  async #assertPlain(path: string): Promise<void> {
    if (/[\p{Cc}\\]/u.test(relative(this.#top, path))) {
      throw new Refusal(`has a file with the name ${this.#name(path)}`);
    }
    const kind = (await this.files.stat(path))?.kind;
    if (kind === "symlink" || kind === "other") {
      throw new Refusal(`has a link: ${this.#name(path)}`, "replace it with a copy");
    }
  }

  #name(path: string): string {
    return quote(relative(this.start, path));
  }
}
