// needs: node namespaces, sshd, ssh, git
import assert from "node:assert/strict";
import { denoClock } from "../../../src/adapters/deno_clock.ts";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { markInstalled } from "../../support/in_process/installed_assets.ts";
import { outputOf, type ProgramResult, runProgram } from "../../support/run_program.ts";
import { InstallSite } from "../../support/ssh/install_site.ts";
import { sshTest } from "../../support/ssh/sshd.ts";

/** Runs hakube in a clone of a repository that contains the definition and the assets of a running cluster. */

type Run = (...args: string[]) => Promise<ProgramResult>;

/** Commits everything that Git accepts, and clones it. @returns runs hakube in the clone */
async function cloneOf({ directory, environment, hakube }: InstallSite): Promise<Run> {
  const author = ["-c", "user.name=a", "-c", "user.email=a@b.example"];
  const git = (...args: string[]) => outputOf(["git", "-C", directory, ...author, ...args]);
  await git("init", "--quiet");
  await git("add", "cluster.json", "assets");
  await git("commit", "--quiet", "--message=cluster");
  const cwd = `${directory}/clone`;
  await git("clone", "--quiet", ".", cwd);
  return (...args) => runProgram([...hakube, ...args], { cwd, env: environment, clearEnv: true });
}

sshTest("a colleague's clone of a running cluster works without its private keys", async () => {
  await using site = await InstallSite.make({ masters: 1, workers: 1 });
  assert.equal((await site.run("render", "--quiet", "cluster.json")).code, 0);
  for (const name of ["m0", "w0"]) {
    const login = ["ssh", "--accept-new-host-keys", "cluster.json", name, "--", "true"];
    assert.equal((await site.run(...login)).code, 0);
  }
  await markInstalled({ files: denoFiles, clock: denoClock }, `${site.directory}/assets`);
  const run = await cloneOf(site);
  await assertOwnKeyWorks(run);
  await assertScriptsAreCompared(run);
  await assertMissingKeyIsNamed(run);
});

async function assertOwnKeyWorks(run: Run): Promise<void> {
  // Like `ssh`, this shows everything that the node prints, which SECURITY.md warns about.
  const shell = await run("ssh", "cluster.json", "w0", "--", "printf '\\033[1mhello\\n'");
  assert.deepEqual([shell.code, shell.stdout], [0, "\x1b[1mhello\n"], shell.stderr);
  const preflight = await run("preflight", "cluster.json");
  assert.equal(preflight.code, 0, preflight.stderr);
  const logs = await run("logs", "cluster.json", "w0");
  assert.match(logs.stderr, /^error: "w0" has no runs yet/m);
  const status = await run("status", "cluster.json");
  assert.equal(status.code, 7, status.stderr);
  assert.match(status.stdout, /m0/);
}

async function assertScriptsAreCompared(run: Run): Promise<void> {
  const { code, stdout, stderr } = await run("inspect", "cluster.json");
  assert.equal(code, 0, stderr);
  assert.match(stdout, /assets +assets, up to date/);
  assert.match(stdout, /pki\/kubernetes\/ca\.crt: until /);
  assert.match(stdout, /pki\/etcd\/etcd-m0-server\.pem: not on this machine/);
  const diff = await run("diff", "--exit-code", "cluster.json");
  assert.deepEqual([diff.code, diff.stdout], [0, ""], diff.stderr);
}

async function assertMissingKeyIsNamed(run: Run): Promise<void> {
  const message = new RegExp(
    "^error: assets/pki/kubernetes/ca\\.key is missing, like all private keys in assets\n" +
      "  hint: .*: hakube assets import FILE\n  hint: .*: hakube assets export FILE\n" +
      "  hint: .*: hakube assets recover cluster\\.json\n(?!  hint)",
    "m",
  );
  const recipient = "--recipient=age1090zxhmgct6vny3d433sltn77qq2e25ksph54dwatk5tlpu9epsqwhkf2g";
  const commands = [["render"], ["install"], ["kubeconfig"], ["assets", "export", "x", recipient]];
  for (const command of commands) {
    const { code, stderr } = await run(...command);
    assert.equal(code, 4, stderr);
    assert.match(stderr, message);
  }
}
