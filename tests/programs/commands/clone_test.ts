// needs: node namespaces, sshd, ssh, git
import assert from "node:assert/strict";
import { denoClock } from "../../../src/adapters/deno_clock.ts";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { markInstalled } from "../../support/in_process/installed_assets.ts";
import { outputOf } from "../../support/run_program.ts";
import { InstallSite } from "../../support/ssh/install_site.ts";
import { sshTest } from "../../support/ssh/sshd.ts";
import { ProcessRig } from "../../support/process_rig.ts";

/** Runs hakube in a clone of a repository that contains the definition and the assets of a running cluster. */

/** Commits everything that Git accepts, and clones it. @returns a user who works in the clone */
async function cloneOf({ directory }: InstallSite): Promise<ProcessRig> {
  const author = ["-c", "user.name=a", "-c", "user.email=a@b.example"];
  const git = (...args: string[]) => outputOf(["git", "-C", directory, ...author, ...args]);
  await git("init", "--quiet");
  await git("add", "cluster.json", "assets");
  await git("commit", "--quiet", "--message=cluster");
  await git("clone", "--quiet", ".", "clone");
  return new ProcessRig(`${directory}/clone`, directory);
}

sshTest("a colleague's clone of a running cluster works without its private keys", async () => {
  await using site = await InstallSite.make({ masters: 1, workers: 1 });
  await site.succeed("render", "--quiet", "cluster.json");
  for (const name of ["m0", "w0"]) {
    const login = ["ssh", "--accept-new-host-keys", "cluster.json", name, "--", "true"];
    await site.succeed(...login);
  }
  await markInstalled({ files: denoFiles, clock: denoClock }, `${site.directory}/assets`);
  const clone = await cloneOf(site);
  await assertOwnKeyWorks(clone);
  await assertScriptsAreCompared(clone);
  await assertMissingKeyIsNamed(clone);
});

async function assertOwnKeyWorks(clone: ProcessRig): Promise<void> {
  // Like `ssh`, this shows everything that the node prints, which SECURITY.md warns about.
  const shell = await clone.hakube("ssh", "cluster.json", "w0", "--", "printf '\\033[1mhello\\n'");
  assert.deepEqual([shell.code, shell.stdout], [0, "\x1b[1mhello\n"], shell.stderr);
  await clone.succeed("preflight", "cluster.json");
  const logs = await clone.hakube("logs", "cluster.json", "w0");
  assert.match(logs.stderr, /^error: "w0" has no runs yet/m);
  const status = await clone.fail(7, "status", "cluster.json");
  assert.match(status.stdout, /m0/);
}

async function assertScriptsAreCompared(clone: ProcessRig): Promise<void> {
  const { stdout } = await clone.succeed("inspect", "cluster.json");
  assert.match(stdout, /assets +assets, up to date/);
  assert.match(stdout, /pki\/kubernetes\/ca\.crt: until /);
  assert.match(stdout, /pki\/etcd\/etcd-m0-server\.pem: not on this machine/);
  const diff = await clone.hakube("diff", "--exit-code", "cluster.json");
  assert.deepEqual([diff.code, diff.stdout], [0, ""], diff.stderr);
}

async function assertMissingKeyIsNamed(clone: ProcessRig): Promise<void> {
  const message = new RegExp(
    "^error: assets/pki/kubernetes/ca\\.key is missing, like all private keys in assets\n" +
      "  hint: .*: hakube assets import FILE\n  hint: .*: hakube assets export FILE\n" +
      "  hint: .*: hakube assets recover cluster\\.json\n(?!  hint)",
    "m",
  );
  const recipient = "--recipient=age1090zxhmgct6vny3d433sltn77qq2e25ksph54dwatk5tlpu9epsqwhkf2g";
  const commands = [["render"], ["install"], ["kubeconfig"], ["assets", "export", "x", recipient]];
  for (const command of commands) {
    const { stderr } = await clone.fail(4, ...command);
    assert.match(stderr, message);
  }
}
