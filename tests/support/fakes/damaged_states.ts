import assert from "node:assert/strict";
import { clusterSettings } from "../../../src/assets/cluster_settings.ts";
import { RemovedNodes } from "../../../src/cluster/removed_nodes.ts";
import type { ClusterSpec } from "../../../src/spec/spec.ts";
import { certificateEnding } from "../samples/node_certificate.ts";
import {
  controlPlaneManifests,
  healthyAnswer,
  healthyNetworkPods,
} from "../samples/observed_masters.ts";
import type { Damage, SimulatedCluster } from "./simulated_cluster.ts";
import { appending, lineOf, nodeJson } from "../samples/api_lists.ts";

/** The rows of the table in `tests/slow/states/damaged_states_test.ts`. `damaged_columns.ts` has the columns. */

/**
 * What a command does. `reports`: it names the damage. `refuses`: it names the damage, changes nothing, and fails.
 * `repairs`: its plan names the damage. `continues`: it ends as it does in a healthy cluster. `stops`: it fails for a
 * reason of its own, because it needs the part that is damaged. `starts`: it works only in such a state.
 */
export type Cell = "reports" | "refuses" | "repairs" | "continues" | "stops" | "starts";

/** Commands that need the same from a cluster. */
export type Group = "status" | "restart" | "newKeys" | "apply" | "etcd" | "api" | "independent";

export interface DamagedState {
  readonly title: string;
  /** The rules that `status` reports. */
  readonly rules: readonly string[];
  /** What the output has if the command reports, refuses or repairs. */
  readonly words: RegExp;
  /** Replaces texts in what all masters answer about etcd, API servers, nodes and pods. */
  readonly answers?: readonly Replacement[];
  /** Changes the files, services and settings of a node, or what the cluster stores. */
  readonly damages?: readonly Damage[];
  readonly unreachable?: readonly string[];
  /** Nodes to which hakube does not log in, because they were removed. */
  readonly removed?: readonly string[];
  /** The runs that end it, such as `w0 node`, or `m0 forget w0` for a reset. Without any, it needs a person. */
  readonly curedBy?: RegExp;
  readonly cells: Readonly<Record<Group, Cell>>;
  /** Columns that differ from their group. */
  readonly except?: Readonly<Record<string, Cell>>;
}

/** The requests that a rule declares for itself. A row names one like a field. */
type RuleRequest = "network_pods";

/** What a healthy cluster answers to them. */
export function answersToRules(spec: ClusterSpec): Record<RuleRequest, Record<string, string>> {
  return { network_pods: healthyNetworkPods(spec) };
}

type Health = ReturnType<typeof healthyAnswer>;
type Field =
  | { [Part in keyof Health]: keyof Health[Part] }[keyof Health]
  | RuleRequest;
export type Replacement = readonly [field: Field, from: string | RegExp, to: string];

/** Only `status` cares. */
const harmless: DamagedState["cells"] = {
  status: "reports",
  restart: "continues",
  newKeys: "continues",
  apply: "continues",
  etcd: "continues",
  api: "continues",
  independent: "continues",
};

/** `apply` would remove what a person has added. */
const addedByHand = {
  rules: ["manual-setting"],
  cells: { ...harmless, apply: "refuses" },
  except: { "diff": "reports", "apply of a setting": "refuses", "apply of a version": "refuses" },
} as const;

/** `apply` puts back what the definition says. */
const repairable = {
  cells: { ...harmless, apply: "repairs" },
  except: { "diff": "reports", "apply of a setting": "repairs", "apply of a version": "repairs" },
} as const;

/** Changes what kubeadm would do to the manifests of m2. */
function manifestOfM2(...lines: string[]): Damage[] {
  return [{ node: "m2", from: "compared", to: [...lines, "compared"].join("\n") }];
}

