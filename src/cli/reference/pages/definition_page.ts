import * as z from "zod";
import { sections } from "../../../definition/definition_schema.ts";
import { defaultText } from "../../../definition/keys/key.ts";
import { type DefinitionKey, listKeys } from "../../../definition/keys/list_keys.ts";
import { releaseCatalog } from "../../../spec/release_catalog.ts";
import { listAlternatives } from "../../../text.ts";
import { textFormat } from "../../../definition/text_formats.ts";
import type { Block, ReferencePage } from "../reference_page.ts";

const intro =
  "The cluster definition is a YAML or JSON file that describes your cluster. JSON can " +
  "have comments and trailing commas. Unknown and duplicate keys are errors. " +
  "An optional list or object can be empty, as in `workers:`.\n\n" +
  "The addresses of the masters are enough, because every other key has a default:";

const smallest = [
  "masters: [10.20.0.10, 10.20.0.11, 10.20.0.12]",
  "workers: [10.20.0.20, 10.20.0.21]",
];

const commands = "- `hakube init` writes a definition for you. See [samples/](../../samples/).\n" +
  "- `hakube validate` reports all problems, with line numbers.\n" +
  "- `hakube show` prints the definition with all defaults.\n" +
  "- `hakube help definition KEY` explains one key, such as `etcd.quotaBytes`.\n" +
  "- `hakube schema` prints a JSON Schema, so that your editor can complete keys.\n\n" +
  "If you name no definition, commands use `cluster.yaml` or `cluster.json` in the current directory.\n\n" +
  "A duration has the units `d`, `h`, `m`, `s` and `ms`, the largest first: `1h30m`. Options take the same durations. " +
  "Below `kubeadm`, Kubernetes reads them, and it has no `d`.";

const nodesIntro =
  "Each entry of `masters` and `workers` is an address (`privateIP`), or an object with these keys:";

const anchors: readonly Block[] = [
  { kind: "heading", text: "Share values between nodes" },
  {
    kind: "text",
    text: "YAML can have anchors, aliases and merge keys. `<<` adds only the keys that an object " +
      "lacks. hakube ignores top-level keys that start with `x-`, so they can hold anchors:",
  },
  {
    kind: "code",
    language: "yaml",
    lines: [
      "x-gpu: &gpu { labels: { gpu: a100 } }",
      "masters: [10.20.0.10]",
      "workers:",
      "  - { <<: *gpu, privateIP: 10.20.0.20 }",
      "  - { <<: *gpu, privateIP: 10.20.0.21 }",
    ],
  },
];

/** Builds the page with every key of a definition. */
export function definitionPage(): ReferencePage {
  const all = listKeys(releaseCatalog);
  const keys = all.filter(({ path }) => !/^(masters|workers)\[\]/.test(path));
  const nodeKeys = all.filter(({ path }) => path.startsWith("masters[]."))
    .map((key) => ({ ...key, path: key.path.replace("masters[].", "") }));
  const tables = Object.entries(sections).flatMap(([heading, shape]): Block[] => [
    { kind: "heading", text: heading },
    keyEntries(keys.filter(({ path }) => path.replace(/[.[].*/, "") in shape)),
  ]);
  return {
    name: "definition",
    title: "Cluster definition",
    source: "src/definition/definition_schema.ts",
    blocks: [
      { kind: "text", text: intro },
      { kind: "code", language: "yaml", lines: smallest },
      { kind: "text", text: commands },
      ...tables.slice(0, 2),
      { kind: "heading", text: "Nodes" },
      { kind: "text", text: nodesIntro },
      keyEntries(nodeKeys),
      ...anchors,
      ...tables.slice(2),
      { kind: "heading", text: "What cannot change later" },
      fixedKeys("`hakube render` and `hakube install` refuse other values for these keys:", keys),
      fixedKeys("A node keeps these until you reset it and install it again:", nodeKeys),
    ],
  };
}

function fixedKeys(sentence: string, keys: readonly DefinitionKey[]): Block {
  const items = keys.flatMap(({ path, fixed }) =>
    fixed === undefined ? [] : [`- \`${path}\`${fixed === true ? "" : `, ${fixed}`}`]
  );
  return { kind: "text", text: [sentence, "", ...items].join("\n") };
}

/** Lists keys with their meaning, their values and their default. */
export function keyEntries(keys: readonly DefinitionKey[]): Block {
  const rows = keys.map((key) => [
    `\`${key.path}\``,
    key.meaning,
    key.allowed ?? describeType(key.schema),
    key.schema instanceof z.ZodOptional ? defaultText(key) : "**required**",
  ]);
  return { kind: "entries", head: ["key", "meaning", "value", "default"], rows };
}

/** @throws Error for a type that no key has used so far */
function describeType(schema: z.core.$ZodType): string {
  if (schema instanceof z.ZodOptional) return describeType(schema.unwrap());
  if (schema instanceof z.ZodNullable) return `${describeType(schema.unwrap())}, or null`;
  if (schema instanceof z.ZodStringFormat) {
    return textFormat(schema.format ?? "")?.expected ?? "a string";
  }
  if (schema instanceof z.ZodBoolean) return "true or false";
  if (schema instanceof z.ZodNumber) {
    // zod gives each whole number the limits of JavaScript, which mean nothing to users.
    if (schema.maxValue === Number.MAX_SAFE_INTEGER && Number(schema.minValue) < 0) {
      return "a whole number";
    }
    return `a whole number from ${schema.minValue} to ${schema.maxValue}`;
  }
  if (schema instanceof z.ZodLiteral) return [...schema.values].join(" or ");
  if (schema instanceof z.ZodEnum) {
    return listAlternatives(schema.options.map((option) => `"${option}"`));
  }
  if (schema instanceof z.ZodUnion) return schema.options.map(describeType).join(", or ");
  if (schema instanceof z.ZodArray) {
    return schema.element instanceof z.ZodObject
      ? "a list of objects"
      : `a list; each entry is ${describeType(schema.element)}`;
  }
  if (schema instanceof z.ZodObject) return "an object";
  if (schema instanceof z.ZodRecord) return describeRecord(schema);
  throw new Error(`definition_page.ts cannot describe the type ${schema._zod.def.type}`);
}

function describeRecord({ keyType, valueType }: z.ZodRecord): string {
  if (valueType instanceof z.ZodUnknown) return "an object";
  return `an object; each key is ${describeType(keyType)}; each value is ${
    describeType(valueType)
  }`;
}
