import assert from "node:assert/strict";
import { addonDigest } from "../../src/assets/scripts/addon_files.ts";
import { sha256 } from "../../src/assets/digest.ts";
import { traefik } from "../../src/definition/presets/preset_entries.ts";
import { presetEntries, presetNames } from "../../src/definition/presets/presets.ts";
import { definitionPath } from "../support/fakes/installed_site.ts";
import { secretFile } from "../support/in_process/provocation.ts";
import { runInProcess } from "../support/fakes/cli_context.ts";
import { runInit, textOf } from "../support/in_process/run_init.ts";
import { SimulatedCluster } from "../support/fakes/simulated_cluster.ts";
import { documentIn, documentsIn } from "../support/json_documents.ts";
import { valueAt } from "../../src/definition/json_path.ts";
import { Workstation } from "../support/in_process/workstation.ts";

/** Tests the commands for add-ons with simulated nodes. */

const nodes = ["--masters", "10.2.0.10", "--workers", "10.2.0.20"];
const pool = ["--metallb-addresses", "10.2.0.200-220,fd00::a"];

Deno.test("init and addons add write the same entries, and images lists what they need", async () => {
  for (const file of ["cluster.yaml", "cluster.json"]) {
    const whole = await runInit([file, ...nodes, "--addons", "all", ...pool]);
    const { files } = await runInit([file, ...nodes, "--addons", "metrics-server"]);
    const run = async (...words: string[]) => (await runInProcess(words, { files })).stdout;
    const added = documentIn(await run("addons", "add", "all", ...pool, "--json"));
    assert.deepEqual(added["added"], [
      ...["local-path-namespace", "local-path", "default-storage"],
      ...["metallb-namespace", "metallb", "metallb-addresses", "gateway-api", "traefik"],
    ]);
    assert.deepEqual(documentIn(await run("addons", "add", "all", "--json"))["added"], []);
    const again = await runInProcess(["addons", "add", "metallb", "flux", ...pool], { files });
    assert.match(again.stderr, /has the preset metallb already[^]*leave out --metallb-addresses/);
    const text = await textOf(files, file);
    assert.equal(text, await textOf(whole.files, file));
    assert.match(text, /10\.2\.0\.200-10\.2\.0\.220"?, "?fd00::a-fd00::a/);
    const sources = await run("images", "--json");
    for (const part of ["metallb.github.io/metallb/metallb", "helm-v4", "library/busybox:latest"]) {
      assert.ok(sources.includes(part), part);
    }
  }
});

Deno.test("addons add changes nothing in presets that have no entry for their namespace", async () => {
  const addons = presetEntries(presetNames, ["10.2.0.200-10.2.0.220"])
    .filter(({ name }) => !name.endsWith("-namespace"));
  const text = JSON.stringify({ masters: ["10.2.0.10"], addons });
  const { code, stdout } = await runInProcess(["addons", "add", "-", "all"], { stdin: text });
  assert.deepEqual([code, stdout.trim()], [0, text]);
});

Deno.test("validate warns about a listener on port 443, and its hint can be pasted", async () => {
  for (const file of ["cluster.yaml", "cluster.json"]) {
    const { files } = await runInit([file, ...nodes, "--addons", "all", ...pool]);
    const preset = await textOf(files, file);
    const validate = async (port: string): Promise<string> => {
      const stdin = preset.replace(/"?port"?: 8443/, port);
      const { stdout, stderr } = await new Workstation({ stdin }).succeed("validate", "-");
      return stdout + stderr;
    };
    const said = await validate('"port": 443');
    assert.match(said, /refuses the listener "websecure", because 443 is a port of the service/);
    const [, hint = ""] = /if you write (.*)/.exec(said) ?? [];
    assert.equal(hint, '"port": 8443');
    assert.doesNotMatch(await validate(hint), /listener/);
  }
});

Deno.test("the warning about a listener follows the ports in Traefik's values", async () => {
  const cases = [
    [80, {}, "8000"],
    [443, { websecure: { port: 443 } }, undefined],
    [443, { websecure: { port: 9443 } }, "9443"],
    [22, { ssh: { port: 2222, exposedPort: 22 } }, "2222"],
    [undefined, { ssh: { port: 2222 } }, undefined],
  ] as const;
  for (const [port, ports, expected] of cases) {
    const addons = [{ ...traefik, values: { ports, gateway: { listeners: { web: { port } } } } }];
    const stdin = JSON.stringify({ masters: ["10.2.0.10"], addons });
    const { code, stdout, stderr } = await runInProcess(["validate", "-"], { stdin });
    assert.deepEqual([code, /write "port": (\d+)/.exec(stdout + stderr)?.[1]], [0, expected]);
  }
});

const web = { name: "web", manifest: "./web.yaml", secretFile: "./secret.yaml" };
const object = (kind: string) => `kind: ${kind}\napiVersion: v1\nmetadata: { name: web }\n`;
const secret = `${object("Secret")}stringData: { password: not-for-the-assets }\n`;

/** A cluster whose definition has one add-on. The records in the cluster are those that `install` gets. */
async function withAddon() {
  const cluster = await SimulatedCluster.install();
  cluster.files.edit("/site/web.yaml", object("First"));
  secretFile(cluster.files, "/site/secret.yaml", secret);
  await cluster.edit({ addons: [web] });
  const { definition } = cluster.plan;
  const digests = `${definition.addons.map((one) => addonDigest(definition, one))} ${
    sha256(secret)
  }`;
  const install = (records: readonly string[], objects: readonly string[] = []) => {
    const all = [`web settings manifest default no ${digests} -`, ...records];
    cluster.answers = {
      addons: { records: btoa(all.join("\n")), objects: btoa(objects.join("\n")) },
    };
  };
  return { cluster, install };
}

