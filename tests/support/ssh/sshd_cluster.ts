import { Ssh2 } from "../../../src/adapters/ssh2/ssh2.ts";
import { denoClock } from "../../../src/adapters/deno_clock.ts";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { denoRandom } from "../../../src/adapters/deno_random.ts";
import { checkAssets } from "../../../src/assets/check_assets.ts";
import { renderAssets } from "../../../src/assets/render_assets.ts";
import { scriptRenderer } from "../../../src/assets/render_script.ts";
import { RunnableScripts } from "../../../src/assets/scripts/runnable_scripts.ts";
import { allNodes, type ClusterDefinition } from "../../../src/definition/cluster_definition.ts";
import type { NodeOutcome, ProgressEvent } from "../../../src/runs/run_events.ts";
import { clusterSpec } from "../../../src/spec/cluster_spec.ts";
import { type ClusterSpec, sshKeyPath } from "../../../src/spec/spec.ts";
import { BuiltInConnector } from "../../../src/ssh/built_in_connector.ts";
import { mapLimit } from "../../../src/concurrency.ts";
import { PlannedInstallation } from "../in_process/planned_installation.ts";
import { resolvedDefinition, resolvedNode } from "../samples/resolved_definition.ts";
import { noTerminal } from "../fakes/typing_prompter.ts";
import { launcherText } from "../node/launcher_process.ts";
import { makeNodeNamespace, type NodeNamespace } from "../node/node_namespace.ts";
import { startSshd, type TestSshd } from "./sshd.ts";
import { testTemplates, withoutKubernetes } from "./test_templates.ts";

const files = denoFiles;
const ports = { files, clock: denoClock, random: denoRandom, prompter: noTerminal };

export interface TestInstallOptions {
  /** Default: all nodes. */
  readonly nodes?: readonly string[];
  readonly stop?: AbortSignal;
  readonly leave?: AbortSignal;
  /** Default: a minute. */
  readonly reconnectSeconds?: number;
  readonly startedBy?: string;
  /** Default: 50. */
  readonly concurrency?: number;
  readonly onEvent?: (event: ProgressEvent) => void;
}

export interface TestInstallResult {
  readonly outcomes: readonly NodeOutcome[];
  readonly events: readonly ProgressEvent[];
}

/** Several nodes behind one sshd, and assets for them with a small boot script. */
export class SshdCluster implements AsyncDisposable {
  readonly spec: ClusterSpec;
  readonly nodes = new Map<string, NodeNamespace>();
  readonly #sshd: TestSshd;

  private constructor(definition: ClusterDefinition, sshd: TestSshd) {
    this.spec = clusterSpec(definition);
    this.#sshd = sshd;
  }

  /** @param workers how many workers there are, in addition to the masters `m0`, `m1` and `m2` */
  static async make(workers: number): Promise<SshdCluster> {
    const sshd = await startSshd({ config: ["MaxStartups 500"] });
    const cluster = new SshdCluster(definitionFor(sshd, workers), sshd);
    try {
      await cluster.render();
      // Create several at a time, because each waits for its process to start.
      await mapLimit(
        allNodes(cluster.spec.definition),
        8,
        ({ nodeName }) => cluster.#add(nodeName),
      );
    } catch (error) {
      await cluster[Symbol.asyncDispose]();
      throw error;
    }
    return cluster;
  }

  get names(): string[] {
    return this.spec.nodes.map(({ node: { nodeName } }) => nodeName);
  }

  get assets(): string {
    return `${this.#sshd.directory}/assets`;
  }

  get logs(): string {
    return `${this.#sshd.directory}/logs`;
  }

  /** @param suffix text to append to every script */
  async render(suffix = ""): Promise<void> {
    const renderer = scriptRenderer(this.spec, withoutKubernetes(await testTemplates(suffix)));
    await renderAssets(this.spec, renderer, this.assets, ports, {
      overwriteSecrets: false,
      destroyCluster: undefined,
      overwriteScripts: true,
      prune: false,
    });
  }

  node(name: string): NodeNamespace {
    const node = this.nodes.get(name);
    if (node === undefined) throw new Error(`no node "${name}"`);
    return node;
  }

  /** The text of a file on a node. Empty if the file does not exist. @param path absolute */
  async read(name: string, path: string): Promise<string> {
    const bytes = await files.read(`${this.node(name).directory}${path}`);
    return new TextDecoder().decode(bytes ?? new Uint8Array());
  }

  /** The text of a node's local log. */
  async log(name: string): Promise<string> {
    return await Deno.readTextFile(`${this.logs}/${name}.log`);
  }

  /** The entries of a node's journal. */
  async journal(name: string): Promise<Record<string, string>[]> {
    const text = await this.read(name, "/var/lib/hakube/journal.jsonl");
    return text.split("\n").filter((line) => line !== "").map((line) => JSON.parse(line));
  }

  /** Sets additional bash commands for a step of a node. */
  async setBehavior(
    name: string,
    commands: string,
    step: "first" | "second" = "second",
  ): Promise<void> {
    const file = step === "first" ? "behavior-first" : "behavior";
    await Deno.writeTextFile(`${this.node(name).directory}/run/${file}`, `${commands}\n`);
  }

