import {
  addressAfter,
  addressNumber,
  isAddress,
  isIpv4,
  isIpv6,
} from "../../definition/address.ts";
import type { DraftNode } from "../../definition/edit/new_definition.ts";
import { textFormats } from "../../definition/text_formats.ts";
import { UsageError } from "../../errors.ts";

/** A host in `~/.ssh/config`, or one to which `init` has logged in. */
export interface SshConfigHost {
  /** The name that you type after `ssh`. */
  readonly name: string;
  /** `HostName`, if it is an IP address. */
  readonly address: string | undefined;
  readonly user: string | undefined;
  /** Whether the address comes from the machine instead. */
  readonly isLookedUp?: true;
  /** `HostName` is an address, but not the one that `--node-network` asks for. */
  readonly isOutsideNetwork?: true;
}

/** The name is undefined if only an address was given. */
type UnnamedNode = Omit<DraftNode, "nodeName"> & { readonly nodeName: string | undefined };

/** A longer range is a typing error. */
const maxRangeLength = 1000;

/**
 * Parses a list of nodes, separated by spaces or commas. A node is an address (`10.2.0.10`), a range (`10.2.0.10-12`),
 * `NAME=10.2.0.10`, `NAME=10.2.0.10/203.0.113.10` with a public address, `HOST` or `NAME=HOST`. For dual-stack, the
 * list has an IPv6 address for each IPv4 address. The checks of the definition report invalid addresses later.
 * @param names for the nodes without a name: one name for each, or only the first
 * @throws UsageError
 */
export function parseNodes(
  words: string,
  names: string,
  hosts: readonly SshConfigHost[],
): DraftNode[] {
  const nodes = parseWords(words, hosts);
  const unnamed = nodes.filter(({ nodeName }) => nodeName === undefined).length;
  const given = nodeNames(names, unnamed);
  return nodes.map((node) => ({ ...node, nodeName: node.nodeName ?? given.shift() ?? "" }));
}

/** Whether the list contains a name for each node. */
export function haveNames(words: string, hosts: readonly SshConfigHost[]): boolean {
  return parseWords(words, hosts).every(({ nodeName }) => nodeName !== undefined);
}

/** Finds the host names in a list of nodes whose addresses only the machines can tell. */
export function hostsWithoutAddress(words: string, hosts: readonly SshConfigHost[]): string[] {
  const names = new Set(splitWords(words).map((word) => word.replace(/^[^=]*=/, "")));
  return [...names].filter((name) =>
    isHostName(name) && hosts.find((host) => host.name === name)?.address === undefined
  );
}

/** A mistyped address or range, such as `10.2.0.1o`, is not worth a connection. */
function isHostName(word: string): boolean {
  return textFormats["ssh-host"].pattern.test(word) && !isAddress(word) &&
    !/^[\d.-]+$|^(?:\d+\.){3}(?:[^.]*$|\d+-)/.test(word);
}

function parseWords(words: string, hosts: readonly SshConfigHost[]): readonly UnnamedNode[] {
  const nodes = splitWords(words).flatMap((word) => parseWord(word, hosts));
  const ipv4 = nodes.filter(({ privateIP }) => isIpv4(privateIP));
  const ipv6 = nodes.filter(({ nodeName, privateIP }) =>
    nodeName === undefined && isIpv6(privateIP)
  );
  if (ipv4.length > 0 && ipv6.length > 0 && ipv4.length !== ipv6.length) {
    const counts = `number of IPv4 addresses: ${ipv4.length}, of IPv6 addresses: ${ipv6.length}`;
    throw new UsageError(counts, [
      "for dual-stack, write as many IPv6 addresses as IPv4 addresses: 10.2.0.10-12 fd00::10-12",
    ]);
  }
  if (ipv4.length !== ipv6.length || ipv4.length * 2 !== nodes.length) return nodes;
  return ipv4.map((node, index) => ({
    ...node,
    privateIP: `${node.privateIP},${ipv6[index]?.privateIP}`,
  }));
}

function splitWords(words: string): string[] {
  if (words === "none") return [];
  // Word processors turn the hyphen of a range into a dash.
  return words.replaceAll(/\s?[-\u2010-\u2014]\s?/g, "-").split(/[\s,;]+/).filter((word) =>
    word !== ""
  );
}

