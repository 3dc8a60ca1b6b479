import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import { join } from "node:path";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { readSnapshotRecord } from "../../../src/snapshots/snapshot_record.ts";
import { compareVersions } from "../../../src/definition/version.ts";
import { hakubeVersion } from "../../../src/version.ts";
import { runInProcess } from "../../support/fakes/cli_context.ts";
import { fixtures, readJson, releases, Site } from "./stored_site.ts";

const passphrase = "this protects nothing but a test";

function assertHasFields(actual: object | undefined, stored: Record<string, unknown>): void {
  const read = new Map(Object.entries(actual ?? {}));
  for (const [name, value] of Object.entries(stored)) assert.deepEqual(read.get(name), value, name);
}

for (const release of releases) {
  Deno.test(`assets import restores an export of ${release} byte for byte`, async () => {
    await using site = await Site.of(release);
    await Deno.writeTextFile(site.path("passphrase"), passphrase, { mode: 0o600 });
    await site.hakube(
      ...["assets", "import", join(fixtures, release, "export.age")],
      ...["--assets-dir", site.path("imported"), "--passphrase-file", site.path("passphrase")],
    );
    const [imported, stored] = [await site.files("imported"), await site.files("assets")];
    // The import adds these, which keep the keys out of Git.
    for (const name of ["etcd", "kubernetes", "ssh", "mirror"]) {
      const path = `./pki/${name}/.gitignore`;
      if (!stored.has(path)) imported.delete(path);
    }
    // It says what one copy of the assets has seen, so no export has it.
    stored.delete("./.local/changes.json");
    assert.deepEqual(imported, stored);
  });

  Deno.test(`loadCluster() accepts assets of ${release} without render`, async () => {
    await using site = await Site.of(release);
    const before = await site.files("assets");
    const stored = await readJson(site.path("assets/cluster.json"));
    const { assets } = await site.load();
    assertHasFields(assets.clusterRecord, stored);
    assert.deepEqual(await site.files("assets"), before);
  });

  Deno.test(`kubeconfig works with assets of ${release} without render`, async () => {
    await using site = await Site.of(release);
    const kubeconfig = await site.hakube("kubeconfig", site.path("cluster.json"));
    const { masterLoadBalancerAddress: address = "10.0.0.10:6443" } = await readJson(
      site.path("cluster.json"),
    );
    assert.equal(/server: "?https:\/\/([\d.:]+)/.exec(kubeconfig)?.[1], address);
    const ca = await Deno.readTextFile(site.path("assets/pki/kubernetes/ca.crt"));
    assert.ok(kubeconfig.includes(btoa(ca)), "it must trust the stored CA");
  });

  Deno.test(`inspect works with assets of ${release} without render`, async () => {
    await using site = await Site.of(release);
    assert.match(await site.hakube("inspect", site.path("cluster.json")), /m0.*w0/s);
  });

  Deno.test(`render keeps every secret of ${release}`, async () => {
    await using site = await Site.of(release);
    const before = await site.files("assets/pki");
    await site.hakube("render", site.path("cluster.json"));
    const after = await site.files("assets/pki");
    assert.deepEqual([...before.keys()].filter((path) => after.get(path) !== before.get(path)), []);
  });

  Deno.test(`render --no-overwrite-scripts does not call the scripts of ${release} edited`, async () => {
    await using site = await Site.of(release);
    const [definition, script] = [site.path("cluster.json"), site.path("assets/scripts/m0.sh")];
    const before = await Deno.readTextFile(script);
    const run = async (...words: string[]): Promise<string> =>
      (await runInProcess([...words, definition], { files: denoFiles, now: site.now })).stderr;
    await using copy = await Site.of(release);
    await copy.hakube("render", copy.path("cluster.json"));
    const isOutdated = !isDeepStrictEqual(
      await copy.files("assets/scripts"),
      await site.files("assets/scripts"),
    );
    for (let round = 0; round < 2; round++) {
      const said = await run("render", "--no-overwrite-scripts");
      assert.equal(said.includes("from an earlier hakube, and were kept"), isOutdated, said);
    }
    assert.equal(await Deno.readTextFile(script), before);
    assert.deepEqual((await site.load()).assets.edited, []);

    await Deno.writeTextFile(
      definition,
      JSON.stringify({ ...await readJson(definition), masterFQDNs: ["new.example"] }),
    );
    assert.doesNotMatch(await run("render", "--no-overwrite-scripts"), /edited/);
    await assert.rejects(site.load(), / kept from an earlier render$/);
  });

  Deno.test(`this hakube has a higher version than ${release}, which then refuses its work`, async () => {
    await using site = await Site.of(release);
    const stored = await readJson(site.path("assets/manifest.json"));
    assert.ok(compareVersions(hakubeVersion, `${stored["hakubeVersion"]}`) > 0);
  });

  Deno.test(`readSnapshotRecord() reads every field of ${release}`, async () => {
    const snapshot = join(fixtures, release, "snapshot.db");
    assertHasFields(
      await readSnapshotRecord(denoFiles, snapshot),
      await readJson(`${snapshot}.json`),
    );
  });
}
