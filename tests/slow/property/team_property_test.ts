// needs: git
import assert from "node:assert/strict";
import { basename, dirname, join } from "node:path";
import { Buffer } from "node:buffer";
import { isDeepStrictEqual } from "node:util";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { denoRandom } from "../../../src/adapters/deno_random.ts";
import { sha256 } from "../../../src/assets/digest.ts";
import { bugExitCode } from "../../../src/errors.ts";
import { SimulatedCluster } from "../../support/fakes/simulated_cluster.ts";
import { sealedTexts } from "../../support/samples/team.ts";
import {
  Clone,
  commit,
  firstPair,
  secondPair,
  stranger as jobPair,
} from "../../support/team_clones.ts";

/**
 * Two people and a CI job act at random on one repository, with the real Git and a simulated cluster. They do what hakube's
 * hints say. For a longer run: HAKUBE_TEAM_SEEDS=1,2,3,4 HAKUBE_TEAM_STEPS=200.
 */
const seeds = (Deno.env.get("HAKUBE_TEAM_SEEDS") ?? "1").split(",").map(Number);
const steps = Number(Deno.env.get("HAKUBE_TEAM_STEPS") ?? 36);

const keyPaths = ["pki/kubernetes/ca.key", "pki/kubernetes/encryption.key"];
const pairs = { first: firstPair, second: secondPair, job: jobPair };

/** What the test knows, and the team does not. */
interface World {
  readonly cluster: SimulatedCluster;
  /** The contents of {@link keyPaths} that the nodes have. */
  keys: string[];
  /** A part of each key that has ever been on a disk, in each encoding. */
  readonly secrets: Set<string>;
}

class Member extends Clone {
  constructor(directory: string, readonly world: World) {
    super(directory);
  }

  /** The directory of the cluster, which people move. */
  async site(): Promise<string> {
    return (await this.shell('dirname "$(ls -d site*/cluster.json | head -1)"')).trim();
  }

  async run(line: string) {
    const { directory, world } = this;
    const environment = {
      HOME: `${directory}-home`,
      USER: "me",
      HAKUBE_FILE: `${directory}/${await this.site()}/cluster.json`,
    };
    world.cluster.clock.advance({ seconds: 60 });
    const words = [...line.split(" "), `--identity-file=${directory}.key`];
    const result = await world.cluster.run(words, {
      files: denoFiles,
      environment,
      random: denoRandom,
    });
    assert.notEqual(result.code, bugExitCode, result.stderr);
    return result;
  }

  /** Renders, and follows the hints until that works. */
  async render(options = ""): Promise<void> {
    let { code, stderr } = await this.run(`render${options}`);
    for (let attempt = 0; code !== 0 && attempt < 3; attempt++) {
      const hinted = [...stderr.matchAll(/hakube render \S+( --(?:merge|take)-secrets.*)/g)].map((
        [, flags],
      ) => flags);
      // Of two keys, the hint asks for the one that the nodes have.
      const flags = await this.hasKeys() && hinted.find((one) => one?.endsWith("mine")) ||
        hinted[0];
      ({ code, stderr } = await this.run(`render${options}${flags ?? assert.fail(stderr)}`));
    }
    assert.equal(code, 0, stderr);
  }

  async keys(): Promise<string[]> {
    const site = await this.site();
    return await Promise.all(
      keyPaths.map((path) => this.read(`${site}/assets/${path}`).catch(() => "")),
    );
  }

  async hasKeys(): Promise<boolean> {
    return isDeepStrictEqual(await this.keys(), this.world.keys);
  }

  async changeWorkers(change: (workers: object[]) => object[]): Promise<void> {
    const path = `${await this.site()}/cluster.json`;
    const definition = JSON.parse(await this.read(path));
    await this.write(path, JSON.stringify({ ...definition, workers: change(definition.workers) }));
    await this.render(" --prune");
  }

  save(then = ""): Promise<string> {
    return this.shell(`${commit} || true; ${then}`);
  }

  /** Runs a command of Git that can end in a conflict, and resolves that as the guide says. */
  async combine(command: string): Promise<void> {
    const conflicts = await this.save(
      `git -c merge.directoryRenames=true ${command} >&2 || true; git diff --name-only --diff-filter=U`,
    );
    if (conflicts === "") return;
    await this.check();
    // People give up a merge of two different moves.
    if (new Set(conflicts.match(/^site\d*/gm)).size > 1) {
      return void await this.shell("git reset -q --hard");
    }
    await this.shell(
      "for file in $(git diff --name-only --diff-filter=U | grep 'cluster.json$'); do git checkout -q --ours $file; done",
    );
    await this.render();
    await this.save();
  }

