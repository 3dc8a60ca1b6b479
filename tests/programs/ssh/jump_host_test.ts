// needs: node namespaces, sshd, ssh, ip
import assert from "node:assert/strict";
import { InstallSite } from "../../support/ssh/install_site.ts";
import { JumpSite } from "./jump_site.ts";
import { makeKey, sshTest, startSshd } from "../../support/ssh/sshd.ts";

/** Runs hakube on machines that reach only their neighbors. */

const showAddresses = ["--", "ip -4 -brief address"];

sshTest("ssh reaches a node through two jump hosts, and fails without them", async () => {
  await using site = await JumpSite.make();
  const { port, target } = site.sshd("target");
  const node = { sshHost: site.addressOf("target"), sshPort: port, sshLoginUser: target.user };
  await site.write(".ssh/config", site.configBlock("bastion") + site.configBlock("inner"));
  await site.define({ ...node, sshLoginKey: "~/.ssh/target", sshJumpHost: "bastion,inner" });
  await site.succeed("render", "cluster.json");

  const refused = await site.fail(5, "ssh", "cluster.json", "m0", ...showAddresses);
  assert.match(refused.stderr, /jump host bastion .*SHA256:/);

  const accepted = await site.succeed(...[
    "ssh",
    "cluster.json",
    "m0",
    "--accept-new-host-keys",
    ...showAddresses,
  ]);
  assert.ok(accepted.stdout.includes("10.90.3.2/24"), accepted.stdout);
  assert.ok(!accepted.stdout.includes("10.90.2."), accepted.stdout);
  const known = (await site.read("assets/known_hosts")).trim().split("\n");
  assert.equal(known.length, 3);

  await site.succeed("ssh", "cluster.json", "m0", ...showAddresses);

  await site.define({ ...node, sshLoginKey: "~/.ssh/target", sshJumpHost: "none" });
  await site.succeed("render", "cluster.json");
  const direct = await site.fail(5, "ssh", "cluster.json", "m0", ...showAddresses);
  assert.match(direct.stderr, /cannot reach m0 at 10\.90\.3\.2:\d+: no route/);
});

sshTest(
  "ssh follows a chain of ProxyJump, and refuses a jump host with a changed key",
  async () => {
    await using site = await JumpSite.make();
    await site.write(
      ".ssh/config",
      site.configBlock("bastion") +
        site.configBlock("inner", "ProxyJump bastion", "HostKeyAlias gate") +
        site.configBlock("target", "ProxyJump inner"),
    );
    await site.define({ sshHost: "target" });
    await site.succeed("render", "cluster.json");
    const login = ["ssh", "cluster.json", "m0", "--accept-new-host-keys"];
    const first = await site.hakube(...login, ...showAddresses);
    assert.ok(first.stdout.includes("10.90.3.2/24"), first.stderr);

    const other = (await makeKey(`${site.sshd("inner").directory}/other`, "-t", "ed25519")).trim();
    const known = await site.read("assets/known_hosts");
    const changed = known.replace(/^gate .*$/m, `gate ${other}`);
    assert.notEqual(changed, known);
    await site.write("assets/known_hosts", changed);
    const refused = await site.fail(5, ...login, ...showAddresses);
    assert.equal(refused.stdout, "");
    assert.match(refused.stderr, /host key of jump host inner .* has changed.*on the way to m0/);
    assert.match(refused.stderr, /hint: .*hakube known-hosts forget cluster\.json inner/);

    const forgotten = await site.hakube("known-hosts", "forget", "cluster.json", "inner");
    assert.match(forgotten.stderr, /removed 1 host key of inner/);
    assert.equal(await site.read("assets/known_hosts"), known.replace(/^gate .*\n/m, ""));
    await site.succeed(...login, ...showAddresses);
    const node = await site.hakube("known-hosts", "forget", "cluster.json", "m0");
    assert.match(node.stderr, /removed 1 host key of m0/);
  },
);

sshTest("install uses a jump host from ~/.ssh/config", async () => {
  await using jump = await startSshd();
  await using site = await InstallSite.make({ masters: 1, workers: 2 });
  await Deno.mkdir(`${site.directory}/.ssh`, { mode: 0o700 });
  const key = `${site.directory}/.ssh/jump`;
  await jump.authorize(await makeKey(key, "-t", "ed25519"));
  const { user } = jump.target;
  await Deno.writeTextFile(
    `${site.directory}/.ssh/config`,
    `Host 127.88.*\n  ProxyJump gate\nHost gate\n  HostName 127.0.0.1\n  Port ${jump.port}\n` +
      `  User ${user}\n  IdentityFile ${key}\n`,
    { mode: 0o600 },
  );
  const args = ["install", "cluster.json", "--yes", "--accept-new-host-keys"];
  await site.succeed(...args);
  const known = await Deno.readTextFile(`${site.directory}/assets/known_hosts`);
  const [, blob] = [...jump.hostKeys][0] ?? [];
  assert.ok(known.includes(`[127.0.0.1]:${jump.port} ssh-ed25519 ${blob}\n`), known);
  for (const { name } of site.nodes) assert.ok(await site.runCount(name) > 0);
});
