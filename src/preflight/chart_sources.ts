import { probeChart } from "../download/charts.ts";
import { DownloadError } from "../download/download_error.ts";
import { Servers } from "../download/servers.ts";
import type { Http } from "../ports.ts";
import { addonFiles } from "../spec/sources/addon_sources.ts";
import type { ImageOptions } from "./measure_images.ts";
import type { CheckContext } from "./measurements.ts";
import { hasLoginFor } from "./node_downloads.ts";
import type { NodeFindings } from "./preflight_checks.ts";

/** Asks the repositories and registries of charts. @param http sends requests from a master */
export async function measureCharts(http: Http, options: ImageOptions): Promise<DownloadError[]> {
  const { definition, credentials, clock } = options;
  const servers = new Servers({
    ...{ ports: { http, clock }, definition, credentials, pauses: [], say: () => {} },
    stop: new AbortController().signal,
  });
  const problems = addonFiles(definition).map(
    async ({ lookup, sha256 }): Promise<DownloadError[]> => {
      try {
        if (lookup && hasLoginFor(lookup, options)) await probeChart(lookup, sha256, servers);
        return [];
      } catch (error) {
        if (!(error instanceof DownloadError)) throw error;
        // Some servers do not support HEAD.
        return [405, 501].includes(error.request.status ?? 0) ? [] : [error];
      }
    },
  );
  return (await Promise.all(problems)).flat();
}

/** Checks whether a master can download the charts. That must not keep a running cluster from getting a new master. */
export function checkCharts(
  problems: readonly DownloadError[],
  { assets }: Pick<CheckContext, "assets">,
  findings: NodeFindings,
): void {
  const hint =
    "check the version, sha256 and credentialsFile of the chart; hakube addons pin looks it up";
  for (const { message, request: { status } } of problems) {
    findings.add("sources", message, {
      ...status !== undefined && { hint },
      ...assets?.etcdClusterId !== undefined && { severity: "warning" },
    });
  }
}
