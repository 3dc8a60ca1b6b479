import type { ClusterSettings } from "../../assets/cluster_settings.ts";
import type { KubernetesNode } from "../../cluster/facts/cluster_state.ts";
import type { StateAnswer } from "../../cluster/facts/state_protocol.ts";
import { type JsonPath, valueAt } from "../../definition/json_path.ts";
import { isObject } from "../../json.ts";
import type { ClusterSpec } from "../../spec/spec.ts";

/** A cluster of kubeadm before hakube takes it over, or on the way there. */
export interface KubeadmCluster {
  readonly spec: ClusterSpec;
  /** The settings that the cluster had, then those of an interrupted change. */
  readonly applied: readonly ClusterSettings[];
  /** Empty if no API server answers. */
  readonly nodes: readonly KubernetesNode[];
  /** What each master has answered, by name. */
  readonly settings: ReadonlyMap<string, StateAnswer<"settings">>;
  /** The same for all nodes. */
  readonly machines: ReadonlyMap<string, NodeSetup>;
}

/** How kubeadm and people have set up a node. */
export type NodeSetup = StateAnswer<"adoption">;

/** What the user has to know about a part of the cluster. One sentence each. */
export interface Review {
  /** The change would stop halfway, or lose something that pods or clients depend on. */
  readonly problems: readonly string[];
  /** For the plan: other things that change, or that hakube leaves to the user. */
  readonly notes: readonly string[];
}

/** The directory with the user's patches for kubeadm, if the definition names one. */
export function userPatches({ definition }: ClusterSpec): string | undefined {
  const directory = valueAt(definition.kubeadm.initConfiguration, ["patches", "directory"]);
  return typeof directory === "string" && directory !== "" ? directory : undefined;
}

/** All values of a document that are not objects, with their paths. */
export function fieldsOf(document: unknown, path: JsonPath = []): [JsonPath, unknown][] {
  if (!isObject(document)) return [[path, document]];
  return Object.entries(document).flatMap(([key, value]) => fieldsOf(value, [...path, key]));
}

/** Formats a field as `evictionHard.memory.available=1Gi`. */
export function formatField([path, value]: readonly [JsonPath, unknown]): string {
  const isWord = typeof value === "string" && value !== "";
  return `${path.join(".")}=${isWord ? value : JSON.stringify(value)}`;
}
