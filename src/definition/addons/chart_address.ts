import type { RemoteInput } from "../keys/addon_keys.ts";

/**
 * Reads the address of a chart, as projects publish it. Only a server knows whether the last part of an HTTP address
 * belongs to the repository, so there can be two readings.
 * @param addon its name, which is also that of the chart if the address has none
 */
export function parseChartAddress(address: string, addon: string): Omit<RemoteInput, "sha256">[] {
  const whole = address.replace(/\/(index\.yaml)?$/, "");
  const [, parent, last = addon] = /^(\w+:\/\/.+)\/([^/]+)$/.exec(whole) ?? [];
  if (address.startsWith("oci://")) {
    const [name, ...tag] = last.split(":");
    return [{
      repository: parent ?? whole,
      name,
      ...tag.length > 0 && { version: tag.join(":").replace("_", "+") },
    }];
  }
  if (/\.(tgz|tar\.gz)$|\?/.test(address)) return [{ url: address }];
  // Some servers answer every path with their index, so the documented form has to come first.
  const isRepository = parent === undefined || address.endsWith("/index.yaml");
  return [...isRepository ? [] : [{ repository: parent, name: last }], {
    repository: whole,
    name: addon,
  }];
}
