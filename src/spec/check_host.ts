import type { HostSecret } from "../definition/host_file.ts";
import type { ClusterDefinition } from "../definition/cluster_definition.ts";
import { draftHosts, type LocatedHost } from "../definition/definition_draft.ts";
import { errorAt, errorAtKey, type FindingAt, warningAt } from "../definition/finding.ts";
import { allHostFiles, shortUnitName } from "../definition/host_settings.ts";
import type { JsonPath } from "../definition/json_path.ts";
import { quote } from "../text.ts";
import { checkMountEntries } from "./check_mount_entries.ts";
import { clusterSpec } from "./cluster_spec.ts";
import { containerdImportHarms, containerdImportProblem } from "./containerd_imports.ts";
import { certain, fileHarms, type Harm, kernelNeeds, sysctlHarm } from "./harm_at_boot.ts";
import { usesKubeProxy } from "./kubeadm_documents.ts";
import { nodePaths } from "./node_paths.ts";
import { keepsSwap } from "./node_settings.ts";
import type { NodeSpec } from "./spec.ts";
import { hostSettings } from "./steps/host_settings.ts";
import { listOf, writtenPaths } from "./steps/node_steps.ts";

/** Finds entries of `host` that belong to hakube. The two would undo each other in every run. */
export function checkHost(definition: ClusterDefinition): FindingAt[] {
  const hosts = draftHosts(definition.input);
  if (hosts.length === 0) return [];
  const { nodes } = clusterSpec(definition);
  return hosts.flatMap((located) => {
    const [role, index] = located.path;
    const position = Number(index) + (role === "workers" ? definition.masters.length : 0);
    const affected = role === "host" ? nodes : nodes.slice(position, position + 1);
    return [
      ...checkPackages(located),
      ...checkServices(located, definition, affected),
      ...checkSysctls(located, definition, affected),
      ...checkFiles(located, definition, affected),
      ...checkMountEntries(located, affected, nodes),
    ];
  });
}

const rule = "reserved-on-host";

/** A pattern, and the reason or what to do instead. */
type Reserved = readonly (readonly [RegExp, string])[];

function hintFor(name: string, reserved: Reserved): string | undefined {
  return reserved.find(([pattern]) => pattern.test(name))?.[1];
}

const reservedPackages: Reserved = [
  [
    /^(?:kube(?:let|adm|ctl)|kubernetes-(?:cni|client)|cri-tools)$/,
    "it comes with kubernetesVersion",
  ],
  [
    /^(?:containerd(?:\.io)?|runc|docker(?:\.io|-ce)|cri-o)$/,
    "hakube installs containerd.io, with containerdVersion",
  ],
  [/^etcd(?:-server)?$/, "hakube installs etcd itself, with etcdVersion"],
];

function checkPackages({ path, host }: LocatedHost): FindingAt[] {
  return (host.packages ?? []).flatMap((name = "", index) => {
    const hint = hintFor(name, reservedPackages);
    const message = `host cannot install the package ${quote(name)}`;
    return hint ? [errorAt([...path, "packages", index], rule, message, hint)] : [];
  });
}

function checkServices(
  { path, host }: LocatedHost,
  definition: ClusterDefinition,
  nodes: readonly NodeSpec[],
): FindingAt[] {
  const planned = new Set(
    nodes.flatMap(({ node }) => listOf("services", definition, node)).map(({ name }) => name),
  );
  const isHakubes = (unit: string): boolean => unit.startsWith("hakube-") || planned.has(unit);
  const started = (host.services ?? []).flatMap((unit = "", index) => {
    const report = (
      message: string,
      hint: string,
    ): FindingAt[] => [errorAt([...path, "services", index], rule, message, hint)];
    if (isHakubes(shortUnitName(unit))) {
      return report(`hakube manages the service ${quote(unit)} itself`, "remove it");
    }
    if (!unit.endsWith(".swap") || keepsSwap(definition)) return [];
    return report(
      "hakube turns swap off",
      "set failSwapOn to false in kubeadm.kubeletConfiguration",
    );
  });
  const restarted = Object.entries(host.files ?? {}).flatMap(([target, file]) => {
    const unit = shortUnitName(typeof file === "object" ? file.restart ?? "" : "");
    // systemd would also restart all that depends on a mount or a target, and that can be etcd.
    const isHarmful = isHakubes(unit) && unit !== "containerd" || /\.(?:mount|target)$/.test(unit);
    const message = `a file cannot restart ${quote(unit)}`;
    const hint = "remove this key, and after hakube apply run: hakube reboot DEFINITION";
    return isHarmful ? [errorAt([...path, "files", target, "restart"], rule, message, hint)] : [];
  });
  return [...started, ...restarted];
}

