// needs: node namespaces, sshd, ssh
import assert from "node:assert/strict";
import { generateKeyPairSync } from "node:crypto";
import { denoClock } from "../../../src/adapters/deno_clock.ts";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { markInstalled } from "../../support/in_process/installed_assets.ts";
import { InstallSite } from "../../support/ssh/install_site.ts";
import { sshTest } from "../../support/ssh/sshd.ts";

sshTest("an empty master gets no keys that the other masters have replaced", async () => {
  await using site = await InstallSite.make({ masters: 3, workers: 0 });
  const hakube = (command: string, ...words: string[]) =>
    site.hakube(command, "cluster.json", "--accept-new-host-keys", ...words);
  await markInstalled({ files: denoFiles, clock: denoClock }, `${site.directory}/assets`);
  const own = await Deno.readTextFile(`${site.directory}/assets/pki/kubernetes/sa.pub`);
  const other = generateKeyPairSync("ec", { namedCurve: "P-256" }).publicKey
    .export({ type: "spki", format: "pem" }).toString();
  const give = async (...keys: string[]) => {
    for (const [index, key] of keys.entries()) {
      const pki = `${site.node(`m${index}`).directory}/etc/kubernetes/pki`;
      await Deno.mkdir(pki, { recursive: true });
      await Deno.writeTextFile(`${pki}/sa.pub`, key);
    }
  };

  await give(other, other);
  const refused = await hakube("install", "m2", "--yes");
  assert.match(refused.stderr, /are an old copy; .* "m0", "m1": service account key/);
  assert.equal(refused.code, 4);
  const status = await hakube("status");
  assert.match(status.stdout, /the assets have another service account key than m0, m1/);

  await give(own, own, other);
  assert.match(
    (await hakube("install", "m2")).stderr,
    /the keys on "m2" are not those of the assets/,
  );
  const { stdout } = await hakube("status");
  assert.match(stdout, /m2: .*has another service account key than other masters/);
  assert.doesNotMatch(stdout, /the assets have another/);
});
