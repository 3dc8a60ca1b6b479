import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { Readable } from "node:stream";
import { extract } from "tar-stream";
import { replaceSettings } from "../../src/assets/cluster_record.ts";
import { clusterSettings } from "../../src/assets/cluster_settings.ts";
import { sha256 } from "../../src/assets/digest.ts";
import { readKubernetesCA } from "../../src/assets/kubernetes_ca.ts";
import {
  certificateFacts,
  daysUntil,
  splitCertificates,
} from "../../src/assets/pki/certificate_facts.ts";
import { issueCertificate } from "../../src/assets/pki/x509_certificates.ts";
import { loadCluster, type LoadedCluster } from "../../src/cli/session/load_cluster.ts";
import { getNodePlan } from "../../src/plan/plan.ts";
import type { LoginKey, Ssh, SshChannel } from "../../src/ports.ts";
import { bundleSecrets } from "../../src/runs/bundle.ts";
import { definitionPath, installedSite } from "../errors/installed_site.ts";
import { type ProgramFiles, type ProgramResult, runInProcess } from "./cli_context.ts";
import { FixedClock } from "./fixed_clock.ts";
import { nodeFacts } from "./node_facts.ts";
import { healthyAnswer } from "./observed_masters.ts";
import { sealedSnapshot } from "./sealed_snapshot.ts";
import { SeededRandom } from "./seeded_random.ts";
import { validHostKey } from "./valid_definition.ts";

const assetsDir = "/site/assets";
const kubeletCertificate = "/var/lib/kubelet/pki/kubelet.crt";
const apiCertificate = "/etc/kubernetes/pki/apiserver.crt";

interface SimulatedNode {
  kubernetesVersion: string;
  /** PEM, by path. */
  readonly certificates: Map<string, string>;
}

/** A script of hakube on a node. */
interface Program {
  readonly greeting: object;
  /** Gets each write after the script itself. `isLast`: the program exits after this output. */
  readonly answer: (bytes: Uint8Array) => Promise<Output>;
}

type Output = { readonly pieces: readonly (object | string | Uint8Array)[]; isLast?: true };

/**
 * A healthy cluster for hakube's real commands, with a clock that a test advances. Its nodes keep the certificates that
 * hakube sends. They do not run the scripts: they imitate what `upgrade_node`, `renew` and `renew_kubelet` do to
 * versions and certificates, which the integration tests check with the real programs.
 */
export class SimulatedCluster {
  readonly clock = new FixedClock();
  readonly nodes = new Map<string, SimulatedNode>();
  readonly #files: ProgramFiles;
  readonly #random = new SeededRandom();
  readonly #kubeadmHours: number;
  #loaded!: LoadedCluster;

  private constructor(files: ProgramFiles, kubeadmHours: number) {
    this.#files = files;
    this.#kubeadmHours = kubeadmHours;
  }

