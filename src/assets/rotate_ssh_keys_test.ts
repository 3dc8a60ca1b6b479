import assert from "node:assert/strict";
import { MemoryFiles } from "../../tests/support/fakes/memory_files.ts";
import { Rendering } from "../../tests/support/in_process/rendering.ts";
import { resolvedDefinition } from "../../tests/support/samples/resolved_definition.ts";
import { clusterSpec } from "../spec/cluster_spec.ts";
import { SshKeyAssets } from "./rotate_ssh_keys.ts";

const spec = clusterSpec(resolvedDefinition());
const key = "/assets/pki/ssh/m0_ed25519";
const script = "/assets/scripts/m0.sh";

async function renderedKeys() {
  const rendering = new Rendering(new MemoryFiles());
  await rendering.render();
  const read = async (path: string) => new TextDecoder().decode(await rendering.files.read(path));
  return { rendering, read, keys: new SshKeyAssets(spec, "/assets", rendering) };
}

Deno.test("adopt() replaces the keys, also in the scripts, and the next render changes nothing", async () => {
  const { rendering, read, keys } = await renderedKeys();
  const before = await read(`${key}.pub`);
  const created = await keys.start();
  assert.deepEqual(await keys.start(), created);
  assert.equal(await read(`${key}.pub`), before);
  await keys.adopt(created);
  const after = await read(`${key}.pub`);
  assert.notEqual(after, before);
  assert.equal(after, `${created[0]?.publicLine}\n`);
  assert.ok((await read(script)).includes(after));
  await rendering.check();
  await keys.finish(created);
  assert.deepEqual(await keys.started(), []);
  assert.equal((await rendering.render()).written.length, 0);
});

Deno.test("adopt() keeps edits of a script, and the script still counts as edited", async () => {
  const { rendering, read, keys } = await renderedKeys();
  const edited = `${await read(script)}echo edited\n`;
  await rendering.files.writeAtomically(script, new TextEncoder().encode(edited), 0o644);
  await keys.adopt(await keys.start());
  assert.ok((await read(script)).endsWith(`${await read(`${key}.pub`)}echo edited\n`));
  await assert.rejects(rendering.check(), /was edited/);
});
