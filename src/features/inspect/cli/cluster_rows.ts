import { findNetworkProvider, networkRelease } from "../../../spec/network/network_providers.ts";
import type { SecretSource, SecretSpec } from "../../../spec/spec.ts";
import type { InspectedCertificate } from "../inspect_certificates.ts";
import type { InspectedNode, Inspection } from "../inspect_cluster.ts";
import type { NodeGroup } from "../node_groups.ts";
import {
  type ClusterDefinition,
  masterWithApiAddress,
  type NodeDefinition,
} from "../../../definition/cluster_definition.ts";
import { definitionDefaults } from "../../../definition/definition_defaults.ts";
import { formatEndpoint } from "../../../definition/endpoint.ts";
import { hookKinds } from "../../../definition/hook_references.ts";
import { formatCount, listNames } from "../../../text.ts";
import { addonRows } from "./addon_rows.ts";
import { type ChangeRow, changeRows } from "./machine_changes.ts";
import { describeNetworks, settingsRows } from "./settings_rows.ts";

/** The summary of a cluster, as pairs of label and text. */
export function clusterRows(inspection: Inspection): [string, string][] {
  const { spec, filesToRender, directory } = inspection;
  const { definition } = spec;
  const { masters, workers, masterLoadBalancerAddress: address, loadBalancer } = definition;
  const provider = findNetworkProvider(definition);
  const network = provider === undefined
    ? definition.hooks.networkProvider.reference
    : `${provider.name} ${networkRelease(provider, definition).version}`;
  const owner = masterWithApiAddress(definition);
  const balancers = {
    external: owner === undefined ? "your load balancer" : `the address of ${owner.nodeName}`,
    keepalived: "virtual IP on the masters (keepalived)",
    local: "a load balancer on each node",
  };
  return [
    [
      "versions",
      `Kubernetes ${definition.kubernetesVersion}, etcd ${definition.etcdVersion}, ` +
      `containerd ${definition.containerdVersion}`,
    ],
    [
      "nodes",
      `${formatCount(masters.length, "master")}, ${formatCount(workers.length, "worker")}; ` +
      faultTolerance(masters.length),
    ],
    ["API", `${formatEndpoint(address)}, ${balancers[loadBalancer.type]}`],
    ["login", describeLogins([...masters, ...workers])],
    ["networks", describeNetworks(definition, network)],
    ...settingsRows(definition),
    ...addonRows(definition),
    ...packRows(definition),
    [
      "assets",
      filesToRender === 0
        ? `${directory}, up to date`
        : `${directory}, ${
          formatCount(filesToRender, "file")
        } missing or out of date (run hakube render)`,
    ],
    ...editedNote(inspection).map((line): [string, string] => ["edited", line]),
  ];
}

function packRows({ pack }: ClusterDefinition): [string, string][] {
  return pack === undefined ? [] : [["pack", `${pack.file}, sha256 ${pack.sha256}`]];
}

/** Says that `--allow-edited` would run other code than is shown. @returns no line if no script was edited */
export function editedNote({ editedFiles }: Inspection): string[] {
  if (editedFiles.length === 0) return [];
  return [
    `Edits in ${listNames(editedFiles, 3)} are not shown here, and a render discards them. ` +
    "To see them: hakube diff",
  ];
}

function faultTolerance(masters: number): string {
  const losses = Math.floor((masters - 1) / 2);
  return losses === 0 ? "cannot lose any master" : `can lose ${formatCount(losses, "master")}`;
}

/** `as ops, through bastion.example.com`, for each group of nodes with another login. */
function describeLogins(nodes: readonly NodeDefinition[]): string {
  const groups = new Map<string, string[]>();
  for (const { nodeName, ssh: { user, port, jumpHost } } of nodes) {
    const login = [
      user === undefined
        ? `as the user in ~/.ssh/config (default: ${definitionDefaults.sshLoginUser})`
        : `as ${user}`,
      ...(port === undefined ? [] : [`port ${port}`]),
      ...(jumpHost === undefined || jumpHost === "none" ? [] : [`through ${jumpHost}`]),
    ].join(", ");
    const names = groups.get(login) ?? [];
    names.push(nodeName);
    groups.set(login, names);
  }
  if (groups.size === 1) return [...groups.keys()].join();
  return [...groups].map(([login, names]) => `${listNames(names, 3)}: ${login}`).join("; ");
}

/** What changes on the selected nodes. */
export function changeSummary({ spec, nodes }: Inspection): ChangeRow[] {
  const selected = new Set(nodes.map(({ node }) => node));
  return changeRows(spec.definition, spec.nodes.filter(({ node }) => selected.has(node)));
}

