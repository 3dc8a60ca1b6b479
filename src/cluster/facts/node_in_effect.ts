import { kubeletPaths } from "../../spec/kubelet_settings.ts";
import { networkProviders } from "../../spec/network/network_providers.ts";
import { nodePaths } from "../../spec/node_paths.ts";
import { type ClusterSpec, getNodeSpec } from "../../spec/spec.ts";
import type { HostEntry } from "../../spec/steps/host_settings.ts";
import { listOf } from "../../spec/steps/node_steps.ts";
import {
  certificateEnd,
  certificateLifetime,
  type Disk,
  parseDisks,
  parsePairs,
} from "./master_state.ts";
import type { StateAnswer } from "./state_protocol.ts";

/** A service, or a pod of the control plane, that exits again after each start. */
export interface ExitingProgram {
  readonly kind: "service" | "pod";
  /** For example `etcd` or `kube-apiserver`. */
  readonly name: string;
  /** The last error in its log, as the node reports it. Empty if there is none. */
  readonly error: string;
}

/** What is in effect on a node. Only the node vouches for it, so it must not decide anything about other nodes. */
export interface NodeInEffect {
  /** The systemd units that exist, by name without `.service`. It is empty if systemd did not answer. */
  readonly units: ReadonlyMap<string, Unit>;
  /** Those of {@link observedPaths} that exist, by path. */
  readonly files: ReadonlyMap<string, NodeFile>;
  /** hakube's kernel settings that have another value, and this value. */
  readonly sysctls: readonly (readonly [string, string])[];
  /** The text of the kubelet's configuration. */
  readonly kubelet: string;
  /** The values of the flags in kubeadm's file for the kubelet, by name. */
  readonly kubeletFlags: ReadonlyMap<string, readonly string[]>;
  /** The policies for CPUs and memory with which the kubelet runs, by the name of their setting. */
  readonly kubeletPolicies: ReadonlyMap<string, KubeletPolicy>;
  /** undefined: it cannot be read. */
  readonly kubeletCertificateEnd: Date | undefined;
  /** For how many days that certificate was issued. */
  readonly kubeletCertificateDays: number | undefined;
  /** The end of the certificate with which the kubelet logs in. undefined: it has none. */
  readonly kubeletLoginEnd: Date | undefined;
  /** The versions of `kubeadm` and `kubelet`, as far as these packages are installed. */
  readonly packages: ReadonlyMap<string, string>;
  /** The file systems with the system, the logs, the images and the pods. */
  readonly disks: readonly Disk[];
  /** The services and the pods of the control plane that keep exiting. */
  readonly exiting: readonly ExitingProgram[];
  /** The checksum that keepalived's configuration should have; empty if unknown. */
  readonly keepalivedSha256: string;
  /** The checksums that the scripts of hakube's services should have. */
  readonly servicesSha256: readonly string[];
  /** Paths of keys that are missing or damaged, or do not belong to their certificates. */
  readonly wrongKeys: readonly string[];
  /** The entries of `host` that the last boot script has set, each with its present state. */
  readonly host: readonly HostEntry[];
  /** What its ufw or firewalld accepts; absent if neither is turned on. */
  readonly firewall?: StateAnswer<"accepted">;
  /** The addresses for which hakube has added rules to that firewall. */
  readonly firewallSources?: readonly string[];
  /** The version of containerd's package with its revision, such as `2.4.2-4`; empty if unknown. */
  readonly containerd: string;
  /** The text of `etcd.env`; empty on a worker. */
  readonly etcd: string;
  /** Empty texts on a worker. */
  readonly controlPlane: Pick<
    StateAnswer<"in_effect">,
    "manifests" | "controlPlane" | "given" | "network" | "running"
  >;
}

export interface KubeletPolicy {
  readonly name: string;
  /** Whether it is in the kubelet's settings. Otherwise it is the default, or comes from a flag. */
  readonly isSet: boolean;
}

export interface Unit {
  /** `active`, `failed`, … */
  readonly state: string;
  /** How often systemd has started it again, because it had exited. */
  readonly restarts: number;
  /** Whether it has exited, and systemd is about to do so again. */
  readonly awaitsRestart: boolean;
  /** Whether it is turned off for the next boot. */
  readonly isDisabled: boolean;
  /** When it was started or reloaded, in seconds since 1970. NaN: never. */
  readonly since: number;
}

export interface NodeFile {
  readonly sha256: string;
  /** For example `0644`. */
  readonly mode: string;
  readonly owner: string;
  /** In seconds since 1970. */
  readonly writtenAt: number;
}

/** The files to ask a node about. They include the CAs and the proxy of an earlier definition. */
export function observedPaths(spec: ClusterSpec, nodeName: string): string[] {
  const { node, files, secrets } = getNodeSpec(spec, nodeName);
  return [
    ...new Set([
      ...files.map(({ path }) => path),
      ...secrets.flatMap(({ installAs }) => installAs?.path ?? []),
      `${nodePaths.trustedCAs[node.packageManager]}/hakube-*.crt`,
      nodePaths.containerdProxy,
      nodePaths.lastScript,
      nodePaths.lastVersion,
      nodePaths.unfinishedScript,
      nodePaths.kubeletKubeconfig,
      nodePaths.kubeletConfiguration,
      nodePaths.kubeletCertificate,
      ...kubeletPaths,
      ...(node.role === "master"
        ? networkProviders.map(({ file }) => `${nodePaths.network}/${file}`)
        : []),
      ...listOf("services", spec.definition, node).flatMap(({ script }) => script?.path ?? []),
      nodePaths.keepalived,
      nodePaths.keepalivedCheck[node.packageManager],
    ]),
  ];
}

