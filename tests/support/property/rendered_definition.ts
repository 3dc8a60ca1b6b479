import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { bundledHooks, readTemplates } from "../../../src/assets/templates.ts";
import {
  checkDefinition,
  type CheckedDefinition,
} from "../../../src/definition/check_definition.ts";
import type { DefinitionDeps } from "../../../src/definition/definition_deps.ts";
import { parseDefinition } from "../../../src/definition/parse_definition.ts";
import { DefinitionError } from "../../../src/errors.ts";
import { checkIds } from "../../../src/preflight/preflight_checks.ts";
import { checkMergedSettings } from "../../../src/spec/check_merged_settings.ts";
import { clusterSpec } from "../../../src/spec/cluster_spec.ts";
import { knownNetworks } from "../../../src/spec/network/network_providers.ts";
import { releaseCatalog } from "../../../src/spec/release_catalog.ts";
import type { ClusterSpec } from "../../../src/spec/spec.ts";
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
export function parseSpec(text: string): ClusterSpec {
  return clusterSpec(checkText(text).definition);
}

/** @param text JSON or YAML. @throws DefinitionError */
export function checkText(text: string): CheckedDefinition {
  return checkDefinition(parseDefinition(text, "standard input"), deps);
}

/** @throws Error with all problems when the definition is invalid */
export function createSpec(written: WrittenDefinition): ClusterSpec {
  try {
    return parseSpec(JSON.stringify(written, null, 1));
  } catch (error) {
    if (!(error instanceof DefinitionError)) throw error;
    throw new Error(error.problems.map(({ message }) => message).join("\n"), { cause: error });
  }
}

/** The boot scripts by node name. */
export function renderScripts(spec: ClusterSpec): Map<string, string> {
  const renderScript = bootRenderer(spec, templates);
  return new Map(
    spec.nodes.map((node) => [node.node.nodeName, renderScript(node, "ssh-ed25519 AAAA hakube")]),
  );
}
