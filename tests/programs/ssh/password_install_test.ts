// needs: node namespaces, sshd, ssh, openssl, script, sudo
import assert from "node:assert/strict";
import { cleanEnvironment, hakubeCommand } from "../../../scripts/hakube_command.ts";
import { checkIds } from "../../../src/preflight/preflight_checks.ts";
import { type ProgramResult, runProgram } from "../../support/run_program.ts";
import { type LoginNode, makeLoginNode } from "../../support/ssh/login_node.ts";
import { makeKey, sshTest } from "../../support/ssh/sshd.ts";
import { TerminalProcess } from "../../support/terminal_process.ts";

/** Tests `hakube install` for a user with passwords, which hakube asks for or reads from files. */

const password = "correct horse";
const planText = 'New cluster "site":';
const loginOptions = { users: { ann: password }, sudoers: ["ann ALL=(ALL) ALL"] };

/** A node, with the files that hakube needs in its sshd's directory. */
class Site implements AsyncDisposable {
  private constructor(readonly loginNode: LoginNode) {}

  static async make(options: { readonly sshd: readonly string[] }): Promise<Site> {
    const site = new Site(await makeLoginNode({ ...loginOptions, ...options }));
    const { sshd } = site.loginNode;
    await sshd.authorize(await makeKey(`${sshd.directory}/login`, "-t", "ed25519"));
    const definition = {
      clusterName: "site",
      masterLoadBalancerAddress: "10.88.0.1",
      sshLoginUser: "ann",
      sshPort: sshd.port,
      sshLoginKey: `${sshd.directory}/login`,
      ignorePreflight: checkIds,
      masters: [{
        nodeName: "m0",
        privateIP: "10.88.0.1",
        sshHost: "127.0.0.1",
        sshHostKey: [...sshd.hostKeys][0]?.join(" "),
      }],
    };
    await Deno.writeTextFile(`${sshd.directory}/cluster.json`, JSON.stringify(definition));
    await Deno.writeTextFile(`${sshd.directory}/password`, `${password}\n`, { mode: 0o600 });
    assert.equal((await site.run("render", "cluster.json")).code, 0);
    return site;
  }

  async run(...args: string[]): Promise<ProgramResult> {
    return await runProgram([...hakubeCommand(), ...args], { ...this.#options, clearEnv: true });
  }

  type(...args: string[]): TerminalProcess {
    return TerminalProcess.start([...hakubeCommand(), ...args], this.#options);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.loginNode[Symbol.asyncDispose]();
  }

  get #options(): { readonly cwd: string; readonly env: Record<string, string> } {
    const { directory } = this.loginNode.sshd;
    const env = {
      ...cleanEnvironment(directory),
      HAKUBE_TEST_RUNNER: "setsid",
      NO_COLOR: "1",
      TERM: "xterm",
    };
    return { cwd: directory, env };
  }
}

const dryRun = ["install", "--dry-run", "cluster.json"];

for (const transport of ["ssh2", "openssh"]) {
  const install = [...dryRun, "--ssh-transport", transport];

  sshTest(
    `${transport}: install reads sudo's password from a file that only you can read`,
    async () => {
      await using site = await Site.make({ sshd: [] });
      const without = await site.run(...install);
      assert.equal(without.code, 5, without.stderr);
      assert.match(
        without.stderr,
        /(?:password|authentication) is required\n {2}hint: .*in a terminal.*--sudo-password-/,
      );
      const given = await site.run(...install, "--sudo-password-file", "password");
      assert.deepEqual([given.code, given.stderr.includes(planText)], [0, true], given.stderr);
      await Deno.chmod(`${site.loginNode.sshd.directory}/password`, 0o640);
      const open = await site.run(...install, "--sudo-password-file", "password");
      assert.equal(open.code, 2, open.stderr);
      assert.match(open.stderr, /can be read or changed by other users \(mode 0640\)/);
    },
  );

  sshTest(
    `${transport}: install asks for sudo's password, and again if it is wrong`,
    async () => {
      await using site = await Site.make({ sshd: [] });
      await using hakube = site.type(...install);
      await hakube.until("sudo password for ann:");
      await hakube.type("wrong\r");
      await hakube.until("Wrong password. sudo password for ann:");
      await hakube.type(`${password}\r`);
      const { code, output } = await hakube.end();
      assert.deepEqual([code, output.includes(planText)], [0, true], output);
      assert.ok(!output.includes(password), output);
    },
  );
}

sshTest("install also tries the login password for sudo, from a file or typed once", async () => {
  const sshd = ["PasswordAuthentication yes", "AuthenticationMethods publickey,password"];
  await using site = await Site.make({ sshd });
  const given = await site.run(...dryRun, "--ssh-password-file", "password");
  assert.deepEqual([given.code, given.stderr.includes(planText)], [0, true], given.stderr);
  await using hakube = site.type(...dryRun);
  await hakube.until("SSH password for ann:");
  await hakube.type(`${password}\r`);
  const { code, output } = await hakube.end();
  assert.deepEqual([code, output.includes("sudo password")], [0, false], output);
});

sshTest(
  "openssh: install lets ssh ask for the password at the terminal",
  async () => {
    await using site = await Site.make({
      sshd: ["PubkeyAuthentication no", "PasswordAuthentication yes"],
    });
    const openssh = [...dryRun, "--ssh-transport", "openssh"];
    const unattended = await site.run(...openssh, "--sudo-password-file", "password");
    assert.equal(unattended.code, 5, unattended.stderr);
    assert.match(unattended.stderr, /Permission denied \(password\)/);
    const both = await site.run(...openssh, "--ssh-password-file", "password");
    assert.equal(both.code, 2, both.stderr);
    await using hakube = site.type(...openssh);
    await hakube.until("ann@127.0.0.1's password:");
    await hakube.type(`${password}\n`);
    await hakube.until("sudo password for ann:");
    await hakube.type(`${password}\r`);
    const { code, output } = await hakube.end();
    assert.deepEqual([code, output.includes(planText)], [0, true], output);
  },
);
