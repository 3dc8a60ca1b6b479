import assert from "node:assert/strict";
import { dirname, join } from "node:path";
import { packagedDeno } from "../../../../scripts/package/package_manifest.ts";
import { repositoryRoot } from "../../../../scripts/repository_files.ts";
import { hakubeVersion } from "../../../../src/version.ts";
import { TerminalProcess } from "../../../support/terminal_process.ts";
import { outputOf, type ProgramResult, runProgram } from "../../../support/run_program.ts";
import { installPackage } from "../../../support/install_package.ts";
import { temporaryDirectory } from "../../../support/temporary_directory.ts";

/** Installs hakube with npm, and uses it as an administrator in an air-gapped network does. Needs root. */

const unprivilegedId = 65534;
const withoutNetworkAndRoot = [
  ...["unshare", "--net"],
  ...["setpriv", `--reuid=${unprivilegedId}`, `--regid=${unprivilegedId}`, "--clear-groups"],
];

/** Files of other projects that would break hakube if Deno read them. */
const foreignFiles = {
  "deno.json": '{ "imports": { "zod": "./missing.js" }, "nodeModulesDir": "auto", "lock": true }',
  "deno.lock": "damaged",
  "package.json": "damaged",
  "tsconfig.json": "damaged",
  ".env": "HAKUBE_ASSETS_DIR=elsewhere",
};

/** An installed hakube, and the directories of a user who cannot change the installation. */
interface Site {
  readonly hakube: string;
  /** The directory of the installed package. */
  readonly installed: string;
  readonly cwd: string;
  readonly env: { readonly HOME: string; readonly PATH: string; readonly NO_COLOR: string };
}

async function createSite(hakube: string, directory: string): Promise<Site> {
  const [cwd, home] = [join(directory, "site"), join(directory, "home")];
  for (const path of [cwd, home]) {
    await Deno.mkdir(path);
    await Deno.chown(path, unprivilegedId, unprivilegedId);
  }
  await Deno.copyFile(join(repositoryRoot, "samples/ha.json"), join(cwd, "cluster.json"));
  for (const [name, text] of Object.entries(foreignFiles)) {
    await Deno.writeTextFile(join(cwd, name), text);
  }
  const installed = join(dirname(hakube), "../lib/node_modules/hakube");
  return { hakube, installed, cwd, env: { HOME: home, PATH: "/usr/bin:/bin", NO_COLOR: "1" } };
}

function run({ hakube, cwd, env }: Site, args: string[], stdin = ""): Promise<ProgramResult> {
  const settings = { cwd, env, stdin, clearEnv: true };
  return runProgram([...withoutNetworkAndRoot, hakube, ...args], settings);
}

async function namesIn(directory: string): Promise<string[]> {
  return (await Array.fromAsync(Deno.readDir(directory), ({ name }) => name)).sort();
}

async function assertPrivateCache(site: Site): Promise<void> {
  const cache = join(site.env.HOME, ".cache/hakube");
  assert.deepEqual(await namesIn(site.env.HOME), [".cache"]);
  assert.ok((await namesIn(cache)).some((name) => name.startsWith("v8_code_cache")));
  assert.equal(Number((await Deno.stat(cache)).mode) & 0o777, 0o700);
  await Deno.remove(cache, { recursive: true });
  // As with sudo, root has the home directory of another user.
  const asRoot = await runProgram([site.hakube, "version"], { env: site.env, clearEnv: true });
  assert.deepEqual([asRoot.code, asRoot.stderr, await namesIn(dirname(cache))], [0, "", []]);
  await Deno.mkdir(cache);
  await Deno.chown(cache, unprivilegedId, unprivilegedId);
  await Deno.chmod(cache, 0o777);
  assert.deepEqual([(await run(site, ["version"])).code, await namesIn(cache)], [0, []]);
  await Deno.remove(cache);
}

async function assertRenders(site: Site): Promise<void> {
  const before = await namesIn(site.cwd);
  assert.deepEqual(await run(site, ["render", "--quiet"]), { code: 0, stdout: "", stderr: "" });
  assert.match(await Deno.readTextFile(join(site.cwd, "assets/scripts/master0.sh")), /kubeadm/);
  assert.deepEqual(await namesIn(site.cwd), [...before, "assets"].sort());
  await assertPrivateCache(site);
  const { hakube, deno } = JSON.parse((await run(site, ["version", "--json"])).stdout);
  assert.deepEqual([hakube, deno], [hakubeVersion, packagedDeno]);
  assert.match((await run(site, ["version", "--licenses"])).stdout, /^ssh2 /m);
}

