import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { readYaml } from "../../formats/read_yaml.ts";
import { isObject } from "../../json.ts";
import type { PlannedSecret } from "../plan.ts";

/** The secret files of add-ons. Only the master that applies them gets them, and only for that run. */
export function addonSecrets({ addons }: ClusterDefinition): PlannedSecret[] {
  return addons.flatMap(({ name, secretFile }): PlannedSecret[] =>
    secretFile === undefined ? [] : [{
      source: { kind: "addon-file", addon: name },
      bundlePath: `addons/${name}.yaml`,
      installAs: undefined,
    }]
  );
}

/** The texts in a secret file that Helm or kubectl could quote in an error. The names of objects are no secrets. */
export function secretValues(text: string): string[] {
  const { documents = [] } = readYaml(text);
  return documents.filter(isObject).flatMap(({ apiVersion, kind, metadata, ...rest }) =>
    texts(apiVersion === undefined ? [kind ?? {}, metadata ?? {}, rest] : rest)
  );
}

function texts(value: unknown): string[] {
  return typeof value === "object"
    ? Object.values(value ?? {}).flatMap(texts)
    : `${value}`.split("\n");
}
