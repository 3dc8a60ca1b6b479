/** This folder writes ready-made add-ons, such as an ingress controller, into a definition. */

import type { AddonInput } from "../keys/addon_keys.ts";
import { quote } from "../../text.ts";
import { didYouMean } from "../suggest.ts";
import { UsageError } from "../../errors.ts";
import * as entries from "./preset_entries.ts";

/** Entries for `addons` that hakube writes into a definition. From then on they are the user's. */
const presets: Readonly<Record<string, (addresses: readonly string[]) => AddonInput[]>> = {
  "metrics-server": () => [entries.metricsServer],
  "local-storage": () => [entries.localPathNamespace, entries.localPath, entries.defaultStorage],
  "metallb": (
    addresses,
  ) => [entries.metallbNamespace, entries.metallb, entries.addressPool(addresses)],
  "traefik": () => [entries.gatewayApi, entries.traefik],
  "cert-manager": () => [entries.certManager],
  "flux": () => [entries.flux],
};

/** In the order in which they are written. */
export const presetNames: readonly string[] = Object.keys(presets);

/** What `all` stands for. Scripts use that word, so it must not install more with a newer hakube. */
export const basicPresets: readonly string[] = [
  "metrics-server",
  "local-storage",
  "metallb",
  "traefik",
];

/**
 * Reads names that are separated by commas or spaces, `all` or `none`.
 * @throws UsageError for an unknown name
 */
export function parsePresets(text: string): string[] {
  const words = text.split(/[\s,]+/).filter((word) => word !== "" && word !== "none");
  const unknown = words.find((word) => word !== "all" && !presetNames.includes(word));
  if (unknown !== undefined) {
    throw new UsageError(`there is no preset ${quote(unknown)}`, [
      didYouMean(unknown, presetNames),
    ]);
  }
  const names = words.flatMap((word) => word === "all" ? basicPresets : [word]);
  return presetNames.filter((name) => names.includes(name));
}

/** The entries of these presets. @param addresses the ranges for MetalLB */
export function presetEntries(
  names: readonly string[],
  addresses: readonly string[],
): AddonInput[] {
  // None needs the pods of another one to start.
  return names.flatMap((name) => presets[name]?.(addresses) ?? [])
    .map(({ name, ...entry }) => ({ name, parallel: true, ...entry }));
}

/**
 * How many add-ons of a definition stay before new entries of presets. Presets that are written later do not count,
 * because many people end their list with a `flux` of their own, and the add-ons before it may need the new entries.
 */
export function presetPosition(
  addons: readonly { readonly name: string }[],
  added: readonly AddonInput[],
): number {
  const order = presetEntries(presetNames, []).map(({ name }) => name);
  const earlier = order.slice(0, order.findIndex((name) => name === added.at(-1)?.name) + 1);
  return addons.findLastIndex(({ name }) => earlier.includes(name)) + 1;
}

/** Whether a definition with these add-ons has an entry. One that has an add-on keeps its namespace as it is. */
export function hasEntry(addons: readonly { readonly name: string }[], entry: string): boolean {
  return addons.some(({ name }) => entry === name || entry === `${name}-namespace`);
}