Deno.test("apply runs one operation for a new add-on, and none if nothing has changed", async () => {
  const { cluster, install } = await withAddon();
  assert.match((await cluster.hakube("status")).stdout, /add-on "web" is not installed/);
  const { code, stderr } = await cluster.hakube("apply", "--yes");
  assert.deepEqual([code, cluster.runs], [0, ["m0 addons"]], stderr);
  assert.match(stderr, /install web\n[^]*addons\.sh with names=web\n/);
  assert.ok(cluster.received.includes(object("First")));
  install([]);
  assert.match((await cluster.hakube("apply", "--yes")).stderr, /already matches/);
  assert.deepEqual(cluster.runs, []);
  for (const [path, { bytes }] of cluster.files.files) {
    if (path.includes("/assets/")) assert.doesNotMatch(new TextDecoder().decode(bytes), /not-for-/);
  }
});

Deno.test("a changed file of an add-on is in diff and in the plan", async () => {
  const { cluster, install } = await withAddon();
  install([]);
  secretFile(cluster.files, "/site/secret.yaml", object("Secret"));
  assert.match((await cluster.hakube("apply", "--dry-run")).stderr, /web: it has another secret/);
  cluster.files.edit("/site/web.yaml", object("Second"));
  assert.match((await cluster.hakube("diff")).stdout, /^-kind: First\n\+kind: Second$/m);
  const plan = await cluster.hakube("apply", "--dry-run", "--render");
  assert.match(plan.stderr, /change web: it has another manifest/);
  assert.match((await cluster.hakube("inspect")).stdout, /add-ons +web/);
  await cluster.define({ addons: undefined });
  assert.match((await cluster.hakube("diff")).stdout, /web\/manifest\.yaml: would be deleted$/m);
});

Deno.test("only a change of an add-on needs its secret file", async () => {
  const { cluster, install } = await withAddon();
  cluster.files.files.delete("/site/secret.yaml");
  await cluster.succeed("certs", "renew", "--yes");
  assert.match((await cluster.run(["apply", definitionPath], {})).stderr, /error: secretFile of/);
  install([]);
  await cluster.edit({ kubeadm: { kubeletConfiguration: { maxPods: 150 } } });
  await cluster.succeed("apply", "--yes");
});

Deno.test("removal needs its flag, and lists what goes and what stays", async () => {
  const { cluster, install } = await withAddon();
  await cluster.hakube("apply", "--yes");
  const [app, claim, found] = [
    "apps/v1 Deployment a b",
    "v1 PersistentVolumeClaim a b",
    "v1 X - c",
  ];
  install([
    ...[app, claim, found, "v1 Gone a b"].map((object) => `web objects ${object}`),
    `web found ${found}`,
    "flux settings manifest default yes digest - -",
  ], [`waiting delete 1 - / ${app}`, `ready keep 2 - / ${claim}`, `ready delete 3 - / ${found}`]);
  await cluster.edit({ addons: undefined });
  const kept = await cluster.hakube("apply", "--yes");
  assert.match(kept.stderr, /"web" is in the cluster, .*; to remove it, add --remove-addons/);
  assert.deepEqual(cluster.runs, []);
  const { stderr } = await cluster.hakube("apply", "--yes", "--remove-addons");
  assert.deepEqual(stderr.split("\n").slice(2, 7).map((line) => line.trim()), [
    "forget flux: it was handed over, so all its objects stay",
    "remove web:",
    "delete Deployment a/b",
    "keep PersistentVolumeClaim a/b: it can hold data",
    "keep X c: it was there before",
  ]);
  assert.deepEqual(cluster.runs, ["m0 addons"]);
});

Deno.test("apply --undo-edits changes nothing if the master cannot read the objects", async () => {
  const { cluster, install } = await withAddon();
  install(["web objects v1 ConfigMap a old"]);
  cluster.answers = { ...cluster.answers, fields: null };
  const { code, stderr } = await cluster.hakube("apply", "--yes", "--undo-edits");
  assert.match(stderr, /error: cannot read the objects of the add-ons\n/);
  assert.deepEqual([code, cluster.runs], [7, []]);
});

Deno.test("the plan counts the objects that stay, and --verbose and --json list them", async () => {
  const { cluster, install } = await withAddon();
  install(["web objects v1 ConfigMap a old"], ["ready delete 1 - / v1 ConfigMap a old"]);
  const rendered = { records: "", objects: btoa("web object v1 ConfigMap a new\nweb done") };
  cluster.answers = { ...cluster.answers, rendered };
  secretFile(cluster.files, "/site/secret.yaml", object("Secret"));
  const plan = async (...options: string[]) =>
    await cluster.hakube("apply", "--dry-run", ...options);
  assert.match((await plan()).stderr, /create 1 object\n +delete ConfigMap a\/old\n/);
  assert.match(
    (await plan("--verbose")).stderr,
    /create ConfigMap a\/new\n +delete ConfigMap a\/old\n/,
  );
  const named = { addon: "web", apiVersion: "v1", kind: "ConfigMap", namespace: "a" };
  assert.deepEqual(
    valueAt(documentsIn((await plan("--json")).stdout).at(-1), ["addons", "objects"]),
    [
      { ...named, name: "new", action: "create" },
      { ...named, name: "old", action: "delete" },
    ],
  );
});
