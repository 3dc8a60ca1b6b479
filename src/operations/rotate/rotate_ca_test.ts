import assert from "node:assert/strict";
import { firstReleaseAnswer } from "../../../tests/support/samples/first_release.ts";
import { controlPlaneManifests } from "../../../tests/support/samples/observed_masters.ts";
import { resolvedDefinition } from "../../../tests/support/samples/resolved_definition.ts";
import { clusterSettings } from "../../assets/cluster_settings.ts";
import { clusterSpec } from "../../spec/cluster_spec.ts";
import { assertSeparateSigningCA } from "./rotate_ca.ts";

const first = firstReleaseAnswer();
const controlPlane = controlPlaneManifests(clusterSettings(clusterSpec(resolvedDefinition())));
const current = { ...first, controlPlane };

function check(...masters: readonly (typeof first)[]): void {
  const answers = new Map(masters.map((answer, index) => [`m${index}`, answer]));
  assertSeparateSigningCA({ answers, failures: new Map() });
}

Deno.test("assertSeparateSigningCA() names each master that signs with ca.crt, or does not say", () => {
  check(current, current);
  assert.throws(() => check(current, first), /controller manager on "m1", because/);
  assert.throws(() => check({ ...first, controlPlane: "" }, current), /on "m0", because/);
});
