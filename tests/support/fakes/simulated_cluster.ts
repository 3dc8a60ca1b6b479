import assert from "node:assert/strict";
import type { CliContext } from "../../../src/cli/cli_context.ts";
import { readUsableSecrets } from "../../../src/workspace/secrets/user_secrets.ts";
import { ConnectionError } from "../../../src/errors.ts";
import { Readable } from "node:stream";
import { Buffer } from "node:buffer";
import { OutdatedAssetsError } from "../../../src/assets/check_assets.ts";
import { replaceSettings } from "../../../src/assets/cluster_record.ts";
import { clusterSettings } from "../../../src/assets/cluster_settings.ts";
import { sha256 } from "../../../src/assets/digest.ts";
import { readKubernetesCA } from "../../../src/assets/kubernetes_ca.ts";
import {
  certificateDetails,
  daysUntil,
  splitCertificates,
} from "../../../src/assets/pki/certificate_details.ts";
import { issueCertificate } from "../../../src/assets/pki/x509_certificates.ts";
import type { LoadedCluster } from "../../../src/cluster/live_cluster.ts";
import type { NodeDefinition, Taint } from "../../../src/definition/cluster_definition.ts";
import type { HostKey, LoginKey, Ssh, SshChannel } from "../../../src/ports.ts";
import type { MachineProfile } from "../../../src/preflight/preflight_protocol.ts";
import { bundleSecrets } from "../../../src/runs/bundle.ts";
import type { NodeGreeting } from "../../../src/runs/launcher.ts";
import { leafValidityHours } from "../../../src/spec/certificate_specs.ts";
import { nodePaths } from "../../../src/spec/node_paths.ts";
import { mirrorAssets } from "../../../src/spec/site/pack_mirror.ts";
import { type ClusterSpec, getNodeSpec } from "../../../src/spec/spec.ts";
import { firstTaints, formatTaint, isRemoval, taintIdentity } from "../../../src/spec/taints.ts";
import { Rig } from "../rig.ts";
import { withYes } from "../with_yes.ts";
import { definitionPath, installedSite } from "./installed_site.ts";
import {
  type ProgramEnvironment,
  type ProgramFiles,
  type ProgramResult,
  runInProcess,
} from "./cli_context.ts";
import { FixedClock } from "./fixed_clock.ts";
import { loadCluster } from "../in_process/load_cluster.ts";
import { machineProfile } from "../samples/machine_profile.ts";
import { nodeGreeting } from "../samples/node_greeting.ts";
import { isBundledData, untar } from "../in_process/received_files.ts";
import { inEffectAnswer, storedAnswer } from "./nodes_in_effect.ts";
import { answersToRules } from "./damaged_states.ts";
import { healthyAnswer } from "../samples/observed_masters.ts";
import { sealedSnapshot } from "../samples/sealed_snapshot.ts";
import { steadyProbe } from "./steady_probe.ts";
import { SeededRandom } from "./seeded_random.ts";
import { validHostKey } from "./valid_definition.ts";
import { apiList, nodeJson } from "../samples/api_lists.ts";

const assetsDir = "/site/assets";
const kubeletCertificate = "/var/lib/kubelet/pki/kubelet.crt";
const apiCertificate = "/etc/kubernetes/pki/apiserver.crt";

interface SimulatedNode {
  readonly definition: NodeDefinition;
  kubernetesVersion: string;
  /** The boot script that ran last, and its spec. */
  script: string;
  installed: ClusterSpec;
  /** The spec whose settings it has. */
  settings: ClusterSpec;
  /** Whether its machine was lost, although the cluster still knows it. */
  isLost: boolean;
  /** Replaces what it would report about its files and services. */
  report?: Readonly<Record<string, string>> | undefined;
  /** As kubectl prints them. */
  taints: string[];
  /** The checksums of the files that come from the user's secrets, by path. */
  readonly logins: Map<string, string>;
  /** PEM, by path. */
  readonly certificates: Map<string, string>;
}

/** A change by hand, as the answers of the nodes show it. */
export interface Damage {
  /** Without it, the change is in what the cluster stores. */
  readonly node?: string;
  /** Without it, the change is in all fields of the answer. */
  readonly field?: string;
  readonly from: string | RegExp;
  readonly to: string;
  /** The run that repairs it, such as `m0 apply_settings`. */
  readonly repairedBy?: string;
}

/** What a node answers about the state of the cluster, by request. */
export type StateAnswers = Readonly<Record<string, object>>;

/** A launcher that can hold the cluster's lock. */
interface LockSession {
  holder: string;
  hasEnded?: true;
}

/** A script of hakube on a node. */
interface Program {
  readonly greeting: object;
  /** Gets each write after the script itself. `isLast`: the program exits after this output. */
  readonly answer: (bytes: Uint8Array) => Promise<Output>;
  readonly onExit?: () => void;
}

type Output = { readonly pieces: readonly (object | string | Uint8Array)[]; isLast?: true };

/**
 * A healthy cluster for hakube's real commands, with a clock that a test advances. Its nodes keep the certificates that
 * hakube sends. They do not run the scripts: they imitate what these do to
 * members, versions and certificates, which the integration tests check with the real programs.
 */
