import assert from "node:assert/strict";
import { localPaths } from "../../src/assets/local_paths.ts";
import { writeSiteFile } from "../support/fakes/installed_site.ts";
import { SimulatedCluster } from "../support/fakes/simulated_cluster.ts";

/** Two copies of the files change one cluster. `tests/programs/computer/last_update_test.ts` has the part of Git. */

async function afterColleaguesChange() {
  const cluster = await SimulatedCluster.install();
  const change = async (packages: string[]) => {
    cluster.clock.advance({ days: 1 });
    await cluster.edit({ host: { packages } });
    return await cluster.hakube("apply", "--yes");
  };
  const { files } = cluster.files;
  await change(["jq"]);
  const [old, pulledAt] = [structuredClone(files), cluster.clock.now()];
  await change(["jq", "lvm2"]);
  /** Puts back those files of the old copy whose paths match. */
  const restore = async (paths = /./) => {
    for (const [path, file] of old) if (paths.test(path)) files.set(path, file);
    await cluster.define({});
  };
  const gitLog = (action: string, time: Date) =>
    writeSiteFile(
      cluster.files,
      ".git/logs/HEAD",
      `00 11 A <a@example.com> ${time.getTime() / 1000} +0000\t${action}\n`,
    );
  return { cluster, change, restore, gitLog, pulledAt };
}

Deno.test("an old copy is refused with who changed what, until a flag allows it", async () => {
  const { cluster, restore } = await afterColleaguesChange();
  await restore();
  cluster.unreachable.add("m0");
  for (const command of ["apply", "install", "upgrade"]) {
    const { code, stderr } = await cluster.hakube(command, "--yes");
    assert.deepEqual([code, cluster.runs], [4, []]);
    assert.match(stderr, /me@\S+ has changed host, on 2026-11-25[^]*git pull[^]*--allow-old-files/);
  }
  cluster.unreachable.clear();
  await cluster.succeed("etcd", "snapshot");
  await cluster.succeed("apply", "--yes", "--allow-old-files");
  assert.match((await cluster.hakube("apply", "--yes")).stderr, /^the cluster already matches/m);
});

Deno.test("a clone that has not pulled is refused, also with an edit of its own", async () => {
  const { change, restore, gitLog, pulledAt } = await afterColleaguesChange();
  await restore();
  await gitLog("pull: Fast-forward", pulledAt);
  assert.equal((await change(["jq", "vim"])).code, 4);
});

Deno.test("whoever has made or pulled a change can take it back without a word", async () => {
  for (const hasOnlyPulled of [false, true]) {
    const { change, restore, gitLog, pulledAt } = await afterColleaguesChange();
    if (hasOnlyPulled) await restore(/changes-seen/);
    await gitLog("pull: Fast-forward", pulledAt);
    const { code, stderr } = await change(["jq"]);
    assert.equal(code, 0, stderr);
    assert.doesNotMatch(stderr, /undo that/);
  }
});

Deno.test("a fresh clone, a fresh archive and a pulled revert get a warning, and continue", async () => {
  for (const action of ["clone: from origin", "archive", "pull: Fast-forward"]) {
    const { cluster, restore, gitLog } = await afterColleaguesChange();
    await restore();
    if (!action.startsWith("pull")) {
      await cluster.files.remove(`/site/assets/${localPaths.changes}`);
    }
    if (action !== "archive") await gitLog(action, cluster.clock.now());
    const { stderr } = await cluster.succeed("apply", "--yes", "--quiet");
    assert.match(stderr, /warning: \S+ has changed host.*may undo that/);
  }
});
