import assert from "node:assert/strict";
import { sha256 } from "../../../src/assets/digest.ts";
import { addonDigest } from "../../../src/assets/scripts/addon_files.ts";
import { exitCodes } from "../../../src/errors.ts";
import { addonSecrets } from "../../../src/plan/addons/addon_secrets.ts";
import {
  networkRevision,
  networkSettings,
  revisionLabel,
  settingsConfigMap,
} from "../../../src/plan/network/network_files.ts";
import { findNetworkProvider } from "../../../src/plan/network/network_providers.ts";
import { writeSiteFile } from "../../support/fakes/installed_site.ts";
import {
  entryFor,
  sampleFiles,
  sampleObjects,
  withValue,
} from "../../support/fakes/key_samples.ts";
import { SimulatedCluster } from "../../support/fakes/simulated_cluster.ts";
import { siteServer } from "../../support/fakes/site_ca.ts";
import { agePair } from "../../support/fakes/team.ts";

/**
 * Changes each key of the schema on a running cluster, and then the content of the file that it names. `apply` has to make
 * the change or to refuse it. A key whose example is no valid change fails here until it gets a value below.
 */

/** The new values of keys whose sample is in the definition already, or does not fit it. By the end of the path. */
const otherValues: Record<string, unknown> = {
  "url": "https://other.example/web.tgz",
  "registry.k8s.io.url": "https://other.example",
  "s3.url": "https://other.example/backups",
  "repository": "https://other.example",
  "name": "other",
  "chart.version": "2.0.0",
  "source": "./values.yaml",
  "key": "example.com/other",
  "effect": "PreferNoSchedule",
  "type": "external",
  "recipient": (await agePair()).recipient,
  "s3.credentialsFile": "./other.login",
  "file": "./other.tar",
  "pack.sha256": "2".repeat(64),
};

/** Other keys that have to be there before a key can change. */
const before: Record<string, object> = {
  "helmVersion": { addons: [{ name: "web", chart: "./chart" }] },
};

/** Why no node notices these keys. */
const withoutEffect: Record<string, string> = {
  ...Object.fromEntries(
    ["sshHost", "sshHostKey", "sshJumpHost", "sshPort", "sshLoginUser", "sshLoginKey"].map((
      key,
    ) => [key, "it is for the login"]),
  ),
  "$schema": "it is for editors",
  "definitionVersion": "it has only one value",
  "dockerVersion": "it is ignored",
  "recipients": "it is for the assets",
  "ignorePreflight": "it is for checks",
};

/** The simulated nodes run no scripts, so this does what those for the add-ons and the pod network do. */
function followRuns(cluster: SimulatedCluster): void {
  cluster.afterRun = (phase, bundle) => {
    if (phase === "addons") installAddons(cluster, bundle);
    if (phase === "apply_network") installNetwork(cluster);
  };
  installAddons(cluster, new Map());
  installNetwork(cluster);
}

function installAddons(cluster: SimulatedCluster, bundle: ReadonlyMap<string, string>): void {
  const { definition } = cluster.plan;
  const secret = addonSecrets(definition).find(({ source }) => source.kind === "addon-file");
  const secretDigest = secret ? sha256(bundle.get(`secrets/${secret.bundlePath}`) ?? "") : "-";
  const records = definition.addons.map((addon) =>
    `${addon.name} settings ${addon.kind} default ${addon.once ? "yes" : "no"} ${
      addonDigest(definition, addon)
    } ${secretDigest} - 4`
  );
  cluster.answers = {
    ...cluster.answers,
    addons: { records: btoa(records.join("\n")), objects: "" },
  };
}

function installNetwork(cluster: SimulatedCluster): void {
  const { definition } = cluster.plan;
  const { workloads = [], additions } = findNetworkProvider(definition) ?? {};
  const items = [...workloads, ...additions?.workloads ?? []].map((workload) => {
    const [kind, name] = workload.split("/");
    const annotations = { "kubectl.kubernetes.io/last-applied-configuration": "{}" };
    return {
      kind,
      metadata: { name, annotations, labels: { [revisionLabel]: networkRevision(definition) } },
    };
  });
  cluster.answers = { ...cluster.answers, pod_network: { objects: JSON.stringify({ items }) } };
  const stored = {
    kind: "ConfigMap",
    metadata: { name: settingsConfigMap },
    data: { settings: JSON.stringify(networkSettings(definition)) },
  };
  cluster.damages.add({ field: "objects", from: /]}$/, to: `,${JSON.stringify(stored)}]}` });
}

/** @returns whether `apply` has made the change, and not refused it */
async function assertApplied(cluster: SimulatedCluster): Promise<boolean> {
  const first = await cluster.hakube("apply", "--render", "--yes", "--ignore-preflight", "all");
  if (
    [exitCodes.assets, exitCodes["check-failed"]].includes(first.code) && cluster.runs.length === 0
  ) {
    assert.match(first.stderr, /^error: .+\n +hint: /m);
    return false;
  }
  assert.equal(first.code, 0, first.stderr.slice(-600));
  assert.notEqual(cluster.runs.length, 0, "apply has ignored the change");
  const second = await cluster.hakube("apply", "--yes");
  assert.deepEqual([second.code, cluster.runs], [0, []], second.stderr);
  return true;
}

const files = { ...sampleFiles, "other.login": "user:other-token", "other.tar": "another pack" };

function otherContent(name: string, text: string): string {
  return name.endsWith(".pem")
    ? text + siteServer
    : name.endsWith(".login")
    ? `${text}2`
    : `${text}# changed\n`;
}

async function installed(definition: object): Promise<SimulatedCluster> {
  const cluster = await SimulatedCluster.install(undefined, definition, files);
  followRuns(cluster);
  return cluster;
}

for (const object of sampleObjects()) {
  for (const { path, value: sample, isParent } of object.keys) {
    if (entryFor(withoutEffect, path) !== undefined) continue;
    const value = entryFor(otherValues, path) ?? sample;
    const definition = { ...object.definition, ...entryFor(before, path) };
    const changed = withValue(definition, path, value);
    const file = Object.entries(files).find(([name]) =>
      [value].flat().some((one) => `./${name}`.startsWith(`${one}`))
    );
    if (isParent && file === undefined) continue;
    Deno.test(`apply makes or refuses a change of ${path.join(".")}`, async () => {
      let cluster = await installed(isParent ? changed : definition);
      await cluster.define(changed);
      const isApplied = isParent || await assertApplied(cluster);
      if (file === undefined) return;
      if (!isApplied) cluster = await installed(changed);
      await writeSiteFile(cluster.files, file[0], otherContent(...file));
      await cluster.define({});
      await assertApplied(cluster);
    });
  }
}
