import { expectSuccess } from "../cluster/administrator.ts";
import { evidence, labProgram, run } from "../cluster/lab.ts";
import { Chance } from "../../support/property/chance.ts";
import { endProgramsOnInterruption } from "./interruption.ts";
import type { LabResult, LabRun, LabTest } from "./lab_results.ts";
import { print } from "./print.ts";
import { currentChecksums, writeProof } from "./proof_record.ts";

/** The available tests, and how to run them. */
export interface LabTests<Test extends LabTest> {
  /** The name of the Deno task, for messages. */
  readonly task: string;
  /** What a test is called in messages, for example `fault`. */
  readonly noun: string;
  readonly all: readonly Test[];
  readonly attempt: (test: Test, chance: Chance) => Promise<void>;
  /** Removes what the tests have shared, after the last one. */
  readonly cleanUp?: () => Promise<void>;
  /** Writes the results. */
  readonly write: (run: LabRun) => Promise<void>;
}

/**
 * Runs `deno task NAME [all|ID...] [--seed=NUMBER] [--write] [--list]`: the selected tests, one after the other. Then it
 * exits. The seed decides when and where a fault occurs. `--write` records each result at once. `--list` only prints the IDs.
 */
export async function runChosen<Test extends LabTest>(tests: LabTests<Test>): Promise<never> {
  const seedArgument = Deno.args.find((word) => word.startsWith("--seed="));
  const words = Deno.args.filter((word) => ![seedArgument, "--write", "--list"].includes(word));
  const seed = seedArgument === undefined
    ? crypto.getRandomValues(new Uint16Array(1))[0] ?? 0
    : Number(seedArgument.slice("--seed=".length));
  const unknown = words.filter((word) =>
    word !== "all" && !tests.all.some(({ id }) => id === word)
  );
  if (unknown.length > 0) {
    await print(usage(tests, unknown));
    Deno.exit(2);
  }
  const isAll = words.length === 0 || words.includes("all");
  const selected = tests.all.filter(({ id }) => isAll || words.includes(id));
  if (Deno.args.includes("--list")) {
    await print(selected.map(({ id }) => id).join("\n"));
    Deno.exit(0);
  }
  await print(`to repeat: deno task ${tests.task} ${words.join(" ") || "all"} --seed=${seed}`);
  endProgramsOnInterruption();
  const results: LabResult[] = [];
  const checksums = Deno.args.includes("--write") ? await currentChecksums() : undefined;
  for (const test of selected) {
    const result = await attempt(test, tests.attempt, seed);
    results.push(result);
    const command = `${tests.task} ${test.id}`;
    const code = checksums?.get(command);
    if (code === undefined) continue;
    await tests.write({ date: new Date().toISOString(), results: [result] });
    await writeProof(command, { code, ok: result.ok, seconds: Math.round(result.seconds) });
  }
  await tests.cleanUp?.();
  const failed = results.filter(({ ok }) => !ok).length;
  const time = results.reduce((sum, { seconds }) => sum + seconds, 0);
  // The same format as `deno test`.
  await print(
    `\n${failed === 0 ? "ok" : "FAILED"} | ${results.length - failed} passed | ${failed} failed ` +
      `(${time.toFixed(0)}s)`,
  );
  Deno.exit(failed === 0 ? 0 : 1);
}

function usage<Test extends LabTest>(
  { task, noun, all }: LabTests<Test>,
  unknown: readonly string[],
): string {
  return [
    `error: unknown ${noun}: ${unknown.join(", ")}`,
    `usage: deno task ${task} [all | NAME...] [--list] [--write] [--seed=NUMBER]`,
    `names: ${all.map(({ id }) => id).join(", ")}`,
  ].join("\n");
}

async function attempt<Test extends LabTest>(
  test: Test,
  work: LabTests<Test>["attempt"],
  seed: number,
): Promise<LabResult> {
  const { id, what, build } = test;
  await print(`${id}: ${what} ...`);
  let start = performance.now();
  let ok = true;
  try {
    if (build !== undefined) {
      await expectSuccess(run(labProgram, ["build", ...build], { seconds: 3600 }));
      start = performance.now();
    }
    await work(test, new Chance(seed));
  } catch (error) {
    ok = false;
    const text = error instanceof Error ? error.stack ?? error.message : String(error);
    await print(text);
    await print(evidence.keep(`${id}: ${text}`));
  }
  evidence.finish();
  const seconds = (performance.now() - start) / 1000;
  await print(`${id} ... ${ok ? "ok" : "FAILED"} (${seconds.toFixed(0)} s)`);
  return { id, ok, seconds };
}
