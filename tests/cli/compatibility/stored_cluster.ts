import assert from "node:assert/strict";
import { channelTo, SimulatedCluster } from "../../support/fakes/simulated_cluster.ts";
import { readJson, Site } from "./stored_site.ts";

type Answer = Record<string, string>;

/** The simulated cluster of a release that has `answers.json`, with its files in memory. */
export async function clusterOfRelease(release = "32fa728d"): Promise<SimulatedCluster> {
  await using site = await Site.of(release);
  const { stored, addons, nodes, kept = {} } = await readJson(site.path("answers.json"));
  const files = await site.inMemory();
  const cluster = await SimulatedCluster.resume(files, nodes as Record<string, Answer>);
  cluster.answers = { stored: stored as Answer, addons: addons as Answer };
  for (const [name, facts] of Object.entries(kept as object)) cluster.kept.set(name, facts);
  cluster.machines = { osId: "debian", osVersion: "12" };
  answerAsMirror(cluster, true);
  return cluster;
}

/** @param hasPack otherwise the masters are empty, and hakube has to read the file */
export function answerAsMirror(cluster: SimulatedCluster, hasPack: boolean): void {
  const packs = `${cluster.plan.definition.pack?.sha256} 1.36.8 2026-12-27T12:00:00.000Z ,`;
  const answers: Readonly<Record<string, object>> = {
    survey: hasPack
      ? { packs, isComplete: true, status: "401" }
      : { packs: "", isComplete: false, status: "" },
    parts: { parts: "", damaged: "", free: 2 ** 40 },
  };
  const answer = (request: Uint8Array): Promise<{ pieces: object[] }> => {
    const name = new TextDecoder().decode(request).split(" ")[0] ?? "";
    return Promise.resolve({ pieces: [answers[name] ?? assert.fail(name)] });
  };
  const greeting = { hakube: "pack", protocol: 1 };
  cluster.runPackProgram = () => Promise.resolve(channelTo({ greeting, answer }, []));
}