export class SimulatedCluster extends Rig {
  readonly clock = new FixedClock();
  /** The nodes that the cluster knows. Other machines are empty. */
  readonly nodes = new Map<string, SimulatedNode>();
  /** The runs of the last command, such as `m0 apply_settings`. */
  readonly runs: string[] = [];
  /** The nodes of each login in the last command. */
  readonly logins: string[] = [];
  /** The requests about the state of the cluster in the last command. */
  readonly requests: string[] = [];
  /** The code that nodes got in the last command: programs, and all files of bundles that are not data. */
  readonly received: string[] = [];
  /** Names of the nodes that do not answer. */
  readonly unreachable = new Set<string>();
  /** The keys that machines present. hakube does not get to check the others. */
  readonly hostKeys = new Map<string, HostKey>();
  /** Why hakube cannot log in to other nodes. */
  readonly failedLogins = new Map<string, ConnectionError>();
  /** Names of the nodes that accept no new pods. */
  readonly cordoned = new Set<string>();
  /** The run that fails. */
  failing: string | undefined;
  /** Gets the bundle of each run. @returns whether the run succeeds */
  onRun: (bundle: ReadonlyMap<string, string>) => boolean = () => true;
  /** Gets each run that has succeeded, when {@link plan} is that of its command. */
  afterRun: (phase: string, bundle: ReadonlyMap<string, string>) => void = () => {};
  /** Gets the name of each master that has stored the history. */
  afterRemember: (name: string) => void = () => {};
  /** What a run prints. */
  output: (bundle: ReadonlyMap<string, string>) => string = () => "";
  /** What a node answers to a request of `hakube support`. */
  log: (node: string, request: string) => string = () => "";
  /** What all machines report to the preflight checks. */
  machines: Partial<MachineProfile> = {};
  /** Other answers to requests about the state of the cluster. */
  answers: Readonly<Record<string, object | null>> = {};
  /** Lets a request about the state fail: its programs print nothing, or the session ends without an answer. */
  failRequest: (request: string, node: string) => "empty" | "lost" | undefined = () => undefined;
  /** What one node reports in place of the usual facts and answers. */
  ownState: (name: string) => { facts?: Partial<NodeGreeting>; answers?: Record<string, object> } =
    () => ({});
  /** Changes the usual answers of a node about the state of the cluster, which follow its runs. */
  changeAnswers: (answers: StateAnswers, name: string) => StateAnswers = (answers) => answers;
  /** The rules of the machines that have a firewall. */
  readonly firewalls = new Map<string, string[]>();
  /** The revision of the data of etcd on each master. Default: 1. */
  readonly etcdRevisions = new Map<string, number>();
  /** The snapshots in S3, by name. */
  readonly bucket = new Map<string, Uint8Array>();
  /** What a master sends when it takes a snapshot. */
  snapshot: Uint8Array = sealedSnapshot(512);
  /** The snapshots that each master keeps from upgrades, by their checksums. */
  readonly upgradeSnapshots = new Map<string, Map<string, Uint8Array>>();
  /** Names of the masters that have no room for such a snapshot. */
  readonly fullDisks = new Set<string>();
  /** What people have changed by hand. */
  readonly damages = new Set<Damage>();
  /** Starts the program that receives a pack on a master. */
  runPackProgram: ((node: string, command: string) => Promise<SshChannel>) | undefined;
  /** What the launcher of each machine has kept from earlier runs. */
  readonly kept = new Map<string, Partial<NodeGreeting>>();
  /** The session that has the cluster's lock on each master. */
  readonly locks = new Map<string, LockSession>();
  readonly files: ProgramFiles;
  /** The spec whose settings the cluster stores. */
  #stored!: ClusterSpec;
  /** Names of the nodes that etcd lists as removed. */
  readonly removed = new Set<string>();
  /** The last break of the connections to each node. */
  readonly #breaks = new Map<string, symbol>();
  readonly #random = new SeededRandom();
  #loaded!: LoadedCluster;
  /** Whether the definition has changed since it was loaded. */
  #isEdited = false;

  private constructor(files: ProgramFiles) {
    super();
    this.files = files;
  }

