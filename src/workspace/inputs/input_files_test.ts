import assert from "node:assert/strict";
import { ProgramFiles } from "../../../tests/support/fakes/cli_context.ts";
import { FixedClock } from "../../../tests/support/fakes/fixed_clock.ts";
import {
  definitionPath,
  installedSite,
  writeSiteFile,
} from "../../../tests/support/fakes/installed_site.ts";
import { sampleFileKeys, sampleFiles } from "../../../tests/support/samples/key_samples.ts";
import { definitionDigest, keyDigests } from "../../assets/definition_digest.ts";
import { jsonDigest } from "../../assets/digest.ts";
import { readManifest } from "../../assets/manifest.ts";
import { inputTexts } from "../../assets/rendered_inputs.ts";
import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { maxFileSize } from "../../definition/limits.ts";
import { DefinitionError } from "../../errors.ts";
import { checkDefinitionText, type DefinitionOptions } from "../load_definition.ts";

const manifestPath = "/site/assets/manifest.json";

async function load(
  files: ProgramFiles,
  text: string,
  options: Partial<DefinitionOptions> = {},
): Promise<ClusterDefinition> {
  const source = { text, file: definitionPath, directory: "/site" };
  const ports = { files, clock: new FixedClock() };
  return (await checkDefinitionText(source, ports, { allowTwoMasters: false, ...options }))
    .definition;
}

async function siteWith(named: Readonly<Record<string, string>>): Promise<ProgramFiles> {
  const files = new ProgramFiles();
  for (const [name, text] of Object.entries(named)) await writeSiteFile(files, name, text);
  return files;
}

Deno.test("each key for a file that is copied needs that file, and its content changes the digests", async () => {
  const tooLarge = { bytes: new Uint8Array(maxFileSize + 1).fill(35), mode: 0o600 };
  const copied = sampleFileKeys().filter(({ use }) => !/secret|login-key|pack/.test(use.kind));
  assert.ok(copied.length > 20);
  for (const { path, definition, name } of copied) {
    const [key, text, content] = [path.join("."), JSON.stringify(definition), sampleFiles[name]];
    const files = await siteWith(sampleFiles);
    const before = await load(files, text);
    await writeSiteFile(files, name, `${content}${name.endsWith(".pem") ? content : "# more\n"}`);
    const after = await load(files, text);
    assert.notEqual(definitionDigest(after), definitionDigest(before), key);
    assert.notDeepEqual(keyDigests(after), keyDigests(before), key);
    const refused = () => load(files, text, { changesSettings: true });
    files.files.set(`/site/${name}`, tooLarge);
    await assert.rejects(refused, DefinitionError, `${key} accepts a file that is too large`);
    files.files.delete(`/site/${name}`);
    await assert.rejects(refused, DefinitionError, `${key} accepts a missing file`);
  }
});

/** Each form in which a definition of hakube 0.4.0 can name a file. Some files have two keys. */
const server = { url: "https://files.example", ca: "./ca.pem", credentialsFile: "./site.login" };
const allKeys = {
  masters: [{
    nodeName: "m0",
    privateIP: "10.88.0.10",
    host: { files: { "/etc/own": "./motd" } },
  }],
  workers: [],
  kubeadm: {},
  host: { files: { "/etc/own": "./replaced", "/etc/site.pem": { source: "./noted.pem" } } },
  hooks: {
    preinstall: "./hooks/time-server.sh",
    postinstall: "./check.sh",
    cloudProvider: "external",
    cloudProviderConfig: "./cloud.conf",
    cloudControllerManager: "./hooks/cloud.sh",
  },
  podNetwork: { provider: "./hooks/network.sh" },
  trustedCAs: ["./ca.pem", "./ca.pem", "./noted.pem", "./with-key.pem"],
  mirrors: { etcdReleases: server, images: { "quay.io": server, "ghcr.io": server } },
  snapshots: {
    recipient: "age1090zxhmgct6vny3d433sltn77qq2e25ksph54dwatk5tlpu9epsqwhkf2g",
    s3: { ...server, url: "https://files.example/backups" },
  },
  apiServerFiles: { "tracing-config-file": "./tracing.yaml", "audit-policy-file": "./audit.yaml" },
  applicationCheck: { script: "./check.sh" },
  addons: [
    { name: "web", manifest: "./web.yaml" },
    { name: "plain", manifest: "./plain" },
    { name: "shop", chart: "./chart", values: ["./values.yaml"], secretFile: "./web.secret.yaml" },
    { name: "far", manifest: { ...server, ca: "./noted.pem", sha256: "1".repeat(64) } },
  ],
};

