import { dirname } from "node:path";
import { etcdUnit, initialCluster } from "../../../src/spec/etcd_environment.ts";
import { nodePaths } from "../../../src/spec/node_paths.ts";
import type { ClusterSpec } from "../../../src/spec/spec.ts";
import { olderEtcd } from "../lab_versions.ts";
import { type ProgramResult, runProgram } from "../run_program.ts";
import { labProgram } from "../lab_program.ts";
import { installedSecrets } from "./master_secrets.ts";
import { makeNodeNamespace, type NodeNamespace } from "../node/node_namespace.ts";
import type { NodeNetwork } from "../node/node_network.ts";
import { type ProcessConnection, processConnection } from "../node/process_connection.ts";

/** The command of etcd's systemd unit. A shell understands its line breaks too. */
const etcdCommand = /^ExecStart=((.*\\\n)*.*)$/m.exec(etcdUnit())?.[1];

/** Starts etcd as the systemd unit does. `set -a` exports the variables from the files. */
export const startEtcd = `set -ea
. ${nodePaths.etcdEnvironment}
. ${nodePaths.etcdInitialCluster}
echo $$ >/run/etcd.pid
exec ${etcdCommand}`;

/** etcd logs this once it has a leader and accepts requests. */
const readyMessage = "ready to serve client requests";

/** A master on which only etcd runs, with the files that hakube renders for it. */
export class EtcdMember implements AsyncDisposable {
  readonly address: string;
  readonly #node: NodeNamespace;
  /** The start of a command line that runs on this master. */
  readonly enter: readonly string[];
  #etcd: Deno.ChildProcess | undefined;
  /** Resolves to the end of etcd's log when etcd exits. */
  #log: Promise<string> = Promise.resolve("");

  private constructor(address: string, node: NodeNamespace, network: NodeNetwork) {
    this.address = address;
    this.#node = node;
    this.enter = [...network.enter(address), ...node.enter];
  }

  /** Installs everything that the master's etcd needs, like the boot script does. */
  static async make(
    spec: ClusterSpec,
    nodeName: string,
    assets: string,
    network: NodeNetwork,
  ): Promise<EtcdMember> {
    const wanted = spec.nodes.find(({ node }) => node.nodeName === nodeName);
    if (wanted === undefined) throw new Error(`no node "${nodeName}"`);
    const node = await makeNodeNamespace();
    const member = new EtcdMember(wanted.node.privateIP, node, network);
    for (const { path, bytes, mode } of await installedSecrets(spec, nodeName, assets)) {
      await member.addFile(path, bytes, mode);
    }
    for (const { path, content } of wanted.files.filter(({ step }) => step === "etcd")) {
      await member.addFile(path, new TextEncoder().encode(content), 0o644);
    }
    await member.addFile(nodePaths.etcdInitialCluster, initialClusterFile(spec), 0o644);
    await Deno.mkdir(`${node.directory}${nodePaths.etcdData}`, { mode: 0o700 });
    const folder = spec.definition.etcdVersion === olderEtcd ? `etcd-${olderEtcd}/` : "";
    for (const program of ["etcd", "etcdctl", "etcdutl"]) {
      await Deno.copyFile(
        await labProgram(folder + program),
        `${node.directory}/usr/local/bin/${program}`,
      );
    }
    return member;
  }

  /** Starts etcd. Resolves when the member serves requests, for which it needs quorum. */
  async start(): Promise<void> {
    const [program = "", ...words] = [...this.enter, "/bin/bash", "-c", startEtcd];
    const etcd = new Deno.Command(program, { args: words, stdin: "null", stderr: "piped" }).spawn();
    this.#etcd = etcd;
    const ready = Promise.withResolvers<void>();
    this.#log = this.#read(etcd, ready.resolve);
    const exited = this.#log.then((text) => Promise.reject(new Error(`etcd exited: ${text}`)));
    await Promise.race([ready.promise, exited]);
  }

  /** Kills etcd with SIGKILL. */
  async kill(): Promise<void> {
    await this.#node.shell("kill -KILL $(</run/etcd.pid)");
    await this.#etcd?.status;
    await this.#log;
  }

  /** Runs etcdctl on this master. */
  etcdctl(...args: string[]): Promise<ProgramResult> {
    return this.run("/usr/local/bin/etcdctl", ...args);
  }

  /** Runs a program on this master, in its network. */
  run(...command: string[]): Promise<ProgramResult> {
    return runProgram([...this.enter, ...command]);
  }

  /** A connection to the master as root. Its `/etc/environment` names a proxy, which cannot reach the master itself. */
  connection(): ProcessConnection {
    return processConnection([...this.enter, "env", "http_proxy=http://127.0.0.1:9"]);
  }

  /** Runs bash commands on this master. */
  shell(commands: string): Promise<ProgramResult> {
    return this.#node.shell(commands);
  }

  /** Writes a file. @param path absolute, on the node */
  async addFile(path: string, bytes: Uint8Array, mode = 0o600): Promise<void> {
    const inside = `${this.#node.directory}${path}`;
    await Deno.mkdir(dirname(inside), { recursive: true });
    await Deno.writeFile(inside, bytes, { mode });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#node[Symbol.asyncDispose]();
    await this.#etcd?.status;
    await this.#log;
  }

  async #read(etcd: Deno.ChildProcess, ready: () => void): Promise<string> {
    let text = "";
    for await (const piece of etcd.stderr.pipeThrough(new TextDecoderStream())) {
      text += piece;
      if (text.includes(readyMessage)) ready();
      text = text.slice(-8192);
    }
    return text;
  }
}

/** The same content as the boot script's `write_initial_cluster` writes. */
function initialClusterFile({ definition }: ClusterSpec): Uint8Array {
  const settings = {
    ETCD_INITIAL_CLUSTER: initialCluster(definition),
    ETCD_INITIAL_CLUSTER_STATE: "new",
    ETCD_INITIAL_CLUSTER_TOKEN: definition.clusterName,
  };
  const lines = Object.entries(settings).map(([name, value]) => `${name}=${value}\n`);
  return new TextEncoder().encode(lines.join(""));
}