function parseWord(word: string, hosts: readonly SshConfigHost[]): UnnamedNode[] {
  const [, name, addresses = ""] = /^([^=]*)=(.*)$/.exec(word) ?? [];
  if (name !== undefined) return [namedNode(name, addresses, hosts)];
  const host = hosts.find((each) => each.name === word);
  if (host !== undefined) return [hostNode(host)];
  if (/^[^-:]*[A-Za-z_][^:]*$/.test(word)) throw unknownHostError(word);
  return parseRange(word).map((privateIP) => ({ nodeName: undefined, privateIP }));
}

function namedNode(
  name: string,
  addresses: string,
  hosts: readonly SshConfigHost[],
): UnnamedNode {
  const host = hosts.find((each) => each.name === addresses && isHostName(addresses));
  if (host !== undefined) return { ...hostNode(host), nodeName: toNodeName(name) };
  const [privateIP = "", publicIP] = addresses.replaceAll(/\/\d+(?=\/|$)/g, "").split("/");
  return {
    nodeName: toNodeName(name),
    privateIP,
    ...(publicIP !== undefined && { publicIP }),
    ...(hosts.some((host) => host.name === name) && { sshHost: name }),
  };
}

function hostNode({ name, address, isOutsideNetwork }: SshConfigHost): UnnamedNode {
  if (isOutsideNetwork) {
    throw new UsageError(`the HostName of "${name}" in ~/.ssh/config does not fit --node-network`, [
      `write ${name}=ADDRESS, or remove --no-try-login so that hakube asks the machine`,
    ]);
  }
  if (address === undefined) {
    throw new UsageError(`"${name}" has no IP address as HostName in ~/.ssh/config`, [
      `write ${name}=ADDRESS, with an address that the other nodes can reach`,
    ]);
  }
  return { nodeName: toNodeName(name), privateIP: address, sshHost: name };
}

/** Replaces characters that are valid in host names but not in node names. */
export function toNodeName(host: string): string {
  return host.toLowerCase().replaceAll("_", "-");
}

function unknownHostError(word: string): UsageError {
  return new UsageError(`"${word}" is neither an address nor a host in ~/.ssh/config`, [
    isHostName(word)
      ? `write ${word}=ADDRESS, or remove --no-try-login so that hakube asks the machine`
      : "write an address, a range such as 10.2.0.10-12, or a host name without a user",
  ]);
}

/** `10.2.0.10-12`, `10.2.0.254-10.2.1.3`, `fd00::10-12`, or one address. */
function parseRange(word: string): string[] {
  const [, first = "", end] = /^([^-]*)-(.*)$/.exec(word) ?? [];
  if (end === undefined) return [word];
  const last = isAddress(end) ? end : first.replace(/[^.:]+$/, end);
  if (!isAddress(first) || !isAddress(last)) {
    throw new UsageError(`"${word}" is not an address range`, ["write for example 10.2.0.10-12"]);
  }
  const count = Number(addressNumber(last) - addressNumber(first)) + 1;
  if (count < 1) {
    throw new UsageError(`"${word}" is in descending order`, ["write the lower address first"]);
  }
  if (count > maxRangeLength) {
    throw new UsageError(`"${word}" contains ${count} addresses`, [
      `use at most ${maxRangeLength}`,
    ]);
  }
  return Array.from({ length: count }, (_, index) => addressAfter(first, index));
}

/** @throws UsageError unless there is one name, or as many as nodes */
function nodeNames(names: string, count: number): string[] {
  const words = splitWords(names);
  if (count === 0) return [];
  if (words.length === count) return words;
  const [, stem = "", number = "0", rest = ""] = /^(.*?)(\d*)(\..*)?$/.exec(words[0] ?? "") ?? [];
  if (words.length !== 1) {
    throw new UsageError(`${count} nodes need a name, but there are ${words.length} names`, [
      `write ${count} names, or only the first one; hakube then numbers the others`,
    ]);
  }
  return Array.from({ length: count }, (_, index) => {
    const counted = String(Number(number) + index).padStart(number.length, "0");
    return `${stem}${counted}${rest}`;
  });
}