  async check(): Promise<void> {
    const { secrets } = this.world;
    const lines = await this.shell(
      String
        .raw`find site* \( -name '*.key' -o -name '*-key.pem' -o -name '*_ed25519' \) -exec awk 'FNR == (FILENAME ~ /encryption/ ? 1 : FILENAME ~ /25519/ ? 5 : 3)' {} +`,
    );
    for (const part of lines.split("\n").filter(Boolean).map((line) => line.slice(4, 34))) {
      for (
        const form of [
          part,
          Buffer.from(part).toString("hex"),
          ...[0, 1, 2].map((shift) => btoa(part.slice(shift, shift + 27))),
        ]
      ) secrets.add(form);
    }
    await this.write("../secrets", [...secrets].join("\n"));
    const staged =
      "cp .git/index ../index; export GIT_INDEX_FILE=$PWD/../index; git add -A; git grep --cached -lFf ../secrets || true";
    assert.equal(await this.shell(staged), "", "git add -A takes a secret");
    if (!await this.hasKeys()) return;
    const { code, stderr } = await this.run(`etcd snapshot --force ${this.directory}.db`);
    assert.equal(code, 0, stderr);
  }

  /** Whether a version of `secrets.age` that this clone has, or has had, contains the keys of the cluster. */
  async canReachKeys(): Promise<boolean> {
    const ids = await this.shell(
      "git rev-list --objects --all --reflog | sed -n 's/ .*secrets.age$//p'",
    );
    for (const id of ids.trim().split("\n")) {
      const texts = await sealedTexts(await this.shell(`git cat-file blob ${id}`), firstPair);
      if (isDeepStrictEqual(keyPaths.map((path) => texts.get(path)), this.world.keys)) return true;
    }
    return false;
  }
}

const actions: Record<string, (member: Member, step: number) => Promise<unknown>> = {
  "render": (member) => member.render(),
  "add a node": (member, step) =>
    member.changeWorkers((
      all,
    ) => [...all, { nodeName: `n${step}`, privateIP: `10.89.${step >> 7}.${1 + step % 128}` }]),
  "remove a node": (member) =>
    member.changeWorkers((all) => all.slice(0, Math.max(1, all.length - 1))),
  async "rotate"(member) {
    await member.render();
    // Real masters refuse other keys.
    if (!await member.hasKeys()) return;
    const { code, stderr } = await member.run("rotate encryption-key --yes");
    assert.equal(code, 0, stderr);
    member.world.keys = await member.keys();
    await member.save();
  },
  "commit and push": (member) => member.save("git push -q origin main || true"),
  "pull": (member) => member.combine("pull --no-rebase --no-edit origin main"),
  "branch": (member) => member.save("git switch -qC side"),
  "go back": (member) => member.save("git switch -q main"),
  "revert": (member) => member.combine("revert --no-edit -m 1 $(git rev-list -1 start..)"),
  "merge": (member) => member.combine("merge --no-edit side"),
  "move the directory": async (member, step) =>
    await member.save(`git mv ${await member.site()} site${step}; ${commit}`),
  "clean": (member) => member.save("git clean -qfdx"),
  async "run the job"(member) {
    await member.shell("rm -rf ../job; git clone -q ../origin ../job");
    const job = new Member(join(member.directory, "../job"), member.world);
    await job.render();
    await job.check();
    await job.save("git push -q; git clean -qfdx");
  },
};

async function foundTeam(root: Clone): Promise<[Member, Member]> {
  const recipients = Object.values(pairs).map(({ recipient }) => recipient);
  const cluster = await SimulatedCluster.install(undefined, { recipients });
  for (const [path, { bytes, mode }] of cluster.files.files) {
    await Deno.mkdir(dirname(`${root.directory}/first${path}`), { recursive: true, mode: 0o700 });
    await Deno.writeFile(`${root.directory}/first${path}`, bytes, { mode });
  }
  for (const [name, { identity }] of Object.entries(pairs)) {
    await root.write(`${name}.key`, identity);
  }
  const world: World = { cluster, keys: [], secrets: new Set() };
  const first = new Member(`${root.directory}/first`, world);
  await first.shell(
    `git init -qb main; ${commit}; git tag start; git clone -q --bare . ../origin; git remote add origin ../origin; git clone -q ../origin ../second`,
  );
  world.keys = await first.keys();
  return [first, new Member(`${root.directory}/second`, world)];
}

for (const seed of seeds) {
  Deno.test(`a team neither leaks nor loses its keys, with the seed ${seed}`, async () => {
    const root = new Clone(await Deno.makeTempDir());
    const story: string[] = [];
    try {
      const [first, second] = await foundTeam(root);
      const random = (step: number, what: string) =>
        parseInt(sha256(`${seed} ${step} ${what}`).slice(0, 8), 16);
      for (let step = 1; step <= steps; step++) {
        const member = random(step, "who") % 2 === 0 ? first : second;
        const [name, act] = Object.entries(
          actions,
        )[random(step, "what") % Object.keys(actions).length] ?? assert.fail();
        story.push(`${basename(member.directory)}: ${name}`);
        await act(member, step);
        await member.check();
        assert.ok(await first.canReachKeys() || await second.canReachKeys(), "the keys are lost");
      }
    } catch (cause) {
      throw new Error(story.join("; "), { cause });
    } finally {
      await Deno.remove(root.directory, { recursive: true });
    }
  });
}
