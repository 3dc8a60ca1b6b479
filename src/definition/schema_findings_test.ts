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

Deno.test("the error about a password in the definition does not repeat it", () => {
  const mount = (options: string) => ({
    host: { mounts: [{ device: "//a/b", path: "/a", options }] },
  });
  for (
    const keys of [
      ...["ro,password=hunter22", "user=a%hunter22, ro", "secret=hunter22"].map(mount),
      { proxy: { http: "http://a:hunter22@proxy.example:3128" } },
      { mirrors: { etcdReleases: "https://a:hun@hunter22@mirror.example/etcd" } },
    ]
  ) {
    const text = JSON.stringify({ clusterName: "a", masters: ["10.0.0.1"], ...keys });
    const errors = JSON.stringify(
      textProblems(text).filter(({ severity }) => severity === "error"),
    );
    assert.match(errors, /\*{3}.* is not /);
    assert.doesNotMatch(errors, /hunter22/);
  }
});
