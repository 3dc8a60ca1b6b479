import assert from "node:assert/strict";
import { generateX25519Identity, identityToRecipient } from "age-encryption";
import { ProgramFiles, runInProcess } from "../support/fakes/cli_context.ts";

Deno.test("assets export and import use the assets of --file and HAKUBE_FILE", async () => {
  const files = new ProgramFiles();
  const identity = await generateX25519Identity();
  for (const directory of ["/prod", "/copy"]) await files.makeDirectory(directory, 0o700);
  await files.writeAtomically("/copy/age.key", new TextEncoder().encode(identity), 0o600);
  files.edit("cluster.yaml", "clusterName: staging\nmasters: [192.0.2.10]\n");
  files.edit("/prod/cluster.yaml", "clusterName: prod\nmasters: [192.0.2.110]\n");
  const hakube = async (line: string, environment = {}) =>
    (await runInProcess(line.split(" "), { files, environment })).stderr;
  await hakube("render");
  await hakube("render /prod/cluster.yaml");

  const save = `assets export /copy/a.age --force --recipient ${await identityToRecipient(
    identity,
  )}`;
  const prod = { HAKUBE_FILE: "/prod/cluster.yaml" };
  assert.match(await hakube(save), /saved .* "staging"/);
  assert.match(await hakube(`${save} --assets-dir assets`, prod), /saved .* "staging"/);
  assert.match(
    await hakube(`${save} -f prod.yaml`),
    /error: "prod.yaml" is not a cluster definition/,
  );
  assert.match(await hakube(`${save} -f /prod/cluster.yaml`), /saved .* "prod"/);
  assert.match(await hakube(save, prod), /saved .* "prod"/);

  const restore = "assets import /copy/a.age --identity-file /copy/age.key";
  assert.match(
    await hakube(restore, { HAKUBE_FILE: "/copy/cluster.yaml" }),
    /wrote .* "prod" to \/copy\/assets/,
  );
});
