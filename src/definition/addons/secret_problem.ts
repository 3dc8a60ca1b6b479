import type { Finding } from "../../finding.ts";
import { readYaml } from "../../formats/read_yaml.ts";
import { isObject } from "../../json.ts";
import { quoteForShell } from "../../quote_for_shell.ts";
import type { Addon } from "../cluster_definition.ts";
import { valueAt } from "../json_path.ts";
import { encryptedWith } from "./encrypted_files.ts";
import { readManifest } from "./read_manifest.ts";

/**
 * Finds what keeps Helm or kubectl from reading a secret file as the user means it. The message is the end of a sentence
 * about the file, and never quotes it.
 */
export function findSecretProblem(
  { kind, secretFile = "" }: Pick<Addon, "kind" | "secretFile">,
  text: string,
): Finding | undefined {
  const program = encryptedWith(text);
  if (program !== undefined) {
    const command = `(umask 077; sops --decrypt ${quoteForShell(secretFile)} >decrypted.yaml)`;
    return {
      message: `is still encrypted with ${program}`,
      hint: program === "SOPS" ? `decrypt it: ${command}` : "decrypt it",
      moreHints: [keepOutHint],
    };
  }
  if (/[\0\ufffd]/.test(text)) return { message: "is not UTF-8", hint: "save it as UTF-8" };
  const { documents, problem, kind: cause } = readYaml(text, {
    rules: "kubernetes",
    allowsRepeatedKeys: true,
  });
  if (cause === "strict") return undefined;
  if (documents === undefined) return { message: problem };
  const content = kind === "chart" ? "values for the chart" : "Kubernetes objects";
  if (documents.length === 0 || !documents.every(isObject)) {
    return {
      message: "does not contain keys and values in YAML",
      hint: `write ${content} into it`,
    };
  }
  return kind === "chart" ? valuesProblem(documents) : objectsProblem(text);
}

const keepOutHint = "name that file in secretFile, and keep it out of Git";

function valuesProblem(documents: readonly Record<string, unknown>[]): Finding | undefined {
  // Some charts have values with these names, but not with `metadata.name` too.
  const isKubernetesObject = (one: Record<string, unknown>): boolean =>
    ["apiVersion", "kind"].every((key) => typeof one[key] === "string") &&
    (valueAt(one, ["metadata", "name"]) !== undefined || Array.isArray(one["items"]));
  if (!documents.some(isKubernetesObject)) return undefined;
  return {
    message:
      "has a Kubernetes object, but a chart needs values, and would use its default passwords",
    hint: "write values into it, or give it to an add-on with a manifest before the chart",
  };
}

function objectsProblem(text: string): Finding | undefined {
  const { problem } = readManifest(text);
  return problem === undefined ? undefined : {
    message: problem,
    hint: "for a manifest, the file has Kubernetes objects; only a chart takes values",
  };
}
