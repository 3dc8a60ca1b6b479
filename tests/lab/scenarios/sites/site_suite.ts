import assert from "node:assert/strict";
import { formatMetric } from "../../runner/format_metric.ts";
import type { AddMetric, LabResult } from "../../runner/lab_results.ts";
import type { Suite } from "../../runner/suite.ts";
import { oldRelease } from "../operations/old_release.ts";
import { measureSeconds } from "../operations/running_cluster.ts";
import { SteadyClient } from "../operations/steady_client.ts";
import { lifeCycle } from "./life_cycle.ts";
import { SiteCluster } from "./site_cluster.ts";
import { type Site, sites } from "./site_table.ts";

/** Runs one life cycle at each site of a table. */
export const siteSuite: Suite = {
  name: "sites",
  tests: sites.map((site) => ({
    id: site.id,
    what: traitsOf(site).join(", "),
    build: [oldRelease.kubernetesVersion],
    attempt: (addMetric) => live(site, addMetric).finally(() => SteadyClient.abortAll()),
  })),
  section: siteSection,
};

async function live(site: Site, addMetric: AddMetric): Promise<void> {
  await using cluster = await SiteCluster.start(site);
  const { history } = cluster.admin;
  for (const { name, commands, run } of lifeCycle) {
    history.length = 0;
    addMetric(name, await measureSeconds(() => run(cluster, addMetric)));
    const hasRun = (command: string) =>
      history.some((words) => `${words.join(" ")} `.startsWith(`${command} `));
    assert.deepEqual(commands.filter((command) => !hasRun(command)), [], name);
  }
  await assertNoShellErrors(`${cluster.admin.directory}/logs`);
}

/** A step can succeed despite such an error, for example if it is in a condition. */
async function assertNoShellErrors(directory: string): Promise<void> {
  for await (const { name } of Deno.readDir(directory)) {
    if (!name.endsWith(".log")) continue;
    const log = await Deno.readTextFile(`${directory}/${name}`);
    assert.deepEqual(log.match(/^\S+\.sh: line \d+: .*/gm) ?? [], [], name);
  }
}

function traitsOf(site: Site): string[] {
  const { system, loadBalancer, addresses, size, source, sshClient, link } = site;
  return [system, loadBalancer, addresses, size, source, sshClient, link];
}

function siteSection(results: readonly LabResult[]): string {
  const head = ["system", "load balancer", "addresses", "size", "source", "SSH client", "link"];
  const figures = ["failed API requests", "outage of the tunnel"];
  const row = (site: Site): string[] => {
    const result = results.findLast(({ id }) => id === site.id);
    const outcome = result === undefined ? "not run" : result.ok ? "passed" : "**failed**";
    const measured = figures.map((name) => result?.metrics[name])
      .map((metric) => metric === undefined ? "" : formatMetric([metric]));
    return [...traitsOf(site), outcome, ...measured];
  };
  const titles = [...head, "result", ...figures];
  return [titles, titles.map(() => "---"), ...sites.map(row)]
    .map((cells) => `| ${cells.join(" | ")} |`).join("\n");
}
