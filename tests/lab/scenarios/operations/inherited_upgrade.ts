import assert from "node:assert/strict";
import { condaReleases, labVersion } from "../../../support/lab_versions.ts";
import { Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { ReleasedHakube } from "./released_hakube.ts";
import { untilHealthyStatus } from "./running_cluster.ts";
import { untilOnlyVersion } from "./versions_in_use.ts";

/** The lab does not have to compile these. */
export const inheritedVersions = condaReleases.slice(-2);

/** A release upgrades a master, and the current code takes that back. Then it upgrades while the CAs are being replaced. */
export async function takeBackUpgradeOf(commit: string): Promise<void> {
  const [installed = "", upgraded = ""] = inheritedVersions;
  await using admin = await Administrator.withFreshMachines(["m0"]);
  await using release = await ReleasedHakube.fromCommit(commit);
  const old = admin.withProgram(release.command);
  const mark = (name: string) => expectSuccess(admin.kubectl("create", "configmap", name));
  const assertState = async (version: string, marks: readonly string[]) => {
    await untilOnlyVersion(admin, version);
    await untilHealthyStatus(admin, 180);
    const found = await expectSuccess(admin.kubectl("get", "configmaps", "--output=name"));
    assert.deepEqual(found.match(/mark-\w+/g), marks);
  };

  await admin.redefine({ kubernetesVersion: installed, etcdVersion: labVersion("etcd") });
  await old.succeed("render");
  await old.succeed("install", "--accept-new-host-keys");
  await old.succeed("kubeconfig", "--output", "kubeconfig");
  await mark("mark-before");
  await admin.redefine({ kubernetesVersion: upgraded });
  await old.succeed("apply", "--render", "--yes");
  await mark("mark-later");
  await assertState(upgraded, ["mark-before", "mark-later"]);

  await admin.succeed("rollback", "--render", "--confirm", "lab");
  await assertState(installed, ["mark-before"]);

  await admin.succeed("rotate", "ca", "--yes");
  await admin.redefine({ kubernetesVersion: upgraded });
  await admin.succeed("apply", "--render", "--yes");
  // This kubeconfig has a certificate from the old CA, which must stay valid until the rotation ends.
  await admin.succeed("status");
  await expectSuccess(admin.kubectl("get", "nodes"));
  await admin.succeed("rotate", "ca", "--finish", "--yes");
  assert.notEqual((await admin.kubectl("get", "nodes")).code, 0);
  await admin.succeed("kubeconfig", "--output", "kubeconfig", "--force");
  await assertState(upgraded, ["mark-before"]);
}
