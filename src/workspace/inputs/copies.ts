import { join } from "node:path";
import type { JsonObject } from "../../definition/cluster_definition.ts";
import type { JsonPath } from "../../definition/json_path.ts";
import { unpackTgz } from "../../formats/read_archive.ts";
import { toYaml } from "../../spec/yaml_documents.ts";
import type { InputFile, RenderTarget } from "./input_files.ts";

/** What a copy is for. That decides how a secret looks in it, and where the secret belongs. */
export type CopyUse =
  | "host"
  | "values"
  | "manifest"
  | "chart"
  | "certificates"
  | "api-server"
  | "script";

/** A text that a render writes into the assets. */
export interface Copy {
  /** For messages. */
  readonly name: string;
  /** The key of the definition that has or names it. */
  readonly path: JsonPath;
  readonly use: CopyUse;
  readonly text: string;
  /** It is a file in an archive. */
  readonly isPacked?: boolean;
}

/** Lists everything of the user that a render copies. */
export async function listCopies({ definition, inputs }: RenderTarget): Promise<Copy[]> {
  const copies = definition.addons.flatMap(({ name, source, values }, index): Copy[] => {
    const inline = (use: "manifest" | "values", documents: readonly JsonObject[]): Copy => ({
      name: `the key ${use} of the add-on ${name}`,
      path: ["addons", index, use],
      use,
      text: toYaml(documents),
    });
    return [
      ...source.from === "objects" ? [inline("manifest", source.objects)] : [],
      ...Object.keys(values).length > 0 ? [inline("values", [values])] : [],
    ];
  });
  for (const input of inputs) {
    const { key, path, reference, copy } = input;
    for (const [file, bytes] of await withUnpacked(copy ? [[reference, copy]] : [])) {
      const [text, isPacked] = [new TextDecoder().decode(bytes), file !== reference];
      copies.push({ name: `"${file}" (${key})`, path, use: useOf(input), text, isPacked });
    }
  }
  return copies;
}

/** The file of a key that is not listed here is checked like a script. */
export function useOf({ kind, path }: InputFile): CopyUse {
  if (kind === "chart" || kind === "manifest" || kind === "certificates") return kind;
  if (path[0] === "addons") return "values";
  if (path[0] === "apiServerFiles") return "api-server";
  return path.includes("host") ? "host" : "script";
}

const hostEntry = 'an entry of host.files such as { "secretFile": "./app.key" }';

/** Where a secret belongs instead. */
export const secretForms: Readonly<Record<CopyUse, string>> = {
  "host": 'name the file in secretFile, with mode 0600: { "secretFile": "./FILE" }',
  "values":
    "put the secret values into a file with mode 0600, and name it in secretFile of the add-on",
  "manifest":
    "put the secret objects into a file with mode 0600, and name it in secretFile of an add-on that has a manifest",
  "chart":
    "move secret values into secretFile of the add-on, and list other secret files and the assets in the chart's .helmignore",
  "certificates": "name a file that has only certificates",
  "api-server":
    `give the masters the secret with ${hostEntry}, mount it with extraVolumes, and name only its path here`,
  "script":
    `give the nodes the secret with ${hostEntry}, and let the script read it there; hooks.preinstall runs too early for that`,
};

type ChartFile = readonly [path: string, bytes: Uint8Array];

/** Adds the files in archives, and in the archives of their dependencies. `validate` reports a damaged one. */
async function withUnpacked(files: readonly ChartFile[], levels = 2): Promise<ChartFile[]> {
  const all = [...files];
  for (const [path, bytes] of levels > 0 ? files : []) {
    if (bytes[0] !== 0x1f || bytes[1] !== 0x8b) continue;
    const entries = await unpackTgz(bytes).catch(() => []);
    const inner = entries.map(({ header, bytes }): ChartFile => [join(path, header.name), bytes]);
    for (const file of await withUnpacked(inner, levels - 1)) all.push(file);
  }
  return all;
}
