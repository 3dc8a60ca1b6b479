import assert from "node:assert/strict";
import { z } from "zod";
import { formsAt } from "../../src/definition/keys/schema_at.ts";
import { parseJson } from "../../src/formats/read_json.ts";
import { knownNetworks } from "../../src/spec/network/network_providers.ts";
import { releaseCatalog } from "../../src/spec/release_catalog.ts";
import { definitionDeps } from "../support/samples/definition_deps.ts";
import { textProblems } from "../support/in_process/definition_problems.ts";
import { sampleKeys, withValue } from "../support/samples/key_samples.ts";

/** Gives each key of the schema wrong values, and follows what hakube says. */

const mistakes = [600, 1.5, true, "1d", "600", "yes", "a b"];
const suggestion =
  /(?:\bwrite|such as|quotes:|did you mean|the unit:) (\[.*?\]|"[^"]*"(?!:)|true|false|\d+\w*)/g;

Deno.test("a value that a hint or the reference suggests is valid for its key", () => {
  const invalid = new Set<string>();
  let followed = 0;
  for (const { path, value, definition } of sampleKeys()) {
    const pointer = `/${path.join("/")}`;
    const errorsWith = (written: unknown) =>
      textProblems(
        JSON.stringify(withValue(definition, path, written)),
        definitionDeps({ releases: releaseCatalog, networks: knownNetworks }),
      ).filter((one) => one.severity === "error" && one.path === pointer);
    const follow = (suggested: unknown, advice: string) => {
      // These are the name of another key, and the start of a long value.
      if (suggested === "repository" || advice.endsWith('..."')) {
        return;
      }
      followed++;
      const fits = formsAt(path).some((form) => z.safeParse(form, suggested).success);
      if (
        !fits ||
        errorsWith(suggested).some(({ rule }) => /range|timeout|interval|version/.test(rule))
      ) invalid.add(`${pointer}: ${advice}`);
    };
    if (value !== undefined) follow(value, "its example");
    for (const mistake of mistakes) {
      for (const { message, hint = "" } of errorsWith(mistake)) {
        if (hint === "remove the quotes") follow(parseJson(`${mistake}`), hint);
        for (const [advice, text = ""] of `${message}\n${hint}`.matchAll(suggestion)) {
          follow(parseJson(text) ?? text, advice);
        }
      }
    }
  }
  assert.deepEqual([...invalid], []);
  assert.ok(followed > 500, `${followed}`);
});
