import type { PackageManager } from "../cluster_definition.ts";
import { jsoncToYaml } from "../jsonc_to_yaml.ts";

export interface DraftNode {
  readonly nodeName: string;
  readonly privateIP: string;
  readonly publicIP?: string;
  readonly sshHost?: string;
  readonly packageManager?: PackageManager;
}

/** An incomplete definition with the answers so far. */
export interface Draft {
  readonly clusterName?: string;
  readonly masterLoadBalancerAddress?: string;
  readonly masters?: readonly DraftNode[];
  readonly workers?: readonly DraftNode[];
  readonly loadBalancer?: { readonly type: string };
  readonly hooks?: { readonly networkProvider?: string };
  /** Any other key of a definition. */
  readonly [key: string]: unknown;
}

/**
 * Writes which nodes use dnf. The default is apt.
 * @param found the package managers of the nodes, by name
 */
export function addPackageManagers(
  draft: Draft,
  found: ReadonlyMap<string, PackageManager | undefined>,
): Draft {
  const known = new Set(found.values().filter((packageManager) => packageManager !== undefined));
  if (draft["packageManager"] !== undefined || !known.has("dnf")) return draft;
  if (known.size === 1) return { ...draft, packageManager: "dnf" };
  const mark = (nodes: readonly DraftNode[] = []) =>
    nodes.map((node): DraftNode =>
      found.get(node.nodeName) === "dnf" ? { ...node, packageManager: "dnf" } : node
    );
  return { ...draft, masters: mark(draft.masters), workers: mark(draft.workers) };
}

/** Kubernetes supports no more, so users do not edit a longer list by hand. */
const maxNamedNodes = 5000;

/** Writes only the addresses in a very long list of workers with default names, because a definition holds more of these. */
export function shortenWorkers(
  workers: readonly DraftNode[] | undefined,
): readonly unknown[] | undefined {
  const isShortened = Array.isArray(workers) && workers.length > maxNamedNodes &&
    workers.every((node, index) =>
      node?.nodeName === `worker${index}` && Object.keys(node).length === 2
    );
  return isShortened ? workers.map(({ privateIP }) => privateIP) : workers;
}

/** Comments above the keys, for people who see a definition for the first time. */
const comments: Readonly<Record<string, string>> = {
  clusterName: "You cannot rename the cluster after the installation.",
  masterLoadBalancerAddress: "Address of the Kubernetes API. The default port is 6443.",
  loadBalancer:
    "local: each node has its own load balancer. keepalived: the masters share a virtual IP.",
  kubernetesVersion: "To upgrade the cluster later: change this, then run hakube apply.",
  sshLoginUser: "SSH user on the nodes: root, or a user with sudo.",
  sshJumpHost: "hakube connects to the nodes through this host. none: directly.",
  packageManager: "dnf: Red Hat Enterprise Linux 9 and its relatives. apt: Debian and Ubuntu.",
  podNetworkCIDR: "Addresses for pods. Nothing else in the nodes' network may use them.",
  serviceCIDR: "Addresses for services. Nothing else in the nodes' network may use them.",
  hooks: "networkProvider connects pods on different nodes.",
  addons: "hakube apply installs these in this order. Their versions change only if you edit them.",
  masters: "privateIP: used by the other nodes, and by hakube unless there is a publicIP.",
};

/** The order of the keys in the file. Other keys come next, then the nodes. */
const keyOrder = [
  "clusterName",
  "masterLoadBalancerAddress",
  "masterFQDNs",
  "loadBalancer",
  "kubernetesVersion",
  "sshLoginUser",
  "sshLoginKey",
  "sshJumpHost",
  "packageManager",
  "podNetworkCIDR",
  "serviceCIDR",
  "hooks",
];

/**
 * Formats a definition like a handwritten one: with comments, and one line per node.
 * @param command that creates it
 */
export function definitionText(
  draft: Draft,
  schema: string | undefined,
  command = "hakube init",
): string {
  const { masters, workers, addons, $schema: _, ...rest } = draft;
  const keys = Object.keys(rest).filter((key) => !isEmptyList(rest[key])).toSorted((one, other) =>
    keyPosition(one) - keyPosition(other)
  );
  const members = [
    ...(schema === undefined ? [] : [`  "$schema": ${JSON.stringify(schema)}`]),
    ...keys.map((key) => formatMember(key, formatValue(rest[key]))),
    formatMember("masters", formatNodes(masters)),
    ...(workers === undefined || workers.length === 0
      ? []
      : [formatMember("workers", formatNodes(shortenWorkers(workers)))]),
    ...(addons === undefined ? [] : [formatMember("addons", formatNested(addons, "  "))]),
  ];
  const title =
    `// Cluster definition, created by ${command}. To see all keys: hakube help definition`;
  return `${title}\n{\n${members.join(",\n")}\n}\n`;
}

/** The same as YAML. Editors find the schema in a comment. */
export function yamlDefinitionText(draft: Draft, schema: string | undefined): string {
  const comment = schema === undefined ? "" : `# yaml-language-server: $schema=${schema}\n`;
  return comment + jsoncToYaml(definitionText(draft, undefined));
}

/** Terraform outputs contain empty lists, which a definition does not need. */
function isEmptyList(value: unknown): boolean {
  return Array.isArray(value) && value.length === 0;
}

function keyPosition(key: string): number {
  const place = keyOrder.indexOf(key);
  return place < 0 ? keyOrder.length : place;
}

function formatMember(key: string, text: string): string {
  const comment = comments[key];
  return `${comment === undefined ? "" : `  // ${comment}\n`}  ${JSON.stringify(key)}: ${text}`;
}

function formatNodes(nodes: readonly unknown[] = []): string {
  return `[\n${nodes.map((node) => `    ${formatLine(node)}`).join(",\n")}\n  ]`;
}

function formatValue(value: unknown): string {
  const line = formatLine(value);
  if (line.length <= 70) return line;
  return JSON.stringify(value, undefined, 2).replaceAll("\n", "\n  ");
}

/**
 * Formats JSON with each value on one line if it fits.
 * @param indent of the line on which the value starts
 * @param unit what each level adds to it
 */
export function formatNested(value: unknown, indent: string, unit = "  "): string {
  const line = formatLine(value);
  if (line.length + indent.length <= 80 || typeof value !== "object" || value === null) return line;
  const inner = indent + unit;
  const isList = Array.isArray(value);
  const parts = Object.entries(value).map(([key, part]) =>
    `${inner}${isList ? "" : `${JSON.stringify(key)}: `}${formatNested(part, inner, unit)}`
  );
  return `${isList ? "[" : "{"}\n${parts.join(",\n")}\n${indent}${isList ? "]" : "}"}`;
}

/** Formats JSON on one line, with the usual spaces. */
function formatLine(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(formatLine).join(", ")}]`;
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  const members = Object.entries(value).filter(([, item]) => item !== undefined)
    .map(([key, item]) => `${JSON.stringify(key)}: ${formatLine(item)}`);
  return members.length === 0 ? "{}" : `{ ${members.join(", ")} }`;
}
