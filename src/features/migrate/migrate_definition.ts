/**
 * This folder converts a definition of hakube-installer. It edits the text, so that the comments and the layout stay.
 */

import { DefinitionError } from "../../errors.ts";
import type { DefinitionDeps } from "../../definition/definition_deps.ts";
import { definitionEditor } from "../../definition/edit/edit_definition.ts";
import { hasYamlName } from "../../definition/file_format.ts";
import { hashCommentsToJsonc } from "../../definition/hash_comments.ts";
import { pathLabel, toPointer } from "../../definition/json_path.ts";
import { parseDefinition, positionLookup } from "../../definition/parse_definition.ts";
import { parseJsonc } from "../../definition/parse_jsonc.ts";
import { readTree } from "../../definition/syntax_tree.ts";
import { isObject } from "../../json.ts";
import {
  cloudConfigRule,
  cloudProviderRule,
  hookNameRule,
  networkDefaultRule,
  userHookRule,
  weaveRule,
} from "./hook_rules.ts";
import { expiryRule, loadBalancerRule, masterFQDNRule, nullRule } from "./key_rules.ts";
import type { MigrationFinding, MigrationRule, OldDefinition } from "./old_definition.ts";
import {
  dockerVersionRule,
  etcdVersionRule,
  kubernetesVersionRule,
  missingVersionRule,
} from "./version_rules.ts";

/** A change of the text, or a note about a value that means something else now. */
export interface MigrationEdit {
  /** `changed`: the text was edited; `note`: it was not. */
  readonly kind: "changed" | "note";
  /** JSON Pointer into the old text; empty for the whole definition. */
  readonly path: string;
  /** Readable name of the value, for example `kubernetesVersion`. */
  readonly subject: string;
  readonly what: string;
  readonly why: string;
}

/** A converted definition. */
export interface Migration {
  readonly text: string;
  /** Most important first; empty if the definition was up to date. */
  readonly changes: readonly MigrationEdit[];
}

/** Most important first. */
const rules: readonly MigrationRule[] = [
  kubernetesVersionRule,
  cloudProviderRule,
  weaveRule,
  networkDefaultRule,
  userHookRule,
  cloudConfigRule,
  etcdVersionRule,
  loadBalancerRule,
  masterFQDNRule,
  hookNameRule,
  dockerVersionRule,
  expiryRule,
  nullRule,
];

/**
 * Converts a definition of hakube-installer to the current format. Comments, layout and the order of keys stay.
 * An up-to-date definition does not change at all.
 * @param file name of the source, for messages
 * @throws DefinitionError if the text is not JSON, apart from `#` comments
 */
export function migrateDefinition(
  text: string,
  file: string,
  deps: Pick<DefinitionDeps, "releases" | "bundledHooks">,
): Migration {
  // hakube-installer did not read YAML.
  if (hasYamlName(file)) return { text, changes: [] };
  const mark = text.startsWith("\ufeff") ? "\ufeff" : "";
  const comments = hashCommentsToJsonc(text.slice(mark.length));
  const { problems, value } = parseDefinition(comments.text, file, "json");
  if (problems.length > 0) throw new DefinitionError(file, problems);
  if (!isObject(value)) return { text, changes: [] };
  const converted = applyRules(comments.text, rules, deps);
  // An up-to-date definition may belong to a running cluster with another version.
  const isOld = converted.findings.some(({ edits }) => edits.length > 0);
  // This rule comes after the others, which may remove the first key.
  const added = isOld ? applyRules(converted.text, [missingVersionRule], deps) : undefined;
  const findings = [...converted.findings, ...added?.findings ?? []];
  const changes = [...findings.map(toChange), ...commentChanges(comments.count)];
  return { text: mark + (added ?? converted).text, changes: [...clusterNote(changes), ...changes] };
}

function applyRules(
  text: string,
  chosen: readonly MigrationRule[],
  deps: OldDefinition["deps"],
): { readonly text: string; readonly findings: readonly MigrationFinding[] } {
  const { value } = readTree(parseJsonc(text).root, positionLookup(text));
  const editor = definitionEditor(text, "json");
  const findings = chosen.flatMap((rule) => rule({ editor, value, deps }));
  return { text: editor.apply(findings.flatMap(({ edits }) => edits)), findings };
}

function toChange({ path, what, why, edits }: MigrationFinding): MigrationEdit {
  const kind = edits.length > 0 ? "changed" : "note";
  return { kind, path: toPointer(path), subject: formatSubject(path), what, why };
}

function formatSubject(path: MigrationFinding["path"]): string {
  const [role, index] = path;
  const isNode = typeof index === "number" && path.length > 2;
  return isNode ? `${role}[${index}].${pathLabel(path)}` : path.join(".");
}

function commentChanges(count: number): MigrationEdit[] {
  if (count === 0) return [];
  return [{
    kind: "changed",
    path: "",
    subject: "comments",
    what: `changed ${count} from # to //`,
    why: "JSON with comments only supports //",
  }];
}

/** Warns those who still run a cluster of hakube-installer. */
function clusterNote(changes: readonly MigrationEdit[]): MigrationEdit[] {
  if (!changes.some(({ kind, path }) => kind === "changed" && path !== "")) return [];
  return [{
    kind: "note",
    path: "",
    subject: "the cluster",
    what: "must be installed from scratch",
    why:
      "hakube cannot take over a cluster or assets of hakube-installer: use new machines and an " +
      "empty assets directory",
  }];
}
