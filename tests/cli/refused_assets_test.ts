import assert from "node:assert/strict";
import { clusterSpec } from "../../src/spec/cluster_spec.ts";
import { FixedClock } from "../support/fakes/fixed_clock.ts";
import { recordSettings, writeClusterRecord } from "../../src/assets/cluster_record.ts";
import { clusterSettings } from "../../src/assets/cluster_settings.ts";
import { loadDefinition } from "../../src/workspace/load_definition.ts";
import { markInstalled } from "../support/in_process/installed_assets.ts";
import { ProgramFiles, runInProcess } from "../support/fakes/cli_context.ts";
import { validDefinition } from "../support/fakes/valid_definition.ts";
import { Workstation } from "../support/in_process/workstation.ts";

const definition = "/site/cluster.json";
const where = ["--assets-dir", "/site/assets"];
const rejectInput = () => Promise.reject(new Error("the definition is a file"));

/** Returns the valid definition as text, with other values. */
function textWith(overrides: Record<string, unknown>): string {
  const plain = { hooks: undefined, snapshots: undefined, dockerVersion: undefined };
  return JSON.stringify(validDefinition({ ...plain, ...overrides }), null, 2);
}

async function renderedSite(): Promise<ProgramFiles> {
  const files = new ProgramFiles();
  files.edit(definition, textWith({}));
  await new Workstation({ files }).succeed("render", definition, ...where);
  return files;
}

/** Checks that a command fails with exit code 4 and a hint, and changes nothing. */
async function assertRejected(
  files: ProgramFiles,
  [command = "", ...options]: readonly string[],
  message: RegExp,
): Promise<void> {
  const before = files.snapshot();
  const args = [command, definition, ...where, ...options];
  const { code, stdout, stderr } = await runInProcess(args, { files });
  assert.match(stderr, message);
  assert.match(stderr, /^error: [^\n]+\n( {2}hint: [^\n]+\n)+$/);
  assert.equal(code, 4);
  assert.equal(stdout, "");
  const json = await new Workstation({ files }).fail(4, ...args, "--json");
  assert.equal(json.stderr, "");
  assert.equal(JSON.parse(json.stdout).error, "assets");
  assert.deepEqual(files.snapshot(), before);
}

Deno.test("render, install and kubeconfig reject the assets of another cluster", async () => {
  const files = await renderedSite();
  files.edit(definition, textWith({ clusterName: "other" }));
  const message = /contains the assets of cluster "lab", not "other"/;
  for (const command of ["render", "install", "kubeconfig"]) {
    await assertRejected(files, [command], message);
  }
  await assertRejected(files, ["render", "--overwrite-secrets"], message);
});

Deno.test("install rejects assets that are older than the definition, but a login still works", async () => {
  const files = await renderedSite();
  files.edit(definition, textWith({ audit: false }));
  await assertRejected(
    files,
    ["install"],
    /the definition has changed since .*\n {2}hint: run: hakube render/,
  );
  await new Workstation({ files }).succeed("kubeconfig", definition, ...where);
});

Deno.test("a running cluster keeps its network and its encryption", async () => {
  const files = await renderedSite();
  const ports = { files, clock: new FixedClock() };
  await markInstalled(ports, "/site/assets");
  const { definition: installed } = await loadDefinition(definition, ports, rejectInput, {
    allowTwoMasters: false,
  });
  await recordSettings(ports, "/site/assets", clusterSettings(clusterSpec(installed)));
  files.edit(definition, textWith({ podNetworkCIDR: "10.64.0.0/12", encryptionAtRest: false }));
  const message =
    /fixed in the running cluster "lab"\n {2}hint: podNetworkCIDR: the cluster has 10.32.0.0\/12, the definition has 10.64.0.0\/12\n {2}hint: encryptionAtRest: the cluster has true, the definition has false\n/;
  for (const command of ["render", "install", "upgrade", "diff"]) {
    await assertRejected(files, [command], message);
  }
  files.edit(definition, textWith({ masterFQDNs: ["new.example.com"] }));
  await new Workstation({ files }).succeed("render", definition, ...where);
  files.edit(definition, textWith({ masterLoadBalancerAddress: "10.88.0.8" }));
  await runInProcess(["render", definition, ...where], { files });
  const other = /reach the API at \S+, but the definition has 10.88.0.8:6443\n.* hakube apply /;
  await assertRejected(files, ["install"], other);
});

