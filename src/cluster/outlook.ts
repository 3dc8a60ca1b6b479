/** Finds what would stop working with another version of Kubernetes. */
import * as z from "zod";
import { removedApis } from "../catalog/removed_apis.ts";
import { rangeWithout } from "../definition/addons/check_chart.ts";
import { namesOf } from "../definition/cluster_definition.ts";
import { valueAt } from "../definition/json_path.ts";
import { compareVersions } from "../definition/version.ts";
import { ConnectionError } from "../errors.ts";
import { parseJson } from "../formats/read_json.ts";
import { linesIf } from "../text.ts";
import { AddonSession } from "./addons/addon_session.ts";
import type { AddonRecord } from "./addons/installed_addons.ts";
import { output } from "./facts/state_protocol.ts";
import type { LiveCluster } from "./live_cluster.ts";
import {
  type ClusterFactReader,
  knownOr,
  type NodeFactReader,
  type NodeQuestions,
  parsed,
} from "./observation.ts";
import { observe } from "./observe.ts";

export const outlookSchema = z.object({
  removedApis: z.array(z.object({
    apiVersion: z.string().describe("Group and version of the API."),
    resource: z.string().describe(
      "The resource that a client has asked for, or the kind of an add-on's object.",
    ),
    addon: z.string().optional().describe(
      "The add-on. Absent if an API server has counted a request.",
    ),
  })).describe("APIs that are in use, and that the new release removes."),
  excludingCharts: z.array(z.object({
    namespace: z.string().describe("Namespace of the Helm release."),
    release: z.string().describe("Name of the Helm release."),
    kubeVersion: z.string().describe("The versions that its chart allows."),
  })).describe("Installed charts whose `kubeVersion` excludes the new version."),
  unread: z.array(z.string()).describe(
    "What hakube could not read, so that the lists may be incomplete.",
  ),
});

export type Outlook = z.infer<typeof outlookSchema>;

/** @returns undefined if the list is incomplete */
async function askForLines(
  { askFor }: NodeQuestions,
  request: string,
): Promise<string[] | undefined> {
  const lines = (await askFor(z.object({ lines: output }), request)).lines.trimEnd().split("\n");
  return lines.pop() === "complete" ? lines : undefined;
}

/** Each API server counts only its own requests, since its start. */
const metrics: NodeFactReader<string[] | undefined> = {
  from: "masters",
  request: "deprecated_apis",
  read: (questions) => askForLines(questions, "deprecated_apis"),
};

const charts: ClusterFactReader<string[]> = {
  from: "cluster",
  title: "the releases of Helm",
  request: "charts",
  read: async (questions) => parsed(await askForLines(questions, "charts")),
};

/** Holds the cluster against the version of its definition. */
export async function readOutlook(cluster: LiveCluster): Promise<Outlook> {
  const { kubernetesVersion: version, masters } = cluster.spec.definition;
  const [seen, records] = await Promise.all([
    observe(cluster, { metrics, charts }),
    readRecords(cluster),
  ]);
  // A machine that will become a master has no API server yet.
  const serving = namesOf(masters).filter((name) =>
    cluster.runs.nodes.get(name)?.greeting.controlPlane !== false
  );
  const requested = [...seen.metrics.values()].flatMap((lines) => lines ?? []).flatMap((line) =>
    removedInMetric(line, version)
  );
  const used = [
    ...requested,
    ...(records ?? []).flatMap((record) => removedInAddon(record, version)),
  ];
  return {
    removedApis: [...new Map(used.map((one) => [JSON.stringify(one), one])).values()],
    excludingCharts: knownOr(seen.charts, []).flatMap((line) => excludingChart(line, version)),
    unread: [
      ...serving.filter((name) => !seen.metrics.get(name)).map((name) => `the metrics of ${name}`),
      ...linesIf([seen.charts.kind !== "known", charts.title], [
        records === undefined,
        "the objects of the add-ons",
      ]),
    ],
  };
}

/** @returns undefined if no master can tell */
async function readRecords(
  { masters, runs, assets, spec }: LiveCluster,
): Promise<readonly AddonRecord[] | undefined> {
  if (spec.definition.addons.length === 0 && !assets.clusterRecord?.hasHadAddons) return [];
  for (const { connection, node } of masters) {
    try {
      await using session = await AddonSession.open(
        connection,
        node,
        await runs.scripts.program("addons"),
      );
      const installed = await session.installed();
      if (installed !== undefined) return installed.records;
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error;
    }
  }
  return undefined;
}

function isReached(minor: string, version: string): boolean {
  return /^\d+\.\d+$/.test(minor) && compareVersions(`${minor}.0`, version) <= 0;
}

function removedInMetric(line: string, version: string): Outlook["removedApis"] {
  const labels = new Map(
    line.matchAll(/[{,](\w{1,20})="([\w.-]{0,253})"/g).map(([, name, value]) => [name, value]),
  );
  if (!isReached(labels.get("removed_release") ?? "", version)) return [];
  const apiVersion = [labels.get("group"), labels.get("version")].filter(Boolean).join("/");
  return [{ apiVersion, resource: labels.get("resource") ?? "" }];
}

function removedInAddon({ name, objects }: AddonRecord, version: string): Outlook["removedApis"] {
  const removed = removedApis.filter(({ minor }) => isReached(minor, version));
  return objects
    .filter(({ apiVersion, kind }) =>
      removed.some((one) => one.apiVersion === apiVersion && (one.kinds?.includes(kind) ?? true))
    )
    .map(({ apiVersion, kind }) => ({ apiVersion, resource: kind, addon: name }));
}

function excludingChart(line: string, version: string): Outlook["excludingCharts"] {
  const [, namespace = "", release = "", json = ""] =
    /^([\w.-]{1,63}) ([\w.-]{1,63}) (.*)/.exec(line) ?? [];
  const kubeVersion = rangeWithout(valueAt(parseJson(json), ["kubeVersion"]), version);
  return kubeVersion === undefined ? [] : [{ namespace, release, kubeVersion }];
}
