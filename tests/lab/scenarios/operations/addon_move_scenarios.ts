import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { hakubeFromSource } from "../../../../scripts/hakube_command.ts";
import { defaultKubernetes } from "../../../../src/catalog/kubernetes.ts";
import { median } from "../../bench/median.ts";
import { Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { onMachine } from "../../cluster/lab.ts";
import { labVersion } from "../../../support/lab_versions.ts";
import { until } from "../../../support/until.ts";
import { outputOf } from "../../../support/run_program.ts";
import { AddonFiles } from "./addon_files.ts";
import { inheritedDefinition } from "./inherited_cluster.ts";
import { ReleasedHakube } from "./released_hakube.ts";
import { killAtStep, measureSeconds, untilHealthyStatus } from "./running_cluster.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import type { Scenario } from "./scenario.ts";

/** Tests that objects and their data survive when they move between add-ons. */
export const addonMoveScenarios: readonly Scenario[] = [{
  id: "addon-moves",
  title: "Move objects between add-ons",
  what:
    "`32fa728d` installs a chart and manifests with volumes, and the current code takes them over. " +
    "A StatefulSet that deletes its claims moves to another add-on, both are renamed, and the chart " +
    "moves to Helm 4. Objects, pods and data stay. `hakube cancel` ends the wait for a wrong image",
  run: testMoves,
}];

const commit = "32fa728d";
const image = `registry.k8s.io/kube-proxy:v${defaultKubernetes}`;
const apply = ["apply", "--render", "--yes"];

const volume = {
  apiVersion: "v1",
  kind: "PersistentVolume",
  metadata: { name: "db" },
  spec: {
    capacity: { storage: "1Mi" },
    accessModes: ["ReadWriteOnce"],
    hostPath: { path: "/var/lib/db" },
    claimRef: { namespace: "shop", name: "data-db-0" },
  },
};

function workload(kind: string, name: string, container: object, spec: object = {}): object {
  const labels = { app: name };
  const pod = {
    terminationGracePeriodSeconds: 0,
    containers: [{ name, image, command: ["sleep", "infinity"], ...container }],
  };
  const template = { metadata: { labels }, spec: pod };
  return {
    apiVersion: "apps/v1",
    kind,
    metadata: { name },
    spec: { selector: { matchLabels: labels }, template, ...spec },
  };
}

/** Each start adds a line to the volume. */
const db = workload("StatefulSet", "db", {
  command: ["bash", "-c", "echo started >>/data/rows; sleep infinity"],
  volumeMounts: [{ name: "data", mountPath: "/data" }],
}, {
  persistentVolumeClaimRetentionPolicy: { whenDeleted: "Delete" },
  volumeClaimTemplates: [{
    metadata: { name: "data" },
    spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Mi" } } },
  }],
});

const web = workload("Deployment", "web", {});
const manifest = (name: string, ...objects: object[]) => ({
  name,
  namespace: "shop",
  manifest: objects,
});
const diary = {
  name: "diary",
  namespace: "shop",
  chart: "./diary",
  values: { image, version: "one", password: "none" },
};

/** With these, the definition has about as many add-ons and objects as the four presets, which the lab does not build. */
const others = Array.from({ length: 7 }, (_, addon) =>
  manifest(
    `settings${addon}`,
    ...Array.from(
      { length: 10 },
      (_, index) => ({
        apiVersion: "v1",
        kind: "ConfigMap",
        metadata: { name: `map-${addon}-${index}` },
      }),
    ),
  ));

async function testMoves(addMetric: AddMetric): Promise<void> {
  await using admin = await Administrator.withFreshMachines(["m0"]);
  await using files = await AddonFiles.serve(`${admin.directory}/served`);
  await using release = await ReleasedHakube.fromCommit(commit);
  const old = admin.withProgram(release.command);
  await outputOf([
    "cp",
    "--recursive",
    fileURLToPath(new URL("addon_chart", import.meta.url)),
    `${admin.directory}/diary`,
  ]);
  const origin = {
    commit,
    kubernetesVersion: labVersion("kubernetes"),
    etcdVersion: labVersion("etcd"),
  };
  const base = await inheritedDefinition(admin.key, origin, ["m0"]) as {
    masters: object[];
    mirrors: object;
  };
  const mirrors = async (major: 3 | 4) => ({
    ...base.mirrors,
    helmReleases: await files.helmReleases(major),
  });
  await admin.define({
    ...base,
    masters: base.masters.map((master) => ({ ...master, schedulable: true })),
    mirrors: await mirrors(3),
    addons: [...others, diary, manifest("app", volume, web, db)],
  }, "json");
  await old.succeed("render");
  await old.succeed("install", "--accept-new-host-keys");
  await old.succeed("kubeconfig", "--output", "kubeconfig");
  const before = await lastingState(admin);

  const seconds: number[][] = [[], []];
  for (let turn = 0; turn < 6; turn++) {
    const idle = async () =>
      assert.match(
        (await (turn % 2 ? admin.withProgram(hakubeFromSource()) : old).hakube("apply")).stderr,
        /already matches/,
      );
    seconds[turn % 2]?.push(await measureSeconds(idle));
  }
  addMetric(`apply without changes, ${commit}`, median(seconds[0] ?? []));
  addMetric("apply without changes", median(seconds[1] ?? []));

  const change = async (keys: object, ...options: string[]): Promise<string> => {
    await admin.redefine(keys);
    const { stderr } = await admin.succeed(...apply, ...options);
    assert.equal(await lastingState(admin), before);
    return stderr;
  };
  await admin.succeed("render");
  assert.doesNotMatch(await change({}), /apply the add-ons/);
  const split = await change({
    addons: [...others, diary, manifest("app", web), manifest("db", volume, db)],
  });
  assert.match(split, /move StatefulSet shop\/db here from app\n/);
  const renamed = [
    { ...diary, name: "journal" },
    manifest("shop", web),
    manifest("store", volume, db),
  ];
  const rename = await change({
    addons: [...others, ...renamed],
    helmVersion: 4,
    mirrors: await mirrors(4),
  }, "--remove-addons");
  assert.match(
    rename,
    /move PersistentVolumeClaim shop\/diary here from diary\n[^]*applied with Helm 4/,
  );

  await admin.redefine({
    addons: [
      ...others,
      ...renamed,
      manifest("typo", workload("Deployment", "typo", { image: `${image}-typo` })),
    ],
  });
  await killAtStep(admin, "addon-typo", apply);
  await until(90, "the reason", async () => {
    const { stdout } = await admin.hakube("logs", "m0");
    return /not ready: Deployment shop\/typo: .*-typo/.test(stdout) ? undefined : stdout;
  });
  addMetric("cancel", await measureSeconds(() => admin.succeed("cancel", "--yes")));
  assert.match(
    await change({ addons: [...others, ...renamed] }, "--remove-addons"),
    /delete Deployment shop\/typo\n/,
  );
  await untilHealthyStatus(admin, 60);
}

/** The UIDs of the objects and of their pods, and the data in both volumes. */
async function lastingState(admin: Administrator): Promise<string> {
  const output =
    '--output=jsonpath={range .items[*]}{.kind} {.metadata.name} {.metadata.uid}{"\\n"}{end}';
  const objects = await expectSuccess(
    admin.kubectl("get", "--namespace=shop", "statefulsets,deployments,pods,pvc", output),
  );
  const data = await expectSuccess(
    onMachine("m0", "cat", "/var/lib/db/rows", "/var/lib/diary/diary"),
  );
  return objects.replaceAll(/^Pod typo.*\n/gm, "") + data;
}
