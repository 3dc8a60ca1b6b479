import type { ClusterDefinition, NodeDefinition } from "../definition/cluster_definition.ts";
import { urlHost } from "../definition/endpoint.ts";
import { tlsCiphers } from "./cluster_configuration.ts";
import { nodePaths } from "./node_paths.ts";

/**
 * `/etc/etcd/etcd.env`: the settings of a master's etcd member that never change. Settings that depend on the run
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
    "# /metrics and /health without TLS, only on this machine.",
    "ETCD_LISTEN_METRICS_URLS=http://127.0.0.1:2381",
    "# The same settings as in kubeadm's own etcd.",
    "ETCD_SNAPSHOT_COUNT=10000",
    ...kubeadmSettings(definition.etcdVersion),
  ]);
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
