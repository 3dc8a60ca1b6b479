import { checkDefinition } from "../../../src/definition/check_definition.ts";
import type { DefinitionDeps } from "../../../src/definition/definition_deps.ts";
import { parseDefinition } from "../../../src/definition/parse_definition.ts";
import { DefinitionError, type Problem } from "../../../src/errors.ts";
import { definitionDeps } from "../samples/definition_deps.ts";
import { validDefinition } from "../fakes/valid_definition.ts";

/**
 * Returns all problems of a definition, including warnings.
 * @throws every error that is not a DefinitionError
 */
export function textProblems(
  text: string,
  deps: DefinitionDeps = definitionDeps(),
  file = "cluster.json",
): readonly Problem[] {
  try {
    return checkDefinition(parseDefinition(text, file), deps).warnings;
  } catch (error) {
    if (error instanceof DefinitionError) return error.problems;
    throw error;
  }
}

/**
 * Returns the rules that {@link validDefinition} breaks with these overrides, as `rule /path` or `warning:rule /path`. It
 * omits the usual warning about dockerVersion.
 */
export function brokenRules(
  overrides: Record<string, unknown>,
  deps: Partial<DefinitionDeps> = {},
): string[] {
  const text = JSON.stringify(validDefinition({ dockerVersion: undefined, ...overrides }));
  return textProblems(text, definitionDeps(deps)).map(({ severity, rule, path }) =>
    `${severity === "warning" ? "warning:" : ""}${rule} ${path}`
  );
}