  /**
   * Three masters and a worker with Kubernetes 1.36.0.
   * @param hours kubeadm's `certificateValidityPeriod`
   * @param changes to the definition
   * @param named the files that it names
   */
  static async install(
    hours?: number,
    changes: object = {},
    named: Readonly<Record<string, string>> = {},
  ): Promise<SimulatedCluster> {
    const node = (nodeName: string, index: number) => ({
      nodeName,
      privateIP: `10.88.0.${10 + index}`,
      sshHostKey: validHostKey,
    });
    const clusterConfiguration = hours ? { certificateValidityPeriod: `${hours}h` } : {};
    const files = await installedSite({
      named,
      overrides: {
        masters: ["m0", "m1", "m2"].map(node),
        workers: [node("w0", 10)],
        kubernetesVersion: "1.36.0",
        kubeadm: { clusterConfiguration },
        ignorePreflight: ["sources", "etcd-disk", "load-balancer"],
        sshJumpHost: undefined,
        mirrors: undefined,
        ...changes,
      },
    });
    const cluster = new SimulatedCluster(files);
    await cluster.#load();
    const { spec } = cluster.#loaded;
    cluster.#stored = spec;
    await replaceSettings(cluster.#ports, assetsDir, { settings: clusterSettings(spec) });
    for (const { node } of spec.nodes) await cluster.#installNode(node.nodeName);
    return cluster;
  }

  /**
   * The cluster of existing assets in `/site`.
   * @param reports what an earlier release has left on each node, until a run changes that node
   */
  static async resume(
    files: ProgramFiles,
    reports: Readonly<Record<string, Readonly<Record<string, string>>>>,
  ): Promise<SimulatedCluster> {
    const cluster = new SimulatedCluster(files);
    await cluster.#load();
    cluster.#stored = cluster.plan;
    for (const [name, { taints, ...report }] of Object.entries(reports)) {
      await cluster.#installNode(name);
      cluster.#node(name).report = report;
      if (taints === undefined) continue;
      cluster.#node(name).taints = JSON.parse(taints || "[]")
        .map((taint: Taint) => formatTaint({ ...taint, value: taint.value ?? "" }));
    }
    return cluster;
  }

  /** Runs a command of hakube for this cluster, at the time of the clock. It agrees to changes with `--yes`. */
  hakube(...words: string[]): Promise<ProgramResult> {
    return this.run([...withYes(words), "--file", definitionPath], {});
  }

  /** Runs exactly these words, in another environment. */
  async run(words: readonly string[], environment: ProgramEnvironment): Promise<ProgramResult> {
    this.runs.length =
      this.logins.length =
      this.received.length =
      this.requests.length =
        0;
    const now = this.clock.now().toISOString();
    return await runInProcess(words, { files: this.files, now, ssh: this.#ssh(), ...environment });
  }

  /** The text of the definition. */
  async definition(): Promise<string> {
    return new TextDecoder().decode(await this.files.read(definitionPath));
  }

  /** Changes keys of the definition. */
  async define(changes: object): Promise<void> {
    const changed = { ...JSON.parse(await this.definition()), ...changes };
    this.files.edit(definitionPath, JSON.stringify(changed));
    this.#isEdited = true;
  }

  /** Changes keys of the definition, and renders it. */
  async edit(changes: object): Promise<void> {
    await this.define(changes);
    const environment = { files: this.files, now: this.clock.now().toISOString() };
    const { code, stderr } = await runInProcess(["render", definitionPath], environment);
    assert.equal(code, 0, stderr);
    await this.#load();
  }

  /** Does what `kubectl taint --overwrite` does. */
  taint(name: string, ...changes: string[]): void {
    const node = this.#node(name);
    const replaced = changes.map(taintIdentity);
    node.taints = [
      ...node.taints.filter((taint) => !replaced.includes(taintIdentity(taint))),
      ...changes.filter((change) => !isRemoval(change)),
    ];
  }

  /** Ends the launchers that hold the lock, as a minute without a word from hakube does. */
  endLocks(): void {
    for (const session of this.locks.values()) session.hasEnded = true;
    this.locks.clear();
  }

  /** From here on, the logins to a node that hakube has made so far open no session. */
  breakConnections(name: string): void {
    this.#breaks.set(name, Symbol());
  }

  /** Replaces a node's machine with an empty one. */
  wipe(name: string): void {
    this.#node(name).isLost = true;
    this.kept.delete(name);
    this.upgradeSnapshots.delete(name);
  }

  /** The days left of all certificates in the assets and on the nodes, except those of CAs, by place. */
  async daysLeft(): Promise<Map<string, number>> {
    const found = [...this.nodes].flatMap(([name, { certificates }]) =>
      [...certificates].map(([path, pem]) => [`${name}:${path}`, pem] as [string, string])
    );
    for (const { certificatePath: path } of this.#loaded.spec.certificates) {
      found.push([path, new TextDecoder().decode(await this.files.read(`${assetsDir}/${path}`))]);
    }
    const leaves = found.filter(([place]) => !place.endsWith("ca.crt"));
    return new Map(leaves.map(([place, pem]) => [place, this.#daysLeft(pem)]));
  }

  /** A node's boot script from the last render, and the secrets for one run. */
  async bootFiles(name: string): Promise<{ script: string; secrets: Map<string, Uint8Array> }> {
    const { spec, assets } = this.#loaded;
    const context = { ports: this.#ports, environment: () => "/home/me" } as unknown as CliContext;
    const sources = {
      assets,
      ports: this.#ports,
      ...await readUsableSecrets(spec.definition, definitionPath, context),
    };
    const secrets = await bundleSecrets(spec, getNodeSpec(spec, name).secrets, sources);
    return { script: await assets.script(name), secrets };
  }

  /** From the last render. */
  get plan(): ClusterSpec {
    return this.#loaded.spec;
  }

  get #ports() {
    return { files: this.files, clock: this.clock, random: this.#random };
  }

  #daysLeft(pem: string | undefined): number {
    return pem === undefined ? -1 : daysUntil(certificateDetails(pem).notAfter, this.clock.now());
  }

  async #load(): Promise<void> {
    const context = { ports: this.#ports } as unknown as Parameters<typeof loadCluster>[2];
    this.#loaded = await loadCluster(definitionPath, { assetsDir, allowEdited: false }, context);
    this.#isEdited = false;
  }

  #node(name: string): SimulatedNode {
    const node = this.nodes.get(name);
    assert.ok(node, name);
    return node;
  }

  #isMaster(name: string): boolean {
    return this.#node(name).definition.role === "master";
  }

  async #installNode(name: string): Promise<void> {
    const { spec } = this.#loaded;
    const { kubernetesVersion } = spec.definition;
    const { script, secrets } = await this.bootFiles(name);
    this.nodes.set(name, {
      definition: getNodeSpec(spec, name).node,
      kubernetesVersion,
      script,
      installed: spec,
      settings: this.#stored,
      isLost: false,
      taints: this.nodes.get(name)?.taints ??
        firstTaints(spec.definition, getNodeSpec(spec, name).node, "joinConfiguration")
          .map(formatTaint),
      certificates: new Map(),
      logins: new Map(),
    });
    const bundle = new Map(
      [...secrets].map(([path, bytes]) => [`secrets/${path}`, new TextDecoder().decode(bytes)]),
    );
    this.#installSecrets(name, bundle);
    this.#installLogins(name, bundle);
    this.#installKubeletCertificate(name, bundle);
    if (this.#isMaster(name)) await this.#renewWithKubeadm(name);
  }

  #installSecrets(name: string, bundle: ReadonlyMap<string, string>): void {
    for (const { bundlePath, installAs } of getNodeSpec(this.#loaded.spec, name).secrets) {
      const pem = bundle.get(`secrets/${bundlePath}`);
      if (pem !== undefined && installAs?.path.endsWith(".crt")) {
        this.#node(name).certificates.set(installAs.path, pem);
      }
    }
  }

  #installLogins(name: string, bundle: ReadonlyMap<string, string>): void {
    for (const { bundlePath, installAs, source } of getNodeSpec(this.plan, name).secrets) {
      if (installAs === undefined || source.kind === "asset") continue;
      this.#node(name).logins.set(
        installAs.path,
        sha256(bundle.get(`secrets/${bundlePath}`) ?? ""),
      );
    }
  }

  #installKubeletCertificate(name: string, bundle: ReadonlyMap<string, string>): void {
    const [pem = ""] = splitCertificates(bundle.get("secrets/node-certificate.pem") ?? "");
    this.#node(name).certificates.set(kubeletCertificate, pem);
  }

  /** The API server's certificate stands for all that kubeadm issues. A join and an upgrade use the stored lifetime. */
  async #renewWithKubeadm(
    name: string,
    validityHours = leafValidityHours(this.#stored.definition),
  ): Promise<void> {
    const { ca } = await readKubernetesCA(this.#loaded.assets);
    const request = {
      commonName: "kube-apiserver",
      organization: undefined,
      dnsNames: [name],
      ipAddresses: [],
      usages: ["serverAuth"],
      validityHours,
    } as const;
    const { certificatePem } = await issueCertificate(request, ca, this.#ports);
    this.#node(name).certificates.set(apiCertificate, certificatePem);
  }

  /** @returns whether it has succeeded */
  async #runScript(name: string, bundle: ReadonlyMap<string, string>): Promise<boolean> {
    const { phase, force, days, leaving, first, taints } = JSON.parse(bundle.get("run.json") ?? "");
    this.runs.push(`${name} ${phase}`);
    for (const [path, text] of bundle) {
      if (!isBundledData(path)) this.received.push(text);
    }
    const { startedBy } = JSON.parse(bundle.get("run.json") ?? "");
    const lastChange = { startedBy, startedAt: this.clock.now().toISOString() };
    this.kept.set(name, { ...this.kept.get(name), lastChange });
    if (this.runs.at(-1) === this.failing || !this.onRun(bundle)) return false;
    // The command itself may have rendered it.
    if (this.#isEdited) {
      await this.#load().catch((error) => assert.ok(error instanceof OutdatedAssetsError));
    }
    if (phase === "node" && !this.#isInstalled(name)) await this.#installNode(name);
    if (phase === "allow_return") {
      const { nodes } = JSON.parse(bundle.get("run.json") ?? "");
      for (const returning of nodes.split(" ")) this.removed.delete(returning);
    }
    if (phase === "forget") this.removed.add(leaving);
    if (phase === "forget") this.nodes.delete(leaving);
    const node = this.#node(name);
    const { spec } = this.#loaded;
    if (phase === "node") Object.assign(node, { script: bundle.get("script.sh"), installed: spec });
    if (phase === "node") this.#installLogins(name, bundle);
    if (phase === "apply_taints") {
      for (
        const [target = "", ...changes] of `${taints}`.split(" ").map((word) => word.split(","))
      ) {
        this.taint(target, ...changes);
      }
    }
    this.afterRun(phase, bundle);
    if (phase === "apply_settings") node.settings = spec;
    if (phase === "node" || phase === "apply_settings") node.report = undefined;
    if (phase === "restore_settings" || phase === "apply_settings" && first === "yes") {
      this.#stored = spec;
    }
    for (const damage of this.damages) {
      if (damage.repairedBy === this.runs.at(-1)) this.damages.delete(damage);
    }
    const isDue = (path: string, minDays: string | undefined) =>
      force === "yes" || this.#daysLeft(node.certificates.get(path)) < Number(minDays);
    if (phase === "upgrade_node") {
      // The upgrade has renewed certificates in the assets.
      await this.#load();
      this.#installSecrets(name, bundle);
      node.kubernetesVersion = this.#loaded.spec.definition.kubernetesVersion;
    }
    const { renews, lifetimeSeconds } = JSON.parse(bundle.get("run.json") ?? "");
    if (renews === "yes" || phase === "upgrade_node" && this.#isMaster(name)) {
      await this.#load();
      this.#installSecrets(name, bundle);
      await this.#renewWithKubeadm(name, lifetimeSeconds / 3600);
    }
    if (phase === "roll_back_node") {
      node.kubernetesVersion = JSON.parse(bundle.get("run.json") ?? "").kubernetes;
    }
    if (phase === "renew") {
      this.#installSecrets(name, bundle);
      if (isDue(apiCertificate, days)) await this.#renewWithKubeadm(name, lifetimeSeconds / 3600);
    }
    const steps = phase === "node" ? "script.sh" : `lib/operations/${phase}.sh`;
    const renewalDays = /^renewal_days=(\d+)$/m.exec(bundle.get("script.sh") ?? "")?.[1];
    if (
      /step node-certificate/.test(bundle.get(steps) ?? "") &&
      isDue(kubeletCertificate, renewalDays)
    ) {
      this.#installKubeletCertificate(name, bundle);
    }
    return true;
  }

  #isInstalled(name: string): boolean {
    return this.nodes.get(name)?.isLost === false;
  }

  #ssh(): Ssh {
    const key: LoginKey = { label: "key", fingerprint: "SHA256:key", handle: undefined };
    const start = async (name: string, command: string): Promise<Program> => {
      if (command.endsWith(" hakube-launcher")) return await this.#launcher(name);
      if (command.endsWith(" hakube-state")) return this.#state(name);
      if (command.endsWith(" hakube-preflight")) return this.#preflight(name);
      if (command.endsWith(" hakube-addons")) return this.#addons();
      if (command.endsWith(" hakube-pack")) return packProgram();
      if (command.endsWith(" hakube-support")) return supportProgram((one) => this.log(name, one));
      assert.match(command, / hakube-snapshot$/);
      const kept = this.upgradeSnapshots.get(name) ?? new Map();
      this.upgradeSnapshots.set(name, kept);
      return withUpgradeSnapshots(
        snapshotProgram(this.bucket, this.snapshot, this.etcdRevisions.get(name) ?? 1),
        kept,
        this.fullDisks.has(name),
      );
    };
    return {
      connect: async ({ nodeName }, { verifyHostKey }) => {
        this.logins.push(nodeName);
        const hostKey = this.hostKeys.get(nodeName);
        if (hostKey !== undefined) await verifyHostKey(hostKey);
        if (this.failedLogins.has(nodeName)) throw this.failedLogins.get(nodeName);
        if (this.unreachable.has(nodeName)) {
          return Promise.reject(new ConnectionError("unreachable", "no route to host", []));
        }
        const lastBreak = this.#breaks.get(nodeName);
        return Promise.resolve({
          user: "root",
          run: async (command) => {
            if (this.#breaks.get(nodeName) !== lastBreak) {
              throw new ConnectionError("lost", "the connection has broken");
            }
            if (command.endsWith(" hakube-availability-probe")) return steadyProbe();
            return command.endsWith(" hakube-pack") && this.runPackProgram
              ? await this.runPackProgram(nodeName, command)
              : channelTo(await start(nodeName, command), this.received);
          },
          forward: () => Promise.reject(new Error("unexpected forwarding")),
          interactive: () => Promise.resolve({ code: 0, signal: undefined }),
          [Symbol.asyncDispose]: () => Promise.resolve(),
        });
      },
      readLoginKey: () => Promise.resolve(key),
      parseLoginKey: () => Promise.resolve(key),
      agentKeys: () => Promise.resolve([key]),
    };
  }

  async #facts(name: string): Promise<NodeGreeting> {
    if (!this.#isInstalled(name)) return nodeGreeting();
    const { etcdVersion, containerdVersion } = this.#loaded.spec.definition;
    const { kubernetesVersion, script } = this.#node(name);
    const master = { etcdData: true, controlPlane: true, initialised: "yes" } as const;
    return nodeGreeting({
      ...(this.#isMaster(name) ? { ...master, etcdVersion } : {}),
      ...this.kept.get(name),
      removedNodes: [...this.removed],
      joined: true,
      kubeletHasCertificate: true,
      caSha256: this.ownState(name).facts?.caSha256 ??
        sha256((await readKubernetesCA(this.#loaded.assets)).caPem),
      kubeadmVersion: kubernetesVersion,
      kubeletVersion: kubernetesVersion,
      containerdVersion,
      scriptSha256: sha256(script),
      clock: this.clock.monotonicSeconds(),
      ...this.ownState(name).facts,
    });
  }

  #preflight(name: string): Program {
    const facts = machineProfile(getNodeSpec(this.#loaded.spec, name).node, this.machines);
    const answers: Readonly<Record<string, object>> = {
      clock: { clock: this.clock.now().getTime() / 1000 },
      facts,
      keys: { ...facts, kubernetesPackages: "", containerdPackages: "", ...this.answers["keys"] },
      get: { download: null },
      disk: { state: "free", device: "present", ...this.answers["disk"] },
      kernel: { missing: [], ...this.answers["kernel"] },
      offered: { packages: [], answered: true, ...this.answers["offered"] },
      resolve: { address: "10.88.0.9" },
      probe: { probe: [{ state: "open", node: "" }] },
      accepted: this.#accepted(name),
      forget: { forget: true },
      absent: { absent: true, packages: [], ...this.answers["absent"] },
      firewall: { commands: [], error: "" },
    };
    const answer = (bytes: Uint8Array) => {
      const added = /^firewall add (.*)/.exec(new TextDecoder().decode(bytes))?.[1];
      if (added !== undefined) this.firewalls.get(name)?.push(added);
      return Promise.resolve({
        pieces: [answers[requestIn(bytes)] ?? assert.fail(requestIn(bytes))],
      });
    };
    return { greeting: { hakube: "preflight", protocol: 1 }, answer };
  }

  #accepted(name: string): object {
    return {
      firewall: this.firewalls.has(name) ? "ufw" : "",
      rules: this.firewalls.get(name) ?? [],
    };
  }

  #addons(): Program {
    let request = "";
    const answer = (bytes: Uint8Array) => {
      // A bundle follows this request.
      request = request === "render" ? "rendered" : requestIn(bytes);
      const { [request]: known = { records: "", objects: "" } } = this.answers;
      const pieces = [known ?? "null\n"];
      return Promise.resolve({ pieces: request === "render" ? [] : pieces });
    };
    return { greeting: { hakube: "addons", protocol: 2 }, answer };
  }

  async #launcher(name: string): Promise<Program> {
    const greeting = await this.#facts(name);
    const session: LockSession = { holder: "" };
    const answer = async (bytes: Uint8Array): Promise<Output> => {
      if (session.hasEnded) return { pieces: [], isLast: true };
      if (requestIn(bytes) === "describe") {
        const { units, files, host = "" } = this.#inEffect(name);
        return { pieces: [{ hakube: "described", text: `${units}\n\n${files}\n${host}` }] };
      }
      if (requestIn(bytes) === "script") {
        return { pieces: [{ hakube: "script" }, this.#node(name).script], isLast: true };
      }
      if (requestIn(bytes) === "read") return { pieces: [{ hakube: "reading" }], isLast: true };
      if (requestIn(bytes) === "lock") return { pieces: [await this.#lock(name, session, bytes)] };
      if (requestIn(bytes) === "remember") {
        const [, changes = ""] = new TextDecoder().decode(bytes).split(/\s/);
        this.kept.set(name, { ...this.kept.get(name), changes });
        this.afterRemember(name);
        return { pieces: [{ hakube: "remembered" }] };
      }
      // The bundle follows the request.
      if (requestIn(bytes) === "start") return { pieces: [] };
      const bundle = await unpack(bytes);
      const end = await this.#runScript(name, bundle)
        ? { event: "end", result: "success", exit: "0" }
        : { event: "end", result: "exit-code", exit: "1" };
      return { pieces: [{ hakube: "started" }, `${this.output(bundle)}\x1e`, end], isLast: true };
    };
    const onExit = () => void (this.locks.get(name) === session && this.locks.delete(name));
    return { greeting, answer, onExit };
  }

  async #lock(name: string, session: LockSession, request: Uint8Array): Promise<object> {
    const [, who = "", force] = new TextDecoder().decode(request).split(/\s/);
    const owner = force === "force" ? session : this.locks.get(name) ?? session;
    const hadLock = session.holder !== "";
    if (owner !== session) return { hakube: "taken", holder: owner.holder, isLost: hadLock };
    if (hadLock) return { hakube: "locked" };
    this.locks.set(name, Object.assign(session, { holder: who }));
    return {
      hakube: "locked",
      changes: this.kept.get(name)?.changes ?? (await this.#facts(name)).changes,
    };
  }

  /** What a master reports about the members of the cluster. */
  #members(name: string): ReturnType<typeof healthyAnswer> {
    const { spec } = this.#loaded;
    const known = [...this.nodes.values()];
    const { master: masters = [], worker: workers = [] } = Object.groupBy(
      known.map(({ definition }) => definition),
      ({ role }) => role,
    );
    const answer = healthyAnswer(
      { ...spec, definition: { ...spec.definition, masters, workers } },
      name,
    );
    const nodes = apiList([...masters, ...workers].map(({ nodeName, privateIP }) => {
      const { isLost, kubernetesVersion, installed, taints } = this.#node(nodeName);
      const known = installed.definition.masters.map(({ privateIP }) => privateIP);
      return nodeJson(nodeName, {
        address: privateIP,
        ready: isLost ? "Unknown" : "True",
        version: kubernetesVersion,
        isCordoned: this.cordoned.has(nodeName),
        taints: taints.map((taint) =>
          /^(?<key>[^=:]+)=?(?<value>.*):(?<effect>\w+)$/.exec(taint)?.groups
        ),
        labels: this.#node(nodeName).definition.labels,
        annotations: { "hakube/masters": known.join() },
      });
    }));
    const health = JSON.stringify(masters.map(({ nodeName, privateIP }) => ({
      endpoint: `https://${privateIP}:2379`,
      health: this.#isInstalled(nodeName),
    })));
    const listening = masters.filter(({ nodeName }) => this.#isInstalled(nodeName))
      .map(({ privateIP }) => `https://${privateIP}:2379\n`).join("");
    const statuses = JSON.stringify(
      JSON.parse(answer.etcd.statuses)
        .filter(({ Endpoint }: { Endpoint: string }) => listening.includes(Endpoint)),
    );
    const etcd = { ...answer.etcd, health, listening, statuses };
    const master = { ...answer.master, history: this.kept.get(name)?.changes ?? "" };
    return { ...answer, etcd, master, cluster: { ...answer.cluster, nodes } };
  }

  #inEffect(name: string): Record<string, string> {
    const { spec, assets: { manifest } } = this.#loaded;
    const node = this.nodes.get(name);
    const secrets = new Map([...node?.logins ?? [], [
      nodePaths.mirrorCA,
      manifest.files[mirrorAssets.ca] ?? "",
    ]]);
    const answer = {
      ...inEffectAnswer(name, { installed: spec, script: "", ...node, secrets }),
      packages: this.#packages(name),
      disks: "Avail Mounted on\n50000000000 /\n",
      ...node?.report,
      hasFirewall: this.firewalls.has(name) ? "yes" : "",
      firewallSources: "",
    };
    const pem = node?.certificates.get(kubeletCertificate);
    const certificate = btoa(pem ?? "");
    return this.#damaged({ ...answer, kubeletCertificate: certificate, kubeletLogin: "" }, name);
  }

  /** The same versions as in its greeting. */
  #packages(name: string): string {
    const version = this.nodes.get(name)?.kubernetesVersion;
    const {
      kubeadmVersion = version,
      kubeletVersion = version,
      containerdVersion = this.plan.definition.containerdVersion,
    } = this.ownState(name).facts ?? {};
    return `kubeadm installed ${kubeadmVersion}-1.1\nkubelet installed ${kubeletVersion}-1.1\n` +
      `containerd.io installed ${containerdVersion.replace(/^[^-]*$/, "$&-1")}~debian.12\n`;
  }

  #damaged(answer: Readonly<Record<string, string>>, name?: string): Record<string, string> {
    const own = [...this.damages].filter(({ node }) => node === name);
    return Object.fromEntries(
      Object.entries(answer).map(([key, text]) => [
        key,
        own.filter(({ field = key }) => field === key).reduce(
          (changed, { from, to }) => changed.replace(from, to),
          text,
        ),
      ]),
    );
  }

  #state(name: string): Program {
    const { spec } = this.#loaded;
    const isEmpty = !this.#isInstalled(name);
    const { kubernetesVersion, certificates } = isEmpty
      ? { kubernetesVersion: "", certificates: new Map() }
      : this.#node(name);
    const { etcd, master, cluster } = this.#members(name);
    const etcdFiles = getNodeSpec(spec, name).files
      .map(({ path, content }) => `${sha256(content)}  ${path}\n`).join("");
    master.certificates = [...certificates].filter(([, pem]) => pem !== "")
      .map(([path, pem]) => `${path}\t${btoa(pem)}\n`).join("");
    const usual: StateAnswers = {
      etcd,
      master,
      status: { etcd, master, cluster },
      stored: this.#damaged(storedAnswer(this.#stored)),
      in_effect: this.#inEffect(name),
      ...answersToRules({
        ...spec,
        nodes: spec.nodes.filter(({ node }) => this.nodes.has(node.nodeName)),
      }),
      ready: { apiServers: master.apiServers },
      versions: { apiServer: kubernetesVersion, nodes: cluster.nodes, etcdFiles },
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
      workloads: { nodes: "complete", pods: "complete", budgets: "complete", volumes: "complete" },
      old_ca: { since: "" },
      pod_starts: { lines: "complete" },
      deprecated_apis: { lines: "complete" },
      attachments: { lines: "complete" },
      charts: { lines: "complete" },
      reboot_need: { reason: "/run/reboot-required exists" },
      exits: { log: "" },
      ...this.ownState(name).answers,
      ...this.answers,
    };
    const answers = this.changeAnswers(usual, name);
    const answer = (bytes: Uint8Array) => {
      this.requests.push(requestIn(bytes));
      const failure = this.failRequest(requestIn(bytes), name);
      if (failure === "lost") return Promise.resolve({ pieces: [], isLast: true } as const);
      if (requestIn(bytes) === "accepted") {
        return Promise.resolve({ pieces: [this.#accepted(name)] });
      }
      const encode = (_: string, value: unknown) =>
        typeof value === "string"
          ? Buffer.from(isEmpty || failure ? "" : value).toString("base64")
          : value;
      return Promise.resolve({
        pieces: [`${JSON.stringify(answers[requestIn(bytes)], encode)}\n`],
      });
    };
    return { greeting: { hakube: "state", protocol: 1 }, answer };
  }
}

function requestIn(bytes: Uint8Array): string {
  return new TextDecoder().decode(bytes.subarray(0, 100)).split(/\s/)[0] ?? "";
}

const snapshotProgram = (
  bucket: ReadonlyMap<string, Uint8Array>,
  snapshot: Uint8Array,
  revision: number,
): Program => ({
  greeting: { hakube: "snapshot", protocol: 1 },
  answer: (bytes) => {
    const [request, configuration = ""] = new TextDecoder().decode(bytes).split(/\s/);
    if (request === "fetch") return Promise.resolve(fromBucket(bucket, atob(configuration)));
    if (request === "revision") {
      return Promise.resolve({ pieces: [{ answer: "revision", revision: `${revision}` }] });
    }
    const answer = { ask: "absent", put: "present", claim: "done", release: "done" }[`${request}`];
    if (answer !== undefined) return Promise.resolve({ pieces: [{ answer }] });
    const Status = { header: { cluster_id: "1" }, version: "3.6.14" };
    const taken = {
      answer: "taken",
      size: snapshot.length,
      contents: btoa(JSON.stringify({ hash: 1, revision: 1, totalKey: 1 })),
      status: btoa(JSON.stringify([{ Status }])),
    };
    return Promise.resolve({ pieces: [taken, snapshot], isLast: true });
  },
});

/** Adds the requests about the snapshots of upgrades. */
function withUpgradeSnapshots(
  { greeting, answer }: Program,
  kept: Map<string, Uint8Array>,
  isFull: boolean,
): Program {
  let upload: { size: number; sha256: string; bytes: Uint8Array } | undefined;
  const reply = (bytes: Uint8Array): Output | undefined => {
    if (upload !== undefined) {
      upload.bytes = Buffer.concat([upload.bytes, bytes]);
      if (upload.bytes.length < upload.size) return { pieces: [] };
      kept.set(upload.sha256, upload.bytes);
      upload = undefined;
      return { pieces: [{ answer: "stored" }] };
    }
    const [request, first = "", second = ""] = new TextDecoder().decode(bytes).split(/\s/);
    const file = kept.get(first);
    switch (request) {
      case "upgrade_put":
        if (isFull) return { pieces: [{ answer: "refused", reason: "the disk is full" }] };
        upload = { size: Number(first), sha256: second, bytes: new Uint8Array() };
        return { pieces: [{ answer: "ready" }] };
      case "upgrade_get":
        if (file === undefined) return { pieces: [{ answer: "refused", reason: "no such file" }] };
        return { pieces: [{ answer: "fetched", size: file.length }, file], isLast: true };
      case "upgrade_list":
        return { pieces: [{ answer: "listed", checksums: [...kept.keys(), ""].join(" ") }] };
      case "upgrade_delete":
        kept.delete(first);
        return { pieces: [{ answer: "done" }] };
    }
    return undefined;
  };
  return { greeting, answer: async (bytes) => reply(bytes) ?? await answer(bytes) };
}

/** @param configuration of curl. It asks for a snapshot, or for the list of all */
function fromBucket(bucket: ReadonlyMap<string, Uint8Array>, configuration: string): Output {
  const keys = [...bucket.keys()].map((name) => `<Contents><Key>${name}</Key></Contents>`).join("");
  const content = [...bucket].find(([name]) => configuration.includes(name))?.[1] ??
    Buffer.from(`<ListBucketResult>${keys}</ListBucketResult>`);
  return { pieces: [{ answer: "fetched", size: content.length }, content], isLast: true };
}

async function unpack(bundle: Uint8Array): Promise<Map<string, string>> {
  return new Map([...await untar(bundle)].map(([path, bytes]) => [path, bytes.toString()]));
}

/** Connects hakube with a program. @param received gets the text of its script */
export function channelTo({ greeting, answer, onExit }: Program, received: string[]): SshChannel {
  const { promise: exit, resolve } = Promise.withResolvers<{ code: number; signal: undefined }>();
  const stdout = new Readable({ read: () => {} });
  let isOver = false;
  const end = () => {
    if (!isOver) stdout.push(null);
    isOver = true;
    onExit?.();
    resolve({ code: 0, signal: undefined });
  };
  let hasScript = false;
  const write = async (bytes: Uint8Array) => {
    // Like a real channel, it drops what arrives after the program has exited.
    if (isOver) return;
    const { pieces, isLast }: Output = hasScript ? await answer(bytes) : { pieces: [greeting] };
    // The first line has the arguments.
    if (!hasScript) received.push(new TextDecoder().decode(bytes).replace(/^set -- .*\n/, ""));
    hasScript = true;
    for (const piece of pieces) {
      const isRaw = typeof piece === "string" || piece instanceof Uint8Array;
      stdout.push(isRaw ? piece : `${JSON.stringify(piece)}\n`);
    }
    if (isLast) end();
  };
  return { stdout, stderr: Readable.from([]), exit, end, write };
}

const supportProgram = (log: (request: string) => string): Program => ({
  greeting: { hakube: "support", protocol: 1 },
  answer(bytes) {
    const text = Buffer.from(log(new TextDecoder().decode(bytes).trim())).toString("base64");
    return Promise.resolve({ pieces: [{ text, code: 0 }] });
  },
});

/** A master without any pack. This answer fits both questions that hakube asks before it checks its own file. */
const packProgram = (): Program => ({
  greeting: { hakube: "pack", protocol: 1 },
  answer: () =>
    Promise.resolve({
      pieces: [{ packs: "", isComplete: false, status: "", parts: "", damaged: "", free: 1e12 }],
    }),
});
