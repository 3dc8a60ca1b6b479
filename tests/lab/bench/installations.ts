import { fileURLToPath } from "node:url";
import { tlsCiphers } from "../../../src/spec/cluster_configuration.ts";
import { auditPolicy } from "../../../src/spec/node_settings.ts";
import { Administrator, expectSuccess } from "../cluster/administrator.ts";
import { cache, inNetwork, lab, machines, masters, onMachine } from "../cluster/lab.ts";
import { until } from "../../support/until.ts";
import type { ProgramResult } from "../../support/run_program.ts";
import { busySeconds } from "./busy_seconds.ts";

import { print } from "../runner/print.ts";

/** Seconds since the machines accepted SSH. */
export interface Times {
  /** Until all pods were running and all commands had exited. */
  readonly all: number;
  /** Processor seconds of the whole host until then. */
  readonly processor: number;
}

type Installer = readonly [name: string, install: (admin: Administrator) => Promise<void>];

/** hakube's turn. */
export async function installWithHakube(admin: Administrator): Promise<void> {
  await admin.succeed("render");
  await admin.succeed("install", "--accept-new-host-keys");
}

/** The turn of `by_hand/install.sh`. */
export async function installWithScript({ directory }: Administrator): Promise<void> {
  const script = fileURLToPath(new URL("by_hand/install.sh", import.meta.url));
  const settings = Object.entries(await scriptSettings()).map(([name, value]) =>
    `${name}=${value}`
  );
  const command = ["env", ...settings, "bash", script];
  await print(await expectSuccess(inNetwork(command, { cwd: directory, seconds: 600 })));
}

async function scriptSettings(): Promise<Record<string, string>> {
  const mirrors = JSON.parse(await lab("mirrors"));
  const versions = JSON.parse(await lab("versions"));
  const [sum] = Object.values<string>(mirrors.etcdReleases.sha256);
  const nodes = (wanted: boolean) =>
    Object.entries(machines).filter(([name]) => masters.includes(name) === wanted)
      .map(([name, address]) => `${name}=${address}`).join(" ");
  return {
    MASTERS: nodes(true),
    WORKERS: nodes(false),
    AUDIT_POLICY: auditPolicy(),
    TLS_CIPHERS: tlsCiphers.join(),
    KUBERNETES: versions.kubernetesVersion,
    CONTAINERD: versions.containerdVersion,
    ETCD: versions.etcdVersion,
    KUBERNETES_PACKAGES: mirrors.kubernetesPackages.url,
    CONTAINERD_PACKAGES: mirrors.containerdPackages.url,
    ETCD_RELEASES: mirrors.etcdReleases.url,
    ETCD_SHA256: sum ?? "",
    FLANNEL: mirrors.manifests.flannel,
    REGISTRY: mirrors.images["registry.k8s.io"],
    KUBECTL: `${cache}/bin/kubectl`,
  };
}

/** Runs kubectl as an administrator on the first master. Both installations support this. */
function kubectl(...args: string[]): Promise<ProgramResult> {
  return onMachine("m0", "kubectl", "--kubeconfig=/etc/kubernetes/admin.conf", ...args);
}

/** Installs a cluster on fresh machines, and waits for all its pods. */
export async function measureInstallation(
  admin: Administrator,
  [name, install]: Installer,
): Promise<Times> {
  const [start, busy] = [Date.now(), await busySeconds()];
  await install(admin);
  let last: string | undefined;
  await until(180, `${name}: all pods Running`, async () => {
    const problem = await findPodProblem();
    last = problem ?? last;
    return problem;
  });
  const all = (Date.now() - start) / 1000;
  const processor = await busySeconds() - busy;
  if (last !== undefined) await print(`${name}: the last pod to wait for: ${last}`);
  return { all, processor };
}

/** The expected pods, without the random suffixes of their names. */
const pods = [
  ...["coredns", "coredns", "kube-flannel-ds", "kube-flannel-ds", "kube-flannel-ds"],
  ...["kube-flannel-ds", "kube-flannel-ds", "kube-proxy", "kube-proxy", "kube-proxy", "kube-proxy"],
  "kube-proxy",
  ...["apiserver", "controller-manager", "scheduler"].flatMap((part) =>
    masters.map((master) => `kube-${part}-${master}`)
  ),
].toSorted();

async function findPodProblem(): Promise<string | undefined> {
  const { code, stdout, stderr } = await kubectl("get", "pods", "--all-namespaces", "--no-headers");
  if (code !== 0) return stderr;
  // A terminating pod already has a replacement.
  const lines = stdout.trim().split("\n").filter((line) => !line.includes(" Terminating "));
  const wrong = lines.find((line) => !/ (\d+)\/\1 +Running /.test(line));
  if (wrong !== undefined) return wrong;
  const names = lines.map((line) => line.split(/ +/)[1] ?? "")
    .map((name) => name.replace(/^(coredns|kube-flannel-ds|kube-proxy)-.*/, "$1")).toSorted();
  return names.join() === pods.join() ? undefined : names.join();
}
