import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { readYaml } from "../../formats/read_yaml.ts";
import { isObject } from "../../json.ts";
import type { SecretSpec } from "../spec.ts";
import { addonAccess } from "./addon_downloads.ts";

/** The secret files and logins of add-ons. Only the master that applies them gets them, and only for that run. */
export function addonSecrets(definition: ClusterDefinition): SecretSpec[] {
  return definition.addons.flatMap((addon) => {
    const { name, secretFile } = addon;
    const { credentialsFile, url = "" } = addonAccess(definition, addon) ?? {};
    const secret = (source: SecretSpec["source"], ending: string): SecretSpec => ({
      source,
      bundlePath: `addons/${name}.${ending}`,
      installAs: undefined,
    });
    return [
      ...secretFile ? [secret({ kind: "addon-file", addon: name }, "yaml")] : [],
      ...credentialsFile ? [secret({ kind: "curl-login", credentialsFile, url }, "curl")] : [],
    ];
  });
}

/** The texts in a secret file that Helm or kubectl could quote in an error. The names of objects are no secrets. */
export function secretValues(text: string): string[] {
  // By the rules of Kubernetes, more files are valid, and a value such as `1_000_000` has another form.
  const documents = [readYaml(text), readYaml(text, { rules: "kubernetes" })].flatMap((content) =>
    content.documents ?? []
  );
  const values = documents.filter(isObject).flatMap((
    { apiVersion, kind, metadata, ...rest },
  ) => [
    ...texts(apiVersion === undefined ? [kind ?? {}, metadata ?? {}, rest] : rest),
    ...kind === "Secret" ? Object.values(rest["data"] ?? {}).flatMap(decodedLines) : [],
  ]);
  return [...new Set(values)];
}

/** The `data` of a Secret is base64, but programs print it decoded. */
function decodedLines(value: unknown): string[] {
  try {
    const bytes = Uint8Array.from(atob(`${value}`), (character) => character.charCodeAt(0));
    return texts(new TextDecoder("utf-8", { fatal: true }).decode(bytes));
  } catch {
    return []; // It is no base64, or no text.
  }
}

function texts(value: unknown): string[] {
  return typeof value === "object"
    ? Object.values(value ?? {}).flatMap(texts)
    : `${value}`.split("\n");
}
