// needs: git, age
import assert from "node:assert/strict";
import { hakubeCommand } from "../../../scripts/hakube_command.ts";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { denoRandom } from "../../../src/adapters/deno_random.ts";
import { sha256 } from "../../../src/assets/digest.ts";
import { localPaths } from "../../../src/assets/local_paths.ts";
import { configurableOptions } from "../../../src/cli/options.ts";
import { ConnectionError, exitCodes } from "../../../src/errors.ts";
import { quoteForShell } from "../../../src/quote_for_shell.ts";
import { noNetwork, runInProcess } from "../../support/fakes/cli_context.ts";
import { FixedClock } from "../../support/fakes/fixed_clock.ts";
import { markInstalled } from "../../support/in_process/installed_assets.ts";
import { definitionPath, installedSite } from "../../support/fakes/installed_site.ts";
import { runProgram } from "../../support/run_program.ts";
import {
  type Clone,
  commit,
  push,
  recipients,
  secondPair,
  sshKey,
  teamTest,
  withoutIdentity,
  workers,
} from "../../support/team_clones.ts";

/** Whatever Git does to the files of a team, no plain key gets into it, none is lost, and backups go on. */

const caKey = "assets/pki/kubernetes/ca.key";

async function install(clone: Clone, changes: object = {}): Promise<void> {
  await clone.define(changes);
  await clone.hakube("render");
  await markInstalled({ files: denoFiles, clock: new FixedClock() }, `${clone.directory}/assets`);
  await clone.hakube("render");
  await clone.shell(push);
}

const anyKey = () =>
  Promise.resolve({ label: "key", fingerprint: "SHA256:key", handle: undefined });
const ssh = {
  ...noNetwork,
  readLoginKey: anyKey,
  parseLoginKey: anyKey,
  connect: () => Promise.reject(new ConnectionError("unreachable", "no route to host")),
};

/** No machine answers here, so a command that gets as far as the login has all that it needs. */
async function backUp(clone: Clone): Promise<string> {
  const output = await clone.hakube("etcd snapshot --accept-new-host-keys", exitCodes.connection, {
    ...withoutIdentity,
    ssh,
  });
  assert.match(output, /no route to host/);
  return output;
}

teamTest(
  "plain keys stay ignored if a commit moves or rewrites the rules",
  async (first, second) => {
    for (
      const change of [
        "echo '!*' >assets/.gitignore",
        "mkdir prod; git mv cluster.json assets .gitignore prod",
      ]
    ) {
      await second.shell(`${change}; ${push}`);
      assert.doesNotMatch(
        await first.shell("git pull -q; git add -An"),
        /key|_ed25519'|seen|local/,
      );
    }
    assert.match(
      await first.shell(`cd prod; ${hakubeCommand().map(quoteForShell).join(" ")} diff 2>&1`),
      /cp -R -p \.\.\/assets\/\. assets/,
    );
  },
);

teamTest("a move of the directory exposes no secret", async (first, second) => {
  await first.hakube("kubeconfig --output ./admin.kubeconfig");
  await first.write("s3.login", "user:password\n");
  await second.shell(`mkdir prod; git mv cluster.json assets .gitignore prod; ${push}`);
  assert.doesNotMatch(await first.shell("git pull -q; git add -An"), /kubeconfig/);
  assert.match(
    await first.hakube("diff -f ./prod/cluster.json"),
    /hid \S*s3.login from Git/,
  );
  assert.doesNotMatch(await first.shell("git add -An"), /s3.login/);
  assert.match(await first.hakube("render -f ./prod/cluster.json", exitCodes.assets), /cp -R -p/);
  await first.shell("cp -R -p assets/. prod/assets");
  await first.hakube("render -f ./prod/cluster.json");
});

