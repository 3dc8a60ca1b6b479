// needs: git

import assert from "node:assert/strict";
import { dirname } from "node:path";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { SimulatedCluster } from "../../support/fakes/simulated_cluster.ts";
import { Clone, commit, firstPair, push } from "../../support/team_clones.ts";

/** Real clones change one simulated cluster. `tests/cli/old_files_test.ts` has the copies outside of Git. */

const named = /me@here has changed host\S*, on 2026-11-23/;

/** Ann and Bob have a clone each, and the cluster has the swappiness 10. Jobs get further clones. */
class Team extends Clone implements AsyncDisposable {
  constructor(directory: string, readonly cluster: SimulatedCluster) {
    super(directory);
  }

  static async found(): Promise<Team> {
    const cluster = await SimulatedCluster.install(undefined, {
      recipients: [firstPair.recipient],
    });
    const team = new Team(await Deno.makeTempDir(), cluster);
    for (const [path, { bytes, mode }] of cluster.files.files) {
      await Deno.mkdir(dirname(`${team.directory}/ann${path}`), { recursive: true, mode: 0o700 });
      await Deno.writeFile(`${team.directory}/ann${path}`, bytes, { mode });
    }
    await team.write("age.key", firstPair.identity);
    await team.shell(
      `git init -q --bare -b main origin; cd ann; git init -qb main; git remote add origin ../origin
      git config push.default current; ${commit}`,
    );
    await team.change("ann", 10);
    await team.shell(
      `cd ann; ${push} -u; git tag old; git push -q --tags; git clone -q ../origin ../bob`,
    );
    return team;
  }

  run(name: string, line: string) {
    const { directory } = this;
    const file = `${directory}/${name}/site/cluster.json`;
    const environment = { HOME: directory, HAKUBE_FILE: file, CI: `${name === "job"}` };
    const words = [...line.split(" "), `--identity-file=${directory}/age.key`];
    return this.cluster.run(words, { files: denoFiles, environment });
  }

  async edit(name: string, value: number, more: object = {}): Promise<void> {
    const path = `${name}/site/cluster.json`;
    const changed = { ...JSON.parse(await this.read(path)), host: hostWith(value), ...more };
    await this.write(path, JSON.stringify(changed));
  }

  /** @param before runs in the clone between the edit and the `apply` */
  async change(name: string, value: number, before = ""): Promise<void> {
    // The simulated nodes get the new value from their own files.
    await this.cluster.edit({ host: hostWith(value) });
    await this.edit(name, value);
    await this.shell(`cd ${name}; ${before}`);
    const { code, stderr } = await this.run(name, "apply --render --yes");
    assert.equal(code, 0, stderr);
  }

  async stops(name: string, reason: RegExp = /git pull/): Promise<void> {
    const { code, stderr } = await this.run(name, "apply --render --yes");
    assert.deepEqual([code, this.cluster.runs], [4, []], stderr);
    assert.match(stderr, named);
    assert.match(stderr, reason);
  }

  async continues(name: string): Promise<void> {
    const { code, stderr } = await this.run(name, "apply --render --dry-run");
    assert.equal(code, 0, stderr);
    assert.doesNotMatch(stderr, named);
  }

  /** @returns the name of the clone */
  async job(options = "", then = ""): Promise<string> {
    await this.shell(
      `rm -rf job; git clone -q ${options} "file://$PWD/origin" job; cd job; ${then}`,
    );
    return "job";
  }

  [Symbol.asyncDispose](): Promise<void> {
    return Deno.remove(this.directory, { recursive: true });
  }
}

function hostWith(value: number): object {
  return { sysctl: { "vm.swappiness": value } };
}

