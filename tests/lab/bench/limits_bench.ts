import { outputOf } from "../../support/run_program.ts";
import { growingInputs, limitInputs, limitName, sizeName } from "./bench_goals.ts";
import type { BenchPrograms } from "./bench_programs.ts";
import { Sampler, type Samples } from "./measure.ts";

const runs = 3;
/** The benchmark compares the peak with this. `ulimit` would also count the addresses that V8 only reserves. */
const maxMegabytes = 512;
const start = "masters: [10.20.0.10]\nworkers: [10.20.0.20]\n";
const numbered = (count: number, text: (index: number) => string): string =>
  Array.from({ length: count }, (_, index) => text(index)).join("");

type Files = Readonly<Record<string, string>>;

const withManifest = (text: string): Files => ({
  "cluster.yaml": `${start}addons: [{ name: web, manifest: ./web.yaml }]\n`,
  "web.yaml": text,
});

const pastLimit: Readonly<Record<typeof limitInputs[number], Files>> = {
  size: { "cluster.yaml": `# ${"a".repeat(2 ** 26)}` },
  tokens: { "cluster.yaml": `a: [${"a,".repeat(4_000_000)}]` },
  levels: { "cluster.yaml": "[".repeat(8_000_000) },
  aliases: withManifest(
    `a0: &a0 [x]\n${numbered(40, (i) => `a${i + 1}: &a${i + 1} [*a${i}, *a${i}]\n`)}`,
  ),
  archive: { "cluster.yaml": `${start}addons: [{ name: web, chart: ./bomb.tgz }]\n` },
};

/** @param factor 1 is what people usually have */
const growing: Readonly<Record<typeof growingInputs[number], (factor: number) => Files>> = {
  objects: (factor) =>
    withManifest(
      numbered(900 * factor, (i) =>
        `---\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a${i}\ndata:\n  a: ${
          "text ".repeat(120)
        }\n`),
    ),
  keys: (factor) =>
    withManifest(
      `apiVersion: v1\nkind: ConfigMap\nmetadata: { name: &a a }\ndata:\n${
        numbered(5000 * factor, (i) => `  k${i}: *a\n`)
      }`,
    ),
};

/** Measures `validate` with input past each limit, and with ten times the usual input. */
export async function benchLimits({ binary, source }: BenchPrograms): Promise<Samples> {
  const cwd = await Deno.makeTempDir({ prefix: "hakube-bench-" });
  const sampler = new Sampler(cwd, Deno.env.toObject());
  const take = async (name: string, files: Files, expected: RegExp): Promise<void> => {
    for (const [file, text] of Object.entries(files)) {
      await Deno.writeTextFile(`${cwd}/${file}`, text);
    }
    // A refusal is the expected end, but not a crash.
    const script = '"$@" validate; [ $? -le 3 ]';
    const command = ["bash", "-c", script, "bash", ...binary ?? source];
    for (let run = 0; run < runs; run++) await sampler.take(name, command, expected);
    const peak = Math.max(...sampler.samples.get(name)?.map(({ megabytes }) => megabytes) ?? []);
    if (peak > maxMegabytes) throw new Error(`${name}: validate has used ${peak} MB`);
  };
  try {
    await outputOf(["bash", "-c", "head --bytes=2G /dev/zero | gzip >bomb.tgz"], { cwd });
    for (const input of limitInputs) {
      await take(limitName(input), pastLimit[input], /more than|larger than|too much/);
    }
    for (const input of growingInputs) {
      for (const factor of [1, 10] as const) {
        await take(sizeName(input, factor), growing[input](factor), / is valid/);
      }
    }
    return sampler.samples;
  } finally {
    await Deno.remove(cwd, { recursive: true });
  }
}
