import { join } from "node:path";
import type { ScriptName } from "../../spec/scripts.ts";
import { type ClusterSpec, getNodeSpec, sharedScriptPath } from "../../spec/spec.ts";
import type { CheckedAssets } from "../check_assets.ts";
import { sha256 } from "../digest.ts";
import type { Manifest } from "../manifest.ts";
import {
  applicationCheckFile,
  operationValuesFile,
  type ScriptRenderer,
  scriptRenderer,
} from "../render_script.ts";
import type { Templates } from "../templates.ts";
import { addonFiles } from "./addon_files.ts";
import {
  type Library,
  libraryDigest,
  libraryFilesOf,
  programLibraries,
  type ProgramName,
  programText,
  usedLibraryFiles,
} from "./library.ts";
import { nodeValues, sharedValues } from "./script_values.ts";

/** What a node gets for one run, apart from settings and secrets. */
export interface RunCode {
  /** The node's boot script. Another script gets its values from it too. */
  readonly script: string;
  /** The files that the script reads, by their path next to it. */
  readonly companions: ReadonlyMap<string, string>;
}

/** The companion that tells the runs of other scripts apart. One master may do the same one for several nodes. */
export const parametersFile = "parameters.json";

/** Boot scripts always come from the assets. This is where other scripts and programs come from. */
export type ScriptSource = "assets" | "binary";

/** Whether the assets were rendered with this library. Only then do their programs understand this hakube. */
export function hasLibrary(
  { files }: Pick<Manifest, "files">,
  { definition }: ClusterSpec,
  library: Library,
): boolean {
  return library.entries().every(([libraryFile, text]) =>
    files[sharedScriptPath(definition, `lib/${libraryFile}`)] === sha256(text)
  );
}

/** Collects the code that one command sends to nodes. */
export class RunnableScripts {
  /** Texts by their path next to the boot scripts. All nodes get the same ones. */
  readonly #shared = new Map<string, Promise<string>>();
  #renderer: ScriptRenderer | undefined;

  constructor(
    readonly spec: ClusterSpec,
    readonly assets: Pick<CheckedAssets, "directory" | "read" | "script" | "edited">,
    readonly templates: Templates,
    readonly source: ScriptSource,
  ) {}

  /** Where the user can read the other scripts; undefined if they come from the binary. */
  get operationsDirectory(): string | undefined {
    if (this.source === "binary") return undefined;
    return join(this.assets.directory, sharedScriptPath(this.spec.definition, "lib/operations"));
  }

