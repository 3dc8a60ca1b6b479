import assert from "node:assert/strict";
import { textProblems } from "../../tests/support/in_process/definition_problems.ts";
import { validDefinition } from "../../tests/support/fakes/valid_definition.ts";

Deno.test("schemaFindings() says to update hakube only for a higher definitionVersion", () => {
  const hint = (definitionVersion: unknown): string | undefined =>
    textProblems(JSON.stringify(validDefinition({ definitionVersion })))
      .find(({ path }) => path === "/definitionVersion")?.hint;
  assert.match(hint(2) ?? "", /update hakube/);
  assert.equal(hint(0), undefined);
});
