import * as z from "zod";
import type { KubernetesNode } from "../../cluster/facts/cluster_state.ts";
import type { NodeDefinition } from "../../definition/cluster_definition.ts";
import { valueAt } from "../../definition/json_path.ts";
import { clientUrl, etcdEnvironment, etcdUnit, peerUrl } from "../../spec/etcd_environment.ts";
import { nodePaths } from "../../spec/node_paths.ts";
import { linesIf } from "../../text.ts";
import { compareVersions } from "../../definition/version.ts";
import { parseJson } from "../../formats/read_json.ts";
import type { KubeadmCluster, NodeSetup, Review } from "./review.ts";
import { parseFlags, parsePod, type StaticPod } from "./static_pod.ts";

const manifest = "/etc/kubernetes/manifests/etcd.yaml";
const dropIn = "/etc/systemd/system/etcd.service.d/own.conf";

/** Finds what the service would not take over from etcd's pod on a master. */
export function reviewEtcd(
  node: NodeDefinition,
  machine: NodeSetup,
  { spec }: KubeadmCluster,
): Review {
  if (machine.etcd === "") return { problems: [], notes: [] }; // it is a service already
  const pod = parsePod(machine.etcd);
  if (pod === undefined) return { problems: [`${manifest} is not a valid pod`], notes: [] };
  const { etcdVersion } = spec.definition;
  const running = runningEtcd(machine);
  const data = pod.hostPathOf(flagOf(pod, "data-dir") ?? nodePaths.etcdData);
  const service = etcdEnvironment(spec.definition, node) + etcdUnit();
  const problems = [
    ...linesIf([
      running !== "" && compareVersions(running, etcdVersion) > 0,
      `its etcd ${running} is newer than etcdVersion ${etcdVersion}`,
    ], [
      // The default directory may still have the data from before a restore.
      data !== nodePaths.etcdData,
      `etcd keeps its data in ${
        data ?? "its pod"
      }; move it to ${nodePaths.etcdData}, and change ${manifest}`,
    ]),
    ...userSettings(pod, node).flatMap((setting) => lostSetting(setting, service, machine)),
  ];
  return {
    problems,
    notes: linesIf([running !== "" && running !== etcdVersion, `etcd ${running} → ${etcdVersion}`]),
  };
}

/** A flag or an environment variable of etcd. */
interface Setting {
  /** As the user has written it. */
  readonly text: string;
  readonly variable: string;
  readonly value: string;
}

/** Flags whose values do not matter to a member with data, or that have their own check. */
const replacedFlags = /^(?:name|data-dir|initial-cluster(?:-state|-token)?)$/;

/** The settings that differ from those of kubeadm. hakube's service has the same ones, with new certificates. */
function userSettings(pod: StaticPod, node: NodeDefinition): Setting[] {
  const pki = `${nodePaths.kubernetesPKI}/etcd`;
  const usual = new Set([
    `advertise-client-urls=${clientUrl(node)}`,
    `initial-advertise-peer-urls=${peerUrl(node)}`,
    `listen-client-urls=https://127.0.0.1:2379,${clientUrl(node)}`,
    `listen-client-urls=${clientUrl(node)},https://127.0.0.1:2379`,
    `listen-peer-urls=${peerUrl(node)}`,
    "listen-metrics-urls=http://127.0.0.1:2381",
    ...[["", "server"], ["peer-", "peer"]].flatMap(([prefix, file]) => [
      `${prefix}cert-file=${pki}/${file}.crt`,
      `${prefix}key-file=${pki}/${file}.key`,
      `${prefix}trusted-ca-file=${pki}/ca.crt`,
      `${prefix}client-cert-auth=true`,
    ]),
    "snapshot-count=10000",
    "feature-gates=InitialCorruptCheck=true",
    "experimental-initial-corrupt-check=true",
    "watch-progress-notify-interval=5s",
    "experimental-watch-progress-notify-interval=5s",
  ]);
  return [
    ...parseFlags(pod.command)
      .filter(({ name, value }) => !replacedFlags.test(name) && !usual.has(`${name}=${value}`))
      .map(({ name, value }) => ({
        text: `--${name}=${value}`,
        variable: `ETCD_${name.toUpperCase().replaceAll("-", "_")}`,
        value,
      })),
    ...pod.variables.filter(({ name }) => name.startsWith("ETCD_"))
      .map(({ name, value }) => ({ text: `${name}=${value}`, variable: name, value })),
  ];
}

