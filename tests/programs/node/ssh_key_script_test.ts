// needs: node namespaces
import assert from "node:assert/strict";
import { ScriptedNode } from "../../support/node/scripted_node.ts";

const oldKey = "ssh-ed25519 OLD+/1 hakube lab master0";
const newKey = "ssh-ed25519 NEW+/2 hakube lab master0";
const otherNode = "ssh-ed25519 OTHER+/1 hakube lab master1";
const ownKey = "ssh-ed25519 OWN+/3 hakube ann@laptop";
const files = {
  login: "/var/lib/login/.ssh/authorized_keys",
  former: "/var/lib/former/.ssh/authorized_keys",
};

/** A node on which the login user has changed since the installation. */
async function nodeWithKeys(script: "ssh_key" | "clean"): Promise<ScriptedNode> {
  const node = await ScriptedNode.make(script);
  const users = "daemon:x:1:1::/var/lib/login:/bin/sh\nbin:x:2:2::/var/lib/former:/bin/sh\n";
  await node.addProgram(
    "getent",
    `printf '${users.replaceAll("\n", "\\n")}' | grep "^\${2:-}"`,
  );
  // No line feed at the end, as some editors write it.
  await node.write(files.login, `${ownKey}\n${oldKey}`);
  await node.write(files.former, `from="10.0.0.0/8" ${oldKey}\n${otherNode}\n`);
  await node.node.shell("cd /var/lib && chown --recursive 1 login && chown --recursive 2 former");
  return node;
}

async function call(node: ScriptedNode, ...words: string[]): Promise<number | undefined> {
  return (await node.call(...words)).code;
}

Deno.test("ssh_key adds the new key, and removes the old one only in its second run", async () => {
  await using node = await nodeWithKeys("ssh_key");
  const read = async (path: string) =>
    (await node.node.shell(`cat ${path}`)).stdout.trimEnd().split("\n");
  const decisions = { loginUser: "daemon", publicKey: newKey };
  await node.writeDecisions({ ...decisions, removeOld: "no" });
  assert.equal(await call(node, "new_key_is_authorized"), 1);
  assert.equal(await call(node, "authorize_new_key"), 0);
  assert.equal(await call(node, "new_key_is_authorized"), 0);
  assert.equal(await call(node, "old_key_is_gone"), 0);
  assert.deepEqual(await read(files.login), [ownKey, oldKey, newKey]);

  await node.writeDecisions({ ...decisions, removeOld: "yes" });
  assert.equal(await call(node, "old_key_is_gone"), 1);
  assert.equal(await call(node, "remove_old_key"), 0);
  assert.equal(await call(node, "old_key_is_gone"), 0);
  assert.deepEqual(await read(files.login), [ownKey, newKey]);
  assert.deepEqual(await read(files.former), [otherNode]);
});

Deno.test("clean removes the cluster's SSH keys, and keeps those of people", async () => {
  await using node = await nodeWithKeys("clean");
  await node.writeDecisions({ loginUser: "daemon" });
  assert.equal(await call(node, "cluster_keys_are_gone"), 1);
  assert.equal(await call(node, "remove_cluster_keys"), 0);
  assert.equal(await call(node, "cluster_keys_are_gone"), 0);
  const { stdout } = await node.node.shell(`cat ${files.login} ${files.former}`);
  assert.equal(stdout, `${ownKey}\n${otherNode}\n`);
});

/** A node with these users. Their home directories are in /var/lib, but do not exist yet. */
async function nodeWithUsers(users: readonly string[]): Promise<ScriptedNode> {
  const node = await ScriptedNode.make();
  const lines = users.map((user, index) => {
    const home = `/var/lib/home${index}`;
    return `${user}:x:${4000 + index}:100::${home}:/bin/bash\n`;
  });
  await node.write("/etc/passwd", `root:x:0:0::/root:/bin/bash\n${lines.join("")}`);
  return node;
}

