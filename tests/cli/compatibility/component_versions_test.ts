import assert from "node:assert/strict";
import { earlierCalico, earlierComponents, firstFlannel } from "../../../src/earlier/components.ts";
import { earlierHelms, helm } from "../../../src/catalog/helm.ts";
import { allReleases, networkProviders } from "../../../src/spec/network/network_providers.ts";
import { ProgramFiles } from "../../support/fakes/cli_context.ts";
import { FixedClock } from "../../support/fakes/fixed_clock.ts";
import { markInstalled } from "../../support/in_process/installed_assets.ts";
import { Site } from "./stored_site.ts";
import { Workstation } from "../../support/in_process/workstation.ts";

/** A running cluster keeps the versions of its components, whatever the defaults of this hakube are. */

const aws = { cloudProvider: "external", cloudControllerManager: "aws" };

async function hakube(files: ProgramFiles, ...words: string[]): Promise<string> {
  const now = "2026-12-27T12:00:00Z";
  const { stdout } = await new Workstation({
    files,
    now,
  }).succeed(...words, "/site/cluster.json");
  return stdout;
}

async function change(files: ProgramFiles, path: string, fields: object): Promise<void> {
  const text = new TextDecoder().decode(await files.read(`/site/${path}`));
  files.edit(`/site/${path}`, JSON.stringify({ ...JSON.parse(text || "{}"), ...fields }));
}

const images = (files: ProgramFiles): Promise<string> => hakube(files, "images", "--format=list");

/** Assets that a hakube with other defaults has rendered. */
async function renderedWith(keys: object, components: object): Promise<ProgramFiles> {
  const files = new ProgramFiles();
  files.directories.set("/site", 0o755);
  await change(files, "cluster.json", {
    masters: ["10.0.0.10"],
    kubernetesVersion: "1.36.8",
    ...keys,
  });
  await hakube(files, "render");
  await change(files, "assets/manifest.json", { components });
  return files;
}

const install = (files: ProgramFiles): Promise<void> =>
  markInstalled({ files, clock: new FixedClock() }, "/site/assets");

const releases = [
  ["950bc4c", /flannel:v0\.28\.10\n/],
  ["efc52e53", /flannel:v0\.28\.11\n/],
] as const;

for (const [release, flannel] of releases) {
  Deno.test(`images lists what a cluster of ${release} runs, also after a render`, async () => {
    await using site = await Site.of(release);
    const files = await site.inMemory();
    const assertKept = async (): Promise<void> => {
      const listed = await images(files);
      assert.match(listed, flannel);
      assert.deepEqual(listed.match(/cloud-controller-manager:.*/g), [
        "cloud-controller-manager:v1.36.1",
      ]);
    };
    await change(files, "cluster.json", { hooks: aws });
    await change(files, "assets/cluster.json", release === "950bc4c" ? {} : { settings: {} });
    await assertKept();
    await hakube(files, "render");
    await assertKept();
    const script = new TextDecoder().decode(await files.read("/site/assets/scripts/m0.sh"));
    assert.match(script, /cloud-controller-manager:v1\.36\.1\b/);
  });
}

Deno.test("only a running cluster keeps the versions of its components", async () => {
  const files = await renderedWith({ hooks: aws, podNetwork: { networkPolicies: true } }, {
    "flannel": "0.28.10",
    "kube-network-policies": "1.0.0",
    "aws-cloud-controller-manager": "1.35.0",
  });
  const kept = async (): Promise<number> =>
    (await images(files)).match(/(flannel:v0\.28\.10|policies:v1\.0\.0|manager:v1\.35\.0)\n/g)
      ?.length ?? 0;
  assert.equal(await kept(), 0);
  await install(files);
  await hakube(files, "render");
  assert.equal(await kept(), 3);

  await change(files, "cluster.json", {
    podNetwork: { networkPolicies: true, version: "0.28.11" },
  });
  assert.equal(await kept(), 1, "an upgrade of flannel also upgrades kube-network-policies");
  await change(files, "cluster.json", { kubernetesVersion: "1.37.3" });
  assert.equal(
    (await images(files)).match(/cloud-controller-manager:/g)?.length,
    2,
    "the old one is too old to install",
  );
});

Deno.test("an upgrade of Kubernetes does not change the version of the pod network", async () => {
  const files = await renderedWith({ podNetwork: { provider: "calico" } }, {
    calico: earlierCalico,
  });
  await install(files);
  await change(files, "cluster.json", { kubernetesVersion: "1.37.3" });
  assert.match(await images(files), /calico\/node:v3\.32\.2\n/);
});

Deno.test("the catalog still has the checksums for the defaults of earlier releases", () => {
  const known = [
    ...networkProviders.flatMap((provider) =>
      allReleases(provider).map(({ version }) => `${provider.name} ${version}`)
    ),
    ...[helm, ...earlierHelms].map(({ version }) => `helm ${version}`),
  ];
  const { "kube-network-policies": _, ...withChecksum } = earlierComponents;
  const needed = [
    ...Object.entries(withChecksum).map((entry) => entry.join(" ")),
    ...[`calico ${earlierCalico}`, `flannel ${firstFlannel}`],
  ];
  assert.deepEqual(needed.filter((one) => !known.includes(one)), []);
});