/** @param service the files of hakube's service. A drop-in cannot override what they set */
function lostSetting(
  { text, variable, value }: Setting,
  service: string,
  machine: NodeSetup,
): string[] {
  // The key `etcd` of the definition can have the same value.
  if (service.includes(`\n${variable}=${value}\n`)) return [];
  const flag = variable.replace("ETCD_", "--").toLowerCase().replaceAll("_", "-");
  if (service.includes(`\n${variable}=`) || service.includes(` ${flag}=`)) {
    return [`hakube cannot keep etcd's setting ${text}; use kubeadm's default in ${manifest}`];
  }
  const line = `Environment=${variable}=${value}`;
  if (machine.etcdDropIns.replaceAll('"', "").split("\n").includes(line)) return [];
  return [
    `etcd would lose its setting ${text}; to keep it, write [Service] and ${line} into ${dropIn}`,
  ];
}

function flagOf(pod: StaticPod, name: string): string | undefined {
  return parseFlags(pod.command).findLast((flag) => flag.name === name)?.value;
}

/** The version of etcd in the static pod; empty if it does not answer. */
export function runningEtcd({ etcdVersion }: NodeSetup): string {
  const version = valueAt(parseJson(etcdVersion), ["etcdserver"]);
  return typeof version === "string" && /^\d+\.\d+\.\d+$/.test(version) ? version : "";
}

/** The name of the member on a master. kubeadm gives it the name of the node. */
export function ownMember({ etcd }: NodeSetup): string | undefined {
  const pod = parsePod(etcd);
  return pod && flagOf(pod, "name");
}

const memberList = z.array(z.object({
  name: z.string().default(""),
  peerURLs: z.array(z.string()),
}));

type Members = Readonly<z.infer<typeof memberList>>;

/** The members that etcd's pod on a master lists; none if it does not answer. */
export function etcdMembers({ etcdMembers }: NodeSetup): Members {
  return memberList.safeParse(parseJson(etcdMembers)).data ?? [];
}

/** Finds masters with two addresses. That happens with `--apiserver-advertise-address` and without `--node-ip`. */
export function secondAddresses(nodes: readonly KubernetesNode[], members: Members): string[] {
  return members.flatMap(({ name, peerURLs: [url = ""] }) => {
    const reported = nodes.find((node) => node.name === name)?.address;
    const used = URL.parse(url)?.hostname;
    if (!reported || used === undefined || used === reported) return [];
    return `${name}: etcd uses the address ${used}, but the kubelet reports ${reported}; add ` +
      `--node-ip=${used} to KUBELET_EXTRA_ARGS in /etc/default/kubelet, and restart the kubelet`;
  });
}

/** Each master must be one member, at its privateIP. Otherwise its service would leave the address that the others know. */
export function reviewMembers(
  { spec: { definition: { masters } }, machines }: KubeadmCluster,
): Review {
  const withPod = masters.flatMap(({ nodeName }) => machines.get(nodeName) ?? [])
    .filter(({ etcd }) => etcd !== "");
  if (withPod.length === 0) return { problems: [], notes: [] };
  const members = withPod.map(etcdMembers).find((list) => list.length > 0);
  if (members === undefined) return { problems: ["etcd does not list its members"], notes: [] };
  const found = new Set(members.map(({ peerURLs }) => peerURLs.join(",")));
  const expected = new Set(masters.map(peerUrl));
  const problems = [
    ...masters.filter((master) => !found.has(peerUrl(master))).map(({ nodeName, privateIP }) =>
      `${nodeName}: etcd has no member at its privateIP ${privateIP}`
    ),
    ...[...found.difference(expected)].map((url) =>
      `etcd has a member at ${url}, where the definition has no master`
    ),
  ];
  return { problems, notes: [] };
}
