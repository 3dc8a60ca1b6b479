// needs: git, age
import assert from "node:assert/strict";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { exitCodes } from "../../../src/errors.ts";
import type { Files } from "../../../src/ports.ts";
import { mirrorAssets } from "../../../src/spec/site/pack_mirror.ts";
import { typingPrompter } from "../../support/fakes/typing_prompter.ts";
import {
  commit,
  encryptionKey,
  firstPair,
  push,
  recipients,
  secondPair,
  sshKey,
  stranger,
  teamTest,
  withoutIdentity,
  workers,
} from "../../support/team_clones.ts";

/** Two people share a cluster, with the real Git and the real age. */

teamTest("a clone and an identity are enough, for hakube and for age", async (first, second) => {
  assert.doesNotMatch(await second.hakube("diff", 0, withoutIdentity), /secrets\.age/);
  for (const line of ["render", "kubeconfig"]) {
    assert.match(
      await second.hakube(line, exitCodes.assets, withoutIdentity),
      /HAKUBE_IDENTITY_FILE/,
    );
  }
  assert.doesNotMatch(await second.hakube("render"), /other users|has changed|Git/);
  assert.equal(
    await second.shell("diff -r -x .gitignore assets/pki ../first/assets/pki; git status --short"),
    "",
  );
  await first.shell(
    "age -d -i ../second.key assets/secrets.age | tar -x -C ..; diff -r -x .gitignore assets/pki ../assets/pki",
  );

  const key = await second.replaceKey();
  await second.shell(push);
  await first.shell("git pull -q; rm assets/pki/etcd/ca-key.pem");
  await first.hakube("kubeconfig");
  assert.notEqual(await first.read(encryptionKey), key);
  await first.hakube("render");
  assert.equal(await first.read(encryptionKey), key);
  await first.shell("rm -r assets/pki");
  await first.hakube(
    `assets export ./copy.age --assets-dir ./assets --recipient ${firstPair.recipient}`,
  );
  await first.shell("rm -r assets");
  await first.hakube("assets import ./copy.age --assets-dir ./assets");
  await first.hakube("render", 0, withoutIdentity);
  assert.equal(await first.shell("git status --short assets"), "");
});

teamTest(
  "a new recipient needs an approval, and a removed one names the rotations",
  async (first, second) => {
    await second.hakube("render");
    await first.define({ recipients: [...recipients, stranger.recipient] });
    await first.hakube("render", exitCodes.usage);
    await first.hakube(`render --approve-recipient ${firstPair.recipient}`, exitCodes.usage);
    await first.hakube("render", exitCodes.interrupted, { prompter: typingPrompter(["no"]) });
    assert.equal(await first.shell("git status --short assets"), "");
    const plan = await first.hakube("render --quiet", 0, { prompter: typingPrompter(["yes"]) });
    assert.ok(plan.includes(`+ ${stranger.recipient}`));
    await first.sealed(stranger);
    await first.shell(push);
    await second.shell("git pull -q");
    await second.hakube("render");

    await second.define({});
    assert.match(
      await second.hakube("render"),
      /- age1[^]*ssh-keys[^]*rotate ca[^]*account-key[^]*encryption-key/,
    );
    await assert.rejects(second.sealed(stranger), /no identity matched/);
    await second.define({ recipients: undefined });
    await second.hakube("render", exitCodes.usage);
    await second.hakube("render --remove-recipients");
    await second.shell(`test ! -e assets/secrets.age; test -e ${encryptionKey}`);
  },
);

