import type { NetworkInEffect } from "../../../src/cluster/facts/network_in_effect.ts";

/** flannel, as an earlier hakube has installed it. */
export function networkInEffect(overrides: Partial<NetworkInEffect> = {}): NetworkInEffect {
  return {
    settings: undefined,
    version: "0.28.10",
    revision: "",
    isUnfinished: false,
    isForeign: false,
    backend: "vxlan",
    missing: [],
    edited: [],
    ...overrides,
  };
}
