import assert from "node:assert/strict";
import { parseArgs } from "node:util";
import { hakubeCommand } from "../../scripts/hakube_command.ts";
import { Administrator, expectSuccess } from "../e2e/administrator.ts";
import { inNetwork, machines, masters, onMachine } from "../e2e/lab.ts";
import { labVersion } from "../e2e/lab_versions.ts";
import { until } from "../e2e/timeline.ts";
import { print } from "../lab_runs/run_chosen.ts";
import { inheritedDefinition } from "../operations/inherited_cluster.ts";
import { ReleasedHakube } from "../operations/released_hakube.ts";
import { measureSeconds, withSettings } from "../operations/running_cluster.ts";
import { assertNothingLost, SteadyClient } from "../operations/steady_client.ts";
import { markdownTable } from "./bench_tables.ts";
import { median } from "./median.ts";

/**
 * `deno task bench:apply [CHANGES] [--only current]` measures how long `hakube apply` takes to change one flag of the
 * API servers, while a client reads and writes. An earlier release and the current code take turns. Each installs three
 * masters and two workers in the lab, and changes the flag CHANGES times; the default is 2. Needs root, and a lab that is
 * already built.
 */

const commit = "efc52e53";

const { values: { only }, positionals: [changes = "2"] } = parseArgs({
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
  const hakube = (...words: string[]) =>
    expectSuccess(inNetwork([...command, ...words], { cwd: admin.directory, seconds: 1200 }));
  const origin = {
    commit,
    kubernetesVersion: labVersion("kubernetes"),
    etcdVersion: labVersion("etcd"),
  };
  const definition = await inheritedDefinition(admin.key, origin, Object.keys(machines));
  await admin.define(definition);
  await hakube("render", "cluster.json");
  await hakube("install", "cluster.json", "--accept-new-host-keys");
  await hakube("kubeconfig", "cluster.json", "--output", "kubeconfig");
  await until(120, "all pods Running", () => admin.findPodProblem());

  const client = await SteadyClient.start(`${admin.directory}/kubeconfig`);
  const seconds: number[] = [];
  for (let hours = 2; hours < 2 + Number(changes); hours++) {
    await admin.define(withSettings(definition, { arguments: { "event-ttl": `${hours}h` } }));
    await hakube("render", "cluster.json");
    seconds.push(await measureSeconds(() => hakube("apply", "cluster.json", "--yes")));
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

await using release = await ReleasedHakube.fromCommit(commit);
const programs = [[commit, release.command], ["current", hakubeCommand()]] as const;
const rows = [["hakube", "each change", "median", "failed requests"]];
for (const [name, command] of programs.filter(([name]) => (only ?? name) === name)) {
  const { seconds, failed, requests } = await measure(command);
  const each = seconds.map((one) => one.toFixed(0)).join(", ");
  rows.push([name, `${each} s`, `${median(seconds).toFixed(0)} s`, `${failed} of ${requests}`]);
}
await print(markdownTable(rows));
