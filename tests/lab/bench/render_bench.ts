import assert from "node:assert/strict";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { previewName, previews, renderName } from "./bench_goals.ts";
import type { BenchPrograms } from "./bench_programs.ts";
import { measure, Sampler, type Samples } from "./measure.ts";

/** Number of nodes and of runs. Slow measurements run less often. */
const sizes = [[50, 7], [500, 7], [5000, 3]] as const;

/** Returns a definition with three masters. All other nodes are workers. */
export function definitionOf(nodes: number, others: object = {}): string {
  const node = (name: string, number: number) => ({
    nodeName: `${name}${number}`,
    privateIP: `172.16.${number >> 8}.${number & 255}`,
  });
  const numbers = Array.from({ length: nodes }, (_, index) => index + 1);
  return JSON.stringify({
    ...others,
    clusterName: "bench",
    masterLoadBalancerAddress: "192.168.0.9",
    // Room for 16,384 nodes.
    podNetworkCIDR: "10.0.0.0/10",
    masters: numbers.slice(0, 3).map((number) => node("master", number)),
    workers: numbers.slice(3).map((number) => node("worker", number)),
  });
}

/** Lists all files in a directory with their inodes and timestamps, to detect any change. */
async function filesIn(directory: string): Promise<Map<string, string>> {
  const found = new Map<string, string>();
  for (const name of await denoFiles.list(directory)) {
    const path = `${directory}/${name}`;
    const info = await Deno.lstat(path);
    if (info.isDirectory) { for (const entry of await filesIn(path)) found.set(...entry); }
    else found.set(path, `${info.ino} ${info.mtime?.getTime()} ${info.ctime?.getTime()}`);
  }
  return found;
}

/**
 * Measures `render` twice: with an empty assets directory, and again without changes, which must not touch any file.
 * Each run has its own directory. They are all deleted at the end, because ext4 creates files slowly right after many
 * files were deleted.
 */
export async function benchRender(programs: BenchPrograms): Promise<Samples> {
  const directory = await Deno.makeTempDir({ prefix: "hakube-bench-" });
  try {
    const sampler = new Sampler(directory, Deno.env.toObject());
    for (const [nodes, runs] of sizes) {
      await Deno.writeTextFile(`${directory}/cluster.json`, definitionOf(nodes));
      for (let run = 0; run < runs; run++) {
        await renderTwice(sampler, directory, nodes, programs.chosen, "");
        if (programs.binary === undefined || nodes !== 500) continue;
        await renderTwice(sampler, directory, nodes, programs.source, ", from source");
      }
    }
    await previewChange(sampler, directory, programs.chosen);
    return sampler.samples;
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}

/** Another version of containerd changes the script of each node. */
async function previewChange(
  sampler: Sampler,
  directory: string,
  program: readonly string[],
): Promise<void> {
  const define = (containerdVersion: string) =>
    Deno.writeTextFile(`${directory}/cluster.json`, definitionOf(5000, { containerdVersion }));
  await define("2.3.5");
  await measure([...program, "--quiet", "render", "cluster.json"], directory, Deno.env.toObject());
  await define("2.3.6");
  for (const command of previews) {
    await sampler.take(previewName(command), [...program, command, "cluster.json"]);
  }
}

async function renderTwice(
  sampler: Sampler,
  directory: string,
  nodes: number,
  program: readonly string[],
  suffix: string,
): Promise<void> {
  const assets = await Deno.makeTempDir({ dir: directory, prefix: "assets-" });
  const render = [...program, "--quiet", "render", "cluster.json", "--assets-dir", assets];
  await sampler.take(renderName(nodes, "first run") + suffix, render);
  const before = await filesIn(assets);
  await sampler.take(renderName(nodes, "no changes") + suffix, render);
  assert.ok(before.size > nodes);
  assert.deepEqual(await filesIn(assets), before, "the second render changed files");
}
