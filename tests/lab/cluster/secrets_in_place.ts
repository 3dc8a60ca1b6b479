import assert from "node:assert/strict";
import { expectSuccess } from "./administrator.ts";
import { cache, machines, onMachine } from "./lab.ts";
import { filesWithSecrets, secretPieces } from "../../support/secret_search.ts";

/**
 * Searches scripts, logs and the machines' disks for secrets from an administrator's assets.
 * @throws AssertionError with the files that contain secrets but should not
 */
export async function assertSecretsInPlace(directory: string): Promise<void> {
  const assets = `${directory}/assets`;
  const patterns = await Deno.makeTempFile();
  try {
    const pieces = await secretPieces(assets);
    assert.ok(pieces.length > 30, "the assets hold secrets to look for");
    await Deno.writeTextFile(patterns, pieces.join("\n"));
    const search = (place: string, excluded: string[]): Promise<string[]> =>
      filesWithSecrets(place, patterns, excluded);
    assert.ok((await search(assets, [])).length > 10, "the search finds the secrets in the assets");
    assert.deepEqual(await search(`${assets}/scripts`, []), []);
    assert.deepEqual(await search(`${directory}/logs`, []), []);
    for (const name of Object.keys(machines)) {
      const disk = `${cache}/machines/${name}`;
      assert.deepEqual(await search(`${disk}/upper`, ["etc/kubernetes", "etc/etcd"]), []);
      assert.deepEqual(await search(`${disk}/var`, ["lib/kubelet"]), []);
      // The directory is empty, or missing after a restart.
      const bundle = "if [ -d /run/hakube/bundle ]; then ls -A /run/hakube/bundle; fi";
      assert.equal(await expectSuccess(onMachine(name, "sh", "-c", bundle)), "");
      await assertNoCaKeys(name, `${assets}/pki`);
    }
  } finally {
    await Deno.remove(patterns);
  }
}

/** No node has the keys of the etcd CA and of the front proxy CA, not even in memory. */
async function assertNoCaKeys(name: string, pki: string): Promise<void> {
  for (const key of ["etcd/ca-key.pem", "kubernetes/front-proxy-ca.key"]) {
    const line = (await Deno.readTextFile(`${pki}/${key}`)).split("\n")[1] ?? "";
    const places = ["/etc", "/run", "/home", "/root", "/tmp", "/var/lib/kubelet", "/var/log"];
    const { stdout } = await onMachine(name, "grep", "-rlF", "--", line, ...places);
    assert.equal(stdout, "", `${key} is on ${name}`);
  }
}