for (const pull of ["--rebase", "--no-rebase"]) {
  teamTest(
    `two people who change different keys lose none, with git pull ${pull}`,
    async (first, second) => {
      await first.define(workers(1));
      const key = await first.replaceKey();
      await first.shell(push);
      await second.define(workers(2));
      await second.hakube("render");
      const expected = [key, await first.read(sshKey("w1")), await second.read(sshKey("w2"))];
      await second.shell(`${commit}; ! git -c merge.conflictStyle=diff3 pull -q ${pull}`);
      await second.define(workers(1, 2));
      assert.match(await second.hakube("apply", exitCodes.assets), /--merge-secrets/);
      // A nightly export from the middle of the merge is enough to finish it.
      await second.hakube(
        `assets export ./copy.age --assets-dir ./assets --recipient ${secondPair.recipient}`,
      );
      await second.shell("rm -r assets");
      await second.hakube("assets import ./copy.age --assets-dir ./assets");
      await second.shell("rm copy.age");
      await second.hakube("render --merge-secrets");
      await second.shell(
        `${commit}; ${pull === "--rebase" ? "git rebase --continue;" : ""} git push -q`,
      );
      await first.shell("git pull -q");
      for (const clone of [first, second]) {
        assert.match(await clone.hakube("render"), /^(?![^]*secrets\.age)/);
        assert.deepEqual(
          await Promise.all(
            [encryptionKey, sshKey("w1"), sshKey("w2")].map((path) => clone.read(path)),
          ),
          expected,
        );
      }
    },
  );
}

for (const side of ["mine", "theirs"] as const) {
  teamTest(
    `two people who change the same key keep both, with --prefer ${side}`,
    async (first, second) => {
      await second.hakube("render");
      const keys = { theirs: await first.replaceKey(), mine: await second.replaceKey() };
      await first.shell(push);
      await second.shell(`${commit}; ! git pull -q --no-rebase`);
      assert.match(
        await second.hakube("render --merge-secrets", exitCodes.assets),
        /keys for pki\/kubernetes\/encryption\n/,
      );
      await second.hakube(`render --prefer ${side}`);
      assert.equal(
        await second.shell("cat assets/replaced-*/*/pki/kubernetes/encryption.key"),
        keys.mine + keys.theirs,
      );
      assert.doesNotMatch(await second.shell(`${push}; git ls-files`), /replaced-/);
      await first.shell("git pull -q");
      await first.hakube("render");
      assert.equal(await first.read(encryptionKey), keys[side]);
    },
  );
}

teamTest(
  "an older version from Git replaces no key, and brings no recipient back",
  async (first) => {
    await first.define({ recipients: [firstPair.recipient] });
    const key = await first.replaceKey();
    await first.shell("git checkout -q assets/secrets.age");
    assert.match(await first.hakube("kubeconfig"), /warning: assets\/secrets\.age is older/);
    await first.shell("git reset -q --hard");
    await first.hakube("render", exitCodes.assets);
    await first.hakube("render --merge-secrets", exitCodes.usage);
    await first.hakube(`render --approve-recipient ${secondPair.recipient}`);
    assert.equal((await first.sealed()).get("pki/kubernetes/encryption.key"), key);
  },
);

teamTest("files from someone who is no recipient approve nobody", async (first, second) => {
  const caKey = () => first.read("assets/pki/kubernetes/ca.key");
  const key = await caKey();
  await second.shell("git rm -rq assets");
  await second.define({ recipients: [...recipients, stranger.recipient] });
  await second.hakube("render", 0, withoutIdentity);
  await second.shell(push);
  await first.shell("git pull -q");
  await first.hakube("render", exitCodes.assets);
  await first.hakube("render --merge-secrets", exitCodes.assets);
  await first.hakube("render --prefer mine", exitCodes.usage);

  await second.shell(`git add -f assets/.local/secrets.json; ${push}`);
  await first.shell("umask 077; git pull -q");
  assert.match(await first.hakube("render", exitCodes.assets), /local.secrets\.json is damaged/);
  await first.shell("rm assets/.local/secrets.json");
  await first.hakube("render", exitCodes.assets);
  assert.equal(await caKey(), key);
  assert.ok(![...(await first.sealed(stranger)).values()].includes(key));
});

