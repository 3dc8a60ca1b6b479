import * as z from "zod";

/** The source of a regular expression for one IPv4 address. */
export const ipv4Source = withoutAnchors(z.regexes.ipv4);

/**
 * The source of a regular expression for one IPv6 address. It leaves out the spelling that ends in an IPv4 address, such as
 * `::ffff:10.0.0.1`, which zod accepts. Whoever writes that usually means the IPv4 address, and gets this advice.
 */
export const ipv6Source = `(?![0-9a-fA-F:]*\\.)${withoutAnchors(z.regexes.ipv6)}`;

const ipv6Pattern = new RegExp(`^${ipv6Source}$`);

function withoutAnchors({ source }: RegExp): string {
  return source.replace(/^\^|\$$/g, "");
}

/** Whether a text is an IPv4 address, without leading zeros. */
export function isIpv4(text: string): boolean {
  return z.regexes.ipv4.test(text);
}

/** Whether a text is an IPv6 address, without brackets and without a zone. */
export function isIpv6(text: string): boolean {
  return ipv6Pattern.test(text);
}

/** Whether a text is an address of either family. */
export function isAddress(text: string): boolean {
  return isIpv4(text) || isIpv6(text);
}

/** Brings all IPv6 addresses in a text into their normal form (RFC 5952), so that equal ones have the same text. */
export function normalizeAddresses(text: string): string {
  return text.split(/([,/[\]])/)
    .map((part) => isIpv6(part) ? new URL(`http://[${part}]`).hostname.slice(1, -1) : part)
    .join("");
}

/** Converts an address to a number. */
export function addressNumber(address: string): bigint {
  if (isIpv4(address)) {
    return address.split(".").reduce((sum, part) => sum * 256n + BigInt(part), 0n);
  }
  const [start = [], end = []] = address.split("::").map((part) => part.match(/[^:]+/g) ?? []);
  const zeros = new Array<string>(8 - start.length - end.length).fill("0");
  return [...start, ...zeros, ...end]
    .reduce((sum, group) => sum * 65536n + BigInt(`0x${group}`), 0n);
}

/** Returns the address that comes `steps` after another one. */
export function addressAfter(address: string, steps: number): string {
  const number = addressNumber(address) + BigInt(steps);
  return normalizeAddresses(formatNumber(number, isIpv4(address) ? 32 : 128));
}

/** Writes out an IPv6 address as OpenSSL prints it, `fd00:0:0:0:0:0:0:1`, and leaves other texts as they are. */
export function expandAddress(text: string): string {
  return isIpv6(text) ? formatNumber(addressNumber(text), 128) : text;
}

function formatNumber(number: bigint, bits: number): string {
  const [size, base, separator] = bits === 32 ? [8, 10, "."] as const : [16, 16, ":"] as const;
  const parts = Array.from(
    { length: bits / size },
    (_, index) => BigInt.asUintN(size, number >> BigInt(bits - size * (index + 1))).toString(base),
  );
  return parts.join(separator);
}

/** Returns a range without host bits: `10.96.0.0/12` for `10.97.0.0/12`. */
export function networkOf(range: string): string {
  const { number, bits, prefix } = parseRange(range) ?? { number: 0n, bits: 32, prefix: 0 };
  const hostBits = BigInt(bits - prefix);
  return normalizeAddresses(`${formatNumber(number >> hostBits << hostBits, bits)}/${prefix}`);
}

/** The first and the last address of a range, or twice a single address. @returns undefined for other texts */
export function rangeEnds(text: string): [first: string, last: string] | undefined {
  const range = parseRange(text);
  if (range === undefined) return undefined;
  const hosts = (1n << BigInt(range.bits - range.prefix)) - 1n;
  const format = (number: bigint): string => normalizeAddresses(formatNumber(number, range.bits));
  return [format(range.number & ~hosts), format(range.number | hosts)];
}

/**
 * Whether a range contains an address, or all addresses of another range.
 * @param ranges one range, or several separated by commas
 */
export function contains(ranges: string, other: string): boolean {
  const inner = parseRange(other);
  return inner !== undefined && ranges.split(",").some((range) => {
    const outer = parseRange(range);
    if (outer === undefined || outer.bits !== inner.bits || outer.prefix > inner.prefix) {
      return false;
    }
    const hostBits = BigInt(outer.bits - outer.prefix);
    return outer.number >> hostBits === inner.number >> hostBits;
  });
}

/** Whether ranges have an address in common. Each argument can be several ranges, as in {@link contains}. */
export function overlap(one: string, other: string): boolean {
  return other.split(",").some((range) => contains(one, range)) ||
    one.split(",").some((range) => contains(other, range));
}

/** Ranges that other machines cannot reach: "this host", loopback, link-local, multicast and above. */
export const unreachableRanges =
  "0.0.0.0/8,127.0.0.0/8,169.254.0.0/16,224.0.0.0/3,::/8,fe80::/10,ff00::/8";

/** @returns undefined if it is neither an address nor a range */
function parseRange(
  text: string,
): { readonly number: bigint; readonly bits: number; readonly prefix: number } | undefined {
  const [address = "", length] = text.split("/");
  if (!isAddress(address)) return undefined;
  const bits = isIpv4(address) ? 32 : 128;
  const prefix = length === undefined ? bits : Number(length);
  if (!(Number.isInteger(prefix) && prefix >= 0 && prefix <= bits)) return undefined;
  return { number: addressNumber(address), bits, prefix };
}
