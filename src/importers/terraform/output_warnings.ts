import { listNames, quote } from "../../definition/quote.ts";
import { addressesIn } from "../find_addresses.ts";
import type { ImportedCluster, ImportWarning } from "../imported_cluster.ts";
import type { ApiAddress } from "./api_address.ts";
import { nodeFormHint } from "./find_nodes.ts";
import { hasAddresses, type NodeList } from "./node_lists.ts";
import type { Output } from "./outputs.ts";

/** Names each output with an address that is not in the result, and lists the other unused outputs. */
export function describeRest(
  outputs: readonly Output[],
  origins: readonly string[],
  result: unknown,
): Pick<ImportedCluster, "warnings" | "unused"> {
  const used = new Set(origins);
  const known = new Set(addressesIn(result));
  const warnings: ImportWarning[] = [];
  const unused: string[] = [];
  for (const output of outputs) {
    // A list of nodes can be one long text.
    const value = typeof output.value === "string" ? output.value.split(/[\s,]+/) : output.value;
    const left = [...new Set(addressesIn(value))].filter((address) => !known.has(address));
    if (left.length > 0) warnings.push(leftOutWarning(output, left, used.has(output.name)));
    else if (!used.has(output.name)) unused.push(output.name);
  }
  return { warnings, unused };
}

function leftOutWarning(
  { name, meaning: { topic, scope, words }, isSensitive }: Output,
  addresses: readonly string[],
  isUsed: boolean,
): ImportWarning {
  const shown = isSensitive ? "(sensitive)" : listNames(addresses, 5);
  const message = `addresses in the output ${quote(name)} are not used: ${shown}`;
  if (isUsed) return { message };
  if (words.includes("bastion")) {
    return { message, hints: ["to connect through it, add --jump-host"] };
  }
  if (topic === "api") {
    return { message, hints: ["to choose the address of the API, use --address"] };
  }
  if (topic === "other" || topic === undefined || scope === "public") return { message };
  const option = topic === "masters" ? "--masters-output" : "--workers-output";
  return { message, hints: [`if these are more nodes, name all their outputs with ${option}`] };
}

/** Machines that are still starting have no address yet. */
export function emptyListWarnings(all: readonly NodeList[], hasWorkers: boolean): ImportWarning[] {
  return all.filter((list) => {
    const { topic, family, pool, scope, isAddress } = list.meaning;
    if (family !== "" || scope === "public" || hasAddresses(list)) return false;
    if (pool !== "") return isAddress && (topic === "masters" || topic === "workers");
    return !hasWorkers && (topic === "workers" || topic === "nodes") && list.machines.length > 0;
  }).map(({ origins }) => ({
    message: `the output ${quote(origins[0])} contains no addresses`,
    hints: [nodeFormHint],
  }));
}

/** For a list that is used although it has only public addresses. */
export function publicAddressWarning({ origins }: NodeList): ImportWarning {
  return {
    message: `nodes reach each other at the public addresses in the output ${quote(origins[0])}`,
    hints: ["if the machines also have private addresses, add an output with them"],
  };
}

/** Nothing says which program puts a virtual IP on the masters. */
export function virtualIpWarning(api: ApiAddress | undefined): ImportWarning[] {
  if (api === undefined || !api.output.meaning.words.includes("vip")) return [];
  return [{
    message: `hakube expects your own load balancer at the output ${quote(api.output.name)}`,
    hints: ["to let the masters share this address, add --load-balancer keepalived"],
  }];
}
