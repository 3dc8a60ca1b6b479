import { generateX25519Identity, identityToRecipient } from "age-encryption";
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { sha256 } from "../../../src/assets/digest.ts";
import { splitCertificates } from "../../../src/assets/pki/certificate_details.ts";
import { AssetsError, exitCodes } from "../../../src/errors.ts";
import { nodePaths } from "../../../src/spec/node_paths.ts";
import { secretFile } from "../../support/in_process/provocation.ts";
import { damage, damagedStates } from "../../support/fakes/damaged_states.ts";
import { KeysOnNodes } from "../../support/fakes/keys_on_nodes.ts";
import { protobufField as field, snapshotWith } from "../../support/samples/sealed_snapshot.ts";
import { SeededRandom } from "../../support/fakes/seeded_random.ts";
import { SimulatedCluster } from "../../support/fakes/simulated_cluster.ts";
import { typingPrompter } from "../../support/fakes/typing_prompter.ts";
import { documentsIn } from "../../support/json_documents.ts";
import { withYes } from "../../support/with_yes.ts";

/** Tests `hakube assets recover` with simulated nodes. */

const pki = nodePaths.kubernetesPKI;
const recover = "assets recover --yes";
const inGit = /\.(sh|gitignore)$|(cluster|manifest)\.json$|_ed25519\.pub$|ca\.(crt|pem)$/;

async function install(changes: object = {}) {
  const cluster = await SimulatedCluster.install(undefined, changes);
  const nodes = await KeysOnNodes.of(cluster);
  // With the same seed for each command, new keys would be the lost ones.
  const random = new SeededRandom("commands");
  /** @returns all output */
  const run = async (line: string, expected = 0): Promise<string> => {
    // Snapshots have the time in their names.
    await cluster.clock.sleep(1);
    const { code, stdout, stderr } = await cluster.run([
      ...withYes(line.split(" ")),
      "--file",
      "/site/cluster.json",
    ], { random });
    assert.equal(code, expected, `${line}\n${stdout}${stderr}`);
    return stdout + stderr;
  };
  const asset = (path: string): string =>
    new TextDecoder().decode(cluster.files.files.get(`/site/assets/${path}`)?.bytes);
  const paths = (pattern: RegExp): string[] =>
    [...cluster.files.files.keys()].filter((path) => pattern.test(path));
  const assertRecovered = (): void => {
    assert.deepEqual(nodes.outages, []);
    assert.deepEqual(paths(/assets\/pki\/.*\.new$/), []);
    for (
      const [file, path] of [["etcd/ca.crt", "etcd/ca.pem"], [
        "front-proxy-ca.crt",
        "kubernetes/front-proxy-ca.crt",
      ]]
    ) {
      assert.equal(splitCertificates(asset(`pki/${path}`)).length, 1);
      for (const name of ["m0", "m1", "m2"]) {
        assert.equal(nodes.read(name, `${pki}/${file}`), asset(`pki/${path}`));
      }
    }
    for (const name of cluster.nodes.keys()) {
      assert.equal(`${nodes.sshKeys.get(name)}\n`, asset(`pki/ssh/${name}_ed25519.pub`));
    }
  };
  return { cluster, nodes, run, asset, paths, assertRecovered };
}

