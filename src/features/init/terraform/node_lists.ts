import { isIpv4 } from "../../../definition/address.ts";
import { isGlobalAddress } from "../find_addresses.ts";
import { type Machine, machinesIn } from "./machines.ts";
import { meaningOf, type NameMeaning, type Role } from "./output_names.ts";
import type { Output } from "./outputs.ts";

/** The machines in one output, or in two with their private and public addresses. */
export interface NodeList {
  /** The names of the outputs. The first one has the private addresses. */
  readonly origins: readonly [string, ...string[]];
  readonly meaning: NameMeaning;
  readonly machines: readonly Machine[];
  /** Whether it has only public addresses. */
  readonly isPublic: boolean;
}

/** Reads the machines of an output. */
export function toNodeList({ name, meaning, value }: Output): NodeList {
  const found = machinesIn(value);
  const hasOnlyPublic = found.every(({ address }) => address === undefined);
  const machines = found.map((machine) =>
    hasOnlyPublic ? { ...machine, address: machine.publicAddress } : machine
  );
  const isPublic = meaning.scope === "public" || hasOnlyPublic;
  return { origins: [name], meaning, machines, isPublic };
}

/** Whether at least one machine of the list has an address. */
export function hasAddresses({ machines }: NodeList): boolean {
  return machines.some(({ address }) => address !== undefined);
}

/** Takes the machines of one role from a list whose name does not say it. @returns undefined unless it has a master */
export function selectRole(list: NodeList, role: Role): NodeList | undefined {
  if (list.meaning.topic === "masters" || list.meaning.topic === "workers") return undefined;
  if (!list.machines.some((machine) => machine.role === "masters")) return undefined;
  const isWorker = ({ name = "" }: Machine) =>
    list.meaning.topic === "nodes" && meaningOfNode(name) !== "other" ||
    meaningOfNode(name) === "nodes";
  const machines = list.machines.filter((machine) =>
    machine.role === undefined ? role === "workers" && isWorker(machine) : machine.role === role
  );
  return { ...list, machines, meaning: { ...list.meaning, topic: role } };
}

/** A load balancer among the machines is no node. */
function meaningOfNode(name: string): NameMeaning["topic"] {
  const { topic } = meaningOf(name);
  return topic === "api" ? "other" : topic;
}

/** Finds the lists whose names say that they have the nodes of a role. */
export function listsOfRole(lists: readonly NodeList[], role: Role): NodeList[] {
  const named = lists.flatMap((list) => {
    const { topic } = list.meaning;
    if (topic === "api" || topic === "other") return [];
    return topic === role ? [list] : selectRole(list, role) ?? [];
  });
  if (role === "masters" || named.some(hasAddresses)) return named;
  const others = lists.filter((list) =>
    list.meaning.topic === "nodes" && list.meaning.family === "" &&
    selectRole(list, role) === undefined
  );
  return [...named, ...others];
}

/** Lists with the same key describe the same machines. */
export function poolKey({ meaning: { family, pool } }: NodeList): string {
  return `${family} ${pool}`;
}

/**
 * Adds public addresses to the lists with the private ones.
 * @returns lists with only public addresses only for pools that have no others
 */
export function pairAddresses(lists: readonly NodeList[]): NodeList[] {
  return [...Map.groupBy(lists.filter(hasAddresses), poolKey).values()].flatMap((pool) => {
    const ipv4 = pool.filter((list) => addressesOf(list).some(isIpv4));
    const usable = ipv4.length > 0 ? ipv4 : pool;
    const hasPrivate = usable.some((list) => !list.isPublic && !isGlobal(list));
    const isOuter = (list: NodeList) =>
      list.isPublic || hasPrivate && list.meaning.scope === undefined && isGlobal(list);
    const { outer = [], inner } = Object.groupBy(usable, (it) => isOuter(it) ? "outer" : "inner");
    if (inner === undefined) return outer;
    const [partner, ...rivals] = withoutRepetitions(outer);
    if (partner === undefined || rivals.length > 0) return inner;
    return inner.map((list) => addPublicAddresses(list, partner));
  });
}

/** The first address of each machine that has one. */
export function addressesOf({ machines }: NodeList): string[] {
  return machines.flatMap(({ address }) => address ?? []);
}

function isGlobal(list: NodeList): boolean {
  return addressesOf(list).every(isGlobalAddress);
}

/** Matches machines by name, or by position if neither list has names. Otherwise it adds nothing. */
function addPublicAddresses(list: NodeList, partner: NodeList): NodeList {
  const isNamed = ({ machines }: NodeList) => machines.some(({ name }) => name !== undefined);
  const byName = isNamed(list) && isNamed(partner);
  const isInOrder = list.machines.length === partner.machines.length &&
    (list.machines.length === 1 || !isNamed(list) && !isNamed(partner));
  if (!byName && !isInOrder) return list;
  const named = new Map(partner.machines.map((machine) => [machine.name, machine]));
  const machines = list.machines.map((machine, index) => {
    const same = byName ? named.get(machine.name) : partner.machines[index];
    return { ...machine, publicAddress: machine.publicAddress ?? same?.address };
  });
  return { ...list, machines, origins: [...list.origins, ...partner.origins] };
}

/** Leaves out lists whose machines are all in a list that says more, such as `master_ip` next to `master_ips`. */
export function withoutRepetitions(lists: readonly NodeList[]): NodeList[] {
  const weigh = ({ machines, meaning }: NodeList) =>
    8 * machines.length + (machines[0]?.publicAddress === undefined ? 0 : 4) +
    (machines[0]?.name === undefined ? 0 : 2) + (meaning.family === "" ? 1 : 0);
  const known = new Set<string | undefined>();
  const kept = new Set<NodeList>();
  for (const list of lists.toSorted((one, other) => weigh(other) - weigh(one))) {
    if (addressesOf(list).every((address) => known.has(address))) continue;
    kept.add(list);
    for (const { address, publicAddress } of list.machines) known.add(address).add(publicAddress);
  }
  return lists.filter((list) => kept.has(list));
}