const object = (name: string) => `{ apiVersion: v1, kind: Service, metadata: { name: ${name} } }\n`;
const allFiles = {
  ...sampleFiles,
  "motd": "Windows\r\nwithout a last line feed",
  "replaced": "no node gets this\n",
  "noted.pem": `# A note.\n${sampleFiles["ca.pem"]}`,
  "with-key.pem": `a private note\n${sampleFiles["ca.pem"]}`,
  "check.sh": "kubectl get nodes",
  "hooks/cloud.sh": "echo without a last line feed",
  "web.yaml": object("a"),
  "plain/b.yaml": object("b"),
};

Deno.test("the files of all released keys have the digests of hakube 0.4.0", async () => {
  const definition = await load(await siteWith(allFiles), JSON.stringify(allKeys));
  assert.deepEqual([definitionDigest(definition), jsonDigest(keyDigests(definition))], [
    "baeacd1a01358895830d0d756c9a3954b65bf34ad66beb88ce197b460351d459",
    "56ddc4d84917f2e75c007db87dc47eb67abeb50d39a8e0f6090c29806f3be53d",
  ]);
});

Deno.test("the file of a new key is in the digests and in the manifest, without an entry anywhere", async () => {
  const definition = await load(await siteWith(allFiles), JSON.stringify(allKeys));
  for (const [part, ...path] of [["banner", "banner"], ["addons.shop", "addons", 2, "patch"]]) {
    const withText = (text: string): ClusterDefinition => {
      const copy = new TextEncoder().encode(text);
      return { ...definition, copiedFiles: [{ kind: "text", path, reference: "./new", copy }] };
    };
    const [one, other] = [withText("one"), withText("other")];
    assert.notEqual(definitionDigest(one), definitionDigest(other));
    const changed = Object.entries(keyDigests(one))
      .filter(([name, digest]) => keyDigests(other)[name] !== digest);
    assert.deepEqual(changed.map(([name]) => name), [part]);
    assert.equal(inputTexts(one)["./new"], "one");
  }
});

/** Renders {@link allKeys}, and deletes the files that the assets have a copy of. */
async function renderedSite(): Promise<ProgramFiles> {
  const files = await installedSite({ overrides: allKeys, named: allFiles, installed: false });
  for (const name of Object.keys(allFiles)) {
    if (!/login$|secret|cloud\.conf/.test(name)) files.files.delete(`/site/${name}`);
  }
  return files;
}

async function assertCopiesFit(files: ProgramFiles): Promise<void> {
  const definition = await load(files, files.text(definitionPath), { copiesIn: "/site/assets" });
  const manifest = await readManifest(files, "/site/assets");
  assert.equal(definitionDigest(definition), manifest?.definitionSha256);
}

Deno.test("the assets have the exact inputs, even without their boot scripts", async () => {
  const files = await renderedSite();
  assert.ok(files.files.delete("/site/assets/scripts/m0.sh"));
  await assertCopiesFit(files);
});

Deno.test("the manifest has no secret, and no text that the scripts lack", async () => {
  const manifest = (await renderedSite()).text(manifestPath);
  assert.match(manifest, /echo time-server/);
  assert.doesNotMatch(manifest, /first-token|secret-word|Global|private note|no node gets this/);
});

Deno.test("the inputs of hakube 0.4.0 come from its boot scripts", async () => {
  const files = await renderedSite();
  const { inputs, ...manifest } = JSON.parse(files.text(manifestPath));
  const settings = ["./check.sh", "./tracing.yaml", "./audit.yaml"].map((
    one,
  ) => [one, inputs[one]]);
  const cas = allKeys.trustedCAs.map((one) => [one, inputs["./ca.pem"]]);
  const settingTexts = Object.fromEntries([...settings, ...cas]);
  files.edit(manifestPath, JSON.stringify({ ...manifest, settingTexts }));
  await assertCopiesFit(files);
});
