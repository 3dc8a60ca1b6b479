import { clusterSettings } from "../../assets/cluster_settings.ts";
import { additionalSettings, formatSetting, isSameSetting } from "../../assets/compare_setting.ts";
import { configuredFlags } from "../../cluster/compare/control_plane_settings.ts";
import type { Flag } from "../../cluster/facts/control_plane_flags.ts";
import { parseYaml } from "../../cluster/facts/parse_yaml.ts";
import { addressAfter, networkOf } from "../../definition/address.ts";
import { valueAt } from "../../definition/json_path.ts";
import { differsFromRequired, requiredKubeletFlags } from "../../spec/kubelet_flags.ts";
import { argumentValues } from "../../spec/merged_settings.ts";
import { criSocket } from "../../spec/node_paths.ts";
import { keepsSwap } from "../../spec/node_settings.ts";
import type { ClusterSpec } from "../../spec/spec.ts";
import { linesIf } from "../../text.ts";
import { isObject } from "../../json.ts";
import {
  fieldsOf,
  formatField,
  type KubeadmCluster,
  type NodeSetup,
  type Review,
  userPatches,
} from "./review.ts";
import { parseFlags } from "./static_pod.ts";

const file = requiredKubeletFlags.config;

/** Reviews a kubelet. kubeadm will replace its configuration with that of the cluster, and its flags will stay. */
export function reviewKubelet(machine: NodeSetup, cluster: KubeadmCluster): Review {
  const { spec } = cluster;
  const flags = parseFlags(machine.kubeletCommand.split("\0"));
  const document = parseYaml(machine.kubelet);
  const { containerRuntimeEndpoint, ...configuration } = isObject(document) ? document : {};
  const { lost, gained } = compareConfiguration(configuration, cluster);
  const hasPatches = userPatches(spec) !== undefined;
  const own = userFlags(flags, spec);
  return {
    problems: [
      ...runtimeProblems(flags, containerRuntimeEndpoint),
      ...flagProblems(flags, spec),
      ...dnsProblems(flags, configuration, spec),
      ...linesIf([
        lost !== "" && !hasPatches,
        `the kubelet would lose ${lost} from ${file}. For all nodes, add that to ` +
        "kubeadm.kubeletConfiguration and render; for one node, move it to a file in the kubelet's --config-dir",
      ]),
    ],
    notes: linesIf(
      [lost !== "" && hasPatches, `the kubelet loses ${lost}, unless your patches have that`],
      [gained !== "", `the kubelet gets ${gained}, like those of the other nodes`],
      [
        own !== "",
        `the kubelet keeps its flags ${own}. They win over the definition, and a node that hakube installs does not get them`,
      ],
    ),
  };
}

/** What differs from the cluster's configuration on this node alone. The plan has the changes for all nodes. */
function compareConfiguration(
  configuration: unknown,
  { spec, applied }: KubeadmCluster,
): { readonly lost: string; readonly gained: string } {
  const planned = clusterSettings(spec)["kubelet"];
  const before = applied.map(({ kubelet }) => kubelet);
  const lost = [planned, ...before]
    .reduce((rest: unknown, known) => additionalSettings("kubelet", rest, known), configuration);
  const gained = fieldsOf(before[0] ?? {}).filter(([path, value]) => {
    const isSame = (one: unknown, other: unknown): boolean =>
      isSameSetting(["kubelet", ...path].join("."), one, other);
    return isSame(valueAt(planned, path), value) && !isSame(undefined, value) &&
      isSame(undefined, valueAt(configuration, path));
  });
  return {
    lost: fieldsOf(lost).map(formatField).join(", "),
    gained: gained.map(formatField).join(", "),
  };
}

function runtimeProblems(flags: readonly Flag[], configured: unknown): string[] {
  const endpoint = argumentValues(flags, "container-runtime-endpoint").at(-1) ??
    formatSetting(configured || criSocket);
  return linesIf([
    !/^(?:unix:\/\/)?(?:\/var)?\/run\/containerd\/containerd\.sock$/.test(endpoint),
    `the kubelet uses the runtime at ${endpoint}; hakube supports only ${criSocket}`,
  ]);
}

function flagProblems(flags: readonly Flag[], spec: ClusterSpec): string[] {
  const last = (name: string) => argumentValues(flags, name).at(-1);
  const certificate = last("tls-cert-file");
  const { apiServer } = configuredFlags(clusterSettings(spec));
  return [
    ...Object.entries(requiredKubeletFlags)
      .filter(([name, value]) => differsFromRequired(last(name) ?? value, value))
      .map(([name, value]) => `the kubelet has --${name}=${last(name)}, but hakube needs ${value}`),
    ...linesIf([
      last("fail-swap-on") === "false" && !keepsSwap(spec.definition),
      "the kubelet has --fail-swap-on=false, but hakube would turn off swap; set failSwapOn to false " +
      "in kubeadm.kubeletConfiguration and render",
    ], [
      certificate !== undefined && certificate !== "/var/lib/kubelet/pki/kubelet.crt" &&
      argumentValues(apiServer, "kubelet-certificate-authority").includes(
        "/etc/kubernetes/pki/ca.crt",
      ),
      `API servers would refuse the kubelet's certificate ${certificate}; set tlsCertFile and ` +
      "tlsPrivateKeyFile in kubeadm.kubeletConfiguration and render",
    ]),
  ];
}

/** kubeadm derives these fields, so a definition cannot have them. NodeLocal DNSCache changes the first one. */
function dnsProblems(
  flags: readonly Flag[],
  configuration: unknown,
  { definition }: ClusterSpec,
): string[] {
  const [network = ""] = networkOf(definition.serviceCIDR).split("/");
  return ([
    ["clusterDNS", "cluster-dns", addressAfter(network, 10)],
    ["clusterDomain", "cluster-domain", definition.dnsDomain],
  ] as const).flatMap(([field, flag, derived]) => {
    const value = [valueAt(configuration, [field]) ?? derived].flat().map(formatSetting).join();
    return linesIf([
      value !== derived && argumentValues(flags, flag).length === 0,
      `the kubelet would lose ${field}=${value}; to keep it, add --${flag}=${value} to ` +
      "KUBELET_EXTRA_ARGS in /etc/default/kubelet, and restart the kubelet",
    ]);
  });
}

/** Flags that any node has, from kubeadm or from hakube. */
const usualFlags: readonly string[] = [
  ...Object.keys(requiredKubeletFlags),
  "bootstrap-kubeconfig",
  "container-runtime-endpoint",
  "hostname-override",
  "node-ip",
  "pod-infra-container-image",
];

function userFlags(flags: readonly Flag[], { definition }: ClusterSpec): string {
  const defined = valueAt(definition.kubeadm.joinConfiguration, [
    "nodeRegistration",
    "kubeletExtraArgs",
  ]);
  return flags
    .filter(({ name, value }) =>
      !usualFlags.includes(name) && !argumentValues(defined, name).includes(value)
    )
    .map(({ name, value }) => `--${name}=${value}`).join(" ");
}