/** Parses a node's answer. Invalid lines are ignored. */
export function parseNodeInEffect(answer: StateAnswer<"in_effect">): NodeInEffect {
  const { manifests, controlPlane, given, network, running } = answer;
  return {
    units: new Map(answer.units.split("\n\n").flatMap(parseUnit)),
    files: parseFiles(answer.files),
    sysctls: parsePairs(answer.sysctls, " ")
      .filter((words) => words.every((word) => /^[\w.-]{1,64}$/.test(word))).slice(0, 20),
    containerd: /^containerd\.io installed (\d{1,5}\.\d{1,5}\.\d{1,5}(?:-\d{1,5})?)/m.exec(
      answer.packages ?? "",
    )?.[1] ?? "",
    kubelet: answer.kubelet,
    kubeletFlags: parseKubeletFlags(answer.kubeletFlags),
    kubeletPolicies: parsePolicies(answer.kubeletPolicies),
    kubeletCertificateEnd: certificateEnd(answer.kubeletCertificate),
    kubeletCertificateDays: certificateLifetime(answer.kubeletCertificate),
    kubeletLoginEnd: certificateEnd(answer.kubeletLogin ?? ""),
    packages: parsePackages(answer.packages ?? ""),
    disks: parseDisks(answer.disks ?? ""),
    exiting: [],
    keepalivedSha256: /^[0-9a-f]{64}/.exec(answer.keepalived)?.[0] ?? "",
    servicesSha256: answer.services.match(/^[0-9a-f]{64}/gm) ?? [],
    wrongKeys:
      answer.wrongKeys.match(/^\/etc\/kubernetes\/pki\/(?:[a-z-]{1,40}\.key|sa\.pub)$/gm)?.slice(
        0,
        3,
      ) ?? [],
    host: parseHostEntries(answer.host),
    etcd: answer.etcd,
    controlPlane: { manifests, controlPlane, given, network, running },
  };
}

function parsePackages(text: string): Map<string, string> {
  return new Map(
    text.matchAll(/^(kubeadm|kubelet) installed (\d{1,4}\.\d{1,4}\.\d{1,4})/gm)
      .map(([, name = "", version = ""]) => [name, version]),
  );
}

function parseHostEntries(text: string): HostEntry[] {
  return text.matchAll(
    /^(package|file|module|sysctl|service) ([\w./@:+\\-]{1,300}) ?([ -~]{0,200})/gm,
  ).take(1000)
    .map(([, kind, name = "", value = ""]) => ({ kind: kind as HostEntry["kind"], name, value }))
    .toArray();
}

function parseKubeletFlags(text: string): Map<string, string[]> {
  const flags = text.replaceAll(/^[ \t]*#.*/gm, "")
    .matchAll(/(?<=["' =])--([a-z][\w-]{0,63})(?:=([^\s"']*)| ([^\s"'-][^\s"']*)|(?![^\s"']))/g);
  const byName = Map.groupBy(flags.take(1000), ([, name = ""]) => name);
  return new Map(
    [...byName].map(([name, all]) => [name, all.map((one) => one[2] ?? one[3] ?? "true")]),
  );
}

function parsePolicies(text: string): Map<string, KubeletPolicy> {
  return new Map(
    text.matchAll(/(cpu|memory)_manager_state:"policyName":"(\w{1,20})"/g)
      .map(([, kind, name = ""]) => {
        const key = `${kind}ManagerPolicy`;
        return [key, { name, isSet: text.includes(`:${key}:`) }];
      }),
  );
}

function parseUnit(text: string): [string, Unit][] {
  const properties = new Map(parsePairs(text, "="));
  const [name, state = ""] = [properties.get("Id"), properties.get("ActiveState")];
  if (name === undefined || properties.get("LoadState") === "not-found") return [];
  const [, day, time] = properties.get("StateChangeTimestamp")?.split(" ") ?? [];
  return [[name.replace(/\.service$/, ""), {
    state: /^[a-z-]{1,20}$/.test(state) ? state : "unknown",
    restarts: Number(properties.get("NRestarts")) || 0,
    awaitsRestart: properties.get("SubState")?.startsWith("auto-restart") ?? false,
    isDisabled: /^(disabled|masked)/.test(properties.get("UnitFileState") ?? ""),
    since: Date.parse(`${day}T${time}Z`) / 1000,
  }]];
}

function parseFiles(text: string): Map<string, NodeFile> {
  const digests = new Map(
    // If a name has a backslash, sha256sum writes it twice, and one more before the line.
    text.matchAll(/^\\?([0-9a-f]{64}) {2}(.+)$/gm).map((
      [, sha256 = "", path],
    ) => [path?.replaceAll("\\\\", "\\"), sha256]),
  );
  return new Map(
    text.matchAll(/^([0-7]{4}) ([\w.-]{1,32}) (\d+) {2}(.+)$/gm)
      .map(([, mode = "", owner = "", time, path = ""]) => [
        path,
        { sha256: digests.get(path) ?? "", mode, owner, writtenAt: Number(time) },
      ]),
  );
}
