// needs: node namespaces, sshd, ssh, script
import assert from "node:assert/strict";
import { denoClock } from "../../../src/adapters/deno_clock.ts";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { type ProgramResult, runProgram } from "../../support/run_program.ts";
import { InstallSite, type SiteOptions } from "../../support/ssh/install_site.ts";
import { sshTest } from "../../support/ssh/sshd.ts";

/** Tests `hakube install --ssh-transport openssh`, which supports everything that `ssh` supports. */

const nodes: SiteOptions = { masters: 1, workers: 2 };
const openssh = ["--ssh-transport", "openssh"];

/** Connects to the given host and port, and records the host. */
const proxy = `
echo "$1" >>"$0.used"
exec 3<>"/dev/tcp/$1/$2"
cat <&3 &
cat >&3
kill $!
`;

/**
 * The start of a command line that runs hakube with the site's directory as the home directory. ssh ignores HOME: it
 * reads its configuration from the home directory in /etc/passwd.
 */
async function hakubeAtHome(site: InstallSite): Promise<string[]> {
  const users = (await Deno.readTextFile("/etc/passwd")).split("\n").map((line) => {
    const fields = line.split(":");
    return fields[2] === `${Deno.uid()}` ? fields.with(5, site.directory).join(":") : line;
  });
  const passwd = `${site.directory}/passwd`;
  await Deno.writeTextFile(passwd, users.join("\n"));
  const bind = `mount --bind ${passwd} /etc/passwd; exec "$@"`;
  return ["unshare", "--mount", "--", "/bin/bash", "-c", bind, "home", ...site.command];
}

async function configure(site: InstallSite, ...lines: string[]): Promise<void> {
  await Deno.mkdir(`${site.directory}/.ssh`, { mode: 0o700, recursive: true });
  await Deno.writeTextFile(`${site.directory}/.ssh/config`, `${lines.join("\n")}\n`);
}

async function install(
  site: InstallSite,
  options: readonly string[],
  environment: Record<string, string> = {},
): Promise<ProgramResult> {
  const command = [...await hakubeAtHome(site), "install", ...options, "cluster.json"];
  return await runProgram(command, {
    cwd: site.directory,
    env: { ...site.environment, ...environment },
    clearEnv: true,
  });
}

sshTest(
  "install works with a ProxyCommand, stores host keys, and leaves no ssh process behind",
  async () => {
    await using site = await InstallSite.make(nodes);
    const script = `${site.directory}/proxy`;
    await Deno.writeTextFile(script, proxy);
    await configure(site, "Host 127.88.*", `  ProxyCommand /bin/bash ${script} %h %p`);
    const temporary = `${site.directory}/tmp`;
    await Deno.mkdir(temporary);
    const environment = { TMPDIR: temporary };

    const refused = await install(site, ["--yes", ...openssh], environment);
    assert.equal(refused.code, 5, refused.stderr);
    assert.match(refused.stderr, /Host key verification failed[^]*hint: .*--accept-new-host-keys/);
    assert.deepEqual(await site.runCounts(), [0, 0, 0]);

    const options = ["--yes", "--accept-new-host-keys", ...openssh];
    const { code, stderr } = await install(site, options, environment);
    assert.deepEqual([code, await site.runCounts()], [0, [2, 1, 1]], stderr);
    const proxied = new Set((await Deno.readTextFile(`${script}.used`)).trim().split("\n"));
    assert.deepEqual(proxied, new Set(site.nodes.map(({ address }) => address)));
    const knownHosts = await Deno.readTextFile(`${site.directory}/assets/known_hosts`);
    for (const { address } of site.nodes) {
      assert.equal(
        knownHosts.split(`[${address}]:${site.port} ssh-ed25519 `).length,
        2,
        knownHosts,
      );
    }
    assert.deepEqual(await denoFiles.list(temporary), []);
    // The built-in client knows the host keys that ssh accepted.
    await configure(site);
    const again = await install(site, ["--yes", "--dry-run"], environment);
    assert.equal(again.code, 0, again.stderr);
  },
);

sshTest("install follows its runs to the end after Ctrl-C, which does not reach ssh", async () => {
  await using site = await InstallSite.make(nodes);
  await site.node("w1").shell("mkfifo /run/go");
  await Deno.writeTextFile(
    `${site.node("w1").directory}/run/behavior`,
    "echo waiting; read -r _ <>/run/go; echo resumed\n",
  );
  const options = ["--yes", "--accept-new-host-keys", "--verbose", ...openssh];
  await using hakube = site.atTerminal(["install", ...options, "cluster.json"]);
  await hakube.until("waiting\n");
  await hakube.type("\x03");
  await hakube.until("stop each node after its current step");
  await hakube.type("\r");
  await site.resume("w1");
  await hakube.until("resumed\n");
  const ended = await hakube.end();
  assert.match(ended.output, /\n3 of 3 nodes ok, /);
});

sshTest("hakube ssh gives the command a terminal, and returns its exit code", async () => {
  await using site = await InstallSite.make({ masters: 1, workers: 0 });
  const options = ["--accept-new-host-keys", ...openssh];
  const command = ["ssh", ...options, "cluster.json", "m0", "--", "echo", "here;", "exit", "7"];
  await using hakube = site.atTerminal(command);
  await hakube.until("here\n");
  assert.equal((await hakube.end()).code, 7);
});

sshTest(
  "a killed hakube leaves no SSH key and no connection, and the next one cleans up",
  async () => {
    await using site = await InstallSite.make({ masters: 1, workers: 0 });
    const runtime = `${site.directory}/run`;
    await Deno.mkdir(runtime, { mode: 0o700 });
    const environment = { XDG_RUNTIME_DIR: runtime, TMPDIR: "/nowhere" };
    const accept = ["--yes", "--accept-new-host-keys", ...openssh];
    const { code, stderr } = await install(site, accept, environment);
    assert.equal(code, 0, stderr);

    // From now on hakube logs in with the cluster's SSH keys.
    const command = ["ssh", ...openssh, "cluster.json", "m0", "--", "cat"];
    const env = { ...site.environment, ...environment };
    await using hakube = site.atTerminal(command, { env });
    await hakube.type("hello\r");
    await hakube.until("hello\n");
    await hakube.until("hello\n");
    await hakube.signal("SIGKILL");
    await hakube.end();

    const [name = ""] = await denoFiles.list(runtime);
    const list = () => denoFiles.list(`${runtime}/${name}`);
    assert.deepEqual(await list(), ["control", "known_hosts", "lock"]);
    for (let second = 0; (await list()).includes("control"); second++) {
      assert.ok(second < 60, "ssh closes the connection");
      await denoClock.sleep(1);
    }
    await install(site, ["--dry-run", ...openssh], environment);
    assert.deepEqual(await denoFiles.list(runtime), []);
  },
);

sshTest("install without ssh names the package to install", async () => {
  await using site = await InstallSite.make({ masters: 1, workers: 0 });
  const command = [...site.command, "install", ...openssh, "cluster.json"];
  const { code, stderr } = await runProgram(command, {
    cwd: site.directory,
    env: { ...site.environment, PATH: site.directory },
    clearEnv: true,
  });
  assert.equal(code, 2, stderr);
  assert.match(stderr, /needs the program ssh[^]*hint: .*openssh-client/);
});