  /** Makes a node wait in its second step until {@link resume} is called. */
  async pause(name: string): Promise<void> {
    await this.node(name).shell("mkfifo /run/go");
    await this.setBehavior(name, "echo waiting; read -r _ <>/run/go; echo resumed");
  }

  async resume(name: string): Promise<void> {
    const { code } = await this.node(name).shell("timeout 60 bash -c 'echo >/run/go'");
    if (code !== 0) throw new Error(`"${name}" is not waiting`);
  }

  /** Breaks a node's newest connection by killing its server process. */
  async dropConnection(name: string): Promise<void> {
    const pid = await Deno.readTextFile(`${this.node(name).directory}/sshd.pid`);
    Deno.kill(Number(pid), "SIGKILL");
  }

  /** Restarts a node. All connections to it break. */
  async restart(name: string): Promise<void> {
    await this.denyLogin(name);
    await this.dropConnection(name);
    await this.node(name).restart();
    await this.allowLogin(name);
  }

  /** Refuses new logins to a node. */
  async denyLogin(name: string): Promise<void> {
    await Deno.writeTextFile(this.#loginScript(name), "exit 1\n");
  }

  async allowLogin(name: string): Promise<void> {
    const node = this.node(name);
    const enter = `echo $PPID >${node.directory}/sshd.pid; exec ${node.enter.join(" ")}`;
    await Deno.writeTextFile(
      this.#loginScript(name),
      `${enter} /bin/bash -c "$SSH_ORIGINAL_COMMAND"\n`,
    );
  }

  /** Runs `hakube install`, starting with the check of the assets. */
  async install(options: TestInstallOptions = {}): Promise<TestInstallResult> {
    const events: ProgressEvent[] = [];
    await using planned = await this.prepare({
      ...options,
      onEvent(event) {
        events.push(event);
        options.onEvent?.(event);
      },
    });
    return { outcomes: await planned.installation.run(), events };
  }

  async prepare(options: TestInstallOptions = {}): Promise<PlannedInstallation> {
    const never = new AbortController().signal;
    const { nodes = this.names, stop = never, leave = never, startedBy = "ann@admin" } = options;
    const login = await this.#login();
    const assets = await checkAssets(this.spec, this.assets, { files }, { allowEdited: false });
    return await PlannedInstallation.open({
      spec: this.spec,
      assets,
      ports,
      nodes: allNodes(this.spec.definition).filter(({ nodeName }) => nodes.includes(nodeName)),
      connect: (node) => login.connect(node),
      scripts: new RunnableScripts(this.spec, assets, await testTemplates(), "assets"),
      launcher: launcherText,
      runner: "setsid",
      concurrency: options.concurrency ?? 50,
      userSecrets: { credentials: new Map() },
      logDirectory: this.logs,
      startedBy,
      stop,
      leave,
      reconnectSeconds: options.reconnectSeconds ?? 60,
      onEvent: options.onEvent ?? (() => {}),
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.nodes.values()].map((node) => node[Symbol.asyncDispose]()));
    await this.#sshd[Symbol.asyncDispose]();
  }

  /** Creates a node. Its SSH key gives access to this node only. */
  async #add(name: string): Promise<void> {
    const node = await makeNodeNamespace();
    this.nodes.set(name, node);
    const publicKey = await Deno.readTextFile(`${this.#keyPath(name)}.pub`);
    await this.allowLogin(name);
    const command = `. ${this.#loginScript(name)}`;
    await this.#sshd.authorize(`restrict,command="${command}" ${publicKey}`);
  }

  /** The script that runs at each login to the node. */
  #loginScript(name: string): string {
    return `${this.node(name).directory}/login.sh`;
  }

  #keyPath(name: string): string {
    return `${this.assets}/${sshKeyPath(this.spec.definition, name)}`;
  }

  #login(): Promise<BuiltInConnector> {
    return BuiltInConnector.prepare(allNodes(this.spec.definition), {
      ports: { ...ports, ssh: new Ssh2({ agentSocket: undefined }) },
      home: this.#sshd.directory,
      environment: () => undefined,
      assetsDirectory: this.assets,
      clusterKey: ({ nodeName }) => Deno.readTextFile(this.#keyPath(nodeName)),
      acceptNewHostKeys: false,
      concurrency: 50,
      approveHostKeys: () => Promise.resolve(false),
      warn: () => {},
    });
  }
}

/** All nodes have the same address. The SSH key decides which one a login reaches. */
function definitionFor({ port, hostKeys }: TestSshd, workers: number): ClusterDefinition {
  const hostKey = [...hostKeys].map((words) => words.join(" "))[0];
  const ssh = {
    host: "127.0.0.1",
    port,
    user: "root",
    jumpHost: undefined,
    loginKey: undefined,
    hostKey,
  };
  const node = (role: "master" | "worker", index: number) =>
    resolvedNode(
      role,
      `${role.slice(0, 1)}${index}`,
      `10.88.${role === "master" ? 0 : 1}.${index}`,
      {
        ssh,
      },
    );
  return resolvedDefinition({
    masters: [0, 1, 2].map((index) => node("master", index)),
    workers: Array.from({ length: workers }, (_, index) => node("worker", index)),
  });
}
