import { isDeepStrictEqual } from "node:util";
import * as z from "zod";
import { valueAt } from "../../definition/json_path.ts";
import { isObject } from "../../json.ts";
import { parseJson } from "../../formats/read_json.ts";
import { type NetworkSettings, revisionLabel } from "../../spec/network/network_files.ts";
import type { NetworkProvider } from "../../spec/network/network_provider.ts";

/** The pod network, as the API server has it. */
export interface NetworkInEffect {
  /** What hakube has applied last. undefined: the definition had no `podNetwork` then. */
  readonly settings: NetworkSettings | undefined;
  /** Of its image; undefined if the tag is no version. */
  readonly version: string | undefined;
  /** Its label `hakube/network`, or an empty text. */
  readonly revision: string;
  /** Whether only some of its pods may be new. */
  readonly isUnfinished: boolean;
  /** Whether Helm or an operator has installed it, and not `kubectl apply`. */
  readonly isForeign: boolean;
  /** The tunnel of flannel; undefined for other networks. */
  readonly backend: string | undefined;
  /** Workloads that should exist, as `daemonset/NAME`. */
  readonly missing: readonly string[];
  /** Places where a person has changed what hakube applied. */
  readonly edited: readonly string[];
}

const texts = z.record(z.string(), z.string()).default({});

const containers = z.array(z.object({
  name: z.string(),
  image: z.string().default(""),
  command: z.array(z.string()).nullish(),
  args: z.array(z.string()).nullish(),
  env: z.array(z.object({ name: z.string(), value: z.string().nullish() })).nullish(),
})).nullish();

const networkObject = z.object({
  kind: z.string(),
  metadata: z.object({ name: z.string(), labels: texts, annotations: texts }),
  data: z.record(z.string(), z.unknown()).default({}),
  spec: z.object({
    template: z.object({ spec: z.object({ containers, initContainers: containers }) }),
  }).optional(),
});

type NetworkObject = z.infer<typeof networkObject>;

const lastApplied = "kubectl.kubernetes.io/last-applied-configuration";

/**
 * @param list JSON: the workloads and ConfigMaps in the network's namespace
 * @param stored the settings in hakube's ConfigMap, or an empty text
 * @returns undefined when the API server did not answer
 */
export function parseNetworkInEffect(
  { workloads, additions }: NetworkProvider,
  list: string,
  stored: string,
): NetworkInEffect | undefined {
  const items = z.object({ items: z.array(networkObject) }).safeParse(parseJson(list)).data?.items;
  if (items === undefined) return undefined;
  const byName = new Map(items.map((item) => [nameOf(item), item]));
  const main = byName.get(workloads[0] ?? "");
  const own = items.filter(({ metadata }) => revisionLabel in metadata.labels);
  const settings = parseJson(stored);
  const flannel = parseJson(`${byName.get("configmap/kube-flannel-cfg")?.data["net-conf.json"]}`);
  const backend = valueAt(flannel, ["Backend", "Type"]);
  const image = main?.spec?.template.spec.containers?.[0]?.image ?? "";
  // What the settings add is only missing if the cluster has these settings.
  const added = valueAt(settings, ["networkPolicies"]) ? additions?.workloads ?? [] : [];
  return {
    settings: isObject(settings) ? settings : undefined,
    version: /:v?(\d+\.\d+\.\d+)(?:[@-]|$)/.exec(image)?.[1],
    revision: main?.metadata.labels[revisionLabel] ?? "",
    isUnfinished: items.some(({ metadata }) => "hakube/unfinished" in metadata.annotations),
    isForeign: main !== undefined && !(lastApplied in main.metadata.annotations),
    backend: typeof backend === "string" ? backend : undefined,
    missing: [...workloads, ...added].filter((name) => !byName.has(name)),
    edited: own.flatMap(editedPlaces),
  };
}

function nameOf({ kind, metadata }: NetworkObject): string {
  return `${kind.toLowerCase()}/${metadata.name}`;
}

/** kubectl notes in each object what it has applied. Additions do not count, because the next change keeps them. */
function editedPlaces(live: NetworkObject): string[] {
  const applied =
    networkObject.safeParse(parseJson(live.metadata.annotations[lastApplied] ?? "")).data;
  const now = contentOf(live);
  return [...applied ? contentOf(applied) : []]
    .filter(([place, value]) => !isDeepStrictEqual(value, now.get(place)))
    .map(([place]) => `${place} in ${nameOf(live)}`);
}

/** The fields for which the API server has no defaults, and no other spelling. */
function contentOf({ data, spec }: NetworkObject): Map<string, unknown> {
  const { containers, initContainers } = spec?.template.spec ?? {};
  return new Map<string, unknown>([
    ...Object.entries(data).map(([key, value]) => [key, value ?? ""] as const),
    ...[...containers ?? [], ...initContainers ?? []].flatMap((
      { name, image, command, args, env },
    ) => [
      [`${name}.image`, image] as const,
      [`${name}.args`, [...command ?? [], ...args ?? []]] as const,
      ...(env ?? []).map((one) => [`${name}.env.${one.name}`, one.value ?? ""] as const),
    ]),
  ]);
}
