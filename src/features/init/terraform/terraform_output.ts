/** This folder finds the nodes and the address of the API in the outputs of Terraform. */

import { expandDefinition } from "../../../definition/expand_definition.ts";
import { parseDefinition } from "../../../definition/parse_definition.ts";
import { listNames } from "../../../text.ts";
import { UsageError } from "../../../errors.ts";
import { isObject } from "../../../json.ts";
import type { Draft } from "../../../definition/edit/new_definition.ts";
import { type ImportedCluster, setting } from "../imported_cluster.ts";
import { assertNodeCount } from "../input_limits.ts";
import { findApiAddress } from "./api_address.ts";
import type { ChoiceContext } from "./choose_output.ts";
import { findLists, namedLists, noAddressesError, toNodes } from "./find_nodes.ts";
import { hasAddresses, listsOfRole, type NodeList, toNodeList } from "./node_lists.ts";
import type { Role } from "./output_names.ts";
import {
  describeRest,
  doubtfulWorkerWarnings,
  emptyListWarnings,
  loadBalancerWarning,
  publicAddressWarnings,
  unusedFieldWarnings,
} from "./output_warnings.ts";
import { type Output, parseOutputs, partsOf } from "./outputs.ts";

export interface TerraformOptions extends ChoiceContext {
  /** The outputs that the user has named for a role, separated by commas. */
  readonly named: Readonly<Record<Role, string | undefined>>;
  /** The keys of the definition that options set. hakube does not look for them. */
  readonly givenKeys: ReadonlySet<string>;
}

/**
 * Reads the output of `terraform output -json`: a whole definition in `cluster_definition`, or else the outputs whose
 * names say that they have masters, workers or the address of the API.
 * @throws UsageError, InterruptedError
 */
export async function importTerraformOutput(
  text: string,
  options: TerraformOptions,
): Promise<ImportedCluster> {
  const outputs = parseOutputs(text, options.source);
  const definition = outputs.find(({ name }) => name === "cluster_definition");
  if (definition === undefined || (options.named.masters ?? options.named.workers) !== undefined) {
    return await importOutputs(outputs.flatMap(partsOf), options);
  }
  const draft = parseDefinitionOutput(definition.value, options.source);
  const origins = [definition.name];
  const others = outputs.filter((output) => output !== definition);
  return { draft, origins, settings: [], ...describeRest(others, origins, draft) };
}

function parseDefinitionOutput(value: unknown, source: string): Draft {
  const parsed = typeof value === "string"
    ? parseDefinition(value, "cluster_definition")
    : undefined;
  const definition = parsed?.problems.length === 0 ? parsed.value : value;
  if (!isObject(definition)) {
    const message = `the output "cluster_definition" in ${source} is not a cluster definition`;
    const causes = parsed?.problems.slice(0, 1).map((problem) => problem.message) ?? [];
    throw new UsageError(message, [...causes, "it must be an object, or a text in JSON or YAML"]);
  }
  // A node can be just its address, but the questions need objects.
  const expanded = expandDefinition(definition);
  const roles = Object.entries(isObject(expanded) ? expanded : {})
    .filter(([key]) => key === "masters" || key === "workers");
  // Terraform writes null for a value that is not set.
  const entries = [...Object.entries(definition), ...roles].filter(([, item]) => item !== null);
  return Object.fromEntries(entries);
}

async function importOutputs(
  outputs: readonly Output[],
  options: TerraformOptions,
): Promise<ImportedCluster> {
  const { source, named, givenKeys } = options;
  const all = outputs.map(toNodeList);
  const choose = async (role: Role) => {
    if (givenKeys.has(role)) return [];
    const names = named[role];
    if (names !== undefined) return namedLists(all, role, names, source);
    return await findLists(all, role, options);
  };
  const masterLists = await choose("masters");
  if (masterLists.length === 0 && !givenKeys.has("masters")) throw noMastersError(all, source);
  const workerLists = await choose("workers");
  const lists = [...masterLists, ...workerLists];
  assertNodeCount(lists.reduce((sum, { machines }) => sum + machines.length, 0), source);
  const masters = toNodes(masterLists, "masters", source);
  const workers = toNodes(workerLists, "workers", source, masters);
  const draft = { ...(masters.length > 0 && { masters }), ...(workers.length > 0 && { workers }) };
  const origins = lists.flatMap((list) => list.origins);
  const used = new Set(origins);
  const api = givenKeys.has("masterLoadBalancerAddress")
    ? undefined
    : await findApiAddress(outputs, masters, options);
  const apiOrigins = api === undefined ? [] : [api.output.name];
  const rest = describeRest(outputs, [...origins, ...apiOrigins], [draft, api?.address]);
  return {
    draft,
    origins,
    settings: setting(apiOrigins, "masterLoadBalancerAddress", api?.address),
    warnings: [
      ...rest.warnings,
      ...emptyListWarnings(all, workers.length > 0 || givenKeys.has("workers")),
      ...publicAddressWarnings(lists),
      ...(named.workers === undefined ? doubtfulWorkerWarnings(masterLists, workerLists) : []),
      ...unusedFieldWarnings(outputs.filter(({ name }) => used.has(name))),
      ...(givenKeys.has("loadBalancer") ? [] : loadBalancerWarning(api)),
    ],
    unused: rest.unused,
  };
}

function noMastersError(all: readonly NodeList[], source: string): UsageError {
  const names = all.filter(hasAddresses).map(({ origins }) => origins[0]);
  const empty = listsOfRole(all, "masters").find(({ meaning }) => meaning.family === "");
  if (empty !== undefined) return noAddressesError(empty.origins[0], source);
  return new UsageError(`${source} contains no masters`, [
    'add an output named "cluster_definition" or "masters", or name one with --masters-output',
    `the outputs with addresses are: ${listNames(names, 20) || "none"}`,
  ]);
}
