import type { Finding } from "../../../finding.ts";
import { listNames, quote } from "../../../text.ts";
import { isObject } from "../../../json.ts";
import { addressesIn } from "../find_addresses.ts";
import type { ImportedCluster } from "../imported_cluster.ts";
import type { ApiAddress } from "./api_address.ts";
import { nodeFormHint } from "./find_nodes.ts";
import { wordsIn } from "./machines.ts";
import { hasAddresses, type NodeList } from "./node_lists.ts";
import { meaningOf, namesKubernetes } from "./output_names.ts";
import type { Output } from "./outputs.ts";

/** Names each output with an address that is not in the result, and lists the other unused outputs. */
export function describeRest(
  outputs: readonly Output[],
  origins: readonly string[],
  result: unknown,
): Pick<ImportedCluster, "warnings" | "unused"> {
  const used = new Set(origins);
  const known = new Set(addressesIn(result));
  const warnings: Finding[] = [];
  const unused: string[] = [];
  for (const output of outputs) {
    const value = typeof output.value === "string" ? wordsIn(output.value) : output.value;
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
): Finding {
  const shown = isSensitive ? "(sensitive)" : listNames(addresses, 5);
  const message = `addresses in the output ${quote(name)} are not used: ${shown}`;
  if (isUsed) return { message };
  if (words.includes("bastion")) {
    return { message, hint: "to connect through it, add --jump-host" };
  }
  if (topic === "api") {
    return { message, hint: "to choose the address of the API, use --address" };
  }
  if (topic === "other" || topic === undefined || scope === "public") return { message };
  const option = topic === "masters" ? "--masters-output" : "--workers-output";
  return { message, hint: `if these are more nodes, name all their outputs with ${option}` };
}

/** Machines that are still starting have no address yet. */
export function emptyListWarnings(all: readonly NodeList[], hasWorkers: boolean): Finding[] {
  return all.filter((list) => {
    const { topic, family, pool, scope, isAddress, words } = list.meaning;
    const isOfNodes = family === "" ||
      topic === "workers" && (isAddress || words.at(-1) === "workers");
    if (!isOfNodes || scope === "public" || hasAddresses(list)) return false;
    if (pool !== "") return isAddress && (topic === "masters" || topic === "workers");
    return !hasWorkers && (topic === "workers" || topic === "nodes") && list.machines.length > 0;
  }).map(({ origins }) => ({
    message: `the output ${quote(origins[0])} contains no addresses`,
    hint: nodeFormHint,
  }));
}

/** For the lists that are used although they have only public addresses. */
export function publicAddressWarnings(lists: readonly NodeList[]): Finding[] {
  const names = new Set(lists.filter(({ isPublic }) => isPublic).map(({ origins }) => origins[0]));
  return [...names].map((name) => ({
    message: `nodes reach each other at the public addresses in the output ${quote(name)}`,
    hint: "if the machines also have private addresses, add an output with them",
  }));
}

/** For workers that may be other machines, or belong to another cluster. */
export function doubtfulWorkerWarnings(
  masters: readonly NodeList[],
  workers: readonly NodeList[],
): Finding[] {
  const hint = "if they are not, name the workers with --workers-output or --workers";
  const families = new Set(masters.map(({ meaning }) => meaning.family));
  return workers.flatMap(({ origins: [origin], meaning: { family }, machines }) => {
    if (family !== "" && masters.length > 0 && !families.has("") && !families.has(family)) {
      const message = `the output ${quote(origin)} is not named like that of the masters, ` +
        "but its machines count as workers";
      return [{ message, hint }];
    }
    if (meaningOf(origin).topic === "workers") return [];
    const names = machines.flatMap(({ name, role }) =>
      name === undefined || role !== undefined || meaningOf(name).topic === "nodes" ? [] : name
    );
    const message = `machines without a role in the output ${quote(origin)} count as workers`;
    return names.length === 0 ? [] : [{ message: `${message}: ${listNames(names, 10)}`, hint }];
  });
}

/** Names the fields of machines that a definition has keys for. @param used the outputs with the nodes */
export function unusedFieldWarnings(used: readonly Output[]): Finding[] {
  return used.flatMap(({ name, value }) => {
    const fields = [...new Set(settingFieldsIn(value))];
    return fields.length === 0 ? [] : [{
      message: `fields in the output ${quote(name)} are not used: ${listNames(fields, 5)}`,
      hint: "add them to the nodes in the definition: sshLoginUser, sshPort, labels, taints",
    }];
  });
}

const settingField = /^(?:(?:ssh_?)?(?:user(?:name)?|port)|(?:node_?)?(?:labels|taints))$/i;

function settingFieldsIn(value: unknown): string[] {
  if (Array.isArray(value)) return value.flatMap(settingFieldsIn);
  if (!isObject(value)) return [];
  return Object.entries(value).flatMap(([key, item]) =>
    settingField.test(key) ? key : settingFieldsIn(item)
  );
}

/** Nothing says which program puts a virtual IP on the masters, or what a plain load balancer is for. */
export function loadBalancerWarning(api: ApiAddress | undefined): Finding[] {
  if (api === undefined) return [];
  const { meaning } = api.output;
  const isVirtual = meaning.words.includes("vip");
  if (!isVirtual && (namesKubernetes(meaning) || meaning.words.includes("api"))) return [];
  return [{
    message: `hakube expects your own load balancer at the output ${quote(api.output.name)}`,
    hint: isVirtual
      ? "to let the masters share this address, add --load-balancer keepalived"
      : "if it is for applications and not for the API, delete masterLoadBalancerAddress",
  }];
}
