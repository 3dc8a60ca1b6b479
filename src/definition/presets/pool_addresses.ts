import { quote } from "../../text.ts";
import { UsageError } from "../../errors.ts";
import { findOverlap, parsePoolRange } from "../addons/address_pools.ts";

const example = "write unused addresses in the network of the nodes, such as 10.2.0.200-220";

/**
 * Reads addresses, prefixes and ranges for MetalLB, separated by commas or spaces.
 * @param used the addresses and prefixes of the cluster, which MetalLB would take away from them
 * @returns the ranges in the form `FIRST-LAST`
 * @throws UsageError
 */
export function parsePoolAddresses(text: string, used: readonly string[]): string[] {
  const words = text.split(/[\s,]+/).filter((word) => word !== "");
  if (words.length === 0) throw new UsageError("the preset metallb needs addresses", [example]);
  return words.map((word) => {
    const range = parsePoolRange(word);
    if (range === undefined) {
      throw new UsageError(`${quote(word)} is neither an address, a prefix nor FIRST-LAST`, [
        example,
      ]);
    }
    const taken = findOverlap(range, used);
    if (taken === undefined) return range.join("-");
    throw new UsageError(`the range ${quote(word)} overlaps ${taken}, which the cluster uses`, [
      example,
    ]);
  });
}