teamTest("a file that Git ignores does not reach Git through the assets", async (first) => {
  await first.shell(
    "mkdir shop; echo '{ apiVersion: v2, name: shop, version: 1.0.0 }' >shop/Chart.yaml",
  );
  await first.write("shop.secret.yaml", "license: MARKER\n");
  const define = (key: string) =>
    first.define({ addons: [{ name: "shop", chart: "./shop", [key]: "./shop.secret.yaml" }] });
  await define("values");
  assert.match(
    await first.hakube("render", exitCodes.definition),
    /Git ignores[^]*secretFile[^]*git add --force/,
  );
  await define("secretFile");
  await first.hakube("render");
  await first.shell("git add -A; ! git grep --cached MARKER");
  // The other hint heals too.
  await define("values");
  await first.shell("git add --force shop.secret.yaml");
  await first.hakube("render");
});

teamTest("no hint, merge or import joins the keys of two clusters", async (first, second) => {
  const staging = "-f ./staging/cluster.json";
  await second.shell(
    "mkdir prod staging; cp cluster.json staging; git mv cluster.json assets .gitignore prod",
  );
  await second.hakube(`render ${staging}`, 0, { random: denoRandom });
  const keys = await second.read(`staging/${caKey}`);
  await first.shell(`(cd ../second; ${push}); git pull -q`);
  assert.doesNotMatch(await first.hakube(`diff ${staging}`, 0, withoutIdentity), /cp -R/);
  assert.match(await first.hakube("diff -f ./prod/cluster.json", 0, withoutIdentity), /cp -R/);

  // Someone copies them anyway, with or without what this computer knows about them.
  for (const copy of ["assets/. staging/assets", "assets/pki staging/assets"]) {
    await first.shell(`git clean -qfdx staging; cp -R -p ${copy}`);
    for (const flags of ["--merge-secrets", "--merge-secrets --prefer mine"]) {
      const refusal = await first.hakube(`render ${staging} ${flags}`, exitCodes.assets);
      assert.match(refusal, /belong to another cluster/);
    }
  }
  await first.hakube(
    `render ${staging} --take-secrets ${
      recipients.map((one) => `--approve-recipient ${one}`).join(" ")
    }`,
  );
  assert.equal(await first.read(`staging/${caKey}`), keys);

  await first.hakube(
    `assets export ./copy.age --assets-dir ./staging/assets --recipient ${recipients[0]}`,
  );
  await first.shell(`mkdir -p left/pki/ssh; cp -p ${sshKey("master0")} left/pki/ssh/w9_ed25519`);
  assert.match(
    await first.hakube("assets import ./copy.age --assets-dir ./left", exitCodes.assets),
    /w9_ed25519 may be a key of another cluster/,
  );
});

teamTest("a conflict between two new clusters keeps the keys of one", async (first, second) => {
  for (const [clone, number] of [[first, 1], [second, 2]] as const) {
    await clone.define(workers(number));
    await clone.hakube("render --overwrite-secrets", 0, { random: denoRandom });
  }
  const keysOf = async (clone: Clone) =>
    [...await clone.sealed()].filter(([path]) => path.startsWith("pki/"));
  const theirs = await keysOf(first);
  await second.shell(
    `(cd ../first; ${push}); ${commit}; ! git pull -q --no-rebase; git checkout -q --theirs cluster.json`,
  );
  assert.match(await second.hakube("render --merge-secrets", exitCodes.assets), /--prefer theirs/);
  await second.hakube("render --merge-secrets --prefer theirs");
  assert.deepEqual(await keysOf(second), theirs);
});

teamTest(
  "scripts from Git that hakube cannot check need a render, but stop no backup",
  async (first, second) => {
    await install(first);
    await second.shell("git pull -q");
    const edit = async (path: string, changes: object = {}) => {
      const manifest = JSON.parse(await second.read("assets/manifest.json"));
      const text = `${await second.read(`assets/${path}`)}echo edited\n`;
      await second.write(`assets/${path}`, text);
      manifest.files[path] = sha256(text);
      await second.write("assets/manifest.json", JSON.stringify({ ...manifest, ...changes }));
      await first.shell(`(cd ../second; ${push}); git pull -q`);
      assert.match(
        await first.hakube("install --dry-run", exitCodes.assets),
        /cannot check the scripts/,
      );
      await backUp(first);
    };
    await edit("scripts/master0.sh", { hakubeVersion: "0.3.0" });
    await edit("scripts/lib/load.sh");
    for (const line of ["reboot", "install --allow-edited", "install --render"]) {
      await first.hakube(`${line} --dry-run --accept-new-host-keys`, exitCodes.connection, { ssh });
    }
  },
);

