import assert from "node:assert/strict";
import { UsageError } from "../../errors.ts";
import { withLifetime } from "./certificate_lifetime.ts";

Deno.test("withLifetime() writes hours, keeps other settings, and leaves the default out", () => {
  const draft = { kubeadm: { clusterConfiguration: { imageRepository: "a" }, other: 1 } };
  for (const answer of ["5y", "5 years", "1825d", "43800h"]) {
    const clusterConfiguration = { imageRepository: "a", certificateValidityPeriod: "43800h" };
    assert.deepEqual(withLifetime(draft, answer), { kubeadm: { clusterConfiguration, other: 1 } });
  }
  assert.deepEqual(withLifetime({}, "1y"), {});
});

Deno.test("withLifetime() refuses what is unclear, too short, or longer than a CA", () => {
  for (const answer of ["", "5", "6m", "0y", "29d", "11y", "-1y", "1y2d"]) {
    assert.throws(() => withLifetime({}, answer), UsageError, answer);
  }
});
