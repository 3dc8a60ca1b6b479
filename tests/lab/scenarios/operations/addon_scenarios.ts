import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { defaultKubernetes } from "../../../../src/catalog/kubernetes.ts";
import { Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { lab, labDefinition, onMachine } from "../../cluster/lab.ts";
import { until } from "../../../support/until.ts";
import { outputOf, type ProgramResult } from "../../../support/run_program.ts";
import { AddonFiles } from "./addon_files.ts";
import { killAtStep, measureSeconds, untilHealthyStatus } from "./running_cluster.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import type { Scenario } from "./scenario.ts";

/** Tests charts with real Helm. `tests/slow/nightly/addon_*_test.ts` have the cases that need no pods. */
export const addonScenarios: readonly Scenario[] = [
  {
    id: "addons",
    title: "Add-ons",
    what: "One `apply` installs a master and a chart with a volume. A second one runs no Helm. " +
      "Upgrades that do not render or do not become ready leave the old version. The master loses power " +
      "during an upgrade, and the next `apply` finishes it. The volume keeps its data, also when " +
      "the chart is removed",
    run: testAddons,
  },
];

const chart = fileURLToPath(new URL("addon_chart", import.meta.url));
const password = "not-for-the-logs";
const apply = ["apply", "--render", "--yes", "--accept-new-host-keys"];

/** A cluster with one master, whose only add-on is the chart. */
class Diary {
  private constructor(readonly admin: Administrator, readonly definition: object) {}

  static async prepare(admin: Administrator, files: AddonFiles): Promise<Diary> {
    const { directory, key } = admin;
    await outputOf(["cp", "--recursive", chart, `${directory}/diary`]);
    for (const place of [directory, files.directory]) {
      await outputOf(["tar", "-czf", `${place}/diary.tgz`, "-C", directory, "diary"]);
    }
    await Deno.writeTextFile(`${directory}/secret.yaml`, `password: ${password}`, { mode: 0o600 });
    const base = await labDefinition(key, ["m0"]) as { masters: object[]; mirrors: object };
    return new Diary(admin, {
      ...base,
      masters: base.masters.map((master) => ({ ...master, schedulable: true })),
      helmVersion: 4,
      mirrors: { ...base.mirrors, helmReleases: await files.helmReleases(4) },
    });
  }

  /** @param values undefined leaves the add-on out */
  async define(values: object | undefined, keys: object = {}): Promise<void> {
    const addon = {
      name: "diary",
      namespace: "diary",
      chart: "./diary",
      secretFile: "./secret.yaml",
      values: { image: `registry.k8s.io/kube-proxy:v${defaultKubernetes}`, ...values },
      ...keys,
    };
    await this.admin.define({ ...this.definition, addons: values && [addon] });
  }

  async apply(values: object | undefined, keys: object = {}): Promise<ProgramResult> {
    await this.define(values, keys);
    return await this.admin.hakube(...apply);
  }

  /** The states of Helm's revisions, oldest first. */
  async revisions(): Promise<string> {
    const output = "--output=jsonpath={.items[*].metadata.labels.status}";
    return await this.get("secrets", "--selector=owner=helm", output);
  }

  get(...words: string[]): Promise<string> {
    return expectSuccess(this.admin.kubectl("get", "--namespace=diary", ...words));
  }

  /** The versions that have written to the volume. */
  async entries(): Promise<string> {
    const text = await expectSuccess(onMachine("m0", "cat", "/var/lib/diary/diary"));
    return [...new Set(text.trim().split("\n"))].join(" ");
  }
}

async function testAddons(addMetric: AddMetric): Promise<void> {
  await using admin = await Administrator.withFreshMachines(["m0"]);
  await using files = await AddonFiles.serve(`${admin.directory}/served`);
  const diary = await Diary.prepare(admin, files);
  await diary.define({ version: "one" });
  await admin.succeed("render");
  await admin.succeed(...apply);
  await admin.succeed("kubeconfig", "--output", "kubeconfig");
  assert.equal(await diary.get("secret/diary", "-o=jsonpath={.data.password}"), btoa(password));
  await untilHealthyStatus(admin, 60);
  assert.match((await admin.hakube(...apply)).stderr, /already matches the definition/);
  assert.equal(await diary.revisions(), "deployed");

  await testFailures(diary);
  addMetric("upgrade finished after a power cut", await testPowerCut(diary, files));
  await testRemoval(diary);
}

async function testFailures(diary: Diary): Promise<void> {
  const broken = await diary.apply({ version: "two", image: null });
  assert.equal(broken.code, 6, broken.stderr);
  assert.match(broken.stderr, /the image is missing[^]*add-on "diary" has a chart that does not/);
  assert.equal(await diary.revisions(), "deployed");

  const slow = await diary.apply({ version: "slow", delay: 600 }, {
    chart: "./diary.tgz",
    timeout: "20s",
  });
  assert.equal(slow.code, 6, slow.stderr);
  assert.match(
    slow.stderr,
    /add-on "diary" did not become ready .*, so it was rolled back to revision 1/,
  );
  assert.equal(await diary.revisions(), "superseded superseded deployed");
  assert.match(await diary.get("deployment/diary", "--output=yaml"), /echo one /);
}

/** @returns the seconds of the `apply` after the power cut */
async function testPowerCut(diary: Diary, files: AddonFiles): Promise<number> {
  const { admin } = diary;
  const volume = ["pvc/diary", "--output=jsonpath={.metadata.uid}"];
  const before = await diary.get(...volume);
  await diary.define({ version: "two", pause: 15 }, { chart: await files.pinned("diary.tgz") });
  await killAtStep(admin, "addon-diary", apply);
  await until(
    90,
    "the new pod",
    async () => /two/.test(await diary.entries()) ? undefined : "none",
  );
  await lab("kill", "m0");
  await lab("start", "m0");
  await until(180, "the node and its pods", async () => {
    await admin.kubectl(
      "delete",
      "--namespace=diary",
      "pod/pause",
      "--ignore-not-found",
      "--wait=false",
    );
    return await admin.findNodeProblem(1) ?? await admin.findPodProblem();
  });
  // The API server answers before it is ready, with the state of the pods from before the power cut.
  await until(90, "a ready API server", async () => {
    const { code, stderr } = await admin.kubectl("get", "--raw=/readyz");
    return code === 0 ? undefined : stderr;
  });
  assert.match(await diary.revisions(), /deployed pending-upgrade$/);
  const status = await admin.hakube("status");
  assert.match(status.stdout, /add-on "diary" did not finish its last change/);
  const seconds = await measureSeconds(() => admin.succeed(...apply));
  assert.match(await diary.revisions(), /pending-upgrade superseded deployed$/);
  assert.match(await diary.get("deployment/diary", "--output=yaml"), /echo two /);
  assert.deepEqual([await diary.get(...volume), await diary.entries()], [before, "one slow two"]);
  await untilHealthyStatus(admin, 90);
  return seconds;
}

async function testRemoval(diary: Diary): Promise<void> {
  const { admin } = diary;
  assert.match((await diary.apply(undefined)).stderr, /to remove it, add --remove-addons/);
  await diary.get("deployment/diary");
  const { stderr } = await admin.succeed(...apply, "--remove-addons");
  assert.match(
    stderr,
    /delete Deployment diary\/diary\n[^]*keep PersistentVolumeClaim diary\/diary/,
  );
  const left = await diary.get("deployments,secrets,pvc", "--output=name");
  assert.equal(left, "persistentvolumeclaim/diary\n");
  assert.equal(await diary.entries(), "one slow two");
  const search = ["grep", "--recursive", "--files-with-matches", password];
  const onMaster = await onMachine("m0", ...search, "/var/log/hakube", "/var/lib/hakube");
  assert.deepEqual([onMaster.code, onMaster.stdout], [1, ""]);
}