  /** The boot script of a node, with its library. @throws AssetsError if a file is missing or has changed */
  async boot(nodeName: string): Promise<RunCode> {
    const script = await this.assets.script(nodeName);
    return { script, companions: await this.#libraryOf(script, [], "assets") };
  }

  /**
   * A script of `lib/operations/` on a node.
   * @param spec has the values and files for this run
   * @throws AssetsError if a file is missing or has changed
   */
  async script(
    name: ScriptName,
    nodeName: string,
    inputs: Readonly<Record<string, string>>,
    spec: ClusterSpec = this.spec,
  ): Promise<RunCode> {
    // A master that was deleted from the definition has no script in the assets any more.
    const isDefined = this.spec.nodes.some(({ node }) => node.nodeName === nodeName);
    const script = isDefined
      ? await this.#scriptOf(nodeName)
      : scriptRenderer(spec, this.templates).bootScript(getNodeSpec(spec, nodeName), "");
    const replaced = isDefined ? replacements(this.spec, spec, nodeName) : [];
    const data = [...replaced, ...await this.#filesOfUser(name)];
    const parameters = { operation: name, inputs, replaced: sha256(JSON.stringify(data)) };
    return {
      script,
      companions: new Map([
        ...await this.#libraryOf(script, [`operations/${name}.sh`], this.source),
        [operationValuesFile, await this.#read(operationValuesFile, this.source)],
        [parametersFile, `${JSON.stringify(parameters)}\n`],
        ...data,
      ]),
    };
  }

  /** The text of a program for an SSH session. */
  async program(name: ProgramName): Promise<string> {
    return programText(name, await this.#readLibraryFiles(programLibraries[name], this.source));
  }

  async #filesOfUser(name: ScriptName): Promise<[path: string, text: string][]> {
    if (name === "check_applications") {
      return [[applicationCheckFile, await this.#read(applicationCheckFile, this.source)]];
    }
    if (name !== "addons") return [];
    const files: [string, string][] = [];
    for (const path of addonFiles(this.spec.definition).keys()) {
      files.push([path, await this.#read(path, this.source)]);
    }
    return files;
  }

  async #scriptOf(nodeName: string): Promise<string> {
    const stored = this.source === "assets" ? await this.assets.script(nodeName) : "";
    // `render --no-overwrite-scripts` can keep the script of an earlier hakube.
    if (libraryFilesOf(stored).length > 0) return stored;
    return this.#builtIn.bootScript(getNodeSpec(this.spec, nodeName), "");
  }

  get #builtIn(): ScriptRenderer {
    return this.#renderer ??= scriptRenderer(this.spec, this.templates);
  }

  async #libraryOf(
    script: string,
    others: readonly string[],
    source: ScriptSource,
  ): Promise<Map<string, string>> {
    const libraryFiles = libraryFilesOf(script);
    const library = await this.#readLibraryFiles([...libraryFiles, ...others], source);
    const files = new Map([...library].map(([libraryFile, text]) => [`lib/${libraryFile}`, text]));
    // The user has allowed these edits, so the script must not refuse them.
    if (source === "assets" && this.assets.edited.length > 0 && libraryFiles.length > 0) {
      files.set("values/library_sha256", `${libraryDigest(library, libraryFiles)}\n`);
    }
    return files;
  }

  /** Also reads the library files that these use. */
  async #readLibraryFiles(libraryFiles: readonly string[], source: ScriptSource): Promise<Library> {
    const library = new Map<string, string>();
    const wanted = new Set(libraryFiles);
    for (const libraryFile of wanted) {
      const text = await this.#read(`lib/${libraryFile}`, source);
      library.set(libraryFile, text);
      for (const used of usedLibraryFiles(text)) wanted.add(used);
    }
    return library;
  }

  async #read(name: string, source: ScriptSource): Promise<string> {
    if (source === "binary") {
      const text = this.#builtIn.sharedFiles.get(name);
      if (text === undefined) throw new Error(`hakube has no script "${name}"`);
      return text;
    }
    const text = this.#shared.get(name) ??
      this.assets.read(sharedScriptPath(this.spec.definition, name))
        .then((bytes) => new TextDecoder().decode(bytes));
    this.#shared.set(name, text);
    return await text;
  }
}

/**
 * The values and files of a node that are different in another spec. They are sent as data, so that the script stays the
 * one in the assets: see `replace_values` and `with_file` in the library.
 * @returns texts by their path next to the script
 */
export function replacements(
  rendered: ClusterSpec,
  other: ClusterSpec,
  nodeName: string,
): [path: string, text: string][] {
  if (other === rendered) return [];
  const [before, after] = [rendered, other].map((spec) => {
    const nodeSpec = getNodeSpec(spec, nodeName);
    const groups = [...nodeValues(spec, nodeSpec, ""), ...sharedValues(spec, nodeSpec.node)];
    // No other script reads an associative array that can differ: they have checksums, or belong to a service.
    const values = groups.filter(({ isReadonly }) => !isReadonly).flatMap((group) =>
      Object.entries(group.values)
    )
      .flatMap(([name, value]) => value instanceof Map ? [] : [[name, [value].flat()] as const]);
    return new Map([
      ...values.map(([name, words]) =>
        [`values/${name}`, words.map((word) => `${word}\n`).join("")] as const
      ),
      ...nodeSpec.files.map(({ path, content }) => [`files${path}`, content] as const),
    ]);
  });
  return [...after ?? []].filter(([path, text]) => before?.get(path) !== text);
}
