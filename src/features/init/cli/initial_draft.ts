import { formatCount } from "../../../text.ts";
import { UsageError } from "../../../errors.ts";
import type { Draft } from "../../../definition/edit/new_definition.ts";
import { acceptImport, type ImportResult } from "../imported_cluster.ts";
import { importInventory } from "../kubespray/ansible_inventory.ts";
import { importTerraformOutput } from "../terraform/terraform_output.ts";
import { inventoryFormat, type OutputFormat, terraformFormat } from "../input_limits.ts";
import { readToolOutput } from "../tool_output.ts";
import type { Prompter } from "../../../ports.ts";
import { safe } from "../../../safe_text.ts";
import type { CommandContext } from "../../../cli/cli_context.ts";
import { printWarning } from "../../../cli/output/error_report.ts";
import { decodeText } from "../../../formats/decode_text.ts";
import type { DraftChecker } from "./draft_checker.ts";
import type { InitOptions } from "./init_options.ts";

/** Kubespray's sample has more than a hundred variables. */
const maxListed = 20;

interface ImportContext {
  readonly options: InitOptions;
  readonly context: CommandContext;
  readonly checker: DraftChecker;
  /** undefined: do not ask. */
  readonly prompter: Prompter | undefined;
}

/**
 * Reads what `--terraform` or `--inventory` says about the cluster; otherwise the draft is empty.
 * @throws UsageError when the file is not valid; InterruptedError
 */
export async function initialDraft(init: ImportContext): Promise<Draft> {
  const { options, context: { ports, readInput }, checker, prompter } = init;
  const { terraform, inventory, mastersOutput: masters, workersOutput: workers } = options;
  if (terraform === undefined && (masters ?? workers) !== undefined) {
    throw new UsageError("--masters-output and --workers-output need --terraform", [
      "to read the outputs: terraform output -json >outputs.json, then add --terraform outputs.json",
    ]);
  }
  const path = terraform ?? inventory;
  if (path === undefined) return {};
  const source = path === "-" ? "standard input" : path;
  const format = terraform === undefined ? inventoryFormat : terraformFormat;
  const text = decodeText(await readToolOutput(path, source, format, { ...ports, readInput }));
  const givenKeys = keysFromOptions(options);
  const imported = terraform === undefined
    ? importInventory(text, source, givenKeys)
    : await importTerraformOutput(text, {
      source,
      prompter,
      givenKeys,
      named: { masters, workers },
    });
  const result = await acceptImport(imported, source, checker, givenKeys);
  if (!options.quiet) printImport(result, source, format, init);
  return result.draft;
}

function keysFromOptions(options: InitOptions): Set<string> {
  const values = {
    clusterName: options.clusterName,
    masters: options.masters,
    workers: options.workers,
    loadBalancer: options.loadBalancer,
    // The load balancer on each node has its own address.
    masterLoadBalancerAddress: options.loadBalancer === "local" ? "" : options.address,
    "hooks.networkProvider": options.network,
    podNetworkCIDR: options.podNetwork,
    serviceCIDR: options.serviceNetwork,
    kubernetesVersion: options.kubernetesVersion,
    sshLoginUser: options.loginUser,
    sshLoginKey: options.loginKey,
    sshJumpHost: options.jumpHost,
  };
  return new Set(Object.entries(values).flatMap(([key, value]) => value === undefined ? [] : key));
}

function printImport(
  { used, replaced, warnings, unused }: ImportResult,
  source: string,
  { entry }: OutputFormat,
  { options, context: { terminal } }: ImportContext,
): void {
  terminal.err(safe`used from ${source}: ${used.join(", ") || "nothing"}\n`);
  if (replaced.length > 0) terminal.err(safe`replaced by options: ${replaced.join(", ")}\n`);
  for (const warning of warnings) printWarning(warning, terminal);
  if (unused.length === 0) return;
  const isListed = options.verbose || unused.length <= maxListed;
  const names = isListed ? `: ${unused.join(", ")}` : " (to list them, add --verbose)";
  terminal.err(safe`not used: ${formatCount(unused.length, `other ${entry}`)}${names}\n`);
}
