import assert from "node:assert/strict";
import { MemoryFiles } from "../../tests/support/fakes/memory_files.ts";
import { Rendering } from "../../tests/support/in_process/rendering.ts";
import { resolvedDefinition } from "../../tests/support/samples/resolved_definition.ts";
import { clusterSpec } from "../spec/cluster_spec.ts";
import { repairRotations } from "./repair_rotations.ts";
import { ServiceAccountKeyAssets } from "./rotate_shared_keys.ts";
import { SshKeyAssets } from "./rotate_ssh_keys.ts";

const { masters: [master, other] } = resolvedDefinition();
const small = { masters: [master, other].filter((node) => node !== undefined), workers: [] };
const spec = clusterSpec(resolvedDefinition(small));

type Change = (rendering: Rendering<MemoryFiles>) => Promise<unknown>;

/** Kills a change of the assets at each of its files. Calls `next` after each time. @returns the number of files */
async function killEverywhere(prepare: Change, change: Change, next: Change): Promise<number> {
  for (let n = 0;; n++) {
    const rendering = new Rendering(new MemoryFiles());
    await rendering.render(small);
    await prepare(rendering);
    if (!await rendering.files.killAfter(n, () => change(rendering))) return n;
    await next(rendering);
  }
}

const sshKeys = (rendering: Rendering<MemoryFiles>) => new SshKeyAssets(spec, "/assets", rendering);
const adoptSshKeys: Change = async (rendering) => {
  const keys = sshKeys(rendering);
  await keys.adopt(await keys.started());
};

Deno.test("repairRotations() completes new SSH keys, and tells them from edits by hand", async () => {
  const startAndEdit: Change = async (rendering) => {
    await sshKeys(rendering).start();
    const script = "/assets/scripts/m1.sh";
    rendering.files.edit(script, `${rendering.files.text(script)}echo edited\n`);
  };
  const changes = await killEverywhere(startAndEdit, adoptSshKeys, async (rendering) => {
    await repairRotations(spec, "/assets", rendering);
    await assert.rejects(rendering.check(small), /^AssetsError: \S*m1\.sh was edited$/);
    await adoptSshKeys(rendering);
    assert.match(rendering.files.text("/assets/scripts/m1.sh"), /echo edited/);
    await rendering.render(small);
    assert.deepEqual((await rendering.render(small)).written, []);
  });
  // For each node a script, a public and a private key, and the manifest twice.
  assert.equal(changes, 2 * 3 + 2);
});

Deno.test("renderAssets() works after new keys were interrupted", async () => {
  await killEverywhere(
    (rendering) => sshKeys(rendering).start(),
    adoptSshKeys,
    (rendering) => rendering.render(small),
  );
  const advance: Change = (rendering) =>
    new ServiceAccountKeyAssets({ spec, directory: "/assets", ports: rendering }).advance();
  const changes = await killEverywhere(advance, advance, async (rendering) => {
    await repairRotations(spec, "/assets", rendering);
    await rendering.check(small);
    await rendering.render(small);
  });
  assert.equal(changes, 3);
});
