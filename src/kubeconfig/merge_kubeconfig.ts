/**
 * This folder adds a cluster to the kubeconfig of a user, and leaves the rest of that file as it is.
 */

import { isDeepStrictEqual } from "node:util";
import { isMap, stringify } from "yaml";
import { type KubeconfigDocument, kubeconfigFormat } from "../assets/kubeconfig.ts";
import { type TextEdit, TextEditor, type ValueStyle } from "../formats/editor/text_editor.ts";
import { writtenYaml } from "../formats/editor/written_value.ts";
import { quote } from "../text.ts";
import { UsageError } from "../errors.ts";
import {
  entryKeys,
  type KubeconfigData,
  type KubeconfigEntry,
  type ListName,
  listNames,
  otherFileHint,
  type ParsedKubeconfig,
  parseKubeconfig,
} from "./parse_kubeconfig.ts";

/** Other ways to trust a server or to log in. kubectl refuses most of them next to the keys that hakube writes. */
const excludedKeys: Readonly<Record<ListName, readonly string[]>> = {
  clusters: ["certificate-authority", "insecure-skip-tls-verify"],
  users: [
    ...["client-certificate", "client-key", "token", "tokenFile"],
    ...["username", "password", "auth-provider", "exec"],
  ],
  contexts: [],
};

/**
 * Adds the entries of `added` to the first file, and makes its context the current one. kubectl takes each name from
 * the first file that has it, so they replace the entries of the same name in all files.
 * @param force replace another cluster of the same name, and drop what the user has added, such as a namespace
 * @returns the new text of the first file
 * @throws UsageError
 */
export function mergeKubeconfig(
  files: readonly [ParsedKubeconfig, ...ParsedKubeconfig[]],
  added: KubeconfigDocument,
  force: boolean,
): string {
  if (!force) assertSameCluster(files, added);
  const [first, ...others] = files;
  let text = mergeContext(files, added, 0, force);
  for (let position = 1; position < added.contexts.length; position++) {
    text = mergeContext([parseKubeconfig(text, first.path), ...others], added, position, force);
  }
  return text;
}

/** Adds one context, with its cluster and its user. @param position of the context in `added` */
function mergeContext(
  files: readonly [ParsedKubeconfig, ...ParsedKubeconfig[]],
  added: KubeconfigDocument,
  position: number,
  force: boolean,
): string {
  const [target] = files;
  const isNew = Object.keys(target.data).length === 0;
  const wanted: KubeconfigData = isNew ? { apiVersion: "v1", kind: "Config" } : { ...target.data };
  for (const list of listNames) {
    const own = added[list][position] as KubeconfigEntry | undefined;
    if (own === undefined) continue;
    const key = entryKeys[list];
    // A new context of a master starts with the namespace and the proxy of the main one.
    const found = findEntry(files, list, own.name) ?? findEntry(files, list, added[list][0].name);
    const known = force ? undefined : found?.entry;
    const kept = Object.entries(known?.[key] ?? {})
      .filter(([name]) => !excludedKeys[list].includes(name));
    const entry = { ...known, ...own, [key]: { ...Object.fromEntries(kept), ...own[key] } };
    const entries = target.data[list] ?? [];
    const index = entries.findIndex((other) => other?.name === own.name);
    wanted[list] = index < 0 ? [...entries, entry] : entries.with(index, entry);
  }
  wanted["current-context"] = added["current-context"];
  const text = editText(target, wanted);
  if (hasData(text, wanted)) return text;
  throw new UsageError(
    `cannot add the cluster to ${quote(target.path)} without changing other entries`,
    [
      `check whether they use an anchor (&) of ${
        quote(added.clusters[0].name)
      }, or of its user or context`,
      `or ${otherFileHint}`,
    ],
  );
}

function findEntry(
  files: readonly ParsedKubeconfig[],
  list: ListName,
  name: KubeconfigEntry["name"],
): { readonly path: string; readonly entry: KubeconfigEntry } | undefined {
  return files.flatMap(({ path, data }) => {
    const entry = data[list]?.find((entry) => entry?.name === name);
    return entry ? [{ path, entry }] : [];
  })[0];
}

function assertSameCluster(files: readonly ParsedKubeconfig[], added: KubeconfigDocument): void {
  const [{ name: clusterName, cluster }] = added.clusters;
  const ofName = findEntry(files, "clusters", clusterName);
  const known = ofName ?? findClusterOfLogin(files, added);
  const name = ofName === undefined ? added.contexts[0].name : clusterName;
  // The CA changes when you replace it, and the address when you replace the load balancer.
  const isSame = (["server", "certificate-authority-data"] as const)
    .some((key) => known?.entry.cluster?.[key] === cluster[key]);
  if (known === undefined || isSame) return;
  throw new UsageError(
    `${quote(known.path)} already has another cluster with the name ${quote(name)}`,
    [
      `to keep both, ${otherFileHint}`,
      "to replace the other cluster: hakube kubeconfig DEFINITION --merge --force",
    ],
  );
}

/** Finds the cluster of a context or user with hakube's name. A merge would replace its login. */
function findClusterOfLogin(
  files: readonly ParsedKubeconfig[],
  { contexts: [{ name }], users: [{ name: user }] }: KubeconfigDocument,
): ReturnType<typeof findEntry> {
  const cluster = files.flatMap(({ data }) => data.contexts ?? [])
    .find((entry) => entry?.name === name || entry?.context?.["user"] === user)?.context
    ?.["cluster"];
  return typeof cluster === "string" ? findEntry(files, "clusters", cluster) : undefined;
}

const kubectlStyle: ValueStyle = {
  yaml: (value) =>
    stringify(value, { ...kubeconfigFormat, aliasDuplicateObjects: false, blockQuote: false }),
  json: (value, indent, unit) => JSON.stringify(value, null, unit).replaceAll("\n", `\n${indent}`),
};

/** Writes only the keys and the entries that differ. */
function editText({ text, document, data }: ParsedKubeconfig, wanted: KubeconfigData): string {
  const editor = new TextEditor(text, writtenYaml(text, document?.contents), kubectlStyle);
  if (!isMap(document?.contents)) return editor.apply(editor.set([], wanted));
  const edits: TextEdit[] = [];
  const missing: Record<string, unknown> = {};
  for (const [key, value] of Object.entries(wanted)) {
    const old = data[key];
    if (isDeepStrictEqual(old, value)) continue;
    if (!editor.has([key])) missing[key] = value;
    else if (editor.has([key, 0]) && Array.isArray(value) && Array.isArray(old)) {
      const index = value.findIndex((entry, index) => entry !== old[index]);
      edits.push(...editor.set([key, index], value[index]));
    } else edits.push(...editor.set([key], value));
  }
  if (Object.keys(missing).length > 0) edits.push(...editor.insert([], missing));
  return editor.apply(edits);
}

/** With anchors, a change in one place can change other places too. */
function hasData(text: string, wanted: KubeconfigData): boolean {
  try {
    return isDeepStrictEqual(parseKubeconfig(text, "").data, wanted);
  } catch (error) {
    if (error instanceof UsageError) return false;
    throw error;
  }
}
