import {
  contains,
  isAddress,
  isIpv4,
  isIpv6,
  unreachableRanges,
} from "../../definition/address.ts";
import type { Draft } from "../../definition/edit/new_definition.ts";
import { UsageError } from "../../errors.ts";
import type { Choice, Prompter } from "../../ports.ts";
import { listNames, quote } from "../../text.ts";
import type { SshConfigHost } from "./node_names.ts";

/** An address that a machine says it has. */
export interface HostAddress {
  readonly address: string;
  readonly interfaceName: string;
}

/** This needs no root, and works in every login shell. On Red Hat's systems, `ip` is in sbin. */
export const listAddressesCommand =
  "env PATH=/usr/sbin:/usr/bin:/sbin:/bin ip -oneline address show up scope global";

/** The interfaces of Docker, pod networks and kube-proxy, which do not connect machines. */
const containerInterfaces =
  /^(?:docker0|br-[\da-f]{12}|cni0|flannel.*|tunl0|vxlan.*\.calico|cilium_host|weave|kube-ipvs0)$/;

/** Reads the output of {@link listAddressesCommand}. Leaves out addresses that a node cannot use, or not for long. */
export function parseHostAddresses(output: string): HostAddress[] {
  const found = new Map<string, HostAddress>();
  const lines = output.matchAll(/^\d+: (\S{1,15}) +inet6? ([\da-f.:]+)[/ ](.*)$/gm);
  for (const [, interfaceName = "", address = "", flags = ""] of lines) {
    if (!isAddress(address) || contains(unreachableRanges, address)) continue;
    if (containerInterfaces.test(interfaceName) || / (temporary|dadfailed) /.test(flags)) continue;
    found.set(address, { address, interfaceName });
  }
  return [...found.values()];
}

/** Checks the value of `--node-network`. @throws UsageError */
export function assertNodeNetwork(ranges: string): void {
  const isValid = ranges.split(",").every((range) => {
    const [, address = "", prefix = "0"] = /^([^/]+)(?:\/(\d{1,3}))?$/.exec(range) ?? [];
    return isAddress(address) && Number(prefix) <= (isIpv4(address) ? 32 : 128);
  });
  if (isValid) return;
  throw new UsageError(`--node-network ${quote(ranges)} is not a list of networks or addresses`, [
    "write for example 10.2.0.0/24, or for dual-stack 10.2.0.0/24,fd00::/64",
  ]);
}

/**
 * Forgets each `HostName` that cannot be the `privateIP`, so that `init` asks the machine. It is often a public address.
 * @param network the value of `--node-network`
 */
export function withAddressesIn(
  network: string | undefined,
  hosts: readonly SshConfigHost[],
): SshConfigHost[] {
  return hosts.map((host) =>
    network === undefined || host.address === undefined ||
      contains(network, host.address) && !isDualStack(network)
      ? host
      : { ...host, address: undefined, isOutsideNetwork: true }
  );
}

/** A `privateIP` cannot change later. @param network the value of `--node-network` @throws UsageError */
export function assertNodesInNetwork({ masters = [], workers = [] }: Draft, network: string): void {
  const outside = [...masters, ...workers].filter(({ privateIP }) =>
    !privateIP.split(",").every((address) => contains(network, address))
  ).map(({ nodeName, privateIP }) => `${nodeName} (${privateIP})`);
  if (outside.length === 0) return;
  throw new UsageError(
    `these nodes are outside --node-network ${network}: ${listNames(outside, 5)}`,
    [
      "give their addresses in that network, or their host names so that hakube asks the machines",
      "if the nodes should reach each other at these addresses, remove --node-network",
    ],
  );
}

function isDualStack(network: string | undefined): boolean {
  return network !== undefined && network.includes(".") && network.includes(":");
}

/**
 * Returns the `privateIP` of a machine. If several addresses fit, only the user chooses: with the wrong one, the cluster
 * would work, but over the wrong network.
 * @param network the value of `--node-network`
 * @throws UsageError, InterruptedError
 */
export async function chooseAddress(
  host: string,
  addresses: readonly HostAddress[],
  network: string | undefined,
  prompter: Prompter | undefined,
): Promise<string> {
  const all = addresses.map(({ address, interfaceName }) => ({
    value: address,
    name: `${address} (${interfaceName})`,
  }));
  const fitting = all.filter(({ value }) => network === undefined || contains(network, value));
  const pairs = dualStackPairs(fitting);
  const choices = isDualStack(network) ? pairs : [...fitting, ...pairs];
  const [first, second] = choices;
  if (first === undefined) {
    const what = isDualStack(network) ? "pair of an IPv4 and an IPv6 address" : "address";
    throw new UsageError(
      `the network interfaces of ${host} have no ${what} in ${network ?? "a network of machines"}`,
      [
        all.length === 0
          ? `check its network: ssh ${host} ip address`
          : `change --node-network; the machine has ${listChoices(all)}`,
      ],
    );
  }
  if (second === undefined) return first.value;
  if (prompter !== undefined) {
    return await prompter.choose(`At which address do the other nodes reach ${host}?`, choices);
  }
  throw new UsageError(`${host} has several addresses: ${listChoices(fitting)}`, [
    "name the network that connects the nodes, or list their addresses: --node-network ADDRESS/PREFIX",
  ]);
}

function dualStackPairs(choices: readonly Choice<string>[]): Choice<string>[] {
  return choices.filter(({ value }) => isIpv4(value)).flatMap((ipv4) =>
    choices.filter(({ value }) => isIpv6(value)).map((ipv6) => ({
      value: `${ipv4.value},${ipv6.value}`,
      name: `dual-stack: ${ipv4.name} and ${ipv6.name}`,
    }))
  );
}

function listChoices(choices: readonly Choice<string>[]): string {
  return listNames(choices.map(({ name }) => `${name}`), 10);
}
