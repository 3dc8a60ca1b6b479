import assert from "node:assert/strict";
import { definitionDeps } from "../../tests/support/samples/definition_deps.ts";
import { siteCA } from "../../tests/support/samples/site_ca.ts";
import { validDefinition } from "../../tests/support/fakes/valid_definition.ts";
import { completeProxy, completeTrustedCAs } from "./complete_definition.ts";
import type { DefinitionInput } from "./definition_schema.ts";

const input = (overrides: object) =>
  validDefinition({ ...overrides }) as unknown as DefinitionInput;

Deno.test("completeTrustedCAs() gives each file a unique name that works on any file system", () => {
  const deps = definitionDeps({ fileText: () => `Issued to: site\r\n${siteCA}` });
  const trustedCAs = ["./ca/Site CA.pem", "/etc/site-ca.crt", "./ca/Site CA.pem", "./--.pem"];
  const completed = completeTrustedCAs(input({ trustedCAs }), deps);
  assert.deepEqual(completed.map(({ name }) => name), ["site-ca", "site-ca-2", "ca"]);
  assert.equal(completed[0]?.pem, siteCA);
});

Deno.test("completeProxy() returns undefined without a proxy", () => {
  assert.equal(completeProxy(input({})), undefined);
  assert.deepEqual(completeProxy(input({ proxy: { http: "http://p:1/", noProxy: ["a", "a"] } })), {
    http: "http://p:1",
    https: undefined,
    noProxy: ["a"],
  });
});
