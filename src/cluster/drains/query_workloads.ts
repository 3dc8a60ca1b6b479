import type { LiveCluster } from "../live_cluster.ts";
import { type ClusterFactReader, knownOr, parsed } from "../observation.ts";
import { observe } from "../observe.ts";
import { parseWorkloads, type Workloads } from "./workloads.ts";

const workloads: ClusterFactReader<Workloads> = {
  from: "cluster",
  title: "the pods of all namespaces",
  request: "workloads",
  read: async ({ ask }) => parsed(parseWorkloads(await ask("workloads"))),
};

/** Reads what a drain would meet. @returns undefined if that fails */
export async function queryWorkloads(cluster: LiveCluster): Promise<Workloads | undefined> {
  return knownOr((await observe(cluster, { workloads })).workloads, undefined);
}
