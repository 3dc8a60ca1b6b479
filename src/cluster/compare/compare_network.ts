import { compareSetting, formatSetting } from "../../assets/compare_setting.ts";
import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { networkRevision, networkSettings } from "../../spec/network/network_files.ts";
import type { NetworkInEffect } from "../facts/network_in_effect.ts";
import type { Difference } from "./difference.ts";
import { shorten } from "./setting_differences.ts";

/** @param network undefined if neither the definition nor the cluster has settings for it. Then it stays as it is. */
export function compareNetwork(
  definition: ClusterDefinition,
  network: NetworkInEffect | undefined,
): Difference[] {
  if (network === undefined) return [];
  const { missing, edited, isUnfinished, revision } = network;
  const changes = changedSettings(definition, network);
  const hasOtherRevision = changes.length + missing.length === 0 &&
    revision !== networkRevision(definition);
  return [
    ...changes,
    ...(isUnfinished || hasOtherRevision
      ? ["the pod network has not got all settings of podNetwork"]
      : []),
    ...missing.map((name) => `${name} of the pod network is missing`),
    ...edited.map((place) => `the pod network was changed by hand: ${shorten(place)}`),
  ].map((message) => ({ rule: "pod-network", message, fixedBy: "network" }));
}

function changedSettings(
  definition: ClusterDefinition,
  { settings = {}, version }: NetworkInEffect,
): string[] {
  const wanted = networkSettings(definition) ?? {};
  // The images in a file that hakube does not know can have any tag.
  const isKnown = version !== undefined && wanted.version !== undefined &&
    settings.sha256 === undefined;
  return compareSetting("podNetwork", { ...settings, ...(isKnown && { version }) }, wanted)
    .map(({ name, from, to }) =>
      `${name} has ${shorten(formatSetting(from))} instead of ${formatSetting(to)}`
    );
}
