import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { armor, Encrypter } from "age-encryption";
import { exitCodes } from "../../src/errors.ts";
import { secretFile } from "../support/in_process/provocation.ts";
import { SimulatedCluster } from "../support/fakes/simulated_cluster.ts";
import { agePair } from "../support/samples/team.ts";
import { typingPrompter } from "../support/fakes/typing_prompter.ts";
import { parseHostKey } from "../../src/ssh/known_hosts.ts";
import { validHostKey } from "../support/fakes/valid_definition.ts";

const pair = await agePair();

function encrypt(text: string): Promise<Uint8Array> {
  const encrypter = new Encrypter();
  encrypter.addRecipient(pair.recipient);
  return encrypter.encrypt(text);
}

Deno.test("nodes get the content of encrypted secret files, and no file or output has it", async () => {
  const cluster = await SimulatedCluster.install();
  const { files } = cluster;
  const passwords = ["password-of-the-mirror", "password-of-the-shop"];
  const secret = {
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name: "a" },
    stringData: { a: passwords[1] },
  };
  secretFile(files, "/identity", pair.identity);
  files.files.set("/site/login.age", {
    bytes: await encrypt(`user:${passwords[0]}\n`),
    mode: 0o644,
  });
  files.edit("/site/shop.age", armor.encode(await encrypt(JSON.stringify(secret))));
  await cluster.edit({
    mirrors: { etcdReleases: { url: "https://mirror.example", credentialsFile: "./login.age" } },
    addons: [{
      name: "shop",
      manifest: [{ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a" } }],
      secretFile: "./shop.age",
    }],
  });
  assert.doesNotMatch((await cluster.hakube("validate")).stderr, /\.age/);
  assert.match((await cluster.hakube("apply")).stderr, /login\.age" is encrypted\n/);
  await cluster.succeed("etcd", "snapshot");

  let received = "";
  cluster.output = (bundle) => {
    const texts = [...bundle.values()].filter((text) => text.includes("password-of")).join("\n");
    received += texts;
    return `${texts}\n`;
  };
  const { stdout, stderr } = await cluster.hakube(
    "install",
    "--verbose",
    "--identity-file=/identity",
  );
  const written = [...files.files.values()].map(({ bytes }) => Buffer.from(bytes)).join();
  for (const password of passwords) {
    assert.ok(received.includes(password), stderr);
    assert.ok(!(stdout + stderr + written).includes(password));
  }
});

Deno.test("the plan of apply lists a new recipient, which one answer approves and --yes does not", async () => {
  const cluster = await SimulatedCluster.install();
  await cluster.define({ recipients: [pair.recipient] });
  const before = cluster.files.snapshot();
  assert.ok(
    (await cluster.hakube("apply", "--render", "--dry-run")).stderr.includes(`+ ${pair.recipient}`),
  );
  await cluster.fail(exitCodes.usage, "apply", "--render", "--yes");
  assert.deepEqual(cluster.files.snapshot(), before);
  const { code, stderr } = await cluster.run(["apply", "/site/cluster.json"], {
    prompter: typingPrompter(["yes"]),
  });
  assert.equal(code, 0, stderr);
  assert.match(cluster.files.text("/site/assets/secrets.age"), /^-----BEGIN AGE/);
});

Deno.test("no node gets a key that could not be sealed, and a damaged file stops no backup", async () => {
  const cluster = await SimulatedCluster.install(undefined, { recipients: [pair.recipient] });
  const { files } = cluster;
  secretFile(files, "/identity", pair.identity);
  files.beforeChange = (_, path) => assert.ok(!path.endsWith("secrets.age"), "the disk is full");
  // The second time, the new keys exist already.
  for (const _ of [1, 2]) {
    assert.match((await cluster.hakube("rotate", "ssh-keys")).stderr, /the disk is full/);
    assert.deepEqual(cluster.runs, []);
  }
  files.edit("/site/assets/secrets.age", "damaged\n");
  cluster.unreachable.add("m0");
  const { stderr } = await cluster.succeed("etcd", "snapshot", "--identity-file=/identity");
  assert.match(stderr, /warning: .*secrets\.age is damaged/);
});

Deno.test("with recipients, the assets get the host keys that only the user has", async () => {
  const workers = [{ nodeName: "w0", privateIP: "10.88.0.20", sshPort: 22 }];
  const cluster = await SimulatedCluster.install(undefined, {
    workers,
    recipients: [pair.recipient],
  });
  const key = parseHostKey(validHostKey) ?? assert.fail();
  const line = `10.88.0.20 ${key.type} ${key.base64}\n`;
  cluster.hostKeys.set("w0", key);
  cluster.files.edit("/home/me/.ssh/known_hosts", `other.example ${validHostKey}\n${line}`);
  await cluster.hakube("apply", "--dry-run");
  assert.ok(!cluster.files.files.has("/site/assets/known_hosts"));
  for (const _ of [1, 2]) await cluster.succeed("apply");
  assert.equal(cluster.files.text("/site/assets/known_hosts"), line);
});
