import { parse, type ParseError } from "jsonc-parser";
import { isAddress, isIpv4 } from "../definition/address.ts";
import { quote } from "../definition/quote.ts";
import { UsageError } from "../errors.ts";
import { isObject } from "../json.ts";
import type { Draft } from "./draft.ts";
import { type DraftNode, toNodeName } from "./node_names.ts";

/** Words that say what an output is about. */
const topics = {
  masters: words("master masters"),
  workers: words("agent agents node nodes worker workers"),
  address: words("api elb lb loadbalancer nlb"),
} as const;

/** Words that may stand next to them. `worker_ids` and `master_public_ips` are about something else. */
const neutralWords = words(`
  address addresses aws cluster dns endpoint fqdn host hostname hosts inner instance instances internal ip ips ipv4 k8s
  kube kubernetes list map master masters name node nodes private server servers vm vms
`);

function words(text: string): ReadonlySet<string> {
  return new Set(text.trim().split(/\s+/));
}

/**
 * Parses the output of `terraform output -json` or `tofu output -json`. It contains either a complete definition under
 * `cluster_definition`, as in hakube's own configurations, or nodes under names such as `masters` and
 * `control_plane_private_ips`. Nodes are addresses or objects with addresses, in a list or by name.
 * @param source name of the file, for error messages
 * @throws UsageError
 */
export function parseTerraformOutput(text: string, source: string): Draft {
  const outputs = outputValues(parseComplete(text), source);
  const definition = outputs.get("cluster_definition");
  if (definition !== undefined) return parseDefinitionOutput(definition, source);
  const masters = findNodes(outputs, "masters", source);
  if (masters.length === 0) throw noMastersError(outputs, source);
  const workers = findNodes(outputs, "workers", source);
  const address = [...outputs].find(([name, value]) =>
    isAbout(name, "address") && typeof value === "string" && value !== ""
  )?.[1];
  return {
    ...(typeof address === "string" && {
      masterLoadBalancerAddress: address.replace(/^https?:\/\/|\/$/g, ""),
    }),
    masters,
    ...(workers.length > 0 && { workers }),
  };
}

const nodeFormHint = 'write each node as an address, or as an object with "private_ip"';

function noMastersError(outputs: ReadonlyMap<string, unknown>, source: string): UsageError {
  const empty = [...outputs.keys()].find((name) => isAbout(name, "masters"));
  if (empty !== undefined) {
    const message = `the output ${quote(empty)} in ${source} contains no addresses`;
    return new UsageError(message, [nodeFormHint]);
  }
  return new UsageError(`${source} contains no masters`, [
    'add an output named "cluster_definition" or "masters"',
    `the existing outputs are: ${[...outputs.keys()].join(", ") || "none"}`,
  ]);
}

/** @returns undefined when the JSON is incomplete, because some nodes could be missing */
function parseComplete(text: string): unknown {
  const errors: ParseError[] = [];
  const value: unknown = parse(text, errors);
  return errors.length === 0 ? value : undefined;
}

function outputValues(document: unknown, source: string): Map<string, unknown> {
  const outputs = Object.entries(isObject(document) ? document : {});
  const values = outputs.flatMap(([name, output]) =>
    isObject(output) && Object.hasOwn(output, "value") ? [[name, output["value"]] as const] : []
  );
  if (isObject(document) && outputs.length === values.length) return new Map(values);
  throw new UsageError(`${source} is not the output of terraform output -json`, [
    "run it without the name of an output: terraform output -json >outputs.json",
  ]);
}

function parseDefinitionOutput(value: unknown, source: string): Draft {
  const definition = typeof value === "string" ? parseComplete(value) : value;
  if (isObject(definition)) return definition;
  throw new UsageError(`the output "cluster_definition" in ${source} is not a cluster definition`, [
    "it must be an object or a JSON string",
  ]);
}

function isAbout(name: string, topic: keyof typeof topics): boolean {
  const parts = name.toLowerCase()
    .replace(/control_?planes?|controllers?/, "masters")
    .replace("load_balancer", "loadbalancer")
    .split(/[_-]/);
  // "master_nodes" are no workers.
  if (topic === "workers" && parts.some((part) => topics.masters.has(part))) return false;
  return parts.some((part) => topics[topic].has(part)) &&
    parts.every((part) => topics[topic].has(part) || neutralWords.has(part));
}

function findNodes(
  outputs: ReadonlyMap<string, unknown>,
  topic: "masters" | "workers",
  source: string,
): DraftNode[] {
  for (const [name, value] of outputs) {
    if (!isAbout(name, topic)) continue;
    const items = nodeItems(value, topic.slice(0, -1));
    const nodes = items.flatMap(([nodeName, item]) => parseNode(nodeName, item));
    if (nodes.length === items.length && nodes.length > 0) return nodes;
    if (nodes.length === 0) continue;
    // Without this error, the cluster would silently lack a node.
    const missing = items.find(([nodeName, item]) => parseNode(nodeName, item).length === 0)?.[0];
    const message = `${missing} in the output ${quote(name)} of ${source} has no address`;
    throw new UsageError(message, [nodeFormHint]);
  }
  return [];
}

/** The nodes with their names. A text can contain several addresses. */
function nodeItems(value: unknown, role: string): (readonly [name: string, item: unknown])[] {
  const list = typeof value === "string"
    ? value.split(/[\s,]+/).filter((word) => word !== "")
    : value;
  return Array.isArray(list)
    ? list.map((item: unknown, index) => [`${role}${index}`, item] as const)
    : Object.entries(isObject(list) ? list : {});
}

/** @returns no node if it has no address */
function parseNode(key: string, item: unknown): DraftNode[] {
  const fields = Object.entries(isObject(item) ? item : { address: item });
  const find = (pattern: RegExp): string | undefined =>
    findAddress(fields.filter(([name]) => pattern.test(name)).map(([, value]) => value));
  const privateIP = find(/priv|internal/i) ?? find(/^(?!.*(?:pub|external)).*(?:ip|address)/i);
  if (privateIP === undefined) return [];
  const publicIP = find(/pub|external/i);
  const [, name] = fields.find(([field]) => /^(?:node_?|host_?)?name$/i.test(field)) ?? [];
  const nodeName = toNodeName(typeof name === "string" && name !== "" ? name : key);
  return [{ nodeName, privateIP, ...(publicIP !== undefined && { publicIP }) }];
}

/** Finds the address among texts such as `10.0.0.5/24`, or in the lists of all interfaces of a machine. */
function findAddress(values: readonly unknown[]): string | undefined {
  const texts = values.flat(Infinity).filter((text) => typeof text === "string" && text !== "")
    .map((text) => `${text}`.replace(/\/\d+$/, ""));
  // Anything else is reported later, by the checks of the definition.
  return texts.find((text) => isIpv4(text) && !text.startsWith("127.")) ??
    texts.find((text) => isAddress(text) && !/^(?:::1$|fe80:)/i.test(text)) ?? texts[0];
}
