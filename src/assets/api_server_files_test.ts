import assert from "node:assert/strict";
import { resolvedDefinition } from "../../tests/support/samples/resolved_definition.ts";
import { clusterSpec } from "../spec/cluster_spec.ts";
import { usesOtherApiServerFiles } from "./api_server_files.ts";
import { clusterSettings, settingChanges } from "./cluster_settings.ts";

function specWith(...texts: string[]): ReturnType<typeof clusterSpec> {
  const apiServerFiles = texts.map((text) => ({
    flag: "audit-policy-file",
    reference: "./a",
    text,
  }));
  return clusterSpec(resolvedDefinition({ apiServerFiles }));
}

Deno.test("usesOtherApiServerFiles() sees another content as another value of the flag", () => {
  const record = { settings: clusterSettings(specWith("one\n")) };
  assert.deepEqual(settingChanges(record, specWith("two\n")).map(({ name }) => name), [
    "apiServer.extraArgs.audit-policy-file",
  ]);
  assert.ok(usesOtherApiServerFiles(record, specWith("two\n")));
  assert.ok(usesOtherApiServerFiles(record, specWith()));
  assert.ok(!usesOtherApiServerFiles(record, specWith("one\n")));
  assert.ok(!usesOtherApiServerFiles({ settings: clusterSettings(specWith()) }, specWith("one\n")));
});
