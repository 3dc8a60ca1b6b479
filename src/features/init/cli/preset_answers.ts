import { parseEndpoint } from "../../../definition/endpoint.ts";
import { UsageError } from "../../../errors.ts";
import type { Draft } from "../../../definition/edit/new_definition.ts";
import { parsePoolAddresses } from "../../../definition/presets/pool_addresses.ts";
import {
  basicPresets,
  parsePresets,
  presetEntries,
  presetNames,
} from "../../../definition/presets/presets.ts";

const otherPresets = presetNames.filter((name) => !basicPresets.includes(name));

/** The text of the question about presets. */
export const presetsQuestion = `Add-ons (all = ${basicPresets.join(", ")}; also ${
  otherPresets.join(", ")
}; or none):`;

/** Whether the answer about presets needs addresses. */
export function hasMetallb(presets = ""): boolean {
  return parsePresets(presets).includes("metallb");
}

/** Writes the presets into the draft. With MetalLB, {@link withPool} writes them again. @throws UsageError */
export function withPresets(draft: Draft, presets: string, pool: readonly string[] = []): Draft {
  const addons = presetEntries(parsePresets(presets), pool);
  return addons.length === 0 ? draft : { ...draft, addons };
}

/** Writes the presets with the addresses for MetalLB. @throws UsageError */
export function withPool(draft: Draft, ranges: string, presets = ""): Draft {
  if (!hasMetallb(presets)) {
    throw new UsageError("these addresses are only for the preset metallb", [
      "add --addons metallb",
    ]);
  }
  const { masters = [], workers = [], masterLoadBalancerAddress: api } = draft;
  const used = [...masters, ...workers]
    .flatMap(({ privateIP, publicIP = "" }) => [...privateIP.split(","), publicIP]);
  if (api !== undefined) used.push(parseEndpoint(api).host);
  return withPresets(draft, presets, parsePoolAddresses(ranges, used));
}
