import assert from "node:assert/strict";
import * as z from "zod";
import { validDefinition } from "../../../tests/support/fakes/valid_definition.ts";
import { releaseCatalog } from "../../spec/release_catalog.ts";
import { object, optional } from "./key.ts";
import { listKeys } from "./list_keys.ts";

Deno.test("listKeys() finds every key of a definition", () => {
  const paths = listKeys(releaseCatalog).map(({ path }) => path);
  const nested = ["masters[].taints[].effect", "mirrors.images.<registry>.url"];
  for (const path of [...Object.keys(validDefinition()), ...nested]) {
    assert.ok(paths.includes(path), path);
  }
});

Deno.test("listKeys() and the type check refuse a key without a meaning or an example", () => {
  // @ts-expect-error: no notes
  const schema = object({ color: z.string().optional() });
  assert.throws(() => listKeys(releaseCatalog, schema), /the key color has no meaning/);
  // @ts-expect-error: no example
  optional(z.string(), { meaning: "Color." });
  // @ts-expect-error: an example of another type
  optional(z.string(), { meaning: "Color.", example: 1 });
});
