import assert from "node:assert/strict";
import { dirname } from "node:path";
import { readAssetsState } from "../../src/assets/assets_state.ts";
import { convertAssets } from "../../src/earlier/convert_assets.ts";
import { recordVersions } from "../../src/assets/cluster_record.ts";
import { defaultKubernetes } from "../../src/catalog/kubernetes.ts";
import { hakubeVersion } from "../../src/version.ts";
import { definitionPath, installedSite } from "../support/fakes/installed_site.ts";
import { type ProgramFiles, runInProcess } from "../support/fakes/cli_context.ts";
import { FixedClock } from "../support/fakes/fixed_clock.ts";
import { Workstation } from "../support/in_process/workstation.ts";

const manifest = "/site/assets/manifest.json";
const record = "/site/assets/cluster.json";
const old = { kubernetesVersion: "1.33.1", etcdVersion: "3.5.30", containerdVersion: "2.3.7" };
const none = { kubernetesVersion: undefined, etcdVersion: undefined, containerdVersion: undefined };

const read = async (files: ProgramFiles, path: string) =>
  JSON.parse(new TextDecoder().decode(await files.read(path)));

async function change(files: ProgramFiles, path: string, values: object) {
  files.edit(path, JSON.stringify({ ...await read(files, path), ...values }));
}

async function succeed(files: ProgramFiles, ...words: string[]) {
  const { stdout } = await new Workstation({ files }).succeed(...words, definitionPath);
  return stdout;
}

/** Assets with old versions, whose definition names none. */
async function oldSite(installed = true) {
  const files = await installedSite({ installed, overrides: { ...old, kubeadm: undefined } });
  await change(files, definitionPath, none);
  return files;
}

async function render(files: ProgramFiles, ...options: string[]) {
  await succeed(files, "render", ...options);
  return (await read(files, manifest)).versions;
}

Deno.test("a running cluster keeps its versions in render, show and images", async () => {
  const files = await oldSite();
  await succeed(files, "kubeconfig");
  assert.deepEqual(await render(files), old);
  assert.match(await succeed(files, "show"), /^kubernetesVersion: 1\.33\.1$/m);
  assert.match(await succeed(files, "images"), /kube-apiserver:v1\.33\.1/);
});

Deno.test("a new release of Kubernetes brings its own etcd, but never an older containerd", async () => {
  const files = await oldSite();
  await change(files, definitionPath, { kubernetesVersion: "1.34.1" });
  const { etcdVersion, containerdVersion } = await render(files);
  assert.match(etcdVersion, /^3\.6\./);
  assert.notEqual(containerdVersion, "2.3.6");
});

Deno.test("a version that was rendered, but not installed, does not become the default", async () => {
  const files = await oldSite();
  await change(files, definitionPath, { kubernetesVersion: "1.34.1" });
  await render(files);
  await change(files, definitionPath, none);
  const { stderr } = await runInProcess(["upgrade", definitionPath], { files });
  assert.match(stderr, /the definition has changed/);
  assert.deepEqual(await render(files), old);
});

Deno.test("a new cluster gets the current defaults", async () => {
  const unused = await oldSite(false);
  await succeed(unused, "kubeconfig");
  assert.equal((await render(unused)).kubernetesVersion, defaultKubernetes);
  const destroy = ["--overwrite-secrets", "--destroy-cluster", "lab"];
  assert.equal((await render(await oldSite(), ...destroy)).kubernetesVersion, defaultKubernetes);
  const other = await oldSite();
  await change(other, definitionPath, { clusterName: "other" });
  assert.ok((await succeed(other, "show")).includes(`kubernetesVersion: ${defaultKubernetes}`));
});

Deno.test("the manifest and the record name the hakube that wrote them, and keep unknown fields", async () => {
  const files = await oldSite();
  for (const path of [manifest, record]) {
    await change(files, path, { formatVersion: 1, hakubeVersion: "0.1.0", later: { a: 1 } });
  }
  await render(files);
  await recordVersions({ files, clock: new FixedClock() }, "/site/assets", {
    ...old,
    etcdVersion: "3.5.31",
  });
  for (const path of [manifest, record]) {
    const { formatVersion, hakubeVersion: writer, later } = await read(files, path);
    assert.deepEqual([formatVersion, writer, later], [path === manifest ? 3 : 2, hakubeVersion, {
      a: 1,
    }]);
  }
});

Deno.test("commands refuse the files of a newer hakube, and change nothing", async () => {
  for (const path of [manifest, record]) {
    for (const newer of [{ hakubeVersion: "99.0.0" }, { formatVersion: 4, clusterId: null }]) {
      const files = await oldSite();
      await change(files, path, newer);
      const before = files.snapshot();
      for (const command of ["render", "install", "kubeconfig"]) {
        const { code, stderr } = await runInProcess([command, definitionPath], { files });
        assert.match(stderr, /hint: update hakube/);
        assert.equal(code, 4);
      }
      assert.deepEqual(files.snapshot(), before);
    }
  }
});

Deno.test("a restore stays above the revision of one that the first release did not finish", async () => {
  const files = await oldSite();
  const unfinishedRestore = { token: "t", revisionFloor: "5", etcdRevision: "1000" };
  const revisionWith = async (etcdRevision: string | undefined) => {
    await change(files, record, { unfinishedRestore, etcdRevision });
    const stored = await readAssetsState(files, dirname(record));
    return (await convertAssets(stored, dirname(record), files)).cluster?.etcdRevision;
  };
  assert.deepEqual(
    [await revisionWith(undefined), await revisionWith("999"), await revisionWith("2000")],
    ["1000", "1000", "2000"],
  );
});

Deno.test("diff finds nothing in assets that only lack what a new hakube stores", async () => {
  const named = { "hook.sh": "true\n" };
  const files = await installedSite({ overrides: { hooks: { preinstall: "./hook.sh" } }, named });
  await change(files, manifest, { hakubeVersion: "0.4.0", inputs: undefined });
  assert.equal(await succeed(files, "diff", "--exit-code"), "");
  const written = await read(files, definitionPath);
  await change(files, definitionPath, { sshPort: 2200 });
  assert.equal(await succeed(files, "diff"), "manifest.json: would change\n");
  files.edit(definitionPath, JSON.stringify(written));
  await render(files);
  assert.equal((await read(files, manifest)).inputs["./hook.sh"], "true\n");
});
