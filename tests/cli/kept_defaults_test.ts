import assert from "node:assert/strict";
import { needs } from "../../src/workspace/needs.ts";
import { openWorkspace } from "../../src/workspace/open.ts";
import { offlinePorts, ProgramFiles } from "../support/fakes/cli_context.ts";
import { FixedClock } from "../support/fakes/fixed_clock.ts";
import { markInstalled } from "../support/in_process/installed_assets.ts";
import { Workstation } from "../support/in_process/workstation.ts";

const definition = "/site/cluster.yaml";
const addresses = "masters: [10.20.0.10, 10.20.0.11, 10.20.0.12]\n";

async function run(files: ProgramFiles, ...command: string[]) {
  await new Workstation({ files }).succeed(...command, definition);
}

/** The same assets as those of a hakube whose default was containerd 2.3.7. */
async function olderSite(): Promise<ProgramFiles> {
  const files = new ProgramFiles();
  files.edit(definition, `${addresses}containerdVersion: 2.3.7\n`);
  await run(files, "render");
  files.edit(definition, addresses);
  return files;
}

async function renderedVersion(files: ProgramFiles) {
  await run(files, "render");
  const script = new TextDecoder().decode(await files.read("/site/assets/scripts/master0.sh"));
  return / containerd_version=(\S+)/.exec(script)?.[1];
}

Deno.test("assets with the unpublished containerd open without a render", async () => {
  await run(await olderSite(), "kubeconfig");
});

Deno.test("a cluster that was never installed gets the containerd that exists", async () => {
  assert.equal(await renderedVersion(await olderSite()), "2.4.2");
});

Deno.test("a running cluster keeps its containerd, until the definition names another", async () => {
  const files = await olderSite();
  await markInstalled({ files, clock: new FixedClock() }, "/site/assets");
  files.edit(definition, `${addresses}workers: [10.20.0.20]\n`);
  assert.equal(await renderedVersion(files), "2.3.7");
  await run(files, "kubeconfig");
  files.edit(definition, `${addresses}containerdVersion: 2.4.1\n`);
  assert.equal(await renderedVersion(files), "2.4.1");
});

Deno.test("mirrors, packs and older releases of Kubernetes keep containerd 2.3", async () => {
  const cases = {
    "mirrors: { containerdPackages: https://mirror.example/docker }": "2.3.6",
    [`pack: { file: ./site.tar, sha256: ${"a".repeat(64)} }`]: "2.3.6",
    "kubernetesVersion: 1.36.8": "2.3.6",
    "mirrors: { images: { ghcr.io: https://mirror.example } }": "2.4.2",
  };
  for (const [line, version] of Object.entries(cases)) {
    const files = new ProgramFiles();
    files.edit(definition, `${addresses}${line}\n`);
    assert.equal(await renderedVersion(files), version, line);
  }
});

Deno.test("neither an upgrade nor a new mirror changes the line of containerd", async () => {
  const mirror = "mirrors: { containerdPackages: https://mirror.example/docker }";
  const cases = [["kubernetesVersion: 1.36.8", "kubernetesVersion: 1.37.3", "2.3.6"], [
    "",
    mirror,
    "2.4.2",
  ]];
  for (const [before, after, version] of cases) {
    const files = new ProgramFiles();
    files.edit(definition, `${addresses}${before}\n`);
    await run(files, "render");
    await markInstalled({ files, clock: new FixedClock() }, "/site/assets");
    files.edit(definition, `${addresses}${after}\n`);
    assert.equal(await renderedVersion(files), version);
  }
});

Deno.test("a pack is written for the containerd that the definition has with that pack", async () => {
  for (const [installed, version] of [[false, "2.3.6"], [true, "2.4.2"]]) {
    const files = new ProgramFiles();
    files.edit(definition, addresses);
    assert.equal(await renderedVersion(files), "2.4.2");
    if (installed) await markInstalled({ files, clock: new FixedClock() }, "/site/assets");
    const { spec } = await openWorkspace(definition, needs.pack, { assetsDir: "/site/assets" }, {
      ports: offlinePorts(files),
      readInput: () => assert.fail("the definition is a file"),
      environment: () => undefined,
    });
    assert.equal(spec.definition.containerdVersion, version);
    files.edit(definition, `${addresses}pack: { file: ./site.tar, sha256: ${"a".repeat(64)} }\n`);
    assert.equal(await renderedVersion(files), version);
  }
});
