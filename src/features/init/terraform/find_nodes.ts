import { quote } from "../../../text.ts";
import { didYouMean } from "../../../definition/suggest.ts";
import { UsageError } from "../../../errors.ts";
import { quoteForShell } from "../../../quote_for_shell.ts";
import type { DraftNode } from "../../../definition/edit/new_definition.ts";
import { toNodeName } from "../node_names.ts";
import { type ChoiceContext, chooseReading } from "./choose_output.ts";
import {
  addressesOf,
  hasAddresses,
  listsOfRole,
  type NodeList,
  pairAddresses,
  poolKey,
  selectRole,
  withoutRepetitions,
} from "./node_lists.ts";
import type { Role } from "./output_names.ts";

export const nodeFormHint = 'write each node as an address, or as an object with "private_ip"';

/**
 * Finds the outputs with the nodes of a role, by their names.
 * @throws UsageError when several fit and there is no terminal; InterruptedError
 */
export async function findLists(
  all: readonly NodeList[],
  role: Role,
  context: ChoiceContext,
): Promise<readonly NodeList[]> {
  const paired = withoutRepetitions(pairAddresses(listsOfRole(all, role)));
  // Next to private addresses, other public ones may belong to the same machines.
  const inner = paired.filter(({ isPublic }) => !isPublic);
  const usable = inner.length > 0 ? inner : paired;
  const main = usable.filter(({ meaning }) => meaning.pool === "");
  const lists = usable.filter((list) => !mayBeSecondAddresses(list, main));
  const arePools = (family: readonly NodeList[]): boolean =>
    new Set(family.map(poolKey)).size === family.length &&
    !family.some((list) => mayBeSecondAddresses(list, family));
  const families = Map.groupBy(lists, ({ meaning }) => meaning.family);
  const plain = families.get("");
  const readings = (plain === undefined ? [...families.values()] : [plain]).flatMap((family) =>
    arePools(family) ? [family] : family.map((list) => [list])
  ).map((value) => ({
    name: value.map(({ origins }) => origins[0]).join(","),
    addresses: value.flatMap(addressesOf),
    value,
  }));
  const areSingle = readings.every(({ addresses }) => addresses.length === 1);
  const example = quoteForShell(
    readings.slice(areSingle ? 0 : -1).map(({ name }) => name).join(","),
  );
  const hint = `name one, or several with commas: --${role}-output ${example}`;
  return await chooseReading(readings, `the ${role}`, hint, context) ?? [];
}

/** `secondary` can be a pool of machines, or a second interface of the machines in a list of the same length. */
function mayBeSecondAddresses(list: NodeList, others: readonly NodeList[]): boolean {
  return list.meaning.words.includes("secondary") &&
    others.some((other) => other !== list && other.machines.length === list.machines.length);
}

/**
 * Returns the outputs that the user has named, with the public addresses that belong to them.
 * @param names separated by commas
 * @throws UsageError
 */
export function namedLists(
  all: readonly NodeList[],
  role: Role,
  names: string,
  source: string,
): NodeList[] {
  const named = [...new Set(names.split(",").map((name) => name.trim()))].map((name) => {
    const list = all.find(({ origins }) => origins[0] === name);
    if (list === undefined) {
      const known = all.filter(hasAddresses).map(({ origins }) => origins[0]);
      throw new UsageError(`${source} has no output ${quote(name)}`, [didYouMean(name, known)]);
    }
    if (!hasAddresses(list)) throw noAddressesError(name, source);
    return selectRole(list, role) ?? list;
  });
  const paired = named.map((list) => {
    const partners = all.filter((other) =>
      other.isPublic && other.meaning.topic === list.meaning.topic &&
      poolKey(other) === poolKey(list)
    );
    return list.isPublic ? list : pairAddresses([list, ...partners])[0] ?? list;
  });
  return withoutRepetitions(paired);
}

/** The error for an output that should have nodes. */
export function noAddressesError(name: string, source: string): UsageError {
  const message = `the output ${quote(name)} in ${source} contains no addresses`;
  return new UsageError(message, [nodeFormHint]);
}

/**
 * Names the machines of the lists.
 * @param masters a list such as `node_ips` can repeat them
 * @throws UsageError when a machine has no address, because the cluster would lack a node
 */
export function toNodes(
  lists: readonly NodeList[],
  role: Role,
  source: string,
  masters: readonly DraftNode[] = [],
): DraftNode[] {
  const stem = role.slice(0, -1);
  const taken = new Set(
    masters.flatMap(({ privateIP, publicIP }) => publicIP ? [privateIP, publicIP] : [privateIP]),
  );
  const entries = lists.toSorted(byPool).flatMap(({ origins: [origin], meaning, machines }) => {
    const isNumbered = machines.length === 1 && /^\d+$/.test(meaning.pool);
    return machines
      .filter(({ address = "" }) => meaning.topic === "workers" || !taken.has(address))
      .map(({ name = isNumbered ? stem + meaning.pool : undefined, ...rest }) => ({
        ...rest,
        name,
        origin,
      }));
  });
  const names = new Set(entries.map(({ name }) => name));
  let number = 0;
  return entries.map(({ name, address, publicAddress, isAmbiguous, origin }) => {
    while (name === undefined && names.has(`${stem}${number}`)) number++;
    const nodeName = name === undefined ? `${stem}${number++}` : toNodeName(name);
    const place = `${nodeName} in the output ${quote(origin)} of ${source}`;
    if (address === undefined) {
      throw new UsageError(`${place} has no address for the other nodes`, [nodeFormHint]);
    }
    if (isAmbiguous) {
      throw new UsageError(`${place} could be one machine or several`, [
        `if each address is a machine, write flatten(...) in the output, or use --${role}`,
      ]);
    }
    const hasPublic = publicAddress !== undefined && publicAddress !== address;
    return { nodeName, privateIP: address, ...(hasPublic && { publicIP: publicAddress }) };
  });
}

const collator = new Intl.Collator("en", { numeric: true });

/** The main pool comes first, and 2 before 10. */
function byPool(one: NodeList, other: NodeList): number {
  return collator.compare(one.meaning.pool, other.meaning.pool);
}