teamTest("a secret that hakube cannot compare with the copies gets a warning", async (first) => {
  await first.shell(
    `echo hook >hook.sh; echo user:password | age -r ${recipients[0]} -o s3.login.age`,
  );
  const mirrors = {
    images: {
      "docker.io": { url: "https://mirror.example.org", credentialsFile: "./s3.login.age" },
    },
  };
  await first.define({ hooks: { postinstall: "./hook.sh" }, mirrors });
  assert.match(
    await first.hakube("render", 0, withoutIdentity),
    /cannot read \S*s3.login.age, so it cannot check/,
  );
  assert.doesNotMatch(await first.hakube("render"), /cannot check/);
});

teamTest("the keys of another cluster on a branch never get into main", async (first, second) => {
  await install(first);
  const key = await first.read(caKey);
  await second.shell("git pull -q; git switch -qc try");
  await second.hakube("render --overwrite-secrets --destroy-cluster kubernetes", 0, {
    random: denoRandom,
  });
  await second.shell(`${commit}; git push -q origin try`);
  await first.shell("git fetch -q; git switch -q try");
  assert.match(await first.hakube("diff"), /no changes/);
  assert.equal(await first.read(caKey), key);
  assert.match(await first.hakube("render --quiet"), /has replaced .* are in assets.replaced-/);
  assert.equal(
    await first.shell("cat assets/replaced-*/mine/pki/kubernetes/ca.key; git switch -q -"),
    key,
  );
  await first.hakube("kubeconfig");
  assert.match(await first.hakube("render --prefer mine", exitCodes.assets), /--take-secrets/);
  await first.hakube("render --take-secrets");
  assert.deepEqual([await first.read(caKey), await first.shell("git status -s")], [key, ""]);

  await first.shell("git merge -q try; git restore --source HEAD^ assets/cluster.json");
  assert.match(
    await first.hakube("render --prefer theirs", exitCodes.assets),
    /keys of another cluster/,
  );
  assert.equal(await first.read(caKey), key);
});

teamTest("a key that a branch has pruned comes back on main", async (first) => {
  await install(first, workers(1));
  const key = await first.read(sshKey("w1"));
  for (const how of ["take", "merge"]) {
    await first.define({});
    await first.hakube("render --prune");
    await first.shell(`git switch -qc ${how}; ${commit}; git switch -q -`);
    await first.hakube(`render --${how}-secrets`);
    assert.equal(await first.read(sshKey("w1")), key);
  }
});

teamTest("a pull, a conflict and a damaged manifest stop no backup", async (first, second) => {
  await install(first);
  const addWorkers = async (clone: Clone, ...numbers: number[]) => {
    await clone.define(workers(...numbers));
    await clone.hakube("render");
  };
  await second.shell("git pull -q");
  await addWorkers(second, 1);
  await first.shell(`(cd ../second; ${push}); git pull -q`);
  await backUp(first);
  await addWorkers(second, 1, 2);
  await addWorkers(first, 1, 3);
  await first.shell(`(cd ../second; ${push}); ${commit}; ! git pull -q --no-rebase`);
  assert.match(await backUp(first), /cluster.json has a conflict/);
  await first.write("assets/manifest.json", "");
  await backUp(first);
  await first.hakube("kubeconfig");
});