Deno.test("install fails without assets", async () => {
  const files = new ProgramFiles();
  files.edit(definition, textWith({}));
  await assertRejected(files, ["install"], /no assets found in \/site\/assets/);
});

Deno.test("ssh and logs work with outdated and missing assets", async () => {
  const files = await renderedSite();
  files.edit(definition, textWith({ audit: false }));
  for (const command of ["ssh", "logs"]) {
    const { code, stderr } = await runInProcess([command, definition, "master0", ...where], {
      files,
    });
    assert.equal(code, 1, "it tries to connect, which is a bug in this test");
    assert.match(stderr, /tried to connect to a machine/);
    const none = [command, definition, "master0", "--assets-dir", "/none"];
    assert.match((await runInProcess(none, { files })).stderr, /tried to connect to a machine/);
  }
});

Deno.test("logs works without the secret files of the definition, but warns that it cannot hide them", async () => {
  const files = new ProgramFiles();
  const images = { "ghcr.io": { url: "https://images.example.com", credentialsFile: "./login" } };
  const hooks = { cloudProvider: "external", cloudProviderConfig: "./cloud.conf" };
  files.edit(definition, textWith({ mirrors: { images }, hooks }));
  await runInProcess(["render", definition, ...where], { files });
  const logs = async (...args: readonly string[]): Promise<string> =>
    (await runInProcess(["logs", definition, "master0", ...args], { files })).stderr;
  const warning = "warning: the log may show secrets, because files are missing: " +
    "/site/login, /site/cloud.conf";
  const stderr = await logs(...where);
  assert.ok(stderr.startsWith(`${warning}\n`), stderr);
  assert.match(stderr, /tried to connect to a machine/);
  assert.match(await logs("--assets-dir", "/none"), / and \d+ more\n/);
  const install = await runInProcess(["install", definition, ...where], { files });
  assert.match(install.stderr, /error: credentialsFile: "\/site\/login" does not exist/);
});

Deno.test("install rejects an edited script, except with --allow-edited", async () => {
  const files = await renderedSite();
  const script = "/site/assets/scripts/worker0.sh";
  files.edit(script, `${files.text(script)}# mine\n`);
  await assertRejected(files, ["install"], /scripts\/worker0\.sh was edited/);
  const args = ["install", definition, ...where, "--allow-edited", "--log-dir", "/site/logs"];
  const { code, stderr } = await runInProcess(args, { files });
  assert.equal(code, 1, "it tries to connect, which is a bug in this test");
  assert.match(stderr, /tried to connect to a machine/);
  assert.ok(!files.directories.has("/site/logs"), "no log was written");
});

Deno.test("render does not overwrite the secrets of a running cluster", async () => {
  const files = await renderedSite();
  await writeClusterRecord({ files, clock: new FixedClock() }, "/site/assets", {
    clusterName: "lab",
    clusterId: "0",
    etcdClusterId: "1",
    initialisedAt: "2026-11-23T12:00:00Z",
    initialisedBy: "master0",
  });
  const message = /the existing cluster "lab" uses the secrets/;
  await assertRejected(files, ["render", "--overwrite-secrets"], message);
  await assertRejected(files, ["render", "--overwrite-secrets", "--destroy-cluster", "x"], message);
  const key = files.text("/site/assets/pki/kubernetes/ca.key");
  const destroy = ["--overwrite-secrets", "--destroy-cluster", "lab"];
  await new Workstation({ files }).succeed("render", definition, ...where, ...destroy);
  assert.notEqual(files.text("/site/assets/pki/kubernetes/ca.key"), key);
});