teamTest("decrypted keys do not approve the outside files of a clone", async (first, second) => {
  await first.write("../hook.sh", "true\n");
  await first.define({ hooks: { preinstall: "../hook.sh" } });
  await first.hakube("render --allow-outside-files");
  await first.shell(push);
  await second.shell("git pull -q");
  assert.match(await second.hakube("render", exitCodes.usage), /--allow-outside-files/);
  await second.hakube("render --allow-outside-files");
  await second.hakube("render");
});

teamTest("the next command finishes a seal or an unseal that has failed", async (first, second) => {
  const failingAt = (end: string): { files: Files } => ({
    files: {
      ...denoFiles,
      writeAtomically: (path, ...rest) =>
        denoFiles.writeAtomically(path.endsWith(end) ? `${path}-gone/file` : path, ...rest),
    },
  });
  for (const [index, end] of ["_ed25519", "secrets.age", "secrets.json"].entries()) {
    await first.define(workers(index));
    await first.hakube("render --prune", exitCodes.assets, failingAt(end));
    await first.hakube("render --prune");
    await first.shell(push);
    await second.shell("git pull -q");
    await second.hakube("render", end === "secrets.age" ? 0 : exitCodes.assets, failingAt(end));
    await second.hakube("render");
    assert.equal(
      await second.shell(
        "diff -r -x .gitignore assets/pki ../first/assets/pki; git status --short",
      ),
      "",
    );
  }
});

teamTest("the login of a pack's mirrors is shared, and can be replaced", async (first) => {
  await first.define({ pack: { file: "./site.tar", sha256: "a".repeat(64) } });
  await first.hakube("render");
  const before = await first.sealed();
  await first.shell("rm -r assets/pki/mirror");
  await first.hakube("render");
  const key = await first.read(`assets/${mirrorAssets.caKey}`);
  assert.notEqual(before.get(mirrorAssets.caKey) ?? key, key);
  assert.equal((await first.sealed()).get(mirrorAssets.caKey), key);
});

teamTest("commands keep their secrets out of Git", async (first) => {
  const mirror = (credentialsFile: string) => ({
    mirrors: { etcdReleases: { url: "https://mirror.example", credentialsFile } },
  });
  await first.shell("rm .gitignore");
  await first.write("login", "user:a-long-password\n");
  await first.define(mirror("./login"));
  assert.match(await first.hakube("render"), /hid \S*login from Git/);
  assert.doesNotMatch(await first.shell("git add -An"), /login/);
  await first.write(".gitignore", "!login\n");
  assert.match(await first.hakube("render --quiet"), /does not ignore the secrets in login\n/);
  await first.shell(`age -r ${firstPair.recipient} -o login.age login; rm login`);
  await first.define(mirror("./login.age"));
  assert.equal(await first.hakube("render --quiet"), "");

  const kubeconfig = (code = 0) =>
    first.hakube("kubeconfig --output ./kubeconfig --force --quiet", code);
  await first.shell("age-keygen -o age.key");
  assert.equal(await kubeconfig(), "");
  assert.doesNotMatch(await first.shell("git add -An"), /age\.key|kubeconfig/);
  await first.shell("rm age.key; git add -f kubeconfig");
  assert.match(
    await kubeconfig(exitCodes.assets),
    /Git tracks \S*kubeconfig, so hakube writes no secret/,
  );
  await first.shell("git diff --exit-code kubeconfig; git add -f assets/pki/kubernetes/sa.key");
  assert.match(await first.hakube("render --quiet"), /Git tracks the secrets in \S*sa\.key\n/);
  assert.match(
    await first.hakube("render --overwrite-secrets", exitCodes.assets),
    /Git tracks \S*sa\.key/,
  );
  await first.shell("git rm -qf --cached assets/pki/kubernetes/sa.key");
  await first.hakube("render --overwrite-secrets");
  await first.shell("git rm -rq --cached assets; echo assets >.gitignore");
  await first.define(workers(1));
  assert.match(await first.hakube("render --quiet"), /Git ignores assets\/secrets\.age/);
});