Deno.test("access works for the names of domain users, with and without a home directory", async () => {
  const users = ["ops", "john.doe", "JDoe", "jdoe@corp.example", "CORP\\jdoe"];
  await using node = await nodeWithUsers(users);
  await node.node.shell("install --directory --mode=0700 --owner=ops /var/lib/home0");
  for (const [index, loginUser] of users.entries()) {
    await node.writeDecisions({ loginUser });
    assert.notEqual(await call(node, "login_user_has_access"), 0, loginUser);
    const result = await node.call("give_login_user_access");
    assert.equal(result.code, 0, `${loginUser}: ${result.stderr}`);
    assert.equal(await call(node, "login_user_has_access"), 0, loginUser);
    const { stdout } = await node.node.shell(
      `cd /var/lib/home${index}/.ssh && stat --format='%a %u' . authorized_keys && cat authorized_keys`,
    );
    assert.equal(stdout, `700 ${4000 + index}\n600 ${4000 + index}\nssh-ed25519 AAAA test\n`);
  }
});

Deno.test("access names a user who does not exist", async () => {
  await using node = await nodeWithUsers([]);
  await node.writeDecisions({ loginUser: "gone" });
  const { code, stderr } = await node.call("give_login_user_access");
  assert.equal(code, 1);
  assert.match(stderr, /^master0 has no user gone$/m);
});

Deno.test("access does not need a home directory that can be changed", async () => {
  await using node = await nodeWithUsers(["ops"]);
  await node.writeDecisions({ loginUser: "ops" });
  await node.node.shell("mkdir /var/lib/home0 && mount -t tmpfs -o ro tmpfs /var/lib/home0");
  const { code, stderr } = await node.call("login_user_has_access");
  assert.equal(code, 0, stderr);
  assert.match(
    stderr,
    /^ops may not write to \/var\/lib\/home0, so ops does not get the cluster's SSH key/m,
  );
});

Deno.test("a user's symbolic links do not lead root to other files", async () => {
  const links = ["ln -s /etc .ssh", "mkdir .ssh; ln -s /etc/shadow .ssh/authorized_keys"];
  for (const link of links) {
    await using node = await nodeWithUsers(["ops"]);
    await node.write("/etc/shadow", "root:secret\n");
    await node.writeDecisions({ loginUser: "ops" });
    const state = "stat --format='%a %u' /etc /etc/shadow; cat /etc/shadow; ls /etc";
    const before = await node.node.shell(`
      chmod 0600 /etc/shadow
      install --directory --owner=ops /var/lib/home0 && cd /var/lib/home0
      setpriv --reuid=4000 --clear-groups bash -c '${link}'
      ${state}`);
    assert.match(before.stdout, /^755 0\n600 0\nroot:secret\n/);
    assert.notEqual((await node.call("give_login_user_access")).code, 0, link);
    assert.equal((await node.node.shell(state)).stdout, before.stdout, link);
  }
});

Deno.test("access and clean work where only the user may use the home directory", async () => {
  await using node = await nodeWithUsers(["ops"]);
  await node.writeDecisions({ loginUser: "ops" });
  await node.node.shell("install --directory --mode=0700 --owner=ops /var/lib/home0");
  // On NFS with root_squash, root has no more rights than any other user.
  const squashed = (...words: string[]) =>
    node.node.shell(
      `setpriv --bounding-set=-dac_override,-dac_read_search bash /run/script.sh ${
        words.join(" ")
      }`,
    );
  const result = await squashed("give_login_user_access");
  assert.equal(result.code, 0, result.stderr);
  assert.equal((await squashed("login_user_has_access")).code, 0);
  const { stdout } = await node.node.shell("cat /var/lib/home0/.ssh/authorized_keys");
  assert.equal(stdout, "ssh-ed25519 AAAA test\n");

  await using cleaned = await ScriptedNode.make("clean");
  const script = await Deno.readTextFile(`${cleaned.node.directory}/run/script.sh`);
  await node.write("/run/script.sh", script);
  await node.write("/var/lib/home0/.ssh/authorized_keys", `${ownKey}\n${oldKey}\n`);
  assert.equal((await squashed("cluster_keys_are_gone")).code, 1);
  const removed = await squashed("remove_cluster_keys");
  assert.equal(removed.code, 0, removed.stderr);
  assert.equal((await squashed("cluster_keys_are_gone")).code, 0);
  const left = await node.node.shell("cat /var/lib/home0/.ssh/authorized_keys");
  assert.equal(left.stdout, `${ownKey}\n`);
});
