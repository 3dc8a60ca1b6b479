import type { CommandUnknownOpts, Option } from "@commander-js/extra-typings";
import type { JsonSchema } from "../../../scripts/reference/json_schema.ts";
import type { SourceFile } from "../../../scripts/source_file.ts";
import { isObject } from "../../../src/json.ts";
import type { Entry } from "./surface.ts";

/** Describes a command with its arguments and options, and all commands below it. Hidden ones count too. */
export function commandEntries(command: CommandUnknownOpts, words: string[] = []): Entry[] {
  const item = (type: string, ...rest: string[]): string => [type, ...words, ...rest].join(" ");
  const options = command.createHelp().visibleOptions(command).concat(command.options);
  return [
    [
      item("command"),
      ...command.aliases().map((alias) => `alias ${alias}`),
      ...command.registeredArguments.flatMap(({ required }, index) =>
        required ? [`requires argument ${index + 1}`] : []
      ),
      ...options.filter(({ mandatory }) => mandatory).map(({ long }) => `requires ${long}`),
    ],
    ...command.registeredArguments.map((argument, index): Entry => [
      item("argument", `${index + 1}`),
      `is ${argument.name()}`,
      ...(argument.variadic ? ["repeats"] : []),
      ...valueFacts(argument),
    ]),
    ...options.map((option): Entry => [
      item("option", option.long ?? option.flags),
      ...optionFacts(option),
    ]),
    ...command.commands.flatMap((child) => commandEntries(child, [...words, child.name()])),
  ];
}

function optionFacts(option: Option): string[] {
  const { short, required, optional, variadic, envVar } = option;
  return [
    ...(short === undefined ? [] : [`short ${short}`]),
    ...(required ? [] : ["works without a value"]),
    ...(required || optional ? valueFacts(option) : []),
    ...(variadic ? ["repeats"] : []),
    ...(envVar === undefined ? [] : [`variable ${envVar}`]),
  ];
}

function valueFacts(
  { argChoices, defaultValue }: { argChoices?: string[]; defaultValue?: unknown },
): string[] {
  return [
    ...argChoices?.map((choice) => fact("accepts", choice)) ?? ["accepts string"],
    ...(defaultValue === undefined ? [] : [fact("default", defaultValue)]),
  ];
}

function fact(name: string, value: unknown): string {
  return `${name} ${JSON.stringify(value)}`;
}

/** These defaults are only for new clusters, and follow the releases of Kubernetes. */
const movingDefaults = ["kubernetesVersion", "etcdVersion", "containerdVersion"];

/**
 * Describes the keys of a definition.
 * @param completed a minimal definition as hakube completes it; the schema only has the documented defaults
 */
export function definitionEntries(schema: JsonSchema, completed: unknown): Entry[] {
  return schemaNodes(schema, "").map(([path, node]): Entry => {
    const defaults = movingDefaults.includes(path) ? {} : {
      "default": (node as { default?: unknown }).default,
      "completed to": valueAt(completed, path),
    };
    return [
      `key ${path || "."}`,
      ...valuesOf(node)?.map((value) => fact("accepts", value)) ??
        typesOf(node).map((type) => `accepts ${type}`),
      ...(node.required ?? []).map((key) => `requires ${key}`),
      ...Object.entries(defaults).flatMap(([name, value]) =>
        value === undefined || isObject(value) || isListOfObjects(value) ? [] : [fact(name, value)]
      ),
    ];
  });
}

function isListOfObjects(value: unknown): boolean {
  return Array.isArray(value) && value.some(isObject);
}

/** A list stands for its first entry. */
function valueAt(root: unknown, path: string): unknown {
  return path.replaceAll("[]", ".0").split(".").reduce(
    (value, key) => (value as Record<string, unknown> | undefined)?.[key],
    root,
  );
}

/** Describes the documents of `--json`. Each event counts as a kind: `LogEvent/output`. */
export function documentEntries(schemas: Readonly<Record<string, JsonSchema>>): Entry[] {
  return Object.entries(schemas).flatMap(([kind, schema]) =>
    (schema.oneOf ?? [schema]).flatMap((variant) => {
      const event = variant.properties?.["event"]?.const;
      const name = event === undefined ? kind : `${kind}/${event}`;
      return schemaNodes(variant, "").map(([path, node, isRequired]): Entry => [
        `json ${name} ${path}`.trimEnd(),
        ...(isRequired ? ["always present"] : []),
        ...typesOf(node).flatMap((type) => type === "number" ? [type, "integer"] : [type])
          .map((type) => `can be ${type}`),
        ...(valuesOf(node) ?? []).map((value) => fact("value", value)),
      ]);
    })
  );
}

type SchemaNode = readonly [path: string, schema: JsonSchema, isRequired: boolean];

/** Returns a schema and all schemas in it. Alternatives have the same path. */
function schemaNodes(schema: JsonSchema, path: string, isRequired = false): SchemaNode[] {
  const { properties = {}, required = [], items, additionalProperties: others } = schema;
  const below = (key: string): string => path === "" ? key : `${path}.${key}`;
  return [
    [path, schema, isRequired],
    ...(schema.oneOf ?? schema.anyOf ?? []).flatMap((variant) => schemaNodes(variant, path)),
    ...Object.entries(properties)
      .flatMap(([key, child]) => schemaNodes(child, below(key), required.includes(key))),
    ...(items === undefined ? [] : schemaNodes(items, `${path}[]`)),
    ...(typeof others === "object" ? schemaNodes(others, below("*")) : []),
  ];
}

function valuesOf(schema: JsonSchema): readonly unknown[] | undefined {
  return schema.const === undefined ? schema.enum : [schema.const];
}

function typesOf({ type }: JsonSchema): string[] {
  return [type ?? []].flat();
}

/** The ways in which the source names the rule of a problem. */
const rulePatterns = [
  /\b(?:errorAt|warningAt|mustBe)(?:Key)?\(\s*(?:\[[^\]]*\]|[^,]+),\s*"([a-z0-9-]+)"/g,
  /(?:\b(?:problem|note|report)\(|\brule:)\s*"([a-z0-9-]+)"/g,
  // A row of a table: the rule, then a sentence.
  /: \[\s*"(etcd-[a-z-]+)",\s*"[A-Z]/g,
];

/** Lists the values of `rule` in problems and findings. No schema has them, so they come from the source. */
export function ruleNames(sources: readonly SourceFile[]): string[] {
  return sources.flatMap(({ text }) =>
    rulePatterns.flatMap((pattern) => [...text.matchAll(pattern)])
  )
    .map(([, name = ""]) => name);
}

/**
 * Describes the environment of hooks.
 * @param steps the text of all templates of boot scripts
 * @param proxyVariables the names in the array `through_proxy`
 */
export function hookVariableEntries(steps: string, proxyVariables: readonly string[]): Entry[] {
  const exported = [...steps.matchAll(/^export (.*)/gm)]
    .flatMap(([line]) => line.match(/\w+(?==)/g) ?? []);
  const forOneHook = [...steps.matchAll(/^ *(\w+)=\S+ (network_provider|cloud_manager)$/gm)];
  const proxy = steps.includes('export "${through_proxy[@]:1}"') ? proxyVariables : [];
  return [
    ...[...exported, ...proxy].map((name): Entry => [`hook variable ${name}`, "in all hooks"]),
    ...forOneHook.map(([, name, hook]): Entry => [`hook variable ${name}`, `in ${hook}`]),
  ];
}