function checkSysctls(
  { path, host }: LocatedHost,
  definition: ClusterDefinition,
  nodes: readonly NodeSpec[],
): FindingAt[] {
  const needed = nodes[0]?.files.find((file) => file.path === nodePaths.sysctls)?.content ?? "";
  // The last one is another name for `net.ipv4.ip_forward`.
  const names = [...needed.match(/(?<=^-?)\w\S+(?= =)/gm) ?? [], "net.ipv4.conf.all.forwarding"];
  const needs = kernelNeeds(definition, nodes);
  const ofKubeProxy = /\.nf_conntrack_(?:max|tcp_timeout_(?:established|close_wait))$/;
  return Object.entries(host.sysctl ?? {}).flatMap(([name, value = ""]) => {
    const report = (
      message: string,
      hint: string,
    ): FindingAt[] => [errorAtKey([...path, "sysctl", name], rule, message, hint)];
    if (names.includes(name)) {
      return report(`hakube sets ${name}, because Kubernetes needs it`, "remove it");
    }
    if (
      /^net\.ipv[46]\.route\.flush$|^vm\.(?:drop_caches|compact_memory|stat_refresh)$/.test(name)
    ) {
      return report(
        `${name} is a command for the kernel, and has no value that hakube could read back`,
        "remove it",
      );
    }
    const harm = sysctlHarm(name, value, needs);
    if (harm) return [reportHarm([...path, "sysctl", name], name, harm)];
    if (!ofKubeProxy.test(name) || !usesKubeProxy(definition)) return [];
    return report(`kube-proxy sets ${name}`, "use conntrack in kubeadm.kubeProxyConfiguration");
  });
}

function reportHarm(path: JsonPath, subject: string, { message, isCertain }: Harm): FindingAt {
  return (isCertain ? errorAt : warningAt)(path, "harmful-setting", `${subject} ${message}`);
}

const reservedPaths: Reserved = [
  [/^\/etc\/containerd\/config\.toml$/, "add a file to /etc/containerd/conf.d"],
  [/\/(?:etc|lib)\/sysctl\.|^\/proc\/sys\//, "use host.sysctl"],
  [/^\/etc\/fstab$/, "use host.mounts"],
  [/^\/etc\/etcd\/|\/etcd\.service/, "use the key etcd"],
  [/^\/etc\/(?:default|sysconfig)\/kubelet$|\/kubelet\.service/, "use kubeletConfiguration"],
  [/^\/(?:proc|sys|dev|run|tmp|var\/run)\//, "a file in this directory does not survive a boot"],
  [/^\/etc\/(?:passwd|group|g?shadow|sudoers)$|\/authorized_keys$/, "hakube could lose its login"],
  [
    /bin\/(?:kube(?:let|adm|ctl)|containerd|ctr|runc)$|\/containerd\.service$/,
    "hakube installs this file",
  ],
  [/hakube/, 'names with "hakube" belong to hakube'],
];

function checkFiles(
  { path, host }: LocatedHost,
  definition: ClusterDefinition,
  nodes: readonly NodeSpec[],
): FindingAt[] {
  const written = [
    ...new Set(nodes.flatMap((spec) =>
      writtenPaths(definition, {
        ...spec,
        files: spec.files.filter(({ step }) => step !== hostSettings.name),
        secrets: spec.secrets.filter(({ installAs }) => installAs?.step !== hostSettings.name),
      })
    )),
  ];
  const needs = kernelNeeds(definition, nodes);
  const files = nodes.flatMap(({ node }) => node.host?.files ?? []);
  const all = nodes.flatMap(({ node }) => allHostFiles(node.host));
  return Object.entries(host.files ?? {}).flatMap(([target, entry]) => {
    const place = [...path, "files", target];
    const hint = hintFor(target, reservedPaths) ?? overlap(target, written, all);
    if (hint !== undefined) return [errorAtKey(place, rule, `host cannot write ${target}`, hint)];
    const source = typeof entry === "object" ? entry.source : entry;
    const file = files.find((one) => one.path === target && one.reference === source);
    if (file === undefined) return [];
    const problem = containerdImportProblem(target, file.text);
    if (problem) return [errorAt(place, "host-file", `${quote(file.reference)} ${problem}`)];
    return [...containerdImportHarms(target, file.text).map(certain), ...fileHarms(file, needs)]
      .map((harm) => reportHarm(place, quote(file.reference), harm));
  });
}

function overlap(
  target: string,
  written: readonly string[],
  files: readonly HostSecret[],
): string | undefined {
  // The kubelet looks for the seccomp profiles of pods only there.
  if (target.startsWith("/var/lib/kubelet/seccomp/")) return undefined;
  const owner = written.find((path) =>
    path === target || target.startsWith(path.replace(/\/?$/, "/"))
  );
  if (owner !== undefined) return `hakube manages ${owner}`;
  const inside = [...written, ...files.map(({ path }) => path)].find((path) =>
    path.startsWith(`${target}/`)
  );
  return inside && `it is a directory, which contains ${inside}`;
}