/** The cluster of the table has these keys, so that rows can damage what they set. */
export const optionalKeys = {
  host: {
    packages: ["open-iscsi"],
    services: ["iscsid"],
    modules: ["iscsi_tcp"],
    sysctl: { "vm.swappiness": 1 },
  },
  etcd: { quotaBytes: "4Gi" },
};

const settingStates: readonly DamagedState[] = [
  {
    ...repairable,
    title: "a file, a package, a module, a kernel setting and a service of host are broken",
    curedBy: /w0 node|forget w0/,
    rules: ["host", "file"],
    words:
      /open-iscsi is not installed[^]*iscsi_tcp is not loaded[^]*swappiness is 60[^]*iscsid is failed[^]*hakube-host.conf is missing/,
    damages: [
      { node: "w0", field: "host", from: /installed|loaded/g, to: "not $&" },
      { node: "w0", field: "host", from: "swappiness 1", to: "swappiness 60" },
      { node: "w0", field: "host", from: "active", to: "failed" },
      { node: "w0", field: "files", from: /zz-hakube-host/g, to: "other" },
    ],
  },
  {
    ...repairable,
    title: "a member of etcd has another quota",
    curedBy: /m1 upgrade_etcd/,
    rules: ["etcd-setting"],
    words: /m1: (its etcd has quotaBytes 1Gi instead of|etcd.quotaBytes 1Gi →) 4Gi/,
    damages: [
      { node: "m1", field: "etcd", from: "4294967296", to: "1073741824" },
      { node: "m1", field: "files", from: /\w{8}(?= {2}.etc.etcd.etcd.env)/, to: "00000000" },
    ],
    except: { ...repairable.except, "upgrade": "repairs" },
  },
  {
    ...addedByHand,
    title: "a zero was added to kube-proxy's ConfigMap",
    curedBy: /apply_settings/,
    words: /conntrack.maxPerCore=0 in the ConfigMap kube-proxy/,
    damages: [{ from: "metricsBind", to: "conntrack: { maxPerCore: 0, min: null }\\nmetricsBind" }],
  },
  {
    ...addedByHand,
    title: "false was added to the kubelets' ConfigMap",
    curedBy: /apply_settings/,
    words: /cpuCFSQuota=false in the ConfigMap kubelet-config/,
    damages: [{ from: "podPidsLimit:", to: "cpuCFSQuota: false\\npodPidsLimit:" }],
  },
  {
    ...addedByHand,
    title: "a flag is only in the manifest of the last master",
    curedBy: /m2 apply_settings|forget m2/,
    words: /m2: --oidc-issuer-url=https:..login.example in .etc.kubernetes.manifests/,
    damages: manifestOfM2("-    - --oidc-issuer-url=https://login.example"),
    except: { ...addedByHand.except, "upgrade": "refuses" },
  },
  ...["image: registry.example/kube-scheduler:v1.36.0", "path: /data/audit"].map((
    line,
  ): DamagedState => ({
    ...repairable,
    title: `a manifest has another ${line}`,
    curedBy: /m2 (apply_settings|upgrade_node)|forget m2/,
    rules: ["control-plane-configuration"],
    words: new RegExp(`m2: ${line} in .etc.kubernetes.manifests is not what kubeadm would write`),
    damages: manifestOfM2(`-    ${line}`, `+    ${line.split(" ")[0]} other`),
    except: { ...repairable.except, "upgrade": "repairs" },
  })),
  {
    ...addedByHand,
    title: "a flag and a selector were added to the DaemonSet of kube-proxy",
    curedBy: /apply_settings/,
    words: /--v=4 in the DaemonSet kube-proxy[^]*nodeSelector proxy=on in the DaemonSet/,
    damages: [
      { from: 'config.conf"]', to: 'config.conf","--v=4"]' },
      { from: '"nodeSelector":{', to: '"nodeSelector":{"proxy":"on",' },
    ],
    except: { ...addedByHand.except, "upgrade": "repairs" },
  },
  {
    ...repairable,
    title: "the DaemonSet of kube-proxy has another image",
    curedBy: /apply_settings|m\d upgrade_node/,
    rules: ["kube-proxy-configuration"],
    words: /kube-proxy:patched in the DaemonSet kube-proxy is not what kubeadm would write/,
    damages: [{ from: /kube-proxy:v[\d.]+/, to: "kube-proxy:patched" }],
    except: { ...repairable.except, "upgrade": "repairs" },
  },
  ...["apiserver.key", "sa.pub"].map((name): DamagedState => ({
    ...repairable,
    title: `${name} is damaged`,
    curedBy: /m1 node/,
    rules: ["file"],
    words: new RegExp(`m1: /etc/kubernetes/pki/${name} is (damaged|missing, or does not belong)`),
    damages: [{ node: "m1", field: "wrongKeys", from: "", to: `/etc/kubernetes/pki/${name}\n` }],
  })),
  {
    ...addedByHand,
    title: "kubeadm cannot compare the manifests of a master",
    rules: ["settings-unchecked"],
    words: /m2: kubeadm upgrade diff failed/,
    damages: [{ node: "m2", from: "compared\n", to: "" }],
    except: { ...addedByHand.except, "upgrade": "refuses", "diff": "continues" },
  },
  {
    ...addedByHand,
    title: "the request for kubeadm's ConfigMaps fails",
    rules: ["settings-unchecked"],
    words: /ConfigMaps could not be read/,
    damages: [{ from: /.+/s, to: "" }],
    except: {
      ...addedByHand.except,
      "upgrade": "refuses",
      "diff": "continues",
      "rollback": "refuses",
    },
  },
];

