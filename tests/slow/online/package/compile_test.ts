import assert from "node:assert/strict";
import { join } from "node:path";
import { sha256 } from "../../../../src/assets/digest.ts";
import { hakubeVersion } from "../../../../src/version.ts";
import { outputOf, runProgram } from "../../../support/run_program.ts";
import { cloneRepository } from "../../../support/clone_repository.ts";
import { temporaryDirectory } from "../../../support/temporary_directory.ts";

/** Builds in temporary clones. If Deno cannot download its runtime here, set DENO_COMPILE as for `deno task compile`. */

const task = [Deno.execPath(), "task", "--quiet"];

/** The environment of another person with an empty Deno cache. The package clients keep their settings and caches. */
async function otherPerson(home: string): Promise<Record<string, string>> {
  await Deno.mkdir(home);
  const npmSetting = async (name: string) =>
    (await outputOf(["npm", "config", "get", name])).trim();
  return {
    HOME: home,
    DENO_DIR: join(home, "some/other/cache"),
    XDG_CACHE_HOME: Deno.env.get("XDG_CACHE_HOME") ?? `${Deno.env.get("HOME")}/.cache`,
    NPM_CONFIG_CACHE: await npmSetting("cache"),
    NPM_CONFIG_REGISTRY: await npmSetting("registry"),
    NPM_CONFIG_USERCONFIG: await npmSetting("userconfig"),
  };
}

async function compiledDigest(
  clone: string,
  umask: string,
  env: Record<string, string>,
): Promise<string> {
  const command = ["sh", "-c", 'umask "$0" && exec "$@"', umask, ...task, "compile"];
  await outputOf(command, { cwd: clone, env });
  return sha256(await Deno.readFile(join(clone, "dist/hakube")));
}

/** Compiles with a proxy that refuses connections, then follows the advice. */
async function assertRemedyWorks(clone: string, env: Record<string, string>): Promise<void> {
  await outputOf(["rm", "-rf", `${env.DENO_DIR}/dl/release`]);
  const blocked = { ...env, HTTPS_PROXY: closedPortUrl(), NO_PROXY: "" };
  const command = ["env", "-u", "DENO_COMPILE", "-u", "DENORT_BIN", ...task, "compile"];
  const { code, stderr } = await runProgram(command, { cwd: clone, env: blocked });
  assert.equal(code, 1);
  // Deno's own error names the file too.
  const url = /^ {2}(https:\S+\.zip)$/m.exec(stderr)?.[1] ?? "no URL";
  assert.ok(stderr.split(url).length > 2, stderr);
  const prefix = join(clone, "../prefix");
  const install = /^ {2}(npm install .+)/m.exec(stderr)?.[1] ?? "false";
  await outputOf(["sh", "-c", install], { env: { NPM_CONFIG_PREFIX: prefix } });
  await Deno.remove(clone, { recursive: true });
  assert.equal(await outputOf([join(prefix, "bin/hakube"), "--version"]), `${hakubeVersion}\n`);
}

function closedPortUrl(): string {
  using listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  return `http://127.0.0.1:${listener.addr.port}`;
}

Deno.test("deno task compile", async (t) => {
  await using directory = await temporaryDirectory();
  const [one, other] = [join(directory.path, "one"), join(directory.path, "a/deeper/other clone")];
  await cloneRepository(one);
  await cloneRepository(other);
  await outputOf(["chmod", "-R", "go=", other]);
  const env = await otherPerson(join(directory.path, "home"));
  await t.step("gives two people the same bytes", async () => {
    assert.equal(await compiledDigest(one, "022", {}), await compiledDigest(other, "077", env));
  });
  await t.step("says what to do without the runtime", () => assertRemedyWorks(other, env));
});

Deno.test("deno task release gather --partial fails without a binary", async () => {
  await using clone = await temporaryDirectory();
  await cloneRepository(clone.path);
  await Deno.mkdir(join(clone.path, "dist"));
  const command = [...task, "release", "gather", "--partial"];
  const { code, stderr } = await runProgram(command, { cwd: clone.path });
  assert.equal(code, 1);
  assert.match(stderr, /no binary of this version; run: deno task compile --all/);
  assert.deepEqual(await Array.fromAsync(Deno.readDir(join(clone.path, "dist"))), []);
});
