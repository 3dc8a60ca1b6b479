import { formatCount } from "../../../definition/quote.ts";
import { type Problem, UsageError } from "../../../errors.ts";
import { quoteForShell } from "../../../quote_for_shell.ts";
import { safe } from "../../../safe_text.ts";
import type { CommandContext } from "../../cli_context.ts";
import { styled } from "../../output/terminal.ts";
import { decodeText } from "../../session/decode_text.ts";
import { type ParsedInventory, parseInventory } from "../../../importers/ansible_inventory.ts";
import type { Draft } from "../../../importers/draft.ts";
import type { DraftChecker } from "./draft_checker.ts";
import type { InitOptions } from "./init_options.ts";
import { parseTerraformOutput } from "../../../importers/terraform_output.ts";

/**
 * Reads what `--terraform` or `--inventory` says about the cluster; otherwise the draft is empty.
 * @throws UsageError when the file is not valid
 */
export async function initialDraft(
  options: InitOptions,
  checker: DraftChecker,
  context: CommandContext,
): Promise<Draft> {
  const { terraform, inventory } = options;
  if (terraform !== undefined) {
    const { text, source } = await readInput(terraform, "terraform output -json", context);
    return await assertValid(parseTerraformOutput(text, source), source, checker);
  }
  if (inventory === undefined) return {};
  const program = "ansible-inventory -i inventory.ini --list";
  const { text, source } = await readInput(inventory, program, context);
  const parsed = parseInventory(text, source);
  const nodes = await assertValid(parsed.draft, source, checker);
  return await addSettings(nodes, parsed, { source, checker, options, context });
}

/** @param program creates the file */
async function readInput(
  path: string,
  program: string,
  { ports, readInput }: CommandContext,
): Promise<{ readonly text: string; readonly source: string }> {
  const bytes = path === "-" ? await readInput() : await ports.files.read(path);
  if (bytes === undefined) {
    throw new UsageError(`file not found: "${path}"`, [
      `to create it: ${program} >${quoteForShell(path)}`,
    ]);
  }
  return {
    text: decodeText(bytes),
    source: path === "-" ? "standard input" : path,
  };
}

/** The questions ask for anything that these rules require. */
const postponedRules = ["missing-key", "no-master", "address-in-network"];

function findError(problems: readonly Problem[]): Problem | undefined {
  return problems.find(({ severity, rule }) =>
    severity === "error" && !postponedRules.includes(rule)
  );
}

async function assertValid(draft: Draft, source: string, checker: DraftChecker): Promise<Draft> {
  const error = findError(await checker.problems(draft));
  if (error === undefined) return draft;
  const hints = error.hint === undefined ? [] : [error.hint];
  throw new UsageError(`${source} does not contain a valid definition: ${error.message}`, hints);
}

/** Adds all settings that hakube accepts, and prints what it uses and what it does not. */
async function addSettings(
  nodes: Draft,
  { settings, differences, unused }: ParsedInventory,
  { source, checker, options, context: { terminal } }: {
    readonly source: string;
    readonly checker: DraftChecker;
    readonly options: InitOptions;
    readonly context: CommandContext;
  },
): Promise<Draft> {
  const used: string[] = [];
  const warnings: string[] = [];
  let draft = nodes;
  for (const { variables, addTo } of settings) {
    const next = addTo(draft);
    const error = findError(await checker.newErrors(draft, next));
    if (error === undefined) {
      draft = next;
      used.push(...variables);
    } else warnings.push(`${variables.join(" and ")} not used: ${error.message}`);
  }
  if (options.quiet) return draft;
  const { masters = [], workers = [] } = draft;
  const nodeCounts = [formatCount(masters.length, "master"), formatCount(workers.length, "worker")];
  terminal.err(safe`used from ${source}: ${[...nodeCounts, ...used].join(", ")}\n`);
  for (const warning of [...warnings, ...differences]) {
    terminal.err(safe`${styled(terminal, "yellow", "warning")}: ${warning}\n`);
  }
  if (unused.length > 0) {
    const names = options.verbose ? `: ${unused.join(", ")}` : " (to list them, add --verbose)";
    terminal.err(safe`not used: ${formatCount(unused.length, "other variable")}${names}\n`);
  }
  return draft;
}