export const apiDown = (
  masters: string,
): Replacement => ["apiServers", new RegExp(`(?<=\\.1[${masters}]:6443 )200`, "g"), "000"];
export const inNode = (
  name: string,
  from: string,
  to: string,
): Replacement => ["nodes", new RegExp(`(?<=${lineOf(name)}.*)${from}`, "m"), to];
const inPod = (
  name: string,
  from: string,
  to: string,
): Replacement => ["pods", new RegExp(`(?<=${lineOf(`${name}[^"]*`)}.*)${from}`, "gm"), to];
const unhealthy = (
  members: string,
): Replacement => ["health", new RegExp(`(?<=\\.1[${members}]:2379","health":)true`, "g"), "false"];
const inStatuses = (
  fields: string,
): Replacement => ["statuses", /"raftTerm"/g, `${fields},"raftTerm"`];
const noApi: readonly Replacement[] = [["apiServers", / 200/g, " 000"], ["nodes", /.+/s, ""], [
  "pods",
  /.+/s,
  "",
]];

/** The etcd members on these masters are stopped: `12` for m1 and m2. */
export function membersDown(members: string): Replacement[] {
  return [
    unhealthy(members),
    ["listening", new RegExp(`.*\\.1[${members}]:2379`, "g"), ""],
    ["statuses", new RegExp(`\\.1[${members}]:2379`, "g"), ".99:2379"],
  ];
}

/** Nothing that needs etcd or the API can work. A restore can. */
const outage = {
  cells: {
    ...harmless,
    restart: "refuses",
    newKeys: "stops",
    apply: "refuses",
    etcd: "stops",
    api: "stops",
  },
  except: { "etcd snapshot": "stops", "etcd recover": "starts" },
} as const;

const controlPlaneStates: readonly DamagedState[] = [
  {
    title: "only m0 has a working API server",
    rules: ["api-not-ready"],
    words: /m1: its API server does not answer[^]*m2: its API server does not answer/,
    answers: [apiDown("12")],
    cells: { ...harmless, restart: "refuses", newKeys: "refuses", apply: "reports" },
    except: { "drill": "stops", "rollback": "continues" },
  },
  {
    title: "a master is off",
    rules: ["unreachable", "no-tolerance", "etcd-unhealthy", "api-not-ready", "node-silent"],
    words: /m2(:| is left out:) .*no route to host/,
    unreachable: ["m2"],
    answers: [...membersDown("2"), apiDown("2"), inNode("m2", '"True"', '"Unknown"')],
    cells: { ...harmless, restart: "refuses", newKeys: "refuses", apply: "reports", etcd: "stops" },
    except: { "etcd restore": "stops", "rollback": "stops", "apply without the upgrade": "stops" },
  },
  {
    ...outage,
    title: "two masters are off",
    rules: ["etcd-no-quorum", "api-silent", "load-balancer"],
    words: /etcd has no quorum.*start the masters that are off/,
    unreachable: ["m1", "m2"],
    answers: [...membersDown("12"), unhealthy("0"), ...noApi],
    except: { ...outage.except, "etcd restore": "stops", "rollback": "stops" },
  },
  {
    ...outage,
    title: "etcd answers on no master",
    rules: ["etcd-silent"],
    words: /etcd does not answer on any master/,
    answers: [["members", /.+/s, ""], ...noApi],
  },
  {
    ...outage,
    title: "etcd has no leader",
    rules: ["etcd-no-leader"],
    words: /etcd has no leader/,
    answers: [unhealthy("012"), ["statuses", /"leader":1/g, '"leader":0'], ...noApi],
    except: { "etcd snapshot": "stops" },
  },
  {
    title: "etcd is slow",
    rules: ["etcd-slow"],
    words: /etcd is slow/,
    answers: [unhealthy("12")],
    cells: { ...harmless, restart: "refuses", apply: "reports", etcd: "refuses" },
    except: { "reset": "refuses" },
  },
  {
    title: "etcd is full",
    curedBy: /defrag_etcd/,
    rules: ["etcd-full"],
    words: /etcd is full/,
    answers: [inStatuses('"errors":["memberID:1 alarm:NOSPACE"]')],
    cells: {
      ...harmless,
      restart: "refuses",
      newKeys: "refuses",
      apply: "refuses",
      etcd: "refuses",
    },
    except: { "etcd defrag": "continues", "reset": "refuses" },
  },
  {
    title: "a master is no etcd member",
    curedBy: /forget m2/,
    rules: ["etcd-missing"],
    words: /m2: is not an etcd member/,
    answers: [["members", /,\{"ID":3,[^}]*\}/, ""]],
    cells: { ...harmless, restart: "refuses", apply: "reports" },
    except: { "drill": "stops" },
  },
  {
    title: "a certificate of etcd has expired",
    curedBy: /m0 renew/,
    rules: ["certificate"],
    words: /m0: .etc.etcd.pki.server.crt has expired/,
    answers: [["certificates", /(?<=server.crt\t).*/, certificateEnding("2026-11-01")]],
    cells: { ...harmless, restart: "refuses", apply: "refuses" },
    except: { "drill": "refuses" },
  },
];

const workerStates: readonly DamagedState[] = [
  {
    title: "a worker is not Ready",
    rules: ["node-not-ready"],
    words: /w0: is not Ready/,
    answers: [inNode("w0", '"True"', '"False"')],
    cells: { ...harmless, restart: "refuses", apply: "reports" },
    except: { "rollback": "continues" },
  },
  {
    title: "a worker was deleted from the cluster",
    curedBy: /forget w0/,
    rules: ["node-missing"],
    words: /w0: is in the definition, but not in the cluster/,
    answers: [["nodes", new RegExp(`${lineOf("w0")}.*`, "m"), ""]],
    cells: { ...harmless, restart: "refuses", apply: "reports" },
  },
  {
    title: "a worker is off",
    rules: ["worker-unchecked"],
    words: /w0(:| is left out:) .*no route to host/,
    unreachable: ["w0"],
    cells: { ...harmless, restart: "refuses", apply: "reports" },
    except: { "apply of a setting": "reports", "rotate ca": "refuses", "rollback": "reports" },
  },
  {
    title: "a worker was removed, but is still in the definition",
    rules: ["node-removed"],
    words: /w0.* was removed from the cluster/,
    removed: ["w0"],
    cells: { ...harmless, apply: "reports" },
  },
  {
    title: "a worker has got a new address",
    curedBy: /forget w0/,
    rules: ["node-address", "pod-network-not-ready"],
    words:
      /w0: has the address 10.88.0.99 in the cluster, but 10.88.0.20 in .* hakube reset --rejoin \S+ w0, then/,
    answers: [
      inNode("w0", "10.88.0.20", "10.88.0.99"),
      ["network_pods", /1\/1(?=[^\]]*"w0")/, "0/1"],
    ],
    cells: { ...harmless, restart: "refuses", apply: "refuses" },
    except: {
      "reboot": "continues",
      "install": "refuses",
      "apply without the upgrade": "refuses",
      "apply of an add-on": "reports",
      "apply of a setting": "reports",
    },
  },
  {
    title: "the definition is old, and has the address of a worker's former machine",
    rules: ["node-address", "worker-unchecked"],
    words: /w0.* 10.88.0.99[^]*your files may be old|w0: .*no route to host/,
    unreachable: ["w0"],
    answers: [inNode("w0", "10.88.0.20", "10.88.0.99")],
    cells: { ...harmless, restart: "refuses", apply: "refuses" },
    except: {
      "reset": "refuses",
      "rotate ca": "refuses",
      "apply of a setting": "reports",
      "apply of an add-on": "reports",
      "rollback": "continues",
    },
  },
  {
    title: "the certificate of a worker's kubelet is damaged",
    curedBy: /w0 renew|forget w0/,
    rules: [],
    words: /^(?![^]*one master after another)[^]*renew the certificates of these workers.*\n +w0\n/,
    damages: [{ node: "w0", from: /^LS0t.*/, to: "damaged" }],
    cells: { ...harmless, status: "continues", apply: "repairs" },
  },
];

/** These rules block nothing, so one state can have many of them. */
const smallFaults: readonly DamagedState[] = [
  {
    title: "the list of pods cannot be read",
    rules: ["pods-unknown"],
    words: /^(?![^]*(has no|CoreDNS))[^]*cannot read the list of pods/,
    answers: [["pods", /.+/s, ""]],
    cells: harmless,
  },
  {
    title: "pods fail",
    rules: ["pod-missing", "pod-not-ready", "dns", "webhook", "pods-unknown"],
    words: /m1: has no kube-scheduler pod/,
    answers: [
      ["pods", /.*"kube-scheduler-m1".*/, ""],
      inPod("(kube-scheduler-m2|coredns)", "True", "False"),
      ["podRefusals", "", String.raw`failed calling webhook \"check.example\"`],
      ["network_pods", /.+/s, ""],
    ],
    cells: harmless,
  },
  {
    title: "the cluster has another DNS server",
    rules: ["no-coredns"],
    words: /CoreDNS has no pods/,
    answers: [["pods", /.*"coredns-.*/g, ""]],
    cells: harmless,
  },
  {
    title: "many things need attention",
    rules: [
      "etcd-space",
      "etcd-ghost",
      "etcd-learner",
      "node-extra",
      "node-pressure",
      "cordoned",
      "version",
      "dns-on-one-node",
      "restore-pending",
      "user-kubeconfig",
      "load-balancer-stranger",
      "load-balancer-unseen",
    ],
    words: /w9: is in the cluster, but not in the definition/,
    answers: [
      ["statuses", /"dbSize":\d+/, '"dbSize":2000000000'],
      ["members", /]}$/, ',{"ID":159,"peerURLs":["https://10.88.0.99:2380"],"isLearner":true}]}'],
      [
        "nodes",
        ...appending(nodeJson("w9", {
          isCordoned: true,
          taints: [{ key: "node.kubernetes.io/disk-pressure", effect: "NoSchedule" }],
        })),
      ],
      ["versions", /containerd .*/, "containerd 1.7.0"],
      inPod("coredns-w0", "True", "False"),
      ["restore", "inactive", "active"],
      ["userKubeconfigs", "", "ann\t\n"],
      ["answers", "seen A0", "seen FF"],
    ],
    cells: harmless,
    except: { "drill": "stops", "etcd defrag": "stops" },
  },
];

export const damagedStates: readonly DamagedState[] = [
  ...controlPlaneStates,
  ...workerStates,
  ...smallFaults,
  ...settingStates,
  {
    title: "containerd has failed on a worker",
    curedBy: /w0 start_services|forget w0/,
    rules: ["service"],
    words: /w0: its service containerd is failed/,
    damages: [{
      node: "w0",
      from: /(?<=Id=containerd\.service\n.*\nActiveState=)\w+/,
      to: "failed",
    }],
    cells: { ...harmless, apply: "repairs" },
    except: { "diff": "reports", "apply of a setting": "repairs", "apply of a version": "repairs" },
  },
];

/** The requests whose answers have a field. */
function requestsWith(field: Field, healthy: Health): string[] {
  if (field in healthy.etcd) return ["status", "etcd"];
  if (field in healthy.master) {
    return ["status", "master", ...field === "apiServers" ? ["ready"] : []];
  }
  if (!(field in healthy.cluster)) return [field];
  return ["status", ...field === "nodes" ? ["versions"] : []];
}

/** The requests to which a state changes the answer. */
export function changedRequests(
  installed: ClusterSpec,
  { answers = [], damages = [] }: DamagedState,
): string[] {
  const healthy = healthyAnswer(installed, "m0");
  return [
    ...answers.flatMap(([field]) => requestsWith(field, healthy)),
    ...damages.map(({ node }) => node === undefined ? "stored" : "in_effect"),
  ];
}

/** Damages a cluster, and undoes earlier damage. @param installed the spec that the cluster was installed with */
export function damage(
  cluster: SimulatedCluster,
  installed: ClusterSpec,
  { answers = [], damages = [], unreachable = [], removed = [] }: Partial<DamagedState>,
): void {
  const healthy = healthyAnswer(installed, "m0");
  const changed = <Part extends Readonly<Record<string, string | undefined>>>(part: Part): Part =>
    answers.reduce((result, [field, from, to]) => {
      const text = result[field];
      return text === undefined ? result : { ...result, [field]: text.replace(from, to) };
    }, part);
  // All masters give the same answer, so they have the same certificate.
  const master = changed({ ...healthy.master, answers: "own A0\nseen A0\n" });
  const status = { etcd: changed(healthy.etcd), master, cluster: changed(healthy.cluster) };
  const { nodes } = status.cluster;
  const apiServer = installed.definition.kubernetesVersion;
  const controlPlane = controlPlaneManifests(clusterSettings(installed));
  const empty = { given: "", network: "", cluster: "", kubelet: "", kubeProxy: "" };
  const settings = { ...empty, manifests: "compared", controlPlane };
  const ofRules = Object.entries(answersToRules(installed)).map(([request, answer]) => {
    const fields = Object.entries(answer).map((
      [key, text],
    ) => [key, changed({ [request]: text })[request]]);
    return [request, Object.fromEntries(fields)];
  });
  cluster.answers = answers.length === 0 ? { settings } : {
    settings,
    status,
    master,
    etcd: status.etcd,
    ...Object.fromEntries(ofRules),
    ready: { apiServers: master.apiServers },
    versions: { apiServer, nodes, etcdFiles: "" },
  };
  cluster.damages.clear();
  for (const one of damages) cluster.damages.add(one);
  cluster.unreachable.clear();
  for (const name of unreachable) cluster.unreachable.add(name);
  for (const [name, { failure }] of cluster.failedLogins) {
    if (failure === "removed") cluster.failedLogins.delete(name);
  }
  const bans = new RemovedNodes({ removedNodes: [...removed] });
  for (const name of removed) cluster.failedLogins.set(name, bans.refusal(name) ?? assert.fail());
}