Deno.test("a clone stays old until its branch has the change", async (t) => {
  await using team = await Team.found();
  await team.change("ann", 90);

  await t.step("before the push, a person and a job stop", async () => {
    await team.stops("bob");
    await team.stops(await team.job());
  });
  await t.step("a fetch, a new branch and an edit do not replace a pull", async () => {
    await team.shell(`cd ann; ${push}; cd ../bob; git fetch -q`);
    await team.stops("bob");
    await team.shell("cd bob; git switch -qc tuning");
    await team.edit("bob", 100);
    await team.stops("bob");
    await team.shell(`cd bob; ${commit}; git push -q origin tuning`);
  });
  await t.step("new clones of an old commit or an old branch stop", async () => {
    for (const options of ["-b old", "-b tuning", "--depth 1 -b old", "--depth 1 -b tuning"]) {
      await team.stops(await team.job(options));
    }
  });
  await t.step("a clone that has had the change stops after a switch back", async () => {
    await team.shell("cd bob; git switch -q main; git pull -q");
    assert.equal((await team.run("bob", "apply --render --yes")).code, 0);
    await team.shell("cd bob; git switch -qf tuning");
    await team.stops("bob");
    await team.shell(
      "cd ann; git switch -qf --detach old; git worktree add -q --detach ../tree old",
    );
    await team.stops("ann");
    await team.stops("tree");
  });
  await t.step("a revert continues, also in new clones", async () => {
    await team.shell(
      `cd ann; git switch -qf main; git revert --no-edit HEAD; git commit -q --allow-empty -m more; git push -q
      cd ../bob; git switch -qf main; git pull -q`,
    );
    await team.continues("bob");
    await team.continues(await team.job());
    await team.continues(await team.job("--depth 1"));
    await team.continues(await team.job("--depth 1", "git switch -q --detach"));
  });
  await t.step("if Git cannot tell, the error says why", async () => {
    await team.stops(
      await team.job("--depth 1", "git remote set-url origin ../gone"),
      /shallow.*gone/,
    );
    const { stdout } = await team.run("job", "status");
    assert.match(stdout, /cannot tell whether your files are current: your clone is shallow/);
    await team.stops(await team.job("", "echo '[' >>.git/config"), /cannot read .* bad config/);
  });
});

Deno.test("a branch has a change that was squashed together with another one", async () => {
  await using team = await Team.found();
  await team.change("ann", 90, `git switch -qc tuning; ${commit}`);
  await team.edit("bob", 90, { ignorePreflight: ["load-balancer", "sources", "etcd-disk"] });
  await team.shell(`cd bob; ${commit}`);
  await team.edit("bob", 10);
  await team.continues("bob");
});

Deno.test("an old branch lacks a colleague's revert, although it has had that value", async () => {
  await using team = await Team.found();
  await team.change("ann", 90);
  await team.shell(`cd ann; ${push}; cd ../bob; git pull -q`);
  await team.change("ann", 10);
  await team.shell(`cd ann; ${push}; cd ../bob; git fetch -q`);
  await team.stops("bob");
  await team.shell("cd bob; git pull -q");
  await team.edit("bob", 90);
  await team.continues("bob");
});

Deno.test("you can edit and amend your own change, but not leave it in a stash", async () => {
  await using team = await Team.found();
  await team.change("ann", 90);
  await team.edit("ann", 10);
  await team.continues("ann");
  await team.change("ann", 80, commit);
  await team.change("ann", 70, "git push -q; git commit -qa --amend -m other");
  await team.shell(`cd ann; ${commit}`);
  await team.change("ann", 60);
  await team.shell("cd ann; git stash -q");
  await team.stops("ann");
});

Deno.test("jobs that commit no assets follow each other, and an old one stops", async () => {
  await using team = await Team.found();
  for (const value of [20, 10, 20]) {
    await team.edit("ann", value);
    await team.shell(`cd ann; ${push}`);
    await team.change(await team.job("--depth 1"), value);
  }
  await team.stops(await team.job("", "git switch -q --detach HEAD~1"));
});

Deno.test("a new clone does not install a worker again that was removed for good", async () => {
  await using team = await Team.found();
  assert.equal((await team.run("ann", "reset w0 --yes")).code, 0);
  await team.edit("ann", 10, { workers: [] });
  await team.cluster.edit({ workers: [] });
  await team.run("ann", "render --prune");
  assert.equal((await team.run("ann", "apply --yes")).code, 0);
  const { code, stderr } = await team.run("bob", "apply --render --yes");
  assert.deepEqual([code, team.cluster.runs], [4, []], stderr);
});
