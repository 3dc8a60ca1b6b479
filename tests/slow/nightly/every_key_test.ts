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
import { checkIds } from "../../../src/preflight/preflight_checks.ts";
import { writeSiteFile } from "../../support/fakes/installed_site.ts";
import {
  entryFor,
  sampleFileKeys,
  sampleFiles,
  sampleKeys,
  withValue,
} from "../../support/samples/key_samples.ts";
import { SimulatedCluster } from "../../support/fakes/simulated_cluster.ts";
import { agePair } from "../../support/samples/team.ts";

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
  "etcdVersion": "3.6.15",
  "containerdVersion": "2.3.8",
  "masterLoadBalancerAddress": "10.88.0.8",
  "keyFingerprint": "A".repeat(40),
  "serviceCIDR": "10.97.0.0/16",
  "dnsDomain": "other.local",
  "etcdClientCommonName": "other",
  "etcdPKIDir": "pki/other",
  "sshKeysDir": "pki/other",
  "namePrefix": "other-",
  "every": "12h",
  "keep": 3,
  "podNetworkMTU": 1300,
  "path": "/other",
  "device": "LABEL=other",
  "mounts.0.type": "xfs",
  "acceptExpiredKeys": ["DE15B14486CD377B9E876E1A234654DA9A296436"],
  "key": "example.com/other",
  "effect": "PreferNoSchedule",
  "type": "external",
  "recipient": (await agePair()).recipient,
  "s3.credentialsFile": "./other.login",
  "file": "./other.tar",
  "pack.sha256": "2".repeat(64),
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
  "scriptsDir": "it is for the assets",
  "etcdCACertExpiry": "it is for the next CA",
  "etcdCACommonName": "it is for the next CA",
  "ignorePreflight": "it is for checks",
  "applicationCheck.script": "a master gets it with each check",
  "applicationCheck.timeout": "a master gets it with each check",
  "workers.0.publicIP": "it is for the login",
  "workers.0.schedulable": "validate refuses it",
  "onlyAtJoin": "it says what later runs do with a taint",
  "etcdClientCommonName":
    "it is for the next certificates, and etcd gives all clients the same rights",
  ...Object.fromEntries(
    [
      "helmVersion",
      "helmReleases.url",
      "helmReleases.sha256.amd64",
      "helmReleases.sha256.arm64",
      ...["images", "parallel", "wait", "skipSchemaValidation", "timeout"].map((key) =>
        `addons.0.${key}`
      ),
    ]
      .map((key) => [key, "it says how the next change of an add-on is installed"]),
  ),
  ...Object.fromEntries(
    ["repository", "url", "ca", "credentialsFile"].flatMap((
      key,
    ) => [`chart.${key}`, `manifest.${key}`])
      .map((key) => [key, "the checksum says that the download is the same"]),
  ),
};

/** No node keeps these logins. Each run that downloads gets them again. */
const sentWithEachRun = /^mirrors\.(?:etcdReleases|helmReleases|manifests\.\w+)\.credentialsFile$/;

/** The simulated nodes run no scripts, so this does what those for the add-ons and the pod network do. */
function followRuns(cluster: SimulatedCluster): void {
  cluster.afterRun = (phase, bundle) => {
    if (phase === "addons") installAddons(cluster, bundle);
    if (phase === "apply_network") installNetwork(cluster);
  };
  installAddons(cluster, undefined);
  installNetwork(cluster);
}

function installAddons(
  cluster: SimulatedCluster,
  bundle: ReadonlyMap<string, string> | undefined,
): void {
  const { definition } = cluster.plan;
  const secret = addonSecrets(definition).find(({ source }) => source.kind === "addon-file");
  const secretDigest = secret
    ? sha256(
      (bundle ? bundle.get(`secrets/${secret.bundlePath}`) : sampleFiles["web.secret.yaml"]) ?? "",
    )
    : "-";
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

async function assertApplied(cluster: SimulatedCluster): Promise<void> {
  const first = await cluster.hakube(
    "apply",
    "--render",
    "--yes",
    "--ignore-preflight",
    checkIds.join(),
  );
  if (
    [exitCodes.assets, exitCodes["check-failed"]].includes(first.code) && cluster.runs.length === 0
  ) {
    assert.match(first.stderr, /^error: .+\n +hint: /m);
    return;
  }
  assert.equal(first.code, 0, first.stderr.slice(-600));
  assert.notEqual(cluster.runs.length, 0, `apply has ignored the change: ${first.stderr}`);
  const second = await cluster.hakube("apply", "--yes");
  assert.deepEqual([second.code, cluster.runs], [0, []], second.stderr);
}

const files = { ...sampleFiles, "other.login": "user:other-token", "other.tar": "another pack" };

function otherContent(name: string, text: string): string {
  return name.endsWith(".pem")
    ? text + text
    : name.endsWith(".login")
    ? `${text}2`
    : `${text}# changed\n`;
}

async function installed(definition: object): Promise<SimulatedCluster> {
  const cluster = await SimulatedCluster.install(undefined, definition, files);
  followRuns(cluster);
  return cluster;
}

for (const { path, value, definition, isParent } of sampleKeys()) {
  if (isParent || entryFor(withoutEffect, path) !== undefined) continue;
  Deno.test(`apply makes or refuses a change of ${path.join(".")}`, async () => {
    const cluster = await installed(definition);
    await cluster.define(withValue(definition, path, entryFor(otherValues, path) ?? value));
    await assertApplied(cluster);
  });
}

for (const { path, definition, name } of sampleFileKeys()) {
  if (entryFor(withoutEffect, path) !== undefined || sentWithEachRun.test(path.join("."))) continue;
  Deno.test(`apply makes or refuses a change in the file of ${path.join(".")}`, async () => {
    const cluster = await installed(definition);
    await writeSiteFile(cluster.files, name, otherContent(name, sampleFiles[name] ?? ""));
    await cluster.define({});
    await assertApplied(cluster);
  });
}
