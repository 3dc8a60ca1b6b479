import { userInfo } from "node:os";
import { denoClock } from "../../../src/adapters/deno_clock.ts";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { denoRandom } from "../../../src/adapters/deno_random.ts";
import { renderAssets } from "../../../src/assets/render_assets.ts";
import { scriptRenderer } from "../../../src/assets/render_script.ts";
import { clusterSpec } from "../../../src/spec/cluster_spec.ts";
import type { ClusterSpec } from "../../../src/spec/spec.ts";
import { loadDefinition } from "../../../src/workspace/load_definition.ts";
import { checkIds } from "../../../src/preflight/preflight_checks.ts";
import { mapLimit } from "../../../src/concurrency.ts";
import { makeNodeNamespace, type NodeNamespace } from "../node/node_namespace.ts";
import { makeKey, startSshd, type TestSshd } from "./sshd.ts";
import { testTemplates } from "./test_templates.ts";
import { ProcessRig } from "../process_rig.ts";

const ports = { files: denoFiles, clock: denoClock, random: denoRandom };

/** A node, and the local address that leads to it. */
export interface SiteNode {
  readonly name: string;
  readonly address: string;
  readonly namespace: NodeNamespace;
}

export interface SiteOptions {
  readonly masters: number;
  readonly workers: number;
  /** Of the SSH key. Default: none. */
  readonly passphrase?: string;
}

/**
 * Everything that `hakube install` needs, in {@link directory}: `cluster.json`, `assets/` with a small boot script, one
 * SSH key (`login`) for all nodes, and the nodes, each at its own address.
 */
export class InstallSite extends ProcessRig implements AsyncDisposable {
  readonly nodes: readonly SiteNode[];
  readonly spec: ClusterSpec;
  readonly #sshd: TestSshd;
  /** Everything to clean up with the site. */
  readonly #resources: AsyncDisposableStack;

  private constructor(
    nodes: readonly SiteNode[],
    spec: ClusterSpec,
    sshd: TestSshd,
    resources: AsyncDisposableStack,
  ) {
    super(sshd.directory);
    this.nodes = nodes;
    this.spec = spec;
    this.#sshd = sshd;
    this.#resources = resources;
  }

  static async make(options: SiteOptions): Promise<InstallSite> {
    await using resources = new AsyncDisposableStack();
    const sshd = await startSshd({ config: ["MaxStartups 1000"], everyAddress: true });
    resources.use(sshd);
    const key = `${sshd.directory}/login`;
    const publicKey = await makeKey(key, "-t", "ed25519", "-N", options.passphrase ?? "");
    await authorize(sshd, publicKey);
    const names = nodeNames(options);
    await writeDefinition(sshd, names);
    const spec = await renderTestAssets(sshd.directory);
    // Create several at a time, because each waits for its process to start.
    const nodes = await mapLimit(names, 8, async (name, index) => {
      const node = await makeNode(sshd, name, index);
      resources.use(node.namespace);
      return node;
    });
    return new InstallSite(nodes, spec, sshd, resources.move());
  }

  get port(): number {
    return this.#sshd.port;
  }

  node(name: string): NodeNamespace {
    const node = this.nodes.find((node) => node.name === name);
    if (node === undefined) throw new Error(`no node "${name}"`);
    return node.namespace;
  }

  /** How many runs were started on a node. */
  async runCount(name: string): Promise<number> {
    const journal = await denoFiles.read(
      `${this.node(name).directory}/var/lib/hakube/journal.jsonl`,
    );
    return new TextDecoder().decode(journal).split('"event":"run"').length - 1;
  }

  /** The number of runs on each node. */
  async runCounts(): Promise<number[]> {
    return await Promise.all(this.nodes.map(({ name }) => this.runCount(name)));
  }

  /** Lets a node continue that waits for `/run/go`. */
  async resume(name: string): Promise<void> {
    const { code } = await this.node(name).shell("timeout 60 bash -c 'echo >/run/go'");
    if (code !== 0) throw new Error(`"${name}" is not waiting`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#resources[Symbol.asyncDispose]();
  }
}

function nodeNames({ masters, workers }: SiteOptions): string[] {
  const numbered = (letter: string, count: number) =>
    Array.from({ length: count }, (_, index) => `${letter}${index}`);
  return [...numbered("m", masters), ...numbered("w", workers)];
}

/** All addresses in 127.0.0.0/8 belong to this machine, so each node can have its own. */
function addressOf(index: number): string {
  return `127.88.${index >> 8}.${index & 255}`;
}

/** Makes the key log in to the node whose address the client used. */
async function authorize(sshd: TestSshd, publicKey: string): Promise<void> {
  const { directory } = sshd;
  await Deno.mkdir(`${directory}/enter`);
  // SSH_CONNECTION contains the client's address and port, then the server's.
  await Deno.writeTextFile(
    `${directory}/enter.sh`,
    `read -r _ _ address _ <<<"$SSH_CONNECTION"\n. ${directory}/enter/$address\n`,
  );
  const command = `exec /bin/bash ${directory}/enter.sh`;
  await sshd.authorize(`restrict,command="${command}" ${publicKey}`);
}

async function makeNode(
  { directory }: TestSshd,
  name: string,
  index: number,
): Promise<SiteNode> {
  const namespace = await makeNodeNamespace();
  const address = addressOf(index);
  await Deno.writeTextFile(
    `${directory}/enter/${address}`,
    `exec ${namespace.enter.join(" ")} /bin/bash -c "$SSH_ORIGINAL_COMMAND"\n`,
  );
  return { name, address, namespace };
}

async function writeDefinition(sshd: TestSshd, names: readonly string[]): Promise<void> {
  const node = (nodeName: string) => {
    const index = names.indexOf(nodeName);
    const privateIP = `10.88.${index >> 8}.${(index & 255)}`;
    return { nodeName, privateIP, sshHost: addressOf(index) };
  };
  const definition = {
    clusterName: "site",
    masterLoadBalancerAddress: "10.87.0.1",
    sshLoginUser: userInfo().username,
    sshLoginKey: `${sshd.directory}/login`,
    sshPort: sshd.port,
    // The test nodes are only namespaces, so they fail most checks.
    ignorePreflight: checkIds,
    masters: names.filter((name) => name.startsWith("m")).map(node),
    workers: names.filter((name) => name.startsWith("w")).map(node),
  };
  await Deno.writeTextFile(`${sshd.directory}/cluster.json`, JSON.stringify(definition));
}

/** Does the same as `hakube render`, but with the small boot script for tests. */
export async function renderTestAssets(directory: string): Promise<ClusterSpec> {
  const path = `${directory}/cluster.json`;
  const noInput = () => Promise.resolve(new Uint8Array());
  const { definition } = await loadDefinition(path, ports, noInput, { allowTwoMasters: false });
  const spec = clusterSpec(definition);
  const renderer = scriptRenderer(spec, await testTemplates());
  await renderAssets(spec, renderer, `${directory}/assets`, ports, {
    overwriteSecrets: false,
    destroyCluster: undefined,
    overwriteScripts: true,
    prune: false,
  });
  return spec;
}
