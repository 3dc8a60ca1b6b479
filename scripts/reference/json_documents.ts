import type { JsonDocument } from "../../src/json_document.ts";

/** Imports the documents that the modules below a directory export. */
async function findDocuments(directory: URL): Promise<JsonDocument[]> {
  const found: JsonDocument[] = [];
  for await (const { name, isDirectory } of Deno.readDir(directory)) {
    if (isDirectory) found.push(...await findDocuments(new URL(`${name}/`, directory)));
    if (isDirectory || name.endsWith("_test.ts")) continue;
    const file = new URL(name, directory);
    for (const [, exported = ""] of (await Deno.readTextFile(file)).matchAll(declaration)) {
      found.push((await import(file.href))[exported]);
    }
  }
  return found;
}

const declaration = /^export const (\w+)(?: = jsonDocument\(|: JsonDocument\b)/gm;

/** All documents that `--json` prints, sorted by kind. */
export const allDocuments: readonly JsonDocument[] =
  (await findDocuments(new URL("../../src/", import.meta.url)))
    .toSorted((one, other) => one.kind < other.kind ? -1 : 1);
