import assert from "node:assert/strict";
import { parseArgs } from "node:util";
import { hakubeCommand } from "../../../scripts/hakube_command.ts";
import { Administrator, expectSuccess } from "../cluster/administrator.ts";
import { masters, onMachine } from "../cluster/lab.ts";
import { endProgramsOnInterruption } from "../runner/interruption.ts";
import { print } from "../runner/print.ts";
import { ReleasedHakube } from "../scenarios/operations/released_hakube.ts";
import { measureSeconds, withSettings } from "../scenarios/operations/running_cluster.ts";
import { assertNothingLost, SteadyClient } from "../scenarios/operations/steady_client.ts";
import { comparedCommit, installBenchCluster } from "./bench_cluster.ts";
import { markdownTable } from "./bench_tables.ts";
import { median } from "./median.ts";

/**
 * `deno task bench apply [CHANGES] [--only current]` measures how long `hakube apply` takes to change one flag of the
 * API servers, while a client reads and writes. An earlier release and the current code take turns. Each installs three
 * masters and two workers in the lab, and changes the flag CHANGES times; the default is 2. Needs root, and a lab that is
 * already built.
 */

const { values: { only }, positionals: [count] } = parseArgs({
  args: Deno.args,
  options: { only: { type: "string" } },
  allowPositionals: true,
});

interface Results {
  readonly seconds: readonly number[];
  readonly failed: number;
  readonly requests: number;
}

async function measure(command: readonly string[]): Promise<Results> {
  await using admin = await Administrator.withFreshMachines();
  const hakube = admin.withProgram(command);
  const definition = await installBenchCluster(admin, command);

  const client = await SteadyClient.start(`${admin.directory}/kubeconfig`);
  const seconds: number[] = [];
  for (let hours = 2; hours < 2 + Number(count ?? 2); hours++) {
    await admin.define(withSettings(definition, { arguments: { "event-ttl": `${hours}h` } }));
    await hakube.succeed("render", "cluster.json");
    seconds.push(await measureSeconds(() => hakube.succeed("apply", "cluster.json", "--yes")));
    for (const name of masters) {
      const running = await expectSuccess(
        onMachine(name, "pgrep", "--list-full", "kube-apiserver"),
      );
      assert.ok(running.includes(` --event-ttl=${hours}h`), running);
    }
  }
  const report = await client.stop();
  assertNothingLost(report);
  return { seconds, failed: report.failed.length, requests: report.requests };
}

async function benchChanges(release: ReleasedHakube): Promise<void> {
  const programs = [[comparedCommit, release.command], ["current", hakubeCommand()]] as const;
  const rows = [["hakube", "each change", "median", "failed requests"]];
  for (const [name, command] of programs.filter(([name]) => (only ?? name) === name)) {
    const { seconds, failed, requests } = await measure(command);
    const each = seconds.map((one) => one.toFixed(0)).join(", ");
    rows.push([name, `${each} s`, `${median(seconds).toFixed(0)} s`, `${failed} of ${requests}`]);
  }
  await print(markdownTable(rows));
}

assert.match(count ?? "1", /^[1-9]\d*$/, `not a number of runs: ${count}`);
endProgramsOnInterruption();
await using release = await ReleasedHakube.fromCommit(comparedCommit);
await benchChanges(release);
