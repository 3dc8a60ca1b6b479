import assert from "node:assert/strict";
import { generateX25519Identity, identityToRecipient } from "age-encryption";
import { repositoryFiles } from "../../scripts/repository_files.ts";
import { exampleRecipients } from "../../src/definition/example_recipients.ts";
import { SimulatedCluster } from "../support/fakes/simulated_cluster.ts";

const [example = ""] = exampleRecipients;
const own = await identityToRecipient(await generateX25519Identity());
const s3 = { url: "https://s3.example/backups", credentialsFile: "./s3.login" };

async function clusterWithLogin() {
  const cluster = await SimulatedCluster.install();
  await cluster.files.writeAtomically("/site/s3.login", new TextEncoder().encode("a:b\n"), 0o600);
  return cluster;
}

Deno.test("no guide or sample has an age key that works when it is pasted", async () => {
  const pasted = (await repositoryFiles()).filter(({ path, text }) =>
    /^(docs|samples)\/|\.md$/.test(path) && /age1(?!x{58})\w{58}/.test(text)
  );
  assert.deepEqual(pasted.map(({ path }) => path), []);
});

Deno.test("no command starts to encrypt for an example key", async () => {
  const cluster = await clusterWithLogin();
  const assertRefused = async (exitCode: number, ...words: string[]) => {
    const { code, stderr } = await cluster.hakube(...words);
    assert.equal(code, exitCode, stderr);
    assert.match(stderr, /error: .* is an example from the documentation of age/);
  };
  for (const recipient of exampleRecipients) {
    await assertRefused(
      2,
      "assets",
      "export",
      "/site/a.age",
      "--recipient",
      own,
      "--recipient",
      recipient,
    );
    await cluster.define({ snapshots: undefined, recipients: [recipient] });
    await assertRefused(2, "render", "--approve-recipient", recipient);
    await cluster.define({ snapshots: { recipient, s3 }, recipients: undefined });
    await assertRefused(3, "validate");
    await assertRefused(3, "render");
    await assertRefused(3, "apply", "--render", "--yes");
  }
});

Deno.test("status calls backups for an example key useless, and nothing else is blocked", async () => {
  const cluster = await clusterWithLogin();
  await cluster.edit({ snapshots: { recipient: own, s3 } });
  // An earlier release has rendered the example into the scripts.
  const script = "/site/assets/scripts/m0.sh";
  cluster.files.edit(script, cluster.files.text(script).replaceAll(own, example));
  await cluster.edit({ snapshots: { recipient: example, s3 } });
  assert.match((await cluster.hakube("status")).stdout, /the backups in S3 are useless/);
  for (
    const line of [
      "validate",
      "kubeconfig",
      "install --dry-run",
      "apply --dry-run",
      "reboot w0 --dry-run",
    ]
  ) {
    const { code, stderr } = await cluster.hakube(...line.split(" "));
    assert.equal(code, 0, `${line}: ${stderr}`);
  }
});
