import assert from "node:assert/strict";
import * as age from "age-encryption";
import { exitCodes } from "../../src/errors.ts";
import { writeSiteFile } from "../support/fakes/installed_site.ts";
import { SimulatedCluster } from "../support/fakes/simulated_cluster.ts";
import { sealedSnapshot } from "../support/samples/sealed_snapshot.ts";

/** `secretFile` in `host.files`. `host_settings_test.ts` has what the node does with it. */

const hostWith = (secretFile: string) => ({
  files: { "/etc/app/key": { secretFile, restart: "app" } },
});

/** Runs `apply`. @returns the secret that each node has got, and the output */
async function apply(
  cluster: SimulatedCluster,
  ...words: string[]
): Promise<[Record<string, string>, string]> {
  const sent: Record<string, string> = {};
  cluster.onRun = (bundle) => {
    const secret = bundle.get("secrets/etc/app/key");
    if (secret !== undefined) sent[JSON.parse(bundle.get("run.json") ?? "").node] = secret;
    return true;
  };
  const { stdout, stderr } = await cluster.succeed("apply", "--yes", ...words);
  assert.doesNotMatch(stdout + stderr, /MARKER/);
  return [sent, stdout + stderr];
}

Deno.test("status notices a new secret of host, and apply tries it on one worker first", async () => {
  const cluster = await SimulatedCluster.install(undefined, {
    host: hostWith("./key"),
    autoscaling: undefined,
  }, { key: "MARKER-1" });
  await cluster.succeed("status");
  assert.deepEqual((await apply(cluster))[0], {});
  await writeSiteFile(cluster.files, "key", "MARKER-2");
  assert.match(
    (await cluster.hakube("status")).stdout,
    /does not have the current content of \.\/key/,
  );
  const [sent, said] = await apply(cluster);
  assert.deepEqual(
    sent,
    Object.fromEntries([...cluster.nodes.keys()].map((name) => [name, "MARKER-2"])),
  );
  assert.match(said, /writes \/etc\/app\/key, and restarts app/);
  assert.match(said, /w0 goes first/);
  await cluster.succeed("status");

  await writeSiteFile(cluster.files, "key", "");
  assert.match((await cluster.fail(exitCodes.usage, "apply", "--yes")).stderr, /key" is empty/);
  await cluster.files.remove("/site/key");
  cluster.files.files.set("/site/lab.db", { bytes: sealedSnapshot(512), mode: 0o600 });
  await cluster.succeed("status");
  await cluster.succeed("etcd", "restore", "/site/lab.db", "--dry-run");
});

Deno.test("each node gets only its own secret of host, also from an encrypted file", async () => {
  const identity = await age.generateIdentity();
  const encrypter = new age.Encrypter();
  encrypter.addRecipient(await age.identityToRecipient(identity));
  const named = {
    identity,
    "w0": "MARKER-0",
    "m0.age": age.armor.encode(await encrypter.encrypt("MARKER-1")),
  };
  const cluster = await SimulatedCluster.install(undefined, {}, named);
  const { masters: [m0, ...others], workers: [w0] } = JSON.parse(await cluster.definition());
  await cluster.edit({
    masters: [{ ...m0, host: hostWith("./m0.age") }, ...others],
    workers: [{ ...w0, host: hostWith("./w0") }],
  });
  assert.match(
    (await cluster.fail(exitCodes.usage, "apply", "--yes")).stderr,
    /m0\.age" is encrypted/,
  );
  const withIdentity = ["--identity-file", "/site/identity"];
  assert.deepEqual((await apply(cluster, ...withIdentity))[0], { w0: "MARKER-0", m0: "MARKER-1" });
  // At the same path, the secret of one node is no old version of the other's.
  await cluster.succeed("install", "--yes", ...withIdentity);
});
