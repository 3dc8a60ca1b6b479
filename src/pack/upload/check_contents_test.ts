import assert from "node:assert/strict";
import { PackedCluster } from "../../../tests/support/fakes/packed_cluster.ts";
import { unsignedKey } from "../../../tests/support/fakes/pack_sources.ts";

Deno.test("checkContents() lets preflight find other systems, and accept a key that has expired since", async () => {
  const packed = await PackedCluster.install({
    signer: { ...unsignedKey(400), sign: (text) => text },
  });
  const { cluster } = packed;
  await packed.pack();
  packed.answerWith();
  const findings = async (): Promise<string[]> => {
    const { stdout } = await cluster.hakube("install", "m0", "--dry-run", "--json");
    const report = stdout.split("\n").find((line) => line.includes('"PreflightReport"'));
    const found: { severity: string; measured: string }[] =
      JSON.parse(report ?? assert.fail(stdout)).findings;
    return found.map(({ severity, measured }) => `${severity}: ${measured}`).filter((text) =>
      text.includes("the pack")
    );
  };
  assert.deepEqual(await findings(), []);
  cluster.clock.advance({ days: 100 });
  assert.deepEqual(await findings(), [
    "info: the pack's key of Kubernetes expired on 2027-02-05",
    "info: the pack's key of containerd expired on 2027-02-05",
  ]);
  cluster.machines = { osId: "ubuntu", osVersion: "24.04", architecture: "arm64" };
  assert.deepEqual(await findings(), [
    "error: the pack is not for arm64",
    "error: the pack is not for ubuntu-24.04",
  ]);
});
