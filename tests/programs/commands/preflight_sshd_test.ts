// needs: node namespaces, sshd, ssh
import assert from "node:assert/strict";
import { documentIn } from "../../support/json_documents.ts";
import { InstallSite } from "../../support/ssh/install_site.ts";
import { sshTest } from "../../support/ssh/sshd.ts";

/** Runs `hakube preflight` through a real sshd, and `install`, which starts with some of the same checks. */

/** Writes the preflight checks to ignore into the definition. */
async function setIgnoredChecks(site: InstallSite, checks: readonly string[]): Promise<void> {
  const path = `${site.directory}/cluster.json`;
  const definition = JSON.parse(await Deno.readTextFile(path));
  await Deno.writeTextFile(path, JSON.stringify({ ...definition, ignorePreflight: checks }));
}

/** Enables these checks. The definition of a site ignores all checks by default. */
async function enableChecks(site: InstallSite, ...checks: string[]): Promise<void> {
  const { ignorePreflight } = JSON.parse(
    await Deno.readTextFile(`${site.directory}/cluster.json`),
  );
  await setIgnoredChecks(site, ignorePreflight.filter((check: string) => !checks.includes(check)));
}

interface Finding {
  readonly id: string;
  readonly severity: string;
  readonly nodes: readonly string[];
  readonly measured: string;
}

sshTest("preflight checks all nodes without assets, and reports an unreachable one", async () => {
  await using site = await InstallSite.make({ masters: 1, workers: 2 });
  await enableChecks(site, "private-ip", "systemd", "reachable", "root");
  await Deno.remove(`${site.directory}/assets`, { recursive: true });
  // The login to this node prints something else than preflight's output.
  await Deno.writeTextFile(`${site.directory}/enter/${site.nodes[2]?.address}`, "echo hello\n");
  const { code, stdout, stderr } = await site.hakube(...[
    "preflight",
    "--accept-new-host-keys",
    "--json",
    "cluster.json",
  ]);
  assert.equal(code, 7, stdout + stderr);
  assert.equal(stderr, "");
  assert.equal(documentIn(stdout).kind, "PreflightReport");
  const { apiVersion, kind, passed, nodes, findings } = JSON.parse(stdout);
  assert.deepEqual([apiVersion, kind, passed, nodes], ["hakube/v1", "PreflightReport", false, 3]);
  const errors = findings.filter(({ severity }: Finding) => severity === "error");
  assert.deepEqual(
    errors.map(({ id, nodes }: Finding) => `${id} ${nodes.join(" ")}`),
    ["root w1", "systemd m0 w0", "private-ip m0", "private-ip w0"],
  );
  assert.match(errors[0].measured, /root cannot run scripts on "w1": hello$/);
  const ids = findings.filter(({ severity }: Finding) => severity === "ignored")
    .map(({ id }: Finding) => id);
  assert.ok(ids.includes("sources") && ids.includes("etcd-disk"), ids.join());
});

sshTest("preflight accepts --ignore-preflight and names of nodes", async () => {
  await using site = await InstallSite.make({ masters: 1, workers: 1 });
  await enableChecks(site, "private-ip");
  const options = ["--accept-new-host-keys", "cluster.json", "w0"];
  const failed = await site.fail(7, "preflight", ...options);
  assert.match(
    failed.stderr,
    /^error: w0: no interface has 10\.88\.0\.1; needed: .* \[private-ip\]$/m,
  );
  assert.match(failed.stderr, /\n1 node: failed, 1 error, /);
  assert.ok(!failed.stderr.includes("m0"), failed.stderr);
  assert.equal(failed.stdout, "");
  const passed = await site.succeed("preflight", "--ignore-preflight", "private-ip", ...options);
  assert.match(passed.stderr, /^ignored: w0: no interface has 10\.88\.0\.1;/m);
  const wrong = await site.fail(2, "preflight", "--ignore-preflight", "privat-ip", ...options);
  assert.match(
    wrong.stderr,
    /unknown preflight check "privat-ip"\n {2}hint: did you mean "private-ip"\?/,
  );
});

sshTest(
  "install starts no script on machines that fail a check, unless it is ignored",
  async () => {
    await using site = await InstallSite.make({ masters: 1, workers: 1 });
    await enableChecks(site, "private-ip");
    const options = ["--accept-new-host-keys", "--yes", "cluster.json"];
    const refused = await site.fail(7, "install", ...options);
    assert.match(refused.stderr, /^error: m0: no interface has 10\.88\.0\.0; /m);
    assert.match(refused.stderr, /^error: preflight checks failed: private-ip$/m);
    assert.deepEqual(await site.runCounts(), [0, 0]);
    await site.succeed("install", "--ignore-preflight", "private-ip", ...options);
    // The master also runs the cluster phase.
    assert.deepEqual(await site.runCounts(), [2, 1]);
  },
);
