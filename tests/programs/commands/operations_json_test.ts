// needs: node namespaces, sshd, ssh
import assert from "node:assert/strict";
import { denoClock } from "../../../src/adapters/deno_clock.ts";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { checkIds } from "../../../src/preflight/preflight_checks.ts";
import { documentsIn } from "../../support/json_documents.ts";
import { markInstalled } from "../../support/in_process/installed_assets.ts";
import { sealedSnapshot } from "../../support/samples/sealed_snapshot.ts";
import { InstallSite, renderTestAssets } from "../../support/ssh/install_site.ts";
import { sshTest } from "../../support/ssh/sshd.ts";

/** Checks the `--json` output of operations on machines on which no cluster runs. */

/** The kind of the last document, the exit code, and the command. */
const table: readonly (readonly [kind: string, code: number, ...args: string[]])[] = [
  ["ResetPlan", 0, "reset", "cluster.json", "--all", "--confirm", "NAME", "--dry-run"],
  ["RestorePlan", 0, "etcd", "restore", "cluster.json", "lab.db", "--dry-run"],
  // A dry run makes the checks of the real one, which refuses masters that have lost all data.
  ["Error", 7, "apply", "cluster.json", "--dry-run"],
  ["ClusterStatus", 7, "status", "cluster.json"],
  ["CertificateList", 0, "certs", "list", "cluster.json"],
  ["Error", 7, "certs", "renew", "cluster.json", "--dry-run"],
  ["Error", 7, "etcd", "recover", "cluster.json", "m0", "--dry-run"],
  ["Error", 7, "etcd", "snapshot", "cluster.json"],
  ["Error", 7, "reboot", "cluster.json", "--dry-run"],
  ["Error", 7, "rollback", "cluster.json", "--dry-run"],
  ["Error", 7, "reset", "cluster.json", "w0", "--dry-run"],
  ["RotationPlan", 0, "rotate", "ssh-keys", "cluster.json", "--dry-run"],
  ["Error", 7, "rotate", "encryption-key", "cluster.json", "--dry-run"],
  ["Error", 7, "rotate", "service-account-key", "cluster.json", "--dry-run"],
  ["Error", 7, "upgrade", "cluster.json", "--dry-run"],
  ["Error", 7, "verify", "cluster.json", "--dry-run"],
];

sshTest("operations with --json print only documented kinds of documents", async () => {
  await using site = await InstallSite.make({ masters: 1, workers: 1 });
  const dryRun = ["--dry-run", "--ignore-preflight", checkIds.join(",")];
  assert.deepEqual(await run(site, ["install", "cluster.json", ...dryRun]), ["InstallPlan", 0]);
  await markInstalled({ files: denoFiles, clock: denoClock }, `${site.directory}/assets`);
  await Deno.writeFile(`${site.directory}/lab.db`, sealedSnapshot(512));
  const name = site.spec.definition.clusterName;
  const results = await Promise.all(table.map(async ([, , ...words]) => {
    const args = words.map((word) => word === "NAME" ? name : word);
    return [...await run(site, args), ...words];
  }));
  assert.deepEqual(results, table);
});

sshTest("only commands that need an unreachable worker exit with 5", async () => {
  await using site = await InstallSite.make({ masters: 1, workers: 1 });
  const path = `${site.directory}/cluster.json`;
  const definition = JSON.parse(await Deno.readTextFile(path));
  definition.workers[0].sshPort = 1;
  await Deno.writeTextFile(path, JSON.stringify(definition));
  await renderTestAssets(site.directory);
  await markInstalled({ files: denoFiles, clock: denoClock }, `${site.directory}/assets`);
  const codes = { "upgrade": 5, "rotate ca": 5, "rotate encryption-key": 7, "certs renew": 7 };
  for (const [command, expected] of Object.entries(codes)) {
    const [, code] = await run(site, [...command.split(" "), "cluster.json", "--dry-run"]);
    assert.equal(code, expected, command);
  }
});

/** Runs hakube with `--json`. @returns the kind of the last document, and the exit code */
async function run(site: InstallSite, words: readonly string[]): Promise<[unknown, number]> {
  const { code, stdout, stderr } = await site.hakube(...words, "--accept-new-host-keys", "--json");
  assert.equal(stderr, "", words.join(" "));
  return [documentsIn(stdout).at(-1)?.kind, code];
}
