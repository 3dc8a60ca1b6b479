import assert from "node:assert/strict";
import { resolvedDefinition } from "../../tests/support/samples/resolved_definition.ts";
import { planCluster } from "../plan/plan_cluster.ts";
import { usesOtherApiServerFiles } from "./api_server_files.ts";
import { clusterSettings, settingChanges } from "./cluster_settings.ts";

function planWith(...texts: string[]): ReturnType<typeof planCluster> {
  const apiServerFiles = texts.map((text) => ({
    flag: "audit-policy-file",
    reference: "./a",
    text,
  }));
  return planCluster(resolvedDefinition({ apiServerFiles }));
}

Deno.test("usesOtherApiServerFiles() sees another content as another value of the flag", () => {
  const record = { settings: clusterSettings(planWith("one\n")) };
  assert.deepEqual(settingChanges(record, planWith("two\n")).map(({ name }) => name), [
    "apiServer.extraArgs.audit-policy-file",
  ]);
  assert.ok(usesOtherApiServerFiles(record, planWith("two\n")));
  assert.ok(usesOtherApiServerFiles(record, planWith()));
  assert.ok(!usesOtherApiServerFiles(record, planWith("one\n")));
  assert.ok(!usesOtherApiServerFiles({ settings: clusterSettings(planWith()) }, planWith("one\n")));
});