/** Says that hooks are not in the summary. @returns no line if the definition has none */
export function hookNote({ spec: { definition: { hooks } } }: Inspection): string[] {
  const own = hookKinds.flatMap((kind) => hooks[kind]?.source === "file" ? [kind] : []);
  return own.length === 0 ? [] : [`Your hooks can change more: ${own.join(", ")}.`];
}

/** Decisions about the whole cluster, and who makes them (docs/development/design.md). */
export const decisions: readonly { readonly question: string; readonly answer: string }[] = [
  {
    question: "Is a new etcd created?",
    answer:
      "The installer decides. It creates a new etcd only if all masters answer, none of them has " +
      "data, and the assets have no record of a cluster. If a master does not answer, nothing " +
      "starts.",
  },
  {
    question: "Which master applies cluster-wide resources?",
    answer:
      "All masters of a new cluster start at the same time. The first one that gets a lock in etcd " +
      "stores the settings of the cluster, and installs CoreDNS and kube-proxy. The pod network and " +
      "the cloud integration are installed in the same way. When all nodes are done, the installer " +
      "picks one master to set labels, configure DNS and disable join tokens.",
  },
  {
    question: "Can this machine be installed?",
    answer:
      "The boot script refuses a machine that has the CA of another cluster, or other versions " +
      "than the definition. It never changes a decision of the installer.",
  },
  {
    question: "Does a step have to change anything?",
    answer:
      "Each step first checks the machine itself, not a marker file. If the check passes, the " +
      "step changes nothing.",
  },
];

/** `15 min`, or `90 s` when it is not a whole number of minutes. */
export function formatDuration(seconds: number): string {
  return seconds % 60 === 0 ? `${seconds / 60} min` : `${seconds} s`;
}

const generatedSecrets: Readonly<Record<Exclude<SecretSource["kind"], "asset">, string>> = {
  "signing-ca": "the Kubernetes CA",
  "encryption-config": "the encryption key",
  "node-certificate": "the certificate of the kubelet for API servers, created for each run",
  discovery: "the cluster's CA and a certificate for joining",
  "cloud-config": "your cloud provider configuration",
  "addon-file": "your secret file for an add-on",
  "host-file": "your secret file in host.files",
  "s3-configuration": "your credentials for S3",
  "curl-login": "your credentials for a mirror",
  "apt-login": "your credentials for a mirror",
  "dnf-login": "your credentials for a mirror",
  "pack-login": "the login to the masters' mirrors",
  "mirror-certificate": "the certificate of this master's mirror, created for each run",
  "kubelet-login": "your credentials for registries",
  "registry-login": "your credentials for a mirror",
};

/** Path of the asset that a secret is copied from, or how it is generated. */
export function secretSource({ source }: SecretSpec): string {
  return source.kind === "asset" ? source.path : generatedSecrets[source.kind];
}

/** The sources of the secrets that a node has only during the run. */
export function transientSources({ transientSecrets }: InspectedNode): string[] {
  return [...new Set(transientSecrets.map(secretSource))];
}

/** {@link secretSource} for all nodes of a group, with NODE in place of their names. */
export function groupSecretSource(secret: SecretSpec, { nodes }: NodeGroup): string {
  const [{ node: { nodeName } }] = nodes;
  const source = secretSource(secret);
  return nodes.length === 1 ? source : source.replace(`-${nodeName}-`, "-NODE-");
}

/** `3 masters`, `Worker w0`. */
export function groupTitle({ role, nodes }: NodeGroup): string {
  if (nodes.length > 1) return `${nodes.length} ${role}s`;
  return `${role === "master" ? "Master" : "Worker"} ${nodes[0].node.nodeName}`;
}

/** How long a certificate is valid, and what the next render does with it. */
export function certificateState({ current, change }: InspectedCertificate): string {
  if (current === undefined) {
    return change === undefined ? "not on this machine" : "does not exist yet";
  }
  const until = `until ${current.notAfter.toISOString().slice(0, 10)} (${current.daysLeft} days)`;
  return change === undefined ? until : `${until}; ${change}`;
}

/** `server and client`; empty for a CA. */
export function usageText({ usages }: InspectedCertificate): string {
  return usages.map((usage) => usage === "serverAuth" ? "server" : "client").join(" and ");
}

/** The nodes that get a certificate and its key. */
export function certificateHolders(
  { nodes, keyNodes }: Pick<InspectedCertificate, "nodes" | "keyNodes">,
  max: number,
): string {
  if (nodes.length === 0) return "stays on this machine";
  const holders = listNames(nodes, max);
  return keyNodes.length === 0 ? `${holders}; its key stays on this machine` : holders;
}
