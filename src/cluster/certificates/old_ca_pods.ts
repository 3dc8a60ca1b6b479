/**
 * Most pods read the cluster's CA only when they start. After `hakube rotate ca`, such a pod still reaches the API,
 * because each API server sends a certificate in which the old CA confirms the new one. Once the old CA is removed, the
 * next certificate of an API server lacks that confirmation.
 */

import * as z from "zod";
import { output } from "../facts/state_protocol.ts";
import { type ClusterFactReader, type NodeFactReader, parsed } from "../observation.ts";

/** When the API server got its certificate from the new CA. undefined: it sends no confirmation of a removed CA. */
export const oldCAConfirmedSince: NodeFactReader<Date | undefined> = {
  from: "masters",
  request: "old_ca",
  async read({ askFor }) {
    const { since } = await askFor(z.object({ since: output }), "old_ca");
    return /^\d{1,12}$/.test(since.trim()) ? new Date(Number(since) * 1000) : undefined;
  },
};

/** A ready pod that has the cluster's CA in a volume. */
export interface ApiClientPod {
  readonly namespace: string;
  readonly name: string;
  /** The start of its oldest container. */
  readonly startedAt: Date;
}

/** The pods that may use the API. Those on a dead node are not ready, so they do not count. */
export const apiClientPods: ClusterFactReader<ApiClientPod[]> = {
  from: "cluster",
  title: "the pods of all namespaces",
  request: "pod_starts",
  read: async ({ askFor }) =>
    parsed(parsePodStarts((await askFor(z.object({ lines: output }), "pod_starts")).lines)),
};

/** Parses the answer to `pod_starts`. @returns undefined if the list is incomplete */
export function parsePodStarts(text: string): ApiClientPod[] | undefined {
  const lines = text.trimEnd().split("\n");
  if (lines.pop() !== "complete") return undefined;
  return lines.flatMap((line) => {
    const [namespace = "", name = "", ready, deleted, configMaps = "", starts = ""] = line.split(
      "\t",
    );
    const times = starts.split(" ").map((time) => Date.parse(time)).filter(Number.isFinite);
    const isClient = ready === "True" && deleted === "" && times.length > 0 &&
      configMaps.split(" ").includes("kube-root-ca.crt");
    return isClient ? [{ namespace, name, startedAt: new Date(Math.min(...times)) }] : [];
  });
}