  /** Three masters and a worker with Kubernetes 1.36.0. @param hours kubeadm's `certificateValidityPeriod` */
  static async install(hours?: number): Promise<SimulatedCluster> {
    const node = (nodeName: string, index: number) => ({
      nodeName,
      privateIP: `10.88.0.${10 + index}`,
      sshHostKey: validHostKey,
    });
    const clusterConfiguration = hours ? { certificateValidityPeriod: `${hours}h` } : {};
    const files = await installedSite({
      overrides: {
        masters: ["m0", "m1", "m2"].map(node),
        workers: [node("w0", 10)],
        kubernetesVersion: "1.36.0",
        kubeadm: { clusterConfiguration },
        ignorePreflight: ["sources"],
        sshJumpHost: undefined,
        mirrors: undefined,
      },
    });
    const cluster = new SimulatedCluster(files, hours ?? 8760);
    await cluster.#load();
    const { plan } = cluster.#loaded;
    await replaceSettings(cluster.#ports, assetsDir, { settings: clusterSettings(plan) });
    for (const { node } of plan.nodes) await cluster.#installNode(node.nodeName);
    return cluster;
  }

  /** Runs a command of hakube for this cluster, at the time of the clock. */
  async hakube(...words: string[]): Promise<ProgramResult> {
    const now = this.clock.now().toISOString();
    const environment = { files: this.#files, now, ssh: this.#ssh() };
    return await runInProcess([...words, "--file", definitionPath], environment);
  }

  /** Changes keys of the definition, and renders it. */
  async edit(changes: object): Promise<void> {
    const text = new TextDecoder().decode(await this.#files.read(definitionPath));
    this.#files.edit(definitionPath, JSON.stringify({ ...JSON.parse(text), ...changes }));
    const { code, stderr } = await this.hakube("render");
    assert.equal(code, 0, stderr);
    await this.#load();
  }

  /** The days left of all certificates in the assets and on the nodes, except those of CAs, by place. */
  async daysLeft(): Promise<Map<string, number>> {
    const found = [...this.nodes].flatMap(([name, { certificates }]) =>
      [...certificates].map(([path, pem]) => [`${name}:${path}`, pem] as [string, string])
    );
    for (const { certificatePath: path } of this.#loaded.plan.certificates) {
      found.push([path, new TextDecoder().decode(await this.#files.read(`${assetsDir}/${path}`))]);
    }
    const leaves = found.filter(([place]) => !place.endsWith("ca.crt"));
    return new Map(leaves.map(([place, pem]) => [place, this.#daysLeft(pem)]));
  }

  get #ports() {
    return { files: this.#files, clock: this.clock, random: this.#random };
  }

  #daysLeft(pem: string | undefined): number {
    return pem === undefined ? -1 : daysUntil(certificateFacts(pem).notAfter, this.clock.now());
  }

  async #load(): Promise<void> {
    const context = { ports: this.#ports } as unknown as Parameters<typeof loadCluster>[2];
    this.#loaded = await loadCluster(definitionPath, { assetsDir, allowEdited: false }, context);
  }

  #node(name: string): SimulatedNode {
    const node = this.nodes.get(name);
    assert.ok(node, name);
    return node;
  }

  #isMaster(name: string): boolean {
    return getNodePlan(this.#loaded.plan, name).node.role === "master";
  }

  async #installNode(name: string): Promise<void> {
    const { plan, assets } = this.#loaded;
    const { kubernetesVersion } = plan.definition;
    this.nodes.set(name, { kubernetesVersion, certificates: new Map() });
    const sources = { assets, ports: this.#ports, credentials: new Map() };
    const secrets = await bundleSecrets(plan, getNodePlan(plan, name).secrets, sources);
    const bundle = new Map(
      [...secrets].map(([path, bytes]) => [`secrets/${path}`, new TextDecoder().decode(bytes)]),
    );
    this.#installSecrets(name, bundle);
    this.#installKubeletCertificate(name, bundle);
    if (this.#isMaster(name)) await this.#renewWithKubeadm(name);
  }

  #installSecrets(name: string, bundle: ReadonlyMap<string, string>): void {
    for (const { bundlePath, installAs } of getNodePlan(this.#loaded.plan, name).secrets) {
      const pem = bundle.get(`secrets/${bundlePath}`);
      if (pem !== undefined && installAs?.path.endsWith(".crt")) {
        this.#node(name).certificates.set(installAs.path, pem);
      }
    }
  }

  #installKubeletCertificate(name: string, bundle: ReadonlyMap<string, string>): void {
    const [pem = ""] = splitCertificates(bundle.get("secrets/node-certificate.pem") ?? "");
    this.#node(name).certificates.set(kubeletCertificate, pem);
  }

  /** The API server's certificate stands for all that kubeadm issues. */
  async #renewWithKubeadm(name: string): Promise<void> {
    const { ca } = await readKubernetesCA(this.#loaded.assets);
    const request = {
      commonName: "kube-apiserver",
      organization: undefined,
      dnsNames: [name],
      ipAddresses: [],
      usages: ["serverAuth"],
      validityHours: this.#kubeadmHours,
    } as const;
    const { certificatePem } = await issueCertificate(request, ca, this.#ports);
    this.#node(name).certificates.set(apiCertificate, certificatePem);
  }

  async #runScript(name: string, bundle: ReadonlyMap<string, string>): Promise<void> {
    const node = this.#node(name);
    const { phase, force, days } = JSON.parse(bundle.get("run.json") ?? "");
    const isDue = (path: string, minDays: string | undefined) =>
      force === "yes" || this.#daysLeft(node.certificates.get(path)) < Number(minDays);
    if (phase === "upgrade_node") {
      node.kubernetesVersion = this.#loaded.plan.definition.kubernetesVersion;
      if (this.#isMaster(name)) await this.#renewWithKubeadm(name);
    }
    if (phase === "renew") {
      this.#installSecrets(name, bundle);
      if (isDue(apiCertificate, days)) await this.#renewWithKubeadm(name);
    }
    // These are the scripts with the step node-certificate.
    const probe = /kubelet_pair\.crt -noout -checkend \$\(\((\d+) /.exec(
      bundle.get("script.sh") ?? "",
    );
    if (probe && isDue(kubeletCertificate, probe[1])) this.#installKubeletCertificate(name, bundle);
  }

  #ssh(): Ssh {
    const key: LoginKey = { label: "key", fingerprint: "SHA256:key", handle: undefined };
    const start = async (name: string, command: string): Promise<Program> => {
      if (command.endsWith(" hakube-launcher")) return await this.#launcher(name);
      if (command.endsWith(" hakube-state")) return this.#state(name);
      assert.match(command, / hakube-snapshot$/);
      return snapshotProgram;
    };
    return {
      connect: ({ nodeName }) =>
        Promise.resolve({
          user: "root",
          run: async (command) => channelTo(await start(nodeName, command)),
          interactive: () => Promise.reject(new Error("unexpected interactive shell")),
          [Symbol.asyncDispose]: () => Promise.resolve(),
        }),
      readLoginKey: () => Promise.resolve(key),
      parseLoginKey: () => Promise.resolve(key),
      agentKeys: () => Promise.resolve([key]),
    };
  }

  async #launcher(name: string): Promise<Program> {
    const { plan: { definition }, assets } = this.#loaded;
    const { kubernetesVersion } = this.#node(name);
    const master = { etcdData: true, controlPlane: true, initialised: "yes" } as const;
    const greeting = nodeFacts({
      ...(this.#isMaster(name) ? { ...master, etcdVersion: definition.etcdVersion } : {}),
      joined: true,
      caSha256: sha256((await readKubernetesCA(assets)).caPem),
      kubeadmVersion: kubernetesVersion,
      kubeletVersion: kubernetesVersion,
      containerdVersion: definition.containerdVersion,
      scriptSha256: sha256(await assets.script(name)),
      clock: this.clock.monotonicSeconds(),
    });
    const answer = async (bytes: Uint8Array): Promise<Output> => {
      // The bundle follows the request.
      if (new TextDecoder().decode(bytes).startsWith("start ")) return { pieces: [] };
      await this.#runScript(name, await unpack(bytes));
      const end = { event: "end", result: "success", exit: "0" };
      return { pieces: [{ hakube: "started" }, "\x1e", end], isLast: true };
    };
    return { greeting, answer };
  }

  #state(name: string): Program {
    const { plan } = this.#loaded;
    const { kubernetesVersion, certificates } = this.#node(name);
    const running = { ...plan, definition: { ...plan.definition, kubernetesVersion } };
    const { etcd, master, cluster } = healthyAnswer(running, name);
    const etcdFiles = getNodePlan(plan, name).files
      .map(({ path, content }) => `${sha256(content)}  ${path}\n`).join("");
    const answers: Readonly<Record<string, object>> = {
      etcd,
      ready: { apiServers: master.apiServers },
      versions: { apiServer: kubernetesVersion, nodes: cluster.nodes, etcdFiles, upgrading: "" },
      settings: {
        manifests: "compared",
        controlPlane: "",
        given: "",
        network: "",
        cluster: "",
        kubelet: "",
        kubeProxy: "",
      },
      certificates: { files: [...certificates].map(([path, pem]) => ({ path, pem })) },
    };
    const answer = (bytes: Uint8Array) => {
      const [request = ""] = new TextDecoder().decode(bytes).split(/\s/);
      const encode = (_: string, value: unknown) => typeof value === "string" ? btoa(value) : value;
      return Promise.resolve({ pieces: [`${JSON.stringify(answers[request], encode)}\n`] });
    };
    return { greeting: { hakube: "state", protocol: 1 }, answer };
  }
}

const snapshotProgram: Program = {
  greeting: { hakube: "snapshot", protocol: 1 },
  answer: () => {
    const snapshot = sealedSnapshot(512);
    const Status = { header: { cluster_id: "1" }, version: "3.6.14" };
    const taken = {
      answer: "taken",
      size: snapshot.length,
      contents: btoa(JSON.stringify({ hash: 1, revision: 1, totalKey: 1 })),
      status: btoa(JSON.stringify([{ Status }])),
    };
    return Promise.resolve({ pieces: [taken, snapshot], isLast: true });
  },
};

async function unpack(bundle: Uint8Array): Promise<Map<string, string>> {
  const files = new Map<string, string>();
  for await (const entry of Readable.from([bundle]).pipe(extract())) {
    const chunks = await Array.fromAsync(entry as AsyncIterable<Uint8Array>);
    files.set(entry.header.name, Buffer.concat(chunks).toString());
  }
  return files;
}

function channelTo({ greeting, answer }: Program): SshChannel {
  const { promise: exit, resolve } = Promise.withResolvers<{ code: number; signal: undefined }>();
  const stdout = new Readable({ read: () => {} });
  let isOver = false;
  const end = () => {
    if (!isOver) stdout.push(null);
    isOver = true;
    resolve({ code: 0, signal: undefined });
  };
  let hasScript = false;
  const write = async (bytes: Uint8Array) => {
    const { pieces, isLast }: Output = hasScript ? await answer(bytes) : { pieces: [greeting] };
    hasScript = true;
    for (const piece of pieces) {
      const isRaw = typeof piece === "string" || piece instanceof Uint8Array;
      stdout.push(isRaw ? piece : `${JSON.stringify(piece)}\n`);
    }
    if (isLast) end();
  };
  return { stdout, stderr: Readable.from([]), exit, end, write };
}
