// needs: node namespaces, sshd, ssh, binary
import assert from "node:assert/strict";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { readLibrary } from "../../../src/assets/scripts/library.ts";
import { sampleScripts, sampleSpec } from "../../support/rendered_samples.ts";
import { dirname } from "node:path";
import { outputOf } from "../../support/run_program.ts";
import { InstallSite } from "../../support/ssh/install_site.ts";
import { sshTest } from "../../support/ssh/sshd.ts";

/**
 * Runs the binary on a system without any other program: no Deno, no Node, no shell, no ssh, and no user names. Its
 * root directory has only `/proc`, the libraries that the binary is linked with, and the user's files.
 */

const binary = Deno.env.get("HAKUBE_BIN") ?? "dist/hakube";

class BareMachine implements AsyncDisposable {
  private constructor(readonly root: string) {}

  static async make(): Promise<BareMachine> {
    const machine = new BareMachine(await Deno.makeTempDir({ prefix: "hakube-bare-" }));
    await Deno.mkdir(`${machine.root}/proc`);
    await machine.copy(binary, "/hakube");
    const linked = await outputOf(["ldd", binary]);
    for (const [path] of linked.matchAll(/\/\S+(?= \(0x)/g)) await machine.copy(path, path);
    // The loader needs its index for libraries outside the standard directories, such as those of a newer compiler.
    await machine.copy("/etc/ld.so.cache", "/etc/ld.so.cache");
    return machine;
  }

  /** Copies a local file or directory. */
  async copy(from: string, to: string): Promise<void> {
    await Deno.mkdir(`${this.root}${dirname(to)}`, { recursive: true });
    await outputOf(["cp", "--recursive", "--dereference", from, `${this.root}${to}`]);
  }

  /** Runs hakube. @returns its standard output @throws Error with all its output, when it fails */
  hakube(environment: Record<string, string>, ...args: readonly string[]): Promise<string> {
    const variables = Object.entries(environment).map(([name, value]) => `${name}=${value}`);
    const clean = ["env", "--ignore-environment", "PATH=/usr/bin:/usr/sbin", ...variables];
    // Use a separate mount namespace, so that nothing stays mounted.
    const enter = `mount -t proc proc ${this.root}/proc && exec chroot ${this.root} "$@"`;
    const inside = ["/usr/bin/unshare", "--mount", "/bin/sh", "-c", enter, "sh"];
    return outputOf([...clean, ...inside, "/hakube", ...args]);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Deno.remove(this.root, { recursive: true });
  }
}

sshTest(
  "the binary renders a definition with hooks and certificates without any other program",
  async () => {
    await using machine = await BareMachine.make();
    await machine.copy("samples", "/samples");
    const args = ["render", "/samples/site-with-mirrors.json", "--assets-dir", "/assets"];
    const first = JSON.parse(await machine.hakube({}, ...args, "--json"));
    assert.ok(first.written.length > 40, JSON.stringify(first));
    const again = JSON.parse(await machine.hakube({}, ...args, "--json"));
    assert.deepEqual(again.written, []);
    const rendered = (name: string) => Deno.readTextFile(`${machine.root}/assets/scripts/${name}`);
    for (const [name, script] of await sampleScripts(await sampleSpec("site-with-mirrors"))) {
      assert.equal(maskKey(await rendered(`${name}.sh`)), maskKey(script));
    }
    for (const [part, text] of await readLibrary(denoFiles)) {
      assert.equal(await rendered(`lib/${part}`), text);
    }
  },
);

/** Replaces the generated SSH key in a script. */
function maskKey(script: string): string {
  return script.replace(/ssh-ed25519 .*/g, "(key)");
}

sshTest("the binary installs a cluster without any other program", async () => {
  await using site = await InstallSite.make({ masters: 1, workers: 2 });
  await using machine = await BareMachine.make();
  for (const name of ["cluster.json", "login", "assets"]) {
    await machine.copy(`${site.directory}/${name}`, `${site.directory}/${name}`);
  }
  const home = { HOME: site.directory, HAKUBE_TEST_RUNNER: "setsid" };
  const paths = [`${site.directory}/cluster.json`, "--assets-dir", `${site.directory}/assets`];
  await machine.hakube(home, "install", ...paths, "--yes", "--accept-new-host-keys");
  for (const { name } of site.nodes) assert.ok(await site.runCount(name) > 0, name);
});
