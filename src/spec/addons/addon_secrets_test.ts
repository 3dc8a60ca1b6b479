import assert from "node:assert/strict";
import { secretValues } from "./addon_secrets.ts";

Deno.test("secretValues() finds all values for a chart, but not the names of objects", () => {
  assert.deepEqual(secretValues("db: { users: [ann], pin: 123456 }\nkind: big"), [
    "big",
    "ann",
    "123456",
  ]);
  const secret =
    "apiVersion: v1\nkind: Secret\nmetadata: { name: login }\nstringData: { a: hidden }";
  assert.deepEqual(secretValues(`---\n${secret}\n---\n`), ["hidden"]);
});
