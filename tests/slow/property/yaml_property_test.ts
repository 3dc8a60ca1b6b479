import assert from "node:assert/strict";
import { definitionDigest } from "../../../src/assets/definition_digest.ts";
import { jsoncToYaml } from "../../../src/definition/jsonc_to_yaml.ts";
import { writtenDefinition } from "../../../src/definition/written_definition.ts";
import { fc } from "../../support/property/fast_check.ts";
import { checkText } from "../../support/property/rendered_definition.ts";
import { validDefinitions } from "../../support/property/valid_definitions.ts";

Deno.test("a definition means the same in JSON, in YAML, and with all defaults written out", async () => {
  await fc.assert(
    fc.property(validDefinitions, (written) => {
      const json = JSON.stringify(written, undefined, 2);
      const { definition, warnings } = checkText(json);
      const yaml = checkText(jsoncToYaml(json));
      assert.deepEqual(yaml.definition, definition);
      assert.deepEqual(
        yaml.warnings.map(({ message }) => message).sort(),
        warnings.map(({ message }) => message).sort(),
      );
      const complete = JSON.stringify(writtenDefinition(definition));
      for (const text of [complete, jsoncToYaml(complete)]) {
        const other = checkText(text).definition;
        assert.deepEqual({ ...other, input: definition.input }, definition);
        assert.equal(definitionDigest(other), definitionDigest(definition));
      }
    }),
    { numRuns: 50 },
  );
});