Deno.test("assets recover keeps the keys and versions of the masters, and replaces the lost keys", async () => {
  const { cluster, nodes, run, asset, paths, assertRecovered } = await install();
  await cluster.edit({ kubernetesVersion: undefined });
  const kept = (): unknown[] => [
    ...["ca.crt", "ca.key", "sa.key", "sa.pub", "encryption.key"].map((name) =>
      asset(`pki/kubernetes/${name}`).replace("key1 ", "")
    ),
    ...["versions", "components"].map((key) => JSON.parse(asset("manifest.json"))[key]),
    JSON.parse(asset("cluster.json")).settings,
  ];
  const before = kept();
  nodes.loseAssets();
  const error = await run("etcd snapshot", exitCodes.assets);
  assert.match(error, /assets import[^]*assets recover/);
  assert.doesNotMatch(error, /render/);

  const plan = documentsIn(await run("assets recover --dry-run --json")).find(({ kind }) =>
    kind === "AssetsRecoveryPlan"
  );
  assert.deepEqual(plan?.["sources"], ["m0", "m1", "m2"]);
  assert.equal(cluster.requests.filter((request) => request === "recovery").length, 3);
  await cluster.run(["assets", "recover", "/site/cluster.json"], {
    prompter: typingPrompter(["no"]),
  });
  assert.deepEqual([paths(/assets\//), cluster.runs], [[], []]);

  const output = await run(recover);
  assert.doesNotMatch(output, /PRIVATE KEY|[\w+/]{43}=/);
  assertRecovered();
  assert.deepEqual(kept(), before);
  assert.equal(paths(/snapshots\/.*\.db$/).length, 1);
  assert.match(await run("render"), /wrote 0 files/);
  assert.match(await run(recover), /nothing to recover/);
  await cluster.edit({});
  for (const line of ["status", "apply --yes", "certs renew --force --yes"]) await run(line);
});

Deno.test("assets recover continues after a failure in each stage, and no other command can lock a master out", async () => {
  const { nodes, run, asset, assertRecovered } = await install();
  const { clusterId } = JSON.parse(asset("cluster.json"));
  nodes.loseAssets(inGit);
  const steps = [];
  for (const runs of [5, 4, 4, 3]) {
    nodes.runsLeft = runs;
    await run(recover, 6);
    steps.push(JSON.parse(asset("cluster.json")).recovery);
    assert.match(await run("rotate ca --yes", exitCodes.assets), /recovery .* is not finished/);
    if (steps.length === 2) await run("install m2 --yes");
    if (steps.length > 1) continue;
    assert.match(await run("status"), /to finish: hakube assets recover/);
    for (const command of ["install", "apply", "upgrade", "certs renew"]) {
      assert.match(await run(`${command} --yes`, exitCodes.assets), /recovery .* is not finished/);
    }
    assert.doesNotMatch(await run("etcd snapshot"), /old copy/);
  }
  assert.deepEqual(steps, ["trust", "certificates", "old-cas", "old-cas"]);
  await run(recover);
  assertRecovered();
  assert.equal(JSON.parse(asset("cluster.json")).clusterId, clusterId);
});

Deno.test("assets recover continues after it could not write a file", async () => {
  const { cluster: { files }, nodes, run, asset, assertRecovered } = await install();
  nodes.loseAssets();
  const write = files.writeAtomically.bind(files);
  const failures = [["cluster.json"], ["/ca.key"], ["manifest.json"], [
    "front-proxy-ca.crt",
    "old-cas",
  ], ["manifest.json", "old-cas"]];
  for (const [name = "", step = ""] of failures) {
    files.writeAtomically = (path, ...rest) =>
      path.endsWith(name) && asset("cluster.json").includes(step)
        ? Promise.reject(new AssetsError("disk full"))
        : write(path, ...rest);
    assert.match(await run(recover, exitCodes.assets), /disk full/);
  }
  files.writeAtomically = write;
  await run(recover);
  assertRecovered();
});

Deno.test("assets recover replaces an unfinished recovery, whose assets are then an old copy", async () => {
  const { nodes, run, assertRecovered } = await install();
  nodes.loseAssets();
  nodes.runsLeft = 5;
  await run(`${recover} --assets-dir /site/first`, 6);
  await run(recover);
  assertRecovered();
  assert.match(await run(`${recover} --assets-dir /site/first`, exitCodes.assets), /old copy/);
});

Deno.test("assets recover keeps a copy of the keys that it replaces", async () => {
  const { cluster, nodes, run, asset, paths, assertRecovered } = await install();
  nodes.loseAssets();
  await run("render");
  const key = asset("pki/kubernetes/ca.key");
  assert.match(await run(recover), /stay in \/site\/assets\/replaced-/);
  assertRecovered();
  const [copy = ""] = paths(/replaced-.*kubernetes\/ca\.key$/);
  assert.equal(new TextDecoder().decode(await cluster.files.read(copy)), key);
});

Deno.test("assets recover writes nothing if masters disagree, are damaged, or are not those of the definition", async () => {
  const { cluster, nodes, run, paths } = await install();
  // Simulated clusters with the same definition have the same keys.
  const other = await install({ sshLoginUser: "other" });
  nodes.loseAssets();
  const own = new Map(nodes.files);
  const otherSecret = (text: string): string =>
    text.replace(/secret: .*/, `secret: ${"A".repeat(43)}=`);
  const cases: [string[], RegExp, ((text: string) => string)?][] = [
    [[`${pki}/ca.crt`, `${pki}/ca.key`], /Kubernetes CA: one on "m0".*"m2", another on "m1"/],
    [[`${pki}/sa.pub`, `${pki}/sa.key`], /service account key: one on/],
    [[`${pki}/etcd/ca.crt`], /etcd CA: one on/],
    [[nodePaths.encryptionConfig], /encryption key: one on/, otherSecret],
    [[nodePaths.encryptionConfig], /config.yaml on "m1" is missing or damaged/, () => "{"],
    [[`${pki}/ca.key`], /ca.key on "m1" is missing or damaged/],
    [[`${pki}/front-proxy-ca.crt`], /front-proxy-ca.crt on "m1" is missing/, () => ""],
  ];
  for (const [files, message, change = (text: string) => text] of cases) {
    for (const path of files) nodes.files.set(`m1:${path}`, change(other.nodes.read("m1", path)));
    assert.match(await run(recover, exitCodes["check-failed"]), message);
    for (const entry of own) nodes.files.set(...entry);
  }
  await cluster.define({ serviceCIDR: "10.200.0.0/16" });
  assert.match(await run(recover, exitCodes.assets), /serviceCIDR: the cluster has/);
  for (const name of cluster.nodes.keys()) {
    nodes.files.delete(`${name}:${nodePaths.encryptionConfig}`);
  }
  assert.match(await run(recover, exitCodes["check-failed"]), /no master has the key for Secrets/);
  await cluster.define({ clusterName: "other" });
  assert.match(await run(recover, exitCodes["check-failed"]), /its cluster has the name "lab"/);
  assert.deepEqual(paths(/assets\//), []);

  other.nodes.loseAssets(inGit);
  for (const entry of own) other.nodes.files.set(...entry);
  assert.match(await other.run(recover, exitCodes.assets), /another CA than/);
});

Deno.test("assets recover refuses the damaged states that stop a rotation", async () => {
  const { cluster, nodes, run } = await install();
  nodes.loseAssets();
  await run(`${recover} --keys-only`);
  const states = damagedStates.filter(({ cells }) => cells.newKeys === "refuses");
  assert.ok(states.length > 0);
  for (const state of states) {
    damage(cluster, cluster.plan, state);
    const { stderr } = await cluster.hakube(...recover.split(" "));
    assert.match(stderr, /cannot get new keys now/, state.title);
    assert.deepEqual(cluster.runs, []);
  }
});

Deno.test("assets recover works after a lost master has left, and finishes nodes that were off later", async () => {
  const { cluster, nodes, run, assertRecovered } = await install();
  nodes.loseAssets();
  cluster.wipe("m2");
  cluster.unreachable.add("m2").add("w0");
  assert.match(await run(recover, exitCodes.connection), /--keys-only/);
  await run(`${recover} --keys-only`);
  assert.equal(cluster.runs.length, 0);
  cluster.unreachable.delete("w0");
  await run("reset m2 --yes");
  cluster.unreachable.add("w0");
  await run(recover, exitCodes.connection);
  cluster.unreachable.clear();
  await cluster.edit({});
  await run("install m2 --yes");
  await run(recover);
  assert.deepEqual(cluster.runs.toSorted(), ["m2 ssh_key", "w0 ssh_key"]);
  assertRecovered();
});

Deno.test("assets recover seals the new keys, so that a colleague can continue in a clone", async () => {
  const { cluster, nodes, run, assertRecovered } = await install();
  const identity = await generateX25519Identity();
  const recipient = await identityToRecipient(identity);
  secretFile(cluster.files, "/home/me/age.key", identity);
  nodes.loseAssets(inGit);
  await cluster.define({ recipients: [recipient] });
  assert.match(await run(recover, exitCodes.usage), /--approve-recipient/);
  nodes.runsLeft = 5;
  const approved = `${recover} --approve-recipient ${recipient}`;
  await run(approved, 6);
  nodes.loseAssets(new RegExp(`${inGit.source}|secrets\\.age$`));
  assert.doesNotMatch(await run(`${approved} --identity-file /home/me/age.key`), /write \/site/);
  assertRecovered();
});

/** How many runs succeed before the assets are lost: the first master is then one stage ahead of the others. */
const rotations = {
  "encryption-key": [0, 3, 7],
  "service-account-key --finish": [0, 3, 7],
  "ca --finish": [0, 7, 14],
};

for (const [words, counts] of Object.entries(rotations)) {
  Deno.test(`rotate ${words} continues after its assets were lost in any stage`, async () => {
    const { nodes, run, asset, assertRecovered } = await install();
    for (const count of counts) {
      nodes.runsLeft = count;
      await run(`rotate ${words} --yes`, 6);
      const keys = (): string[] =>
        ["ca.key", "sa.key"].map((name) => asset(`pki/kubernetes/${name}`));
      const before = keys();
      nodes.loseAssets();
      const output = await run(recover);
      assert.deepEqual(keys(), before);
      // No master has a new private key before it uses that key.
      assert.equal(
        output.includes("a rotation is unfinished"),
        count > 0 || words === "encryption-key",
      );
      for (const name of ["m0", "m1"]) {
        for (
          const secret of nodes.read(name, nodePaths.encryptionConfig).match(/[\w+/]{43}=/g) ??
            assert.fail()
        ) {
          assert.ok(asset("pki/kubernetes/encryption.key").includes(secret));
        }
      }
      await run(`rotate ${words} --yes`);
      assertRecovered();
    }
  });
}

Deno.test("assets recover leaves a change that nobody has applied to apply", async () => {
  const { cluster, nodes, run } = await install({ encryptionAtRest: false });
  nodes.loseAssets();
  await cluster.define({
    encryptionAtRest: true,
    kubeadm: { kubeletConfiguration: { maxPods: 150 } },
  });
  await run(recover);
  const plan = await run("apply --dry-run");
  assert.match(plan, /maxPods/);
  assert.match(plan, /encryptionAtRest/);
});

/** A snapshot whose only object is a ConfigMap in `kube-system` with one entry. */
function snapshotWithEntry(name: string, key: string, value: string): Uint8Array {
  const object = field(2, field(2, field(1, key), field(2, value)));
  return snapshotWith(
    `/registry/configmaps/kube-system/${name}`,
    Buffer.concat([Buffer.from("k8s\0"), object]),
    2048,
  );
}

Deno.test("etcd restore accepts a snapshot of the lost assets by its CA, and removes the lost CA from it", async () => {
  const { cluster, nodes, run, asset } = await install();
  await run("etcd snapshot /site/old.db");
  const record = JSON.parse(
    new TextDecoder().decode(await cluster.files.read("/site/old.db.json")),
  );
  const [ca = "", lostCA = ""] = ["ca", "front-proxy-ca"].map((name) =>
    asset(`pki/kubernetes/${name}.crt`)
  );
  nodes.loseAssets();
  await run(recover);
  const store = (bytes: Uint8Array): void => {
    cluster.files.files.set("/site/old.db", { bytes, mode: 0o600 });
    cluster.files.edit("/site/old.db.json", JSON.stringify({ ...record, sha256: sha256(bytes) }));
  };
  const restore = "etcd restore /site/old.db --dry-run";
  store(snapshotWithEntry("kube-root-ca.crt", "ca.crt", ca));
  assert.doesNotMatch(await run(restore), /replace the CA/);
  store(snapshotWithEntry("kube-root-ca.crt", "ca.crt", lostCA));
  assert.match(await run(restore, exitCodes.assets), /belongs to another cluster/);
  store(
    snapshotWithEntry("extension-apiserver-authentication", "requestheader-client-ca-file", lostCA),
  );
  assert.match(await run(`${restore} --other-cluster`), /replace the CA/);
});
