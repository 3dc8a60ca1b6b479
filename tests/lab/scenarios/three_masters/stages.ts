import assert from "node:assert/strict";
import { stringify } from "yaml";
import { hakubeCommand } from "../../../../scripts/hakube_command.ts";
import { defaultKubernetes } from "../../../../src/catalog/kubernetes.ts";
import { findRelease } from "../../../../src/spec/release_catalog.ts";
import { expectSuccess } from "../../cluster/administrator.ts";
import { until } from "../../../support/until.ts";
import { oldRelease } from "../operations/old_release.ts";
import { type ProgramResult, runProgram } from "../../../support/run_program.ts";
import { nodeNames, type Site } from "./site.ts";
import { withYes } from "../../../support/with_yes.ts";

export type Stage = readonly [name: string, work: () => Promise<void>];

/**
 * The life of a cluster that loses its first master. It starts with the release before the default, so that there is
 * something to upgrade to.
 * @param directory for the definition, the assets and the logs
 */
export function stages(site: Site, directory: string): readonly Stage[] {
  const patience = site.isSlow ? 900 : 180;
  const hakube = (...args: string[]): Promise<ProgramResult> =>
    runProgram([...site.enter, ...hakubeCommand(), ...withYes(args)], { cwd: directory });
  const kubectl = (args: string): Promise<ProgramResult> =>
    site.run("m1", `kubectl --kubeconfig=/etc/kubernetes/admin.conf --request-timeout=20s ${args}`);
  const untilSuccess = async (what: string, attempt: () => Promise<ProgramResult>) =>
    void await until(patience, what, async () => {
      const { code, stdout, stderr } = await attempt();
      return code === 0 ? undefined : `${stderr}${stdout}`;
    });
  const render = async (kubernetesVersion: string) => {
    // These are the versions of a new cluster without mirrors, so the upgrade also changes containerd.
    const containerdVersion = findRelease(kubernetesVersion)?.containerd;
    const text = stringify({ ...site.definition, kubernetesVersion, containerdVersion });
    await Deno.writeTextFile(`${directory}/cluster.yaml`, text);
    await expectSuccess(hakube("render"));
  };
  // A write can succeed although its answer is lost, so repeating it must do no harm.
  const write = (label: string) =>
    untilSuccess(
      `the write ${label}`,
      () => kubectl(`label --overwrite namespace/default ${label}=yes`),
    );
  const assertWorks = async (version: string, labels: readonly string[]) => {
    await untilSuccess("a healthy status", () => hakube("status"));
    // On slow machines, a connection can miss the time limits of `verify` although it works.
    if (site.isSlow) await untilSuccess("a successful verify", () => hakube("verify"));
    else await expectSuccess(hakube("verify"));
    const kubelets = await expectSuccess(kubectl("get nodes --output=jsonpath={..kubeletVersion}"));
    assert.deepEqual(kubelets.trim().split(" "), nodeNames.map(() => `v${version}`));
    const written = await expectSuccess(kubectl("get namespace/default --show-labels"));
    for (const label of labels) assert.ok(written.includes(`${label}=yes`), written);
  };
  const installed = oldRelease.kubernetesVersion;
  return [
    [`install ${installed}`, async () => {
      await render(installed);
      await expectSuccess(hakube("install", "--accept-new-host-keys"));
      await assertWorks(installed, []);
    }],
    ["cut the power of m0", async () => {
      await write("before-the-cut");
      await site.cutPower("m0");
      await write("after-the-cut");
      const { code, stdout } = await hakube("status", "--json");
      assert.notEqual(code, 0, stdout);
      assert.match(stdout, /"rule":"unreachable","node":"m0"/);
    }],
    ["replace m0", async () => {
      await site.replace("m0");
      await expectSuccess(hakube("known-hosts", "forget", "m0"));
      await expectSuccess(hakube("apply", "--yes", "--accept-new-host-keys"));
      await assertWorks(installed, ["before-the-cut", "after-the-cut"]);
    }],
    [`upgrade to ${defaultKubernetes}`, async () => {
      await render(defaultKubernetes);
      await expectSuccess(hakube("apply", "--yes"));
      await assertWorks(defaultKubernetes, ["before-the-cut", "after-the-cut"]);
    }],
  ];
}
