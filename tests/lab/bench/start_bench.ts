import { fileURLToPath } from "node:url";
import { startName } from "./bench_goals.ts";
import type { BenchPrograms } from "./bench_programs.ts";
import { Sampler, type Samples } from "./measure.ts";

const sample = fileURLToPath(new URL("../../../samples/ha.json", import.meta.url));
const commands = [["--version"], ["--help"], ["validate", sample]];
const runs = 15;

/** Measures short commands, to see how fast hakube starts. Uses the source and, if it exists, the binary. */
export async function benchStart({ binary, source }: BenchPrograms): Promise<Samples> {
  const sampler = new Sampler(".", Deno.env.toObject());
  for (let run = 0; run < runs; run++) {
    for (const [word = "", ...more] of commands) {
      if (binary) await sampler.take(startName(word, "binary"), [...binary, word, ...more]);
      await sampler.take(startName(word, "source"), [...source, word, ...more]);
    }
  }
  return sampler.samples;
}
