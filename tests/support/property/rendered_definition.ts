import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { bundledHooks, readTemplates } from "../../../src/assets/templates.ts";
import {
  checkDefinition,
  type CheckedDefinition,
} from "../../../src/definition/check_definition.ts";
import type { DefinitionDeps } from "../../../src/definition/definition_deps.ts";
import { parseDefinition } from "../../../src/definition/parse_definition.ts";
import { DefinitionError } from "../../../src/errors.ts";
import type { ClusterPlan } from "../../../src/plan/plan.ts";
import { checkIds } from "../../../src/preflight/preflight_checks.ts";
import { checkMergedSettings } from "../../../src/plan/check_merged_settings.ts";
import { knownNetworks } from "../../../src/plan/network/network_providers.ts";
import { planCluster } from "../../../src/plan/plan_cluster.ts";
import { releaseCatalog } from "../../../src/plan/release_catalog.ts";
import { bootRenderer } from "../node/local_scripts.ts";
import { hookTexts, type WrittenDefinition } from "./valid_definitions.ts";

/** The templates, read only once. */
export const templates = await readTemplates(denoFiles);

const deps: DefinitionDeps = {
  releases: releaseCatalog,
  today: "2026-11-23",
  allowTwoMasters: false,
  changesSettings: true,
  examinesAddons: true,
  checkMergedSettings,
  bundledHooks,
  networks: knownNetworks,
  preflightChecks: checkIds,
  fileText: () => undefined,
  isTooLarge: () => false,
  hasSecretFile: () => true,
  localPath: (reference) => reference,
  localChart: () => ({}),
  manifestDirectory: () => undefined,
  hookText: (reference) => hookTexts.get(reference),
};

/** @param text JSON or YAML. @throws DefinitionError */
export function parsePlan(text: string): ClusterPlan {
  return planCluster(checkText(text).definition);
}

/** @param text JSON or YAML. @throws DefinitionError */
export function checkText(text: string): CheckedDefinition {
  return checkDefinition(parseDefinition(text, "standard input"), deps);
}

/** @throws Error with all problems when the definition is invalid */
export function createPlan(written: WrittenDefinition): ClusterPlan {
  try {
    return parsePlan(JSON.stringify(written, null, 1));
  } catch (error) {
    if (!(error instanceof DefinitionError)) throw error;
    throw new Error(error.problems.map(({ message }) => message).join("\n"), { cause: error });
  }
}

/** The boot scripts by node name. */
export function renderScripts(plan: ClusterPlan): Map<string, string> {
  const renderScript = bootRenderer(plan, templates);
  return new Map(
    plan.nodes.map((node) => [node.node.nodeName, renderScript(node, "ssh-ed25519 AAAA hakube")]),
  );
}
