import { readYaml } from "../../formats/read_yaml.ts";
import { isObject } from "../../json.ts";
import { quote } from "../../text.ts";
import { valueAt } from "../json_path.ts";
import { didYouMean } from "../suggest.ts";
import { itemsOf, readDocuments } from "./read_manifest.ts";

/** Finds the files that kustomize reads: `Kustomization` in sigs.k8s.io/kustomize/api/types. */

export const kustomizationNames: readonly string[] = [
  "kustomization.yaml",
  "kustomization.yml",
  "Kustomization",
];

/** What a file refers to, or the end of a sentence about it. */
export interface KustomizeReferences {
  /** Relative to the directory of the kustomization. */
  readonly paths: readonly string[];
  /** Those of the paths that configure a generator or a transformer, and can name further files. */
  readonly plugins: readonly string[];
  /** Those of the paths that have objects. */
  readonly resources: readonly string[];
  readonly problem?: string;
  readonly hint?: string;
}

const pathKeys = [
  ...["resources", "bases", "components", "crds", "configurations", "patchesStrategicMerge"],
  ...["patches.path", "patchesJson6902.path", "replacements.path", "openapi.path"],
  ...["configMapGenerator.envs", "configMapGenerator.env"],
  // The built-in generators and transformers have these.
  ...["path", "paths", "envs", "targetFilePath"],
];

/** Reads a kustomization, or the configuration of a generator or a transformer. */
export function readReferences(text: string, isPlugin = false): KustomizeReferences {
  const { documents: written, problem } = readYaml(text, {
    rules: "kubernetes",
    allowsRepeatedKeys: !isPlugin,
  });
  if (written === undefined) return { paths: [], plugins: [], resources: [], problem };
  // Of a kustomization, kustomize reads only the first document, and the last value of a repeated key.
  const documents = isPlugin ? written : written.slice(0, 1);
  const named = textsAt(documents, ["generators", "transformers", "validators"]);
  const all = [
    ...documents,
    ...named.filter(isInline).flatMap((one) => readYaml(one).documents ?? []),
  ];
  const plugins = named.filter((one) => !isInline(one));
  const paths = [
    ...textsAt(all, pathKeys).filter((one) => !isInline(one)),
    ...textsAt(all, ["configMapGenerator.files", "files"]).map((one) =>
      one.replace(/^[^=/]*=/, "")
    ),
    ...plugins,
  ];
  const mistake = findExternalPlugin(isPlugin ? all : all.slice(documents.length)) ??
    (isPlugin ? undefined : findUnknownKey(documents[0]));
  return {
    paths,
    plugins,
    resources: textsAt(documents, ["resources", "bases"]),
    ...mistake ?? findProblem(all, paths),
  };
}

type Problem = Pick<KustomizeReferences, "problem" | "hint">;

function findExternalPlugin(configurations: readonly unknown[]): Problem | undefined {
  const external = configurations.flatMap(itemsOf).filter(isObject).find((one) =>
    !isEmpty(one) &&
    (one["apiVersion"] !== "builtin" || one["kind"] === "HelmChartInflationGenerator")
  );
  return external && {
    problem: `needs the plugin ${quote(external["kind"])}, but kubectl runs no other programs`,
    hint: "run it yourself, and name the result in manifest, or its Secrets in secretFile",
  };
}

const knownKeys =
  `apiVersion kind metadata openapi namePrefix nameSuffix namespace commonLabels labels commonAnnotations
  patchesStrategicMerge patchesJson6902 patches images imageTags replacements replicas vars sortOptions resources components crds
  bases configMapGenerator secretGenerator helmGlobals helmCharts helmChartInflationGenerator generatorOptions configurations
  generators transformers validators buildMetadata`.split(/\s+/);

