import assert from "node:assert/strict";
import { exitCodes } from "../../src/errors.ts";
import { withoutScripts } from "../support/in_process/received_files.ts";
import { SimulatedCluster } from "../support/fakes/simulated_cluster.ts";
import { documentsIn } from "../support/json_documents.ts";

/** Tests where the code comes from that nodes get. */

const scripts = "/site/assets/scripts";
const manifest = "/site/assets/manifest.json";
const maxPods = { kubeadm: { kubeletConfiguration: { maxPods: 200 } } };

function append({ files }: SimulatedCluster, name: string, text: string): void {
  files.edit(`${scripts}/${name}`, files.text(`${scripts}/${name}`) + text);
}

/** The texts that nodes got in the last command, without everything that is a script in the assets. */
function unknownCode({ files, received }: SimulatedCluster): string[] {
  const texts = [...files.files.keys()].filter((path) => path.startsWith(`${scripts}/`))
    .map((path) => files.text(path));
  assert.ok(received.length > 0);
  return withoutScripts(received, texts);
}

Deno.test("each byte of code that nodes get in the life of a cluster is in the assets", async () => {
  const cluster = await SimulatedCluster.install();
  const run = async (...words: string[]): Promise<void> => {
    cluster.clock.advance({ seconds: 60 }); // the name of a snapshot has the time
    await cluster.succeed(...words);
    assert.deepEqual(unknownCode(cluster), [], words.join(" "));
  };
  cluster.wipe("m0");
  await run("install", "m0", "--yes");
  await cluster.edit(maxPods);
  await run("apply", "--yes");
  await cluster.edit({ kubernetesVersion: "1.36.1" });
  await run("upgrade", "--yes");
  await run("certs", "renew", "--force", "--yes");
  await run("etcd", "snapshot", "/site/old.db");
  await run("rotate", "encryption-key", "--yes");
  await run("reset", "m2", "--yes");
});

Deno.test("a plan names its scripts with their parameters", async () => {
  const cluster = await SimulatedCluster.install();
  const reset = ["reset", "w0", "--dry-run", "--force"];
  const text = (await cluster.succeed(...reset)).stderr;
  assert.match(text, /scripts in \/site\/assets\/scripts\/lib\/operations can run as root:\n/);
  assert.match(text, /^ {2}leave\.sh with drainSeconds=\d+ force=yes$/m);
  const { stdout } = await cluster.hakube(...reset, "--json");
  const plan = documentsIn(stdout).find(({ kind }) => kind === "ResetPlan");
  assert.deepEqual(plan?.["scripts"], [
    { operation: "leave", parameters: { drainSeconds: "300", force: "yes" } },
    { operation: "clean", parameters: { purgePackages: "no" } },
    { operation: "forget", parameters: {} },
  ]);
});

Deno.test("operations refuse an edited library, and run it with --allow-edited", async () => {
  const cluster = await SimulatedCluster.install();
  const renew = ["certs", "renew", "--force", "--yes"];
  const edited = ["lib/operations/renew.sh", "lib/launcher/run.sh", "lib/sessions/state.sh"];
  for (const name of edited) append(cluster, name, `# my ${name}\n`);
  const { code, stderr } = await cluster.hakube(...renew);
  assert.deepEqual([code, cluster.logins], [exitCodes.assets, []]);
  assert.match(stderr, /launcher\/run\.sh, .* were edited[^]*--allow-edited/);
  await cluster.succeed(...renew, "--allow-edited");
  for (const name of edited) assert.ok(cluster.received.join("").includes(`# my ${name}\n`), name);
});

Deno.test("inspect names the edited scripts, whose edits it does not show", async () => {
  const cluster = await SimulatedCluster.install();
  assert.doesNotMatch((await cluster.hakube("inspect", "--summary")).stdout, /Edits/);
  append(cluster, "lib/operations/clean.sh", "# mine\n");
  const { stdout } = await cluster.hakube("inspect", "--summary");
  assert.match(stdout, /Edits in \S*lib\/operations\/clean\.sh/);
});

Deno.test("the assets have the user data of workers that join by themselves, without secrets", async () => {
  const cluster = await SimulatedCluster.install();
  await cluster.edit({ autoscaling: { namePrefix: "auto-" } });
  const copy = cluster.files.text(`${scripts}/cluster/user_data.sh`);
  assert.match(copy, /hakube-join\.service[^]*node_steps\(\)/);
  assert.doesNotMatch(copy, /BEGIN|-data: \w/);
});

Deno.test("an edited or missing library stops no backup, and does not run", async () => {
  const cluster = await SimulatedCluster.install();
  append(cluster, "lib/launcher/run.sh", "# mine\n");
  await cluster.files.remove(`${scripts}/lib/steps/host.sh`);
  const stderr = (await cluster.succeed("etcd", "snapshot", "/site/a.db")).stderr;
  assert.match(stderr, /run\.sh was edited, so hakube uses the scripts in its binary/);
  assert.ok(!cluster.received.join("").includes("# mine"));
});

Deno.test("an edited boot script stops no operation, and does not run", async () => {
  const cluster = await SimulatedCluster.install();
  append(cluster, "m0.sh", "# mine\n");
  const stderr = (await cluster.succeed("certs", "renew", "--force", "--yes")).stderr;
  assert.match(stderr, /m0\.sh was edited, so hakube uses the scripts in its binary/);
  assert.ok(!cluster.received.join("").includes("# mine"));
});

Deno.test("with assets that have no library, commands use the scripts in the binary, and say so", async () => {
  const cluster = await SimulatedCluster.install();
  const written = JSON.parse(cluster.files.text(manifest));
  for (const path of Object.keys(written.files).filter((one) => /^scripts\/.*\//.test(one))) {
    delete written.files[path];
    await cluster.files.remove(`/site/assets/${path}`);
  }
  cluster.files.edit(manifest, JSON.stringify({ ...written, formatVersion: 2 }));
  const note = /an earlier hakube rendered \S+, so hakube uses the scripts in its binary/;
  assert.match((await cluster.succeed("etcd", "snapshot", "/site/a.db")).stderr, note);
  assert.match((await cluster.succeed("certs", "renew", "--force", "--yes")).stderr, note);
  assert.ok(cluster.runs.includes("m0 renew"));
});

Deno.test("render deletes the files of an earlier library, and takes none of them for a node", async () => {
  const cluster = await SimulatedCluster.install();
  const written = JSON.parse(cluster.files.text(manifest));
  written.files["scripts/lib/steps/old.sh"] = "0".repeat(64);
  cluster.files.edit(manifest, JSON.stringify(written));
  cluster.files.edit(`${scripts}/lib/steps/old.sh`, "true\n");
  const { stdout } = await cluster.hakube("render", "--json");
  const { pruned, orphans, removedNodes } = JSON.parse(stdout);
  assert.deepEqual([pruned, orphans, removedNodes], [["scripts/lib/steps/old.sh"], [], []]);
});