teamTest(
  "a commit approves neither an outside file nor an edited script",
  async (first, second) => {
    await first.write("../notes", "echo private-note\n");
    const outsideFiles = ["../notes (hooks.postinstall)"];
    const manifest = JSON.parse(await second.read("assets/manifest.json"));
    const script = `${await second.read("assets/scripts/master0.sh")}echo edited\n`;
    await second.write("assets/scripts/master0.sh", script);
    manifest.files["scripts/master0.sh"] = sha256(script);
    await second.write("assets/manifest.json", JSON.stringify({ ...manifest, outsideFiles }));
    await first.shell(`(cd ../second; ${push}); git pull -q`);
    assert.match(
      await first.hakube("install --dry-run", exitCodes.assets),
      /master0.sh was edited/,
    );

    await first.define({ hooks: { postinstall: "../notes" } });
    assert.match(
      await first.hakube("render", exitCodes.usage),
      /a plain copy goes into the assets/,
    );
    for (const command of ["diff", "inspect"]) {
      assert.match(await first.hakube(command, exitCodes.usage), /the output would show[^]*notes/);
    }
    await first.hakube("diff --allow-outside-files");
    await first.shell(`rm assets/${localPaths.approvals}`);
    await first.hakube("render", exitCodes.usage);
    await first.write(`assets/${localPaths.approvals}`, JSON.stringify(outsideFiles));
    await first.shell(`git add -f assets/${localPaths.approvals}`);
    await first.hakube("render", exitCodes.usage);
  },
);

teamTest("new secrets leave no key of a former node", async (first) => {
  await first.define(workers(1));
  await first.hakube("render");
  await first.define({});
  await first.hakube("render --overwrite-secrets");
  assert.doesNotMatch([...(await first.sealed()).keys()].join(), /w1/);
});

teamTest("a split or damaged index is not taken for an empty one", async (first) => {
  await first.shell(
    "git update-index --split-index; git config splitIndex.maxPercentChange 100; rm -r assets",
  );
  assert.match(await first.hakube("render", exitCodes.assets), /Git still has it/);
  await first.shell("git rm -q assets/secrets.age; cp .git/index ..; echo damaged >.git/index");
  assert.match(await first.hakube("render", exitCodes.assets), /cannot read Git's index/);
  await first.shell("cp ../index .git");
  await first.hakube("render");
});

teamTest(
  "an identity can be a link, a pipe or standard input, and have a line for a plugin",
  async (_, second) => {
    await second.shell(
      "echo $'\\nAGE-PLUGIN-YUBIKEY-1QPZRY9X8GF2TVDW0634L5Q' >>../second.key; ln -s second.key ../link",
    );
    const hakube = hakubeCommand().map(quoteForShell).join(" ");
    for (const identity of ["../link", "<(cat ../link)", "- <../link"]) {
      await second.shell(
        `git clean -qfdx; ${hakube} render --identity-file ${identity}; test -s ${caKey}`,
      );
    }
    await second.shell("truncate -s 400M assets/secrets.age");
    assert.match(await second.hakube("render", exitCodes.assets), /is larger than 32/);
  },
);

teamTest(
  "no option and no variable shows a private key that stands in the place of a path",
  async (first, second) => {
    for (
      const key of [
        `# created\n${secondPair.identity}`,
        btoa(secondPair.identity),
        await first.read(sshKey("master0")),
      ]
    ) {
      const assertHidden = (text: string) => assert.ok(!text.includes(key.slice(40, 70)), text);
      for (const option of [...configurableOptions, "--passphrase-file", "--unknown"]) {
        const { stdout, stderr } = await runInProcess(["install", `${option}=${key}`], {
          files: await installedSite(),
          environment: { HOME: "/home/me", HAKUBE_FILE: definitionPath },
        });
        assertHidden(stdout + stderr);
      }
      const { stderr } = await runProgram([...hakubeCommand(), "render"], {
        cwd: second.directory,
        env: { HAKUBE_IDENTITY_FILE: key },
      });
      assertHidden(stderr);
      assert.match(stderr, /is a private key, but must be the path/);
    }
  },
);

teamTest("a chain of CAs is refused", async (first) => {
  await first.shell("cat assets/pki/etcd/ca.pem >>assets/pki/kubernetes/ca.crt");
  assert.match(await first.hakube("render --quiet", 4), /has 2 certificates, so anyone/);
});
