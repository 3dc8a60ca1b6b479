import assert from "node:assert/strict";
import { MemoryFiles } from "../../tests/support/fakes/memory_files.ts";
import { plainScript, Rendering } from "../../tests/support/in_process/rendering.ts";
import {
  resolvedDefinition,
  resolvedNode,
} from "../../tests/support/samples/resolved_definition.ts";
import type { ClusterDefinition } from "../definition/cluster_definition.ts";
import { clusterSpec } from "../spec/cluster_spec.ts";
import type { NodeSpec } from "../spec/spec.ts";
import { previewRender, type RenderPreview } from "./preview_render.ts";

function preview(
  { files, clock, random, directory }: Rendering<MemoryFiles>,
  overrides: Partial<ClusterDefinition> = {},
  bootScript = plainScript,
): Promise<RenderPreview> {
  const spec = clusterSpec(resolvedDefinition(overrides));
  return previewRender(spec, { bootScript, sharedFiles: new Map() }, directory, {
    files,
    clock,
    random,
  }, (_, before) => before);
}

const changedPaths = ({ changes }: RenderPreview) => changes.map(({ path }) => path);

Deno.test("previewRender() lists exactly the files that the render then writes", async () => {
  const rendering = new Rendering(new MemoryFiles());
  const { workers } = resolvedDefinition();
  const more = { workers: [...workers, resolvedNode("worker", "w9", "10.88.0.99")] };
  const steps: [Partial<ClusterDefinition>, () => void][] = [
    [{}, () => {}],
    [{}, () => {}],
    [more, () => {}],
    [more, () => rendering.clock.advance({ days: 300 })],
    [more, () => rendering.files.edit("/assets/scripts/m0.sh", "echo edited\n")],
    [more, () => void rendering.files.setMode("/assets/pki/kubernetes/sa.key", 0o644)],
  ];
  for (const [overrides, change] of steps) {
    change();
    const before = rendering.files.snapshot();
    const { changes } = await preview(rendering, overrides);
    assert.deepEqual(rendering.files.snapshot(), before, "nothing may be written");
    const { written } = await rendering.render(overrides);
    const sorted = written.toSorted((one, other) => one.path < other.path ? -1 : 1);
    const previewed = changes.map(({ path, change, reason }) => ({ path, change, reason }));
    assert.deepEqual(previewed, sorted);
  }
});

Deno.test("previewRender() creates no directory and takes no lock", async () => {
  const rendering = new Rendering(new MemoryFiles());
  const directories = new Map(rendering.files.directories);
  assert.ok((await preview(rendering)).changes.length > 20);
  assert.deepEqual(rendering.files.directories, directories);
  await rendering.render();
  await using lock = await rendering.files.tryLock("/assets/.lock");
  assert.ok(lock);
  assert.deepEqual(changedPaths(await preview(rendering)), []);
});

Deno.test("previewRender() returns the texts of scripts but not of secrets", async () => {
  const rendering = new Rendering(new MemoryFiles());
  await rendering.render();
  const changed = (node: NodeSpec, key: string) => `${plainScript(node, key)}echo more\n`;
  rendering.clock.advance({ days: 300 });
  const { changes } = await preview(rendering, {}, changed);
  const script = changes.find(({ path }) => path === "scripts/m0.sh");
  assert.equal(script?.texts?.after, `${script?.texts?.before}echo more\n`);
  const others = changes.filter(({ path }) => !path.endsWith(".sh"));
  assert.ok(others.some(({ isSecret }) => isSecret));
  assert.ok(others.every(({ texts }) => texts === undefined));
  assert.match(
    changes.find(({ path }) => path === "pki/etcd/etcd-m0-server.pem")?.reason ?? "",
    /^renewed: 65 days left/,
  );
});

Deno.test("previewRender() replaces SSH keys that do not exist yet", async () => {
  const rendering = new Rendering(new MemoryFiles());
  await rendering.render();
  await rendering.files.remove("/assets/pki/ssh/w0_ed25519");
  await rendering.files.remove("/assets/pki/ssh/w0_ed25519.pub");
  const [one, other] = [await preview(rendering), await preview(rendering)];
  assert.match(await one.script("w0"), /^# ssh-ed25519 \(a new key\) hakube /m);
  assert.equal(await one.script("w0"), await other.script("w0"));
  assert.match(await one.script("w1"), /^# ssh-ed25519 AAAA/m);
});

Deno.test("previewRender() shows changed scripts in a clone without private keys", async () => {
  const rendering = new Rendering(new MemoryFiles());
  await rendering.render();
  for (const [path, { mode }] of rendering.files.files) {
    if (mode === 0o600) await rendering.files.remove(path);
  }
  await assert.rejects(rendering.render(), /ca\.key is missing, like all private keys/);
  assert.deepEqual(changedPaths(await preview(rendering)), []);
  const { workers } = resolvedDefinition();
  const more = { workers: [...workers, resolvedNode("worker", "w9", "10.88.0.99")] };
  const { changes } = await preview(rendering, more);
  assert.deepEqual(changes.map(({ path, change }) => [path, change]), [["scripts/w9.sh", "new"]]);
  const { report, onlyScripts } = await preview(rendering, { workers: workers.slice(1) });
  assert.deepEqual([report.orphans, onlyScripts], [["scripts/w0.sh"], true]);
  await assert.rejects(preview(rendering, { clusterName: "other" }), /contains the assets of/);
});

Deno.test("previewRender() fails where the render fails", async () => {
  const rendering = new Rendering(new MemoryFiles());
  await rendering.render();
  await rendering.files.remove("/assets/pki/etcd/ca-key.pem");
  await assert.rejects(preview(rendering), /ca-key\.pem is missing/);
  await assert.rejects(preview(rendering, { clusterName: "other" }), /contains the assets of/);
});
