import * as z from "zod";
import { PreconditionError } from "../errors.ts";
import { isObject } from "../json.ts";
import { parseJson } from "../formats/read_json.ts";
import { type LoadedEntry, textEntry } from "./entries.ts";

/** The name of the index. It is the first entry of the tar file, so a reader can refuse a file without reading on. */
export const indexPath = "hakube-pack.json";

/** Scripts on masters read these as words. */
const word = z.string().regex(/^[!#-+\--[\]-~]+$/);

/** Describes a pack. New fields may be added. `formatVersion` changes if an older hakube must refuse the file. */
export const packIndexShape = z.object({
  kind: z.literal("PackIndex"),
  formatVersion: z.literal(1),
  hakubeVersion: z.string(),
  created: z.iso.datetime(),
  kubernetesVersion: word,
  etcdVersion: z.string(),
  containerdVersion: z.string(),
  architectures: z.array(z.string()),
  systems: z.array(z.string()),
  images: z.array(z.object({ image: word, digest: z.string() })),
  /** The suites of distributions, as apt's sources name them. */
  suites: z.array(z.object({
    system: z.string(),
    architecture: z.string(),
    path: z.string(),
    suite: z.string(),
    components: z.array(z.string()).readonly(),
  })).readonly(),
  /** Every file but the index and `SHA256SUMS`. In the tar file, a repeated content is a hard link. */
  /** The entries. Their name in this file and on the masters is fixed. */
  parts: z.array(z.object({
    path: z.string(),
    size: z.int().min(0),
    sha256: z.string().regex(/^[0-9a-f]{64}$/),
    /** The Content-Type that a web server must send. */
    mediaType: z.string().optional(),
  })),
});

export type PackIndex = z.infer<typeof packIndexShape>;

/** @param name of the pack, for messages. @throws PreconditionError if this hakube cannot use the index */
export function parseIndex(content: Uint8Array, name: string): PackIndex {
  const value = parseJson(content);
  const index = packIndexShape.safeParse(value).data;
  if (index !== undefined) return index;
  if (isObject(value) && Number(value["formatVersion"]) > 1) {
    throw new PreconditionError(`the pack ${name} is from a newer hakube`, [
      "use the hakube that has written it",
    ]);
  }
  throw new PreconditionError(`the pack ${name} has a damaged index`, [
    "copy the file again, then run: hakube install DEFINITION",
  ]);
}

/** The index, and the same checksums for `sha256sum --check`. */
export function indexFiles(index: PackIndex): LoadedEntry[] {
  return [
    textEntry(indexPath, `${JSON.stringify(index, undefined, 2)}\n`),
    textEntry("SHA256SUMS", index.parts.map(({ sha256, path }) => `${sha256}  ${path}\n`).join("")),
  ];
}
