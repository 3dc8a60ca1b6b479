import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { defaultKubernetes } from "../../../src/catalog/kubernetes.ts";
import { findRelease } from "../../../src/spec/release_catalog.ts";
import { type ProgramResult, type ProgramSettings, runProgram } from "../../support/run_program.ts";
import { Evidence } from "./evidence.ts";

/** The lab (`tests/lab`) runs machines, a site's mirror and a load balancer on this host. */

/** The lab's addresses. See its README. */
const net = Deno.env.get("HAKUBE_LAB_NET") ?? "10.88.0";
export const gateway = `${net}.1`;
export const loadBalancer = `${net}.9`;
export const machines: Readonly<Record<string, string>> = {
  m0: `${net}.10`,
  m1: `${net}.11`,
  m2: `${net}.12`,
  w0: `${net}.20`,
  w1: `${net}.21`,
};
export const masters = ["m0", "m1", "m2"];
/** Machines that tests add later. */
const spareMachines: Readonly<Record<string, string>> = {
  m3: `${net}.13`,
  m4: `${net}.14`,
  m5: `${net}.15`,
};

/** The current or future address of a machine. */
export function addressOf(name: string): string {
  const address = machines[name] ?? spareMachines[name];
  assert.ok(address, `no machine ${name}`);
  return address;
}

/** The directory of the lab's programs, its mirror and the machines' disks. */
export const cache = Deno.env.get("HAKUBE_LAB_CACHE") ??
  `${Deno.env.get("HOME")}/.cache/hakube-lab`;

const root = fileURLToPath(new URL("../../../", import.meta.url));
/** The directory of the program `lab`. */
const directory = Deno.env.get("HAKUBE_LAB") ?? `${root}tests/lab`;
export const labProgram = `${directory}/lab`;

export const evidence = new Evidence(cache, labProgram);
addEventListener("unload", () => evidence.finish());

const name = Deno.env.get("HAKUBE_LAB_NAME") ?? Deno.env.get("HAKUBE_LAB_NS") ?? "lab";
/** The lab's network namespace. */
export const networkNamespace = `hakube-${name.replace(/^hakube-/, "")}`;

/** Starts a command there. Unlike `lab net`, it adds no process and no time. */
export const enterLab: readonly string[] = [
  "nsenter",
  `--net=/run/netns/${networkNamespace}`,
  "--",
];

interface RunSettings extends ProgramSettings {
  /** Timeout. Default: two minutes. */
  readonly seconds?: number;
}

/** Runs a program with a timeout. */
export async function run(
  program: string,
  args: readonly string[],
  { seconds = 120, ...settings }: RunSettings = {},
): Promise<ProgramResult> {
  return await runProgram(["timeout", `${seconds}`, program, ...args], settings);
}

/** Runs a command of the lab. @throws AssertionError when it fails */
export async function lab(...args: readonly string[]): Promise<string> {
  assert.ok(
    existsSync(labProgram),
    `no lab in ${directory}: set HAKUBE_LAB`,
  );
  if (args[0] === "down" || args[0] === "wipe") {
    await evidence.saveMachines(args.slice(1).filter((word) => !word.startsWith("-")));
  }
  const { code, stdout, stderr } = await run(labProgram, args, { seconds: 300 });
  assert.equal(code, 0, `lab ${args.join(" ")}: ${stderr}${stdout}`);
  return stdout;
}

/** Runs a program in the lab's network, as the administrator's machine would. */
export async function inNetwork(
  args: readonly string[],
  settings: RunSettings = {},
): Promise<ProgramResult> {
  return await run(labProgram, ["net", ...args], settings);
}

/** Runs a command on a machine as root, without SSH. */
export async function onMachine(name: string, ...args: readonly string[]): Promise<ProgramResult> {
  return await run(labProgram, ["exec", name, ...args]);
}

/** Creates new machines that accept this key, and a load balancer for the masters. */
export async function freshMachines(
  publicKeyFile: string,
  names: readonly string[] = Object.keys(machines),
): Promise<void> {
  await lab("down");
  await lab("serve");
  await addMachines(publicKeyFile, names);
  await startLoadBalancer(names.filter((name) => name.startsWith("m")));
}

/** Adds machines to the existing ones. @param options `--dnf` for machines with dnf */
export async function addMachines(
  publicKeyFile: string,
  names: readonly string[],
  ...options: readonly string[]
): Promise<void> {
  await lab(
    "up",
    ...options,
    "--key",
    publicKeyFile,
    ...names.map((name) => `${name}=${addressOf(name)}`),
  );
}

/** Starts the load balancer, or changes its masters. */
export async function startLoadBalancer(names: readonly string[] = masters): Promise<void> {
  await lab("lb", `${loadBalancer}:6443`, ...names.map(addressOf));
}

/** Stops the load balancer, and removes its address. */
export async function stopLoadBalancer(): Promise<void> {
  await lab("lb", `${loadBalancer}:6443`);
}

/** Reads a Kubernetes manifest, and puts the versions of the lab's images into it. */
export async function labManifest(file: URL): Promise<string> {
  const { kubernetesVersion } = JSON.parse(await lab("versions"));
  const manifest = await Deno.readTextFile(file);
  return manifest.replaceAll("KUBERNETES", kubernetesVersion)
    .replaceAll("COREDNS", findRelease(kubernetesVersion)?.coreDNS ?? "");
}

/** Changes the lab's definition, so that the nodes use the lab's load balancer too. */
export const externalLoadBalancer = {
  masterLoadBalancerAddress: `${loadBalancer}:6443`,
  masterFQDNs: undefined,
};

/**
 * The definition of the lab's cluster. Everything comes from the site's mirror. It has no address for the API, so
 * several masters get the default: a load balancer on each node. The lab's own one only serves the administrator.
 * @param versions instead of the defaults that users get
 */
export async function labDefinition(
  keyFile: string,
  names: readonly string[] = Object.keys(machines),
  versions: { readonly kubernetesVersion?: string; readonly etcdVersion?: string } = {},
): Promise<object> {
  const release = findRelease(versions.kubernetesVersion ?? defaultKubernetes);
  const { containerdVersion } = JSON.parse(await lab("versions"));
  const node = (nodeName: string) => ({ nodeName, privateIP: addressOf(nodeName) });
  const labels: Readonly<Record<string, object>> = { w0: { labels: { disk: "ssd" } } };
  return {
    clusterName: "lab",
    masterFQDNs: [loadBalancer],
    podNetworkCIDR: "10.244.0.0/16",
    sshLoginUser: "ubuntu",
    sshLoginKey: keyFile,
    // With a mirror, the default is the older containerd. Most users have no mirror.
    ...release?.containerd === containerdVersion && { containerdVersion },
    ...versions,
    masters: names.filter((name) => name.startsWith("m")).map(node),
    workers: names.filter((name) => name.startsWith("w"))
      .map((name) => ({ ...node(name), ...labels[name] })),
    mirrors: JSON.parse(await lab("mirrors", versions.etcdVersion ?? release?.etcd ?? "")),
    // The machines share the disk of a host, which may have cgroup v1. Real servers do not need these settings.
    kubeadm: {
      kubeletConfiguration: {
        failCgroupV1: false,
        evictionHard: {
          "memory.available": "100Mi",
          "nodefs.available": "1Gi",
          "imagefs.available": "1Gi",
        },
      },
      ignorePreflightErrors: ["SystemVerification"],
    },
  };
}
