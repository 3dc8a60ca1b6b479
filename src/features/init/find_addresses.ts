import { contains, isAddress, networkOf } from "../../definition/address.ts";

/** Longer texts are certificates, scripts and the like. */
const maxTextLength = 10_000;

/**
 * Reads `10.0.0.5` or `10.0.0.5/24`.
 * @returns undefined for anything else, for a network such as `10.0.0.0/24`, and for loopback and link-local addresses
 */
export function machineAddress(text: string): string | undefined {
  const [, address = "", prefix] = /^([\da-f.:]{3,45})(?:\/(\d{1,3}))?$/i.exec(text.trim()) ?? [];
  if (!isAddress(address) || isLocalAddress(address)) return undefined;
  const isNetwork = prefix !== undefined && !["31", "32", "127", "128"].includes(prefix) &&
    networkOf(`${address}/${prefix}`) === `${address}/${prefix}`;
  return isNetwork ? undefined : address;
}

/** Whether other machines cannot reach an address. */
export function isLocalAddress(address: string): boolean {
  return /^(?:127\.|169\.254\.|0\.0\.0\.0$|255\.|::1$|fe80:)/i.test(address);
}

/** Whether an address is outside of the ranges for private networks. */
export function isGlobalAddress(address: string): boolean {
  return !contains("10.0.0.0/8,172.16.0.0/12,192.168.0.0/16,100.64.0.0/10,fc00::/7", address);
}

/** Finds the addresses of machines in all texts of a JSON value, also in URLs and commands. */
export function addressesIn(value: unknown): string[] {
  if (typeof value === "object" && value !== null) return Object.values(value).flatMap(addressesIn);
  if (typeof value !== "string" || value.length > maxTextLength) return [];
  const words = value.match(/[\w.:]+(?:\/\d+)?/g) ?? [];
  return words.flatMap((word) =>
    machineAddress(word) ?? machineAddress(word.split(":")[0] ?? "") ?? []
  );
}
