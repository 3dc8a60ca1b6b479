import assert from "node:assert/strict";
import { join } from "node:path";
import { denoClock } from "../../../src/adapters/deno_clock.ts";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import type { ClusterDefinition } from "../../../src/definition/cluster_definition.ts";
import { clusterSpec } from "../../../src/spec/cluster_spec.ts";
import type { ClusterSpec } from "../../../src/spec/spec.ts";
import { Rendering } from "../in_process/rendering.ts";
import { resolvedDefinition } from "../samples/resolved_definition.ts";
import { EtcdMember } from "./etcd_member.ts";
import { runLabProgram } from "../lab_program.ts";
import { makeNodeNetwork } from "../node/node_network.ts";

/** Renders assets that are valid now, because etcd uses the real clock. */
export async function renderValidNow(directory: string): Promise<string> {
  await Object.assign(new Rendering(denoFiles, directory), { clock: denoClock }).render();
  return directory;
}

/** A cluster spec for the etcd version of the lab. Some settings depend on the version. */
export async function labSpec(change: Partial<ClusterDefinition> = {}): Promise<ClusterSpec> {
  const { stdout } = await runLabProgram("etcd", ["--version"]);
  const etcdVersion = /^etcd Version: (\S+)/.exec(stdout)?.[1];
  assert.ok(etcdVersion, stdout);
  return clusterSpec(resolvedDefinition({ etcdVersion, ...change }));
}

/** A cluster with a single master. Its etcd is running. */
export class EtcdSite implements AsyncDisposable {
  private constructor(
    readonly directory: string,
    readonly spec: ClusterSpec,
    readonly member: EtcdMember,
    readonly stack: AsyncDisposableStack,
  ) {}

  static async start(change: Partial<ClusterDefinition> = {}): Promise<EtcdSite> {
    const stack = new AsyncDisposableStack();
    const directory = await Deno.makeTempDir({ prefix: "hakube-etcd-" });
    stack.defer(() => Deno.remove(directory, { recursive: true }));
    try {
      const [first] = (await labSpec()).definition.masters;
      assert.ok(first);
      const spec = await labSpec({ masters: [first], ...change });
      const assets = await renderValidNow(join(directory, "assets"));
      const network = stack.use(await makeNodeNetwork([first.privateIP]));
      const member = stack.use(await EtcdMember.make(spec, first.nodeName, assets, network));
      await member.start();
      return new EtcdSite(directory, spec, member, stack);
    } catch (error) {
      await stack.disposeAsync();
      throw error;
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stack.disposeAsync();
  }
}