/** kustomize refuses other keys, but not other capitals. */
function findUnknownKey(kustomization: unknown): Problem | undefined {
  const unknown = Object.keys(isObject(kustomization) ? kustomization : {}).find((key) =>
    !knownKeys.some((known) => known.toLowerCase() === key.toLowerCase())
  );
  return unknown === undefined
    ? undefined
    : { problem: `has the unknown key ${quote(unknown)}`, hint: didYouMean(unknown, knownKeys) };
}

function findProblem(
  documents: readonly unknown[],
  paths: readonly string[],
): Problem {
  const url = paths.find((path) => /^([\w+]+:\/\/|git::)/i.test(path));
  if (url !== undefined) return remoteProblem(url);
  const absolute = paths.find((path) => path.startsWith("/"));
  if (absolute !== undefined) {
    return { problem: `names the absolute path ${quote(absolute)}`, hint: "write a relative path" };
  }
  if (valuesAt(documents, ["helmCharts", "helmChartInflationGenerator"]).some(isObject)) {
    return { problem: "has Helm charts", hint: "make an add-on of each chart" };
  }
  const secrets = documents.flatMap((one) =>
    valueAt(one, ["kind"]) === "SecretGenerator" ? [one] : valuesAt([one], ["secretGenerator"])
  );
  // Such files are usually kept out of Git, but their copies would not be.
  const [secret] = textsAt(secrets, ["files", "envs", "env"]);
  return secret === undefined ? {} : {
    problem: `makes a Secret of ${quote(secret)}, which would be copied into the reviewed assets`,
    hint: "write the Secret into the add-on's secretFile",
  };
}

/** kustomize gives a path of these forms to Git, unless it is that of a local file. */
export function findRepositoryProblem(path: string): Problem | undefined {
  return /^(github\.com[/:]|[a-z][\w-]*@.*[/:])/i.test(path) ? remoteProblem(path) : undefined;
}

function remoteProblem(path: string): Problem {
  return {
    problem: `names ${quote(path)}, which is remote and has no checksum`,
    hint: "copy it into a local directory, or make it an add-on with url and sha256",
  };
}

/** Whether kustomize leaves a resource out of its result: `DropLocalNodes` in sigs.k8s.io/kustomize/api/resource. */
export function isDropped(resource: unknown): boolean {
  const local = valueAt(resource, ["metadata", "annotations", "config.kubernetes.io/local-config"]);
  return isEmpty(resource) || local !== undefined && `${local}` !== "false";
}

/** Whether kustomize takes each document of a resource file. It asks for less than kubectl: see `GetValidatedMetadata`. */
export function isValidResource(text: string): boolean {
  const isValid = (document: unknown): boolean => {
    const [kind, items] = [valueAt(document, ["kind"]), valueAt(document, ["items"])];
    if (typeof kind !== "string" || kind === "") return isEmpty(document);
    if (kind.endsWith("List")) return !Array.isArray(items) || items.every(isValid);
    return (valueAt(document, ["metadata", "name"]) ?? "") !== "";
  };
  return readDocuments(text, true).documents?.every(isValid) ?? false;
}

/** A patch or a configuration can stand where a path does. */
function isInline(text: string): boolean {
  return /\n|^\s*\{/.test(text);
}

function isEmpty(document: unknown): boolean {
  return isObject(document) && Object.keys(document).length === 0;
}

/** @param keys with dots between their parts; lists on the way are entered. Like kustomize, it ignores capitals */
function valuesAt(documents: readonly unknown[], keys: readonly string[]): unknown[] {
  const below = (values: readonly unknown[], key: string): unknown[] =>
    values.filter(isObject).flatMap(Object.entries)
      .flatMap(([name, value]) => name.toLowerCase() === key.toLowerCase() ? value : []);
  return keys.flatMap((key) => key.split(".").reduce(below, documents));
}

function textsAt(documents: readonly unknown[], keys: readonly string[]): string[] {
  return valuesAt(documents, keys)
    .filter((value): value is string => typeof value === "string" && value !== "");
}
