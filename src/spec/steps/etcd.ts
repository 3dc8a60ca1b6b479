import { etcdEnvironment, etcdMetricsPort, etcdUnit } from "../etcd_environment.ts";
import { nodePaths } from "../node_paths.ts";
import { fileSpec, type NodeStep } from "./node_step.ts";

export const pki: NodeStep = {
  name: "pki",
  does: "Installs the certificates and keys of this master. Stops if the machine belongs to " +
    "another cluster.",
  code: { seconds: 60, probe: "secrets_are_installed", action: "install_secrets" },
  library: ["steps/pki"],
};

export const etcd: NodeStep = {
  name: "etcd",
  does: "Installs etcd after checking its SHA-256, and starts it without waiting for the other " +
    "masters. Never restarts a running member.",
  decides:
    "The installer asks every master. It creates a new etcd cluster only if no master has etcd " +
    "data and the assets contain no record of a cluster. Otherwise a master without data joins " +
    "the existing members as a learner. A lock in etcd makes sure that masters join one at a time.",
  code: { seconds: 900, probe: "etcd_is_started", action: "start_etcd" },
  library: [
    "shared/etcd_client shared/members steps/etcd steps/early_downloads",
    "repair/etcd_join repair/etcd_quorum repair/etcd_old_data",
  ],
  files: (definition, node) => [
    fileSpec("etcd", nodePaths.etcdEnvironment, etcdEnvironment(definition, node)),
    fileSpec("etcd", nodePaths.etcdUnit, etcdUnit()),
  ],
  otherPaths: [
    "/etc/etcd/",
    `${nodePaths.etcdData}/`,
    ...["etcd", "etcdctl", "etcdutl"].map((name) => `/usr/local/bin/${name}`),
  ],
  services: [{ name: "etcd" }],
  ports: (definition) => [
    { port: "tcp/2379", process: "etcd" },
    { port: "tcp/2380", process: "etcd" },
    {
      port: `tcp/${etcdMetricsPort}`,
      process: "etcd",
      isForNodes: definition.etcd?.metrics ?? false,
    },
  ],
};

export const quorum: NodeStep = {
  name: "quorum",
  does: "Waits until etcd has quorum: a majority of its members must confirm a read. hakube then " +
    "records in the assets (cluster.json) that the cluster exists, so that no later run creates " +
    "a new etcd cluster.",
  code: { seconds: 600, wait: "wait_for_quorum", report: "report_etcd_cluster" },
  library: ["steps/quorum"],
};
