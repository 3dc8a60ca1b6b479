import { repositoryRoot } from "../../../scripts/repository_files.ts";
import { writeScenarioPage } from "../scenarios/operations/scenario_page.ts";
import { currentChecksums, readProofs, unproven, writeProofSection } from "./proof_record.ts";
import { print } from "./print.ts";

/**
 * `deno task prove [--list]` runs every scenario, fault and release that has not passed on this code. Each result is
 * written at once, so you can stop it at any time and start it again.
 */

const remaining = async (): Promise<string[]> =>
  unproven(await readProofs(), await currentChecksums());

if (Deno.args.some((word) => word !== "--list")) {
  await print("usage: deno task prove [--list]");
  Deno.exit(2);
}
await writeProofSection();
await writeScenarioPage();
const commands = await remaining();
if (Deno.args.includes("--list")) {
  for (const command of commands) await print(command);
  Deno.exit(0);
}
// Scenarios share a cluster only if one process runs them.
for (
  const [task, words] of Map.groupBy(commands.map((one) => one.split(" ")), ([task]) => `${task}`)
) {
  await print(`\n=== ${task}: ${words.length} to run`);
  const args = ["task", "--quiet", task, ...words.map(([, id]) => `${id}`), "--write"];
  await new Deno.Command(Deno.execPath(), { args, cwd: repositoryRoot }).spawn().status;
}
const failed = await remaining();
for (const command of failed) await print(`not passed: ${command}`);
await print(`${(await currentChecksums()).size - failed.length} passed, ${failed.length} failed`);
Deno.exit(failed.length === 0 ? 0 : 1);