async function assertPinnedVersions({ installed }: Site): Promise<void> {
  const manifest = async (directory: string) =>
    JSON.parse(await Deno.readTextFile(join(directory, "package.json")));
  for (const [name, version] of Object.entries((await manifest(installed)).peerDependencies)) {
    assert.equal((await manifest(join(installed, "node_modules", name))).version, version, name);
  }
}

/** Commands load their modules only when they run, so one command says little about the others. */
async function assertAllModulesLoad({ installed }: Site): Promise<void> {
  const script = join(installed, "scripts/package/start.js");
  const original = await Deno.readTextFile(script);
  const modules = (await outputOf(["find", join(installed, "src"), "-name", "*.ts"])).trim();
  await Deno.copyFile(new URL("import_modules.js", import.meta.url), script);
  try {
    const command = join(installed, "scripts/package/hakube");
    assert.equal(await outputOf([command, ...modules.split("\n")]), "");
  } finally {
    await Deno.writeTextFile(script, original);
  }
}

async function assertInputAndExitCodes(site: Site): Promise<void> {
  const definition = await Deno.readTextFile(join(site.cwd, "cluster.json"));
  assert.equal((await run(site, ["validate", "-"], definition)).code, 0);
  assert.equal((await run(site, ["validate", "-"], "{}")).code, 3);
  const unknown = await run(site, ["two words"]);
  assert.equal(unknown.code, 2);
  assert.match(unknown.stderr, /two words/);
}

async function assertSignalsArrive({ hakube, cwd, env }: Site): Promise<void> {
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    const args = ["validate", "-"];
    const child = new Deno.Command(hakube, { args, cwd, env, stdin: "piped" }).spawn();
    const input = child.stdin.getWriter();
    // More than a pipe holds, so hakube is reading when this returns.
    await input.write(new Uint8Array(256 * 1024).fill(0x20));
    assert.match(await outputOf(["readlink", `/proc/${child.pid}/exe`]), /\/deno\n$/);
    child.kill(signal);
    assert.equal((await child.status).signal, signal);
    await input.close().catch(() => {});
  }
}

async function assertAsksInTerminal({ hakube, env }: Site): Promise<void> {
  await using empty = await temporaryDirectory();
  await using wizard = TerminalProcess.start([hakube, "init"], { cwd: empty.path, env });
  await wizard.until("? ");
  await wizard.type("\x03");
  const { code, output } = await wizard.end();
  assert.equal(code, 130, output);
}

for (const source of ["git", "pack"] as const) {
  for (const options of [[], ["--ignore-scripts"]]) {
    Deno.test(`npm installs hakube from ${[source, ...options].join(" with ")}`, async (t) => {
      await using directory = await temporaryDirectory();
      const hakube = await installPackage(source, directory.path, options);
      const site = await createSite(hakube, directory.path);
      await t.step("it renders without clone, network and root", () => assertRenders(site));
      await t.step("it has the versions of deno.lock", () => assertPinnedVersions(site));
      if (options.length > 0) return;
      await t.step("standard input and exit codes", () => assertInputAndExitCodes(site));
      await t.step("signals", () => assertSignalsArrive(site));
      await t.step("questions and Ctrl-C in a terminal", () => assertAsksInTerminal(site));
      await t.step("all modules load", () => assertAllModulesLoad(site));
    });
  }
}

Deno.test("hakube says what to do if npm left out its dependencies", async () => {
  await using directory = await temporaryDirectory();
  const hakube = await installPackage("pack", directory.path, ["--legacy-peer-deps"]);
  const { code, stderr } = await runProgram([hakube, "--version"]);
  assert.equal(code, 1);
  const options = /hint: repeat the installation with: (.+)/.exec(stderr)?.[1]?.split(" ") ?? [];
  await installPackage("pack", directory.path, ["--legacy-peer-deps", ...options]);
  assert.equal(await outputOf([hakube, "--version"]), `${hakubeVersion}\n`);
});
