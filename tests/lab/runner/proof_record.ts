import { repositoryFiles, repositoryRoot } from "../../../scripts/repository_files.ts";
import { labFaults } from "../scenarios/faults/lab_faults.ts";
import { labScenarios } from "../scenarios/operations/lab_scenarios.ts";
import { releaseTrials } from "../scenarios/releases/release_trials.ts";
import { codeChecksum } from "./code_checksum.ts";
import { resultsPage, writeSection } from "./page_sections.ts";

/** Which tests in the lab have passed, and on which code. */

export interface Proof {
  /** The result of {@link codeChecksum} when the test started. */
  readonly code: string;
  readonly ok: boolean;
  readonly seconds: number;
}

/** The last result of each test, by the command that runs it: `test:faults packet-loss`. */
export type ProofRecord = Readonly<Record<string, Proof>>;

/** The checksum of each test's code, by its command, in the order in which they run. */
export type Checksums = ReadonlyMap<string, string>;

const recordFile = new URL("proof_record.json", import.meta.url);

/** `definers` matches the modules that export lists of tests, and `shared` runs all of them. */
const suites = [
  {
    task: "test:operations",
    all: labScenarios,
    definers: /^tests\/operations\/.*_scenarios\.ts$/,
    shared: ["tests/lab/scenarios/operations/running_cluster.ts"],
  },
  { task: "test:faults", all: labFaults, definers: /^tests\/faults\/.*_faults\.ts$/ },
  {
    task: "test:releases",
    all: releaseTrials,
    definers: /^tests\/releases\/release_trials\.ts$/,
    shared: ["tests/lab/scenarios/releases/release_steps.ts"],
  },
];

/** These only join the lists of other modules, or start the tests. */
const notDefiners = /\/(lab|run)_\w+\.ts$/;

/** Computes the checksums of all tests from the files in the working tree. */
export async function currentChecksums(): Promise<Checksums> {
  const files = await repositoryFiles();
  const checksums = new Map<string, string>();
  for (const { task, all, definers, shared = [] } of suites) {
    const codeOf = new Map<unknown, string>();
    for (const { path } of files) {
      if (!definers.test(path) || notDefiners.test(path)) continue;
      const code = codeChecksum(files, [path, ...shared]);
      const exported = Object.values(await import(`file://${repositoryRoot}${path}`));
      for (const test of exported.flat()) codeOf.set(test, code);
    }
    for (const test of all) {
      const code = codeOf.get(test);
      if (code === undefined) throw new Error(`no module like ${definers} exports ${test.id}`);
      checksums.set(`${task} ${test.id}`, code);
    }
  }
  return checksums;
}

export async function readProofs(): Promise<ProofRecord> {
  return JSON.parse(await Deno.readTextFile(recordFile));
}

/** Replaces the result of one test, in the record and in the docs. */
export async function writeProof(command: string, proof: Proof): Promise<void> {
  const record = { ...await readProofs(), [command]: proof };
  await Deno.writeTextFile(recordFile, `${JSON.stringify(record, null, 2)}\n`);
  await writeProofSection();
}

export async function writeProofSection(): Promise<void> {
  await writeSection(
    resultsPage,
    "proof",
    proofTable(await readProofs(), await currentChecksums()),
  );
}

/** The commands of the tests that have not passed on this code. */
export function unproven(record: ProofRecord, checksums: Checksums): string[] {
  return [...checksums.keys()].filter((command) => resultOf(command, record, checksums) !== true);
}

/** One row per task. */
export function proofTable(record: ProofRecord, checksums: Checksums): string {
  const byTask = Map.groupBy(checksums.keys(), (command) => command.split(" ")[0]);
  const rows = [...byTask].map(([task, commands]) => {
    const having = (wanted: boolean | undefined): string[] =>
      commands.filter((command) => resultOf(command, record, checksums) === wanted);
    const names = (chosen: readonly string[]): string =>
      chosen.map((command) => `\`${command.split(" ")[1]}\``).join(", ") || "none";
    const passed = having(true).length === commands.length ? "all" : names(having(true));
    const rest = `${having(undefined).length} of ${commands.length}`;
    return `| \`${task}\` | ${passed} | ${names(having(false))} | ${rest} |`;
  });
  return [
    "| task | passed on this code | failed on this code | not run on this code |",
    "| --- | --- | --- | --- |",
    ...rows,
  ].join("\n");
}

/** @returns undefined if the test has not run on this code */
function resultOf(command: string, record: ProofRecord, checksums: Checksums): boolean | undefined {
  const proof = record[command];
  return proof?.code === checksums.get(command) ? proof?.ok : undefined;
}
