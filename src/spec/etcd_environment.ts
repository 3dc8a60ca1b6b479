import type { ClusterDefinition, NodeDefinition } from "../definition/cluster_definition.ts";
import { urlHost } from "../definition/endpoint.ts";
import { type EtcdInput, etcdSettings } from "../definition/keys/etcd_keys.ts";
import { tlsCiphers } from "./cluster_configuration.ts";
import { nodePaths } from "./node_paths.ts";

/**
 * `/etc/etcd/etcd.env`: the settings of a master's etcd member. Settings that depend on the run
 * (`ETCD_INITIAL_CLUSTER`, `_STATE`, `_TOKEN`) are in a separate file, which the boot script writes.
 */
export function etcdEnvironment(definition: ClusterDefinition, node: NodeDefinition): string {
  const client = clientUrl(node);
  const peer = peerUrl(node);
  return lines([
    "# Written by hakube. Each variable ETCD_FLAG sets the command-line flag --flag of etcd.",
    `ETCD_NAME=${node.nodeName}`,
    "# 127.0.0.1: the API server on this master talks only to this member.",
    `ETCD_LISTEN_CLIENT_URLS=${client},https://127.0.0.1:2379`,
    `ETCD_ADVERTISE_CLIENT_URLS=${client}`,
    `ETCD_LISTEN_PEER_URLS=${peer}`,
    `ETCD_INITIAL_ADVERTISE_PEER_URLS=${peer}`,
    ...metricsSettings(definition, node),
    "# The same settings as in kubeadm's own etcd.",
    "ETCD_SNAPSHOT_COUNT=10000",
    ...kubeadmSettings(definition.etcdVersion),
    ...userSettings(definition),
  ]);
}

/** The port on which etcd serves /metrics and /health. */
export const etcdMetricsPort = 2381;

function metricsSettings({ etcd }: ClusterDefinition, { privateIP }: NodeDefinition): string[] {
  const hosts = ["127.0.0.1", ...etcd?.metrics ? [urlHost(privateIP)] : []];
  return [
    `# /metrics and /health without TLS${etcd?.metrics ? "" : ", only on this machine"}.`,
    `ETCD_LISTEN_METRICS_URLS=${hosts.map((host) => `http://${host}:${etcdMetricsPort}`).join()}`,
  ];
}

const variables = [
  ["quotaBytes", "ETCD_QUOTA_BACKEND_BYTES"],
  ["heartbeatInterval", "ETCD_HEARTBEAT_INTERVAL"],
  ["electionTimeout", "ETCD_ELECTION_TIMEOUT"],
] as const;

/** A default is not written, because it would override a drop-in of the user. */
function userSettings({ etcd = {} }: ClusterDefinition): string[] {
  const settings = etcdSettings(etcd);
  return variables.filter(([key]) => etcd[key] !== undefined).map(([key, name]) =>
    `${name}=${settings[key]}`
  );
}

/** Reads the key `etcd` back from the file of a master. */
export function parseEtcdEnvironment(text: string): EtcdInput {
  const [quota, heartbeat, election] = variables.map(([, name]) =>
    new RegExp(`^${name}=(\\d{1,15})$`, "m").exec(text)?.[1]
  );
  return {
    ...(quota && { quotaBytes: Number(quota) }),
    ...(heartbeat && { heartbeatInterval: `${heartbeat}ms` }),
    ...(election && { electionTimeout: `${election}ms` }),
    metrics: /^ETCD_LISTEN_METRICS_URLS=.*,/m.test(text),
  };
}

/**
 * Settings that kubeadm gives its own etcd. A member compares its data with the others before it serves requests, and
 * reports progress to watchers often, which the API server's cache needs for consistent reads. etcd 3.6 renamed both
 * settings, and 3.7 accepts only the new names.
 */
function kubeadmSettings(etcdVersion: string): string[] {
  return etcdVersion.startsWith("3.5.")
    ? [
      "ETCD_EXPERIMENTAL_INITIAL_CORRUPT_CHECK=true",
      "ETCD_EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL=5s",
    ]
    : ["ETCD_FEATURE_GATES=InitialCorruptCheck=true", "ETCD_WATCH_PROGRESS_NOTIFY_INTERVAL=5s"];
}

/** The value of `ETCD_INITIAL_CLUSTER`, with every master: `m0=https://10.0.0.10:2380,m1=...`. */
export function initialCluster(definition: ClusterDefinition): string {
  return definition.masters.map((master) => `${master.nodeName}=${peerUrl(master)}`).join(",");
}

/** The address at which the other etcd members reach this master's member. */
export function peerUrl(node: Pick<NodeDefinition, "privateIP">): string {
  return `https://${urlHost(node.privateIP)}:2380`;
}

/** The address at which clients reach this master's member. */
export function clientUrl(node: Pick<NodeDefinition, "privateIP">): string {
  return `https://${urlHost(node.privateIP)}:2379`;
}

/**
 * etcd's systemd unit, based on the one in etcd's `contrib/systemd/`. The data directory and the TLS settings are flags,
 * because auditors such as kube-bench read the command line (CIS 1.1.11, 1.1.12 and 2.1 to 2.7).
 */
export function etcdUnit(): string {
  const { etcdPKI } = nodePaths;
  return lines([
    "[Unit]",
    "Description=etcd, the database of Kubernetes",
    "Documentation=https://etcd.io/docs/",
    "Wants=network-online.target",
    "# time-sync: certificates and leases need the correct time.",
    "After=network-online.target time-sync.target",
    "",
    "[Service]",
    "# etcd is ready only once it has quorum. There is no limit on how long that may take.",
    "Type=notify",
    "TimeoutStartSec=0",
    "User=etcd",
    "Group=etcd",
    `EnvironmentFile=${nodePaths.etcdEnvironment}`,
    "# etcd uses these settings only while its data directory is empty.",
    `EnvironmentFile=-${nodePaths.etcdInitialCluster}`,
    "# Clients and other members must have a certificate from etcd's CA.",
    `ExecStart=/usr/local/bin/etcd --data-dir=${nodePaths.etcdData} --tls-min-version=TLS1.2 \\`,
    `  --cipher-suites=${tlsCiphers.join(",")} \\`,
    `  --client-cert-auth=true --trusted-ca-file=${etcdPKI}/ca.crt \\`,
    `  --cert-file=${etcdPKI}/server.crt --key-file=${etcdPKI}/server.key \\`,
    `  --peer-client-cert-auth=true --peer-trusted-ca-file=${etcdPKI}/ca.crt \\`,
    `  --peer-cert-file=${etcdPKI}/peer.crt --peer-key-file=${etcdPKI}/peer.key`,
    "Restart=always",
    "RestartSec=5",
    "# Each connection needs a file descriptor, and the API servers open many.",
    "LimitNOFILE=65536",
    "# The same as for the API server, which cannot work without etcd. If memory runs out, pods go first.",
    "OOMScoreAdjust=-997",
    "# etcd writes only to its data directory.",
    "NoNewPrivileges=yes",
    "ProtectHome=yes",
    "ProtectSystem=full",
    "",
    "[Install]",
    "WantedBy=multi-user.target",
  ]);
}

function lines(text: readonly string[]): string {
  return text.map((line) => `${line}\n`).join("");
}