teamTest("a clone with core.autocrlf gets the assets as they are", async (first, second) => {
  await first.shell("rm -rf ../second; git clone -q -c core.autocrlf=true ../origin ../second");
  await second.hakube("kubeconfig");
  assert.match(await second.hakube("render"), /wrote 0 files/);

  // This file overrides the attributes in the assets.
  await second.write(".git/info/attributes", "*.pub text\n*.age text\n");
  await first.define(workers(1));
  await first.hakube("render");
  await first.shell(push);
  await second.shell("git pull -q");
  assert.match(await second.read(`${sshKey("w1")}.pub`), /\r\n/);
  assert.doesNotMatch(await second.hakube("render"), /secrets\.age/);
  assert.equal(await second.read(sshKey("w1")), await first.read(sshKey("w1")));
});

teamTest("the attributes of the guide keep core.autocrlf from add-ons", async (first, second) => {
  await first.write("shop.yaml", "apiVersion: v1\nkind: ConfigMap\nmetadata: { name: shop }\n");
  await first.write(".gitattributes", "* -text\n");
  await first.define({ addons: [{ name: "shop", manifest: "./shop.yaml" }] });
  await first.hakube("render");
  await first.shell(
    `${push}; rm -rf ../second; git clone -q -c core.autocrlf=true ../origin ../second`,
  );
  await second.hakube("diff --exit-code");
});

teamTest("deleted assets come back from Git, and get no new keys", async (first, second) => {
  for (const path of ["assets/secrets.age", "assets"]) {
    await second.shell(`rm -r ${path}`);
    for (const line of ["render", "kubeconfig"]) {
      assert.ok((await second.hakube(line, exitCodes.assets)).includes(`git restore ${path}\n`));
    }
    await second.shell(`git restore ${path}`);
  }
  await second.hakube("render");
  assert.equal(await second.read(encryptionKey), await first.read(encryptionKey));
});

teamTest("the hints bring back keys that a merge has dropped", async (first, second) => {
  for (const [index, clone] of [first, second].entries()) {
    await clone.define(workers(index));
    await clone.hakube("render");
  }
  const theirs = (await first.shell(`${push}; git rev-parse HEAD`)).trim();
  await second.shell(`${commit}; ! git pull -q --no-rebase; git checkout -q --ours .; ${push}`);
  await second.define(workers(0, 1));
  const error = await second.hakube("render", exitCodes.assets);
  const [log = "", restore = ""] = error.match(/git (log|restore) .*\.age/g) ?? [];
  assert.ok((await second.shell(log)).includes(theirs));
  await second.shell(restore.replace("COMMIT", theirs));
  const mine = await second.read(sshKey("w1"));
  await second.hakube("render --merge-secrets");
  assert.equal(await second.read(sshKey("w0")), await first.read(sshKey("w0")));
  assert.equal(await second.read(sshKey("w1")), mine);
});

teamTest("someone who is no recipient learns how to become one", async (first, second) => {
  await first.define({ recipients: [firstPair.recipient] });
  assert.doesNotMatch(await first.hakube("render"), /your own identity/);
  await first.shell(push);
  await second.shell("git pull -q");
  assert.match(await second.hakube("render", exitCodes.assets), /add your public key[^]*git pull/);
  await first.define({ recipients: [secondPair.recipient] });
  assert.match(
    await first.hakube("render", exitCodes.usage),
    new RegExp(`your own identity will not decrypt .*\\n.*add ${firstPair.recipient}`),
  );
});

teamTest("only the first render creates a .gitignore, and it changes none", async (first) => {
  await first.hakube("kubeconfig --output ./kubeconfig");
  assert.equal(await first.shell("age-keygen -o age.key; git add -A; git status --short"), "");
  await first.shell("git rm -q .gitignore");
  await first.hakube("render");
  await first.hakube("render --assets-dir ./../elsewhere");
  await first.shell("test ! -e .gitignore; echo notes >.gitignore");
  await first.hakube("render --assets-dir ./other");
  assert.equal(await first.read(".gitignore"), "notes\n");
});
