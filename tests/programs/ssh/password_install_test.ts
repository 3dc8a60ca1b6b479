// needs: node namespaces, sshd, ssh, openssl, script, sudo
import assert from "node:assert/strict";
import { checkIds } from "../../../src/preflight/preflight_checks.ts";
import { type LoginNode, makeLoginNode } from "../../support/ssh/login_node.ts";
import { makeKey, sshTest } from "../../support/ssh/sshd.ts";
import { ProcessRig } from "../../support/process_rig.ts";

/** Tests `hakube install` for a user with passwords, which hakube asks for or reads from files. */

const password = "correct horse";
const planText = 'New cluster "site":';
const loginOptions = { users: { ann: password }, sudoers: ["ann ALL=(ALL) ALL"] };

/** A node, with the files that hakube needs in its sshd's directory. */
class Site extends ProcessRig implements AsyncDisposable {
  private constructor(readonly loginNode: LoginNode) {
    super(loginNode.sshd.directory);
  }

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
    await site.succeed("render", "cluster.json");
    return site;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.loginNode[Symbol.asyncDispose]();
  }
}

const dryRun = ["install", "--dry-run", "cluster.json"];

for (const transport of ["ssh2", "openssh"]) {
  const install = [...dryRun, "--ssh-transport", transport];

  sshTest(
    `${transport}: install reads sudo's password from a file that only you can read`,
    async () => {
      await using site = await Site.make({ sshd: [] });
      const without = await site.fail(5, ...install);
      assert.match(
        without.stderr,
        /(?:password|authentication) is required\n {2}hint: .*in a terminal.*--sudo-password-/,
      );
      const given = await site.hakube(...install, "--sudo-password-file", "password");
      assert.deepEqual([given.code, given.stderr.includes(planText)], [0, true], given.stderr);
      await Deno.chmod(`${site.loginNode.sshd.directory}/password`, 0o640);
      const open = await site.fail(2, ...install, "--sudo-password-file", "password");
      assert.match(open.stderr, /can be read or changed by other users \(mode 0640\)/);
    },
  );

  sshTest(
    `${transport}: install asks for sudo's password, and again if it is wrong`,
    async () => {
      await using site = await Site.make({ sshd: [] });
      await using hakube = site.atTerminal([...install]);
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
  const given = await site.hakube(...dryRun, "--ssh-password-file", "password");
  assert.deepEqual([given.code, given.stderr.includes(planText)], [0, true], given.stderr);
  await using hakube = site.atTerminal([...dryRun]);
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
    const unattended = await site.fail(5, ...openssh, "--sudo-password-file", "password");
    assert.match(unattended.stderr, /Permission denied \(password\)/);
    await site.fail(2, ...openssh, "--ssh-password-file", "password");
    await using hakube = site.atTerminal([...openssh]);
    await hakube.until("ann@127.0.0.1's password:");
    await hakube.type(`${password}\n`);
    await hakube.until("sudo password for ann:");
    await hakube.type(`${password}\r`);
    const { code, output } = await hakube.end();
    assert.deepEqual([code, output.includes(planText)], [0, true], output);
  },
);
