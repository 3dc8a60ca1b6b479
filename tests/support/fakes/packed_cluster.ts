import assert from "node:assert/strict";
import { sha256 } from "../../../src/assets/digest.ts";
import { PackSources, type SourceOptions } from "./pack_sources.ts";
import { Packing, smallPack } from "./packing.ts";
import { channelTo, SimulatedCluster } from "./simulated_cluster.ts";

/** Where {@link PackedCluster} has its pack. */
export const packPath = "/site/site.tar";

export type PackAnswers = Readonly<Record<string, object>>;

/** A master without a pack, which takes everything. */
const emptyMaster: PackAnswers = {
  survey: { packs: "", isComplete: false, status: "" },
  parts: { parts: "", damaged: "", free: 2 ** 40 },
  put: { result: "stored" },
  offer: {},
  take: { result: "stored" },
  publish: { isComplete: true },
};

/** A simulated cluster that gets a pack. Tests decide what answers as `lib/sessions/pack.sh`. */
export class PackedCluster {
  private constructor(readonly cluster: SimulatedCluster, readonly packing: Packing) {}

  /** Installs the cluster from mirrors. */
  static async install(
    options: SourceOptions = {},
    kubernetesVersion = "1.36.8",
  ): Promise<PackedCluster> {
    const packing = new Packing(new PackSources(options));
    const { masters: _, ...keys } = packing.definition;
    const ignorePreflight = ["etcd-disk", "load-balancer"];
    const cluster = await SimulatedCluster.install(undefined, {
      ...keys,
      kubernetesVersion,
      ignorePreflight,
    });
    cluster.machines = { osId: "debian", osVersion: "12" };
    return new PackedCluster(cluster, packing);
  }

  /** Writes a pack, and names it in the definition. @returns its SHA-256 */
  async pack(options: readonly string[] = smallPack): Promise<string> {
    const words = ["pack", "/site/cluster.json", "-o", packPath, "--force", ...options];
    const { code, stderr } = await this.cluster.run(words, { http: this.packing });
    assert.equal(code, 0, stderr);
    return await this.name();
  }

  /** Writes the checksum that the file has into the definition, and renders. */
  async name(): Promise<string> {
    const pack = { file: "./site.tar", sha256: sha256(await this.bytes()) };
    await this.cluster.edit({ pack });
    return pack.sha256;
  }

  /** Lets all masters answer like empty ones, except for these requests. */
  answerWith(answers: PackAnswers = {}): void {
    const all = { ...emptyMaster, ...answers };
    const answer = (request: Uint8Array) => {
      const [, name = ""] = /^(\w+) .*\n$/.exec(new TextDecoder().decode(request)) ?? [];
      return Promise.resolve({ pieces: all[name] ? [all[name]] : [] });
    };
    const greeting = { hakube: "pack", protocol: 1 };
    this.cluster.runPackProgram = () => Promise.resolve(channelTo({ greeting, answer }, []));
  }

  async bytes(): Promise<Uint8Array> {
    return await this.cluster.files.read(packPath) ?? new Uint8Array();
  }

  /** Replaces the file. */
  async write(bytes: Uint8Array): Promise<void> {
    await this.cluster.files.writeAtomically(packPath, bytes, 0o644);
  }
}
