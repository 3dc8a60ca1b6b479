import { readYaml } from "../../formats/read_yaml.ts";
import { isObject } from "../../json.ts";
import { quoteForShell } from "../../quote_for_shell.ts";
import type { Addon } from "../cluster_definition.ts";
import { valueAt } from "../json_path.ts";
import { encryptedWith } from "./encrypted_files.ts";
import { readManifest } from "./read_manifest.ts";

/** The end of a sentence about a secret file, and what to do. */
export interface SecretProblem {
  readonly problem: string;
  readonly hints: readonly string[];
}

/** Finds what keeps Helm or kubectl from reading a secret file as the user means it. It never quotes the file. */
export function findSecretProblem(
  { kind, secretFile = "" }: Pick<Addon, "kind" | "secretFile">,
  text: string,
): SecretProblem | undefined {
  const program = encryptedWith(text);
  if (program !== undefined) {
    const command = `(umask 077; sops --decrypt ${quoteForShell(secretFile)} >decrypted.yaml)`;
    return {
      problem: `is still encrypted with ${program}`,
      hints: [program === "SOPS" ? `decrypt it: ${command}` : "decrypt it", keepOutHint],
    };
  }
  if (/[\0\ufffd]/.test(text)) return { problem: "is not UTF-8", hints: ["save it as UTF-8"] };
  const { documents, problem, kind: cause } = readYaml(text, {
    rules: "kubernetes",
    allowsRepeatedKeys: true,
  });
  if (cause === "strict") return undefined;
  if (documents === undefined) return { problem, hints: [] };
  const content = kind === "chart" ? "values for the chart" : "Kubernetes objects";
  if (documents.length === 0 || !documents.every(isObject)) {
    return {
      problem: "does not contain keys and values in YAML",
      hints: [`write ${content} into it`],
    };
  }
  return kind === "chart" ? valuesProblem(documents) : objectsProblem(text);
}

const keepOutHint = "name that file in secretFile, and keep it out of Git";

function valuesProblem(documents: readonly Record<string, unknown>[]): SecretProblem | undefined {
  // Some charts have values with these names, but not with `metadata.name` too.
  const isKubernetesObject = (one: Record<string, unknown>): boolean =>
    ["apiVersion", "kind"].every((key) => typeof one[key] === "string") &&
    (valueAt(one, ["metadata", "name"]) !== undefined || Array.isArray(one["items"]));
  if (!documents.some(isKubernetesObject)) return undefined;
  return {
    problem:
      "has a Kubernetes object, but a chart needs values, and would use its default passwords",
    hints: ["write values into it, or give it to an add-on with a manifest before the chart"],
  };
}

function objectsProblem(text: string): SecretProblem | undefined {
  const { problem } = readManifest(text);
  return problem === undefined ? undefined : {
    problem,
    hints: ["for a manifest, the file has Kubernetes objects; only a chart takes values"],
  };
}
