// needs: node namespaces
import assert from "node:assert/strict";
import { denoClock } from "../../../src/adapters/deno_clock.ts";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { denoRandom } from "../../../src/adapters/deno_random.ts";
import { CAAssets } from "../../../src/assets/rotate_cas.ts";
import {
  EncryptionKeyAssets,
  ServiceAccountKeyAssets,
} from "../../../src/assets/rotate_shared_keys.ts";
import { Rendering } from "../../support/in_process/rendering.ts";
import { sampleSpec } from "../../support/rendered_samples.ts";
import { installedSecrets } from "../../support/kubernetes/master_secrets.ts";
import { ScriptedNode } from "../../support/node/scripted_node.ts";

/** The keys that can be replaced, and what a master says about assets from before. */
const rotations = [
  [EncryptionKeyAssets, /these assets are an old copy/],
  [ServiceAccountKeyAssets, /these assets are an old copy/],
  [CAAssets, /belongs to another cluster/],
] as const;

Deno.test("a master refuses an old copy of the assets after a key was replaced", async (t) => {
  for (const [Key, refusal] of rotations) {
    await t.step(Key.name, async () => {
      await using node = await ScriptedNode.make("use_keys");
      const directory = await Deno.makeTempDir();
      try {
        const spec = await sampleSpec("ha");
        await new Rendering(denoFiles, directory).render(spec.definition);
        const read = async () => {
          const files = await installedSecrets(spec, node.spec.node.nodeName, directory);
          return files.map(({ path, bytes }) => ({ path, text: new TextDecoder().decode(bytes) }));
        };
        /** Sends these files to the master, which installs them if it accepts them. */
        const install = async (files: Awaited<ReturnType<typeof read>>) => {
          for (const { path, text } of files) {
            await node.write(`/run/hakube/bundle/secrets${path}`, text);
          }
          const { code, stderr } = await node.call("assert_current_keys");
          if (code === 0) { for (const { path, text } of files) await node.write(path, text); }
          return stderr;
        };
        const old = await read();
        const ports = { files: denoFiles, clock: denoClock, random: denoRandom };
        assert.equal(await install(old), "");
        for (const stage of ["accepted", "used", "only"]) {
          assert.equal(await new Key({ spec, directory, ports }).advance(), stage);
          assert.equal(await install(await read()), "", stage);
        }
        assert.match(await install(old), refusal);
        if (Key !== ServiceAccountKeyAssets) return;
        // Only the current assets may repair a damaged file.
        await node.write("/etc/kubernetes/pki/sa.pub", "damaged\n");
        assert.match(await install(old), refusal);
        assert.equal(await install(await read()), "");
      } finally {
        await Deno.remove(directory, { recursive: true });
      }
    });
  }
});
