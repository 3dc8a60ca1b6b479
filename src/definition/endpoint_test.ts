import assert from "node:assert/strict";
import { urlHost } from "./endpoint.ts";

Deno.test("urlHost() puts only IPv6 addresses in brackets", () => {
  assert.deepEqual(["fd00::1", "10.0.0.1", "a.b"].map(urlHost), ["[fd00::1]", "10.0.0.1", "a.b"]);
});
