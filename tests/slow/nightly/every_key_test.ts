import assert from "node:assert/strict";
import { sha256 } from "../../../src/assets/digest.ts";
import { addonDigest } from "../../../src/assets/scripts/addon_files.ts";
import { exitCodes } from "../../../src/errors.ts";
import { checkIds } from "../../../src/preflight/preflight_checks.ts";
import { addonSecrets } from "../../../src/spec/addons/addon_secrets.ts";
import {
  networkRevision,
  networkSettings,
  revisionLabel,
  settingsConfigMap,
} from "../../../src/spec/network/network_files.ts";
import { findNetworkProvider } from "../../../src/spec/network/network_providers.ts";
import { definitionPath, writeSiteFile } from "../../support/fakes/installed_site.ts";
import {
  entryFor,
  sampleFileKeys,
  sampleFiles,
  sampleKeys,
  withValue,
} from "../../support/samples/key_samples.ts";
import { SimulatedCluster } from "../../support/fakes/simulated_cluster.ts";
import { agePair } from "../../support/samples/team.ts";
import { PackedCluster, packPath } from "../../support/fakes/packed_cluster.ts";

/**
 * Changes each key of the schema on a running cluster, and then the content of the file that it names. `apply` has to make
 * the change, unless {@link refusals} lists the key. A key whose example is no valid change fails here until it gets a value below.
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

const fixed = (key: string): RegExp =>
  new RegExp(`settings that are fixed in the running cluster.*\\n +hint: ${RegExp.escape(key)}: `);

/** The only keys whose change `apply` refuses, by their whole path, each with the reason that it must give. */
const refusals: Record<string, RegExp> = {
  "clusterName": /contains the assets of cluster "lab", not "production"/,
  "etcdPKIDir": /pki\/other\/ca\.pem is missing, but cluster "lab" uses it/,
  "masters.0.nodeName": /hint: a node cannot be renamed/,
  "workers.0.nodeName": /hint: a node cannot be renamed/,
  "masters.0.privateIP": /hint: m0: is not an etcd member/,
  "workers.0.privateIP": /hint: w0: has the address 10\.88\.0\.20 in the cluster/,
  "podNetwork.provider": fixed("hooks.networkProvider"),
  ...Object.fromEntries(
    [
      "podNetworkCIDR",
      "podNetworkMTU",
      "serviceCIDR",
      "dnsDomain",
      "encryptionAtRest",
      "podNetwork.encryption",
      "podNetwork.replaceKubeProxy",
      "hooks.networkProvider",
      "hooks.cloudProvider",
    ].map((key) => [key, fixed(key)]),
  ),
};

/** The sample of these keys is no real pack, so they have their own tests at the end. */
const packKeys = ["pack.file", "pack.sha256"];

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

const apply = ["apply", "--render", "--yes", "--ignore-preflight", checkIds.join()];

async function assertApplied(cluster: SimulatedCluster): Promise<void> {
  const { stderr } = await cluster.succeed(...apply);
  assert.notEqual(cluster.runs.length, 0, `apply has ignored the change: ${stderr}`);
  const second = await cluster.succeed("apply", "--yes");
  assert.deepEqual(cluster.runs, [], second.stderr);
}

async function assertRefused(cluster: SimulatedCluster, reason: RegExp): Promise<void> {
  const { code, stderr } = await cluster.hakube(...apply);
  assert.ok([exitCodes.assets, exitCodes["check-failed"]].includes(code), stderr);
  assert.deepEqual(cluster.runs, []);
  assert.match(stderr, /^error: .+\n +hint: /m);
  assert.match(stderr, reason);
}

const files = { ...sampleFiles, "other.login": "user:other-token" };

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
  const key = path.join(".");
  if (packKeys.includes(key)) continue;
  const reason = refusals[key];
  Deno.test(`apply ${reason ? "refuses" : "makes"} a change of ${key}`, async () => {
    const cluster = await installed(definition);
    await cluster.define(withValue(definition, path, entryFor(otherValues, path) ?? value));
    await (reason ? assertRefused(cluster, reason) : assertApplied(cluster));
  });
}

for (const { path, definition, name } of sampleFileKeys()) {
  if (entryFor(withoutEffect, path) !== undefined || sentWithEachRun.test(path.join("."))) continue;
  if (packKeys.includes(path.join("."))) continue;
  Deno.test(`apply makes a change in the file of ${path.join(".")}`, async () => {
    const cluster = await installed(definition);
    await writeSiteFile(cluster.files, name, otherContent(name, sampleFiles[name] ?? ""));
    await cluster.define({});
    await assertApplied(cluster);
  });
}

/** A cluster whose masters lack its pack, and whose file is replaced by another real pack. */
async function withOtherPack(): Promise<PackedCluster> {
  const packed = await PackedCluster.install();
  await packed.pack();
  packed.answerWith();
  const options = ["--system=debian-12", "--architecture=amd64,arm64", "--force"];
  const { code, stderr } = await packed.cluster.run(
    ["pack", definitionPath, "-o", packPath, ...options],
    { http: packed.packing },
  );
  assert.equal(code, 0, stderr);
  return packed;
}

Deno.test("apply makes a change of pack.sha256", async () => {
  const packed = await withOtherPack();
  const checksum = await packed.name();
  const served: boolean[] = [];
  packed.cluster.afterRun = (phase, bundle) => {
    if (phase !== "start_mirror") return;
    served.push([...bundle.values()].some((text) => text.includes(checksum)));
  };
  // These masters keep nothing, so a second `apply` would upload again. `pack_mirror_test.ts` has real ones.
  await packed.cluster.succeed(...apply);
  assert.deepEqual(served, [true, true, true], "each master serves the new pack");
});

Deno.test("apply refuses a change of pack.file to a pack with another checksum", async () => {
  const packed = await withOtherPack();
  const { cluster } = packed;
  await cluster.files.writeAtomically("/site/other.tar", await packed.bytes(), 0o644);
  const { pack } = JSON.parse(await cluster.definition());
  await cluster.define({ pack: { ...pack, file: "./other.tar" } });
  await assertRefused(cluster, /the pack \/site\/other\.tar is not the one in the definition/);
});

Deno.test("apply refuses a change in the file of pack.file without its checksum", async () => {
  const { cluster } = await withOtherPack();
  await assertRefused(cluster, /the pack \/site\/site\.tar is not the one in the definition/);
});
