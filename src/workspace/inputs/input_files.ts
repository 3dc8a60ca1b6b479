/** This folder reads the files that a definition names, and guards what is copied into the assets. */

import { join, relative } from "node:path";
import { walkTree } from "../../assets/assets_tree.ts";
import { isPrivateAsset } from "../../assets/sealed/sealed_paths.ts";
import { extractCertificates } from "../../definition/certificates.ts";
import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import type { FileReference } from "../../definition/file_references.ts";
import { type JsonPath, valueAt } from "../../definition/json_path.ts";
import { ifReadable } from "../../git/repository.ts";
import type { Files } from "../../ports.ts";
import type { WorkspaceContext } from "../context.ts";
import { relativeToDefinition } from "../secrets/secret_file.ts";
import type { NamedFiles } from "./named_files.ts";

/** One file that leaves this computer because of a definition. A chart has many. */
export interface InputFile extends FileReference {
  /** Who names it, for messages: `hooks.preinstall`, `add-on shop`. */
  readonly key: string;
  /** Relative to the definition. For a file of a directory, this is more than the definition says. */
  readonly reference: string;
  /** The directory or file that the definition names, if the user has to approve that and not this file. */
  readonly approvedAs: string;
  /** What a render copies into the assets; undefined for a secret. */
  readonly copy?: Uint8Array;
}

/** Lists what the reader has read. All guards work on this list, so no key can miss one. */
export function inputFiles(
  definition: unknown,
  references: readonly FileReference[],
  named: NamedFiles,
): InputFile[] {
  // With an anchor, hundreds of nodes can name the same file.
  const distinct = new Map(
    references.map((one) => [`${keyOf(definition, one.path)} ${one.reference}`, one]),
  );
  return [...distinct.values()].flatMap((one): InputFile[] => {
    const { kind, reference, path } = one;
    const file = { ...one, key: keyOf(definition, path), approvedAs: reference };
    if (kind === "secret" || kind === "login-key" || kind === "pack") return [file];
    return copiesOf(one, named).map(([inner, copy]) => ({
      ...file,
      copy,
      reference: inner === "" ? reference : join(reference, inner),
      // A kustomization can lead out of its directory, and to hidden files.
      ...kind === "manifest" && /(^|\/)\./.test(inner) && { approvedAs: join(reference, inner) },
    }));
  });
}

/** @returns by their path below the one that the definition names */
function copiesOf(
  { kind, reference }: FileReference,
  { texts, charts, directories }: NamedFiles,
): [string, Uint8Array][] {
  if (kind === "chart") return [...charts.get(reference)?.files ?? []];
  const { files, kustomization = "" } = directories.get(reference)?.content ?? {};
  if (files !== undefined) {
    return [...files].map(([path, bytes]) => [relative(`/${kustomization}`, `/${path}`), bytes]);
  }
  const text = texts.get(reference) ?? "";
  return [[
    "",
    new TextEncoder().encode(kind === "certificates" ? extractCertificates(text) : text),
  ]];
}

/** Stored approvals contain these names. */
function keyOf(definition: unknown, path: JsonPath): string {
  if (path.at(-1) === "credentialsFile") return "credentialsFile";
  if (path[0] === "addons") return `add-on ${valueAt(definition, [...path.slice(0, 2), "name"])}`;
  if (path.join(".") === "podNetwork.provider") return "hooks.networkProvider";
  return path.includes("host")
    ? "host.files"
    : path.filter((part) => typeof part === "string").join(".");
}

/** A definition with its files, and the directory of its assets. */
export interface RenderTarget {
  readonly definition: ClusterDefinition;
  readonly inputs: readonly InputFile[];
  /** Of the definition. */
  readonly path: string;
  readonly assetsDir: string;
}

/** Where a file is on this computer, without symbolic links. */
export async function realPathOf(
  reference: string,
  { path }: Pick<RenderTarget, "path">,
  { ports, environment }: WorkspaceContext,
): Promise<string> {
  // A render needs no home directory. Without one, no file in it can be found.
  const file = relativeToDefinition(path, reference, environment("HOME") ?? "");
  return await ifReadable(ports.files.realPath(file)) ?? file;
}

/** Whether the assets have all that a render would copy of these files. Of a secret, it copies nothing. */
export async function isInScripts(
  { inputs }: { readonly inputs: readonly InputFile[] },
  directory: string,
  files: Files,
): Promise<boolean> {
  const texts = new Set(
    inputs.flatMap(({ copy }) => copy ? [new TextDecoder().decode(copy).replaceAll("\r", "")] : []),
  );
  // The walk follows no link, with which a commit could point at the file itself.
  for await (const { path, isFile } of walkTree(files, directory)) {
    if (!isFile || isPrivateAsset(path) || texts.size === 0) continue;
    const script = new TextDecoder().decode(await files.read(join(directory, path))).replaceAll(
      "\r",
      "",
    );
    for (const text of texts) if (script.includes(text)) texts.delete(text);
  }
  return texts.size === 0;
}
