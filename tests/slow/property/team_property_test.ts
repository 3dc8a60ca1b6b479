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
import { agePair, sealedTexts } from "../../support/samples/team.ts";
import {
  Clone,
  commit,
  firstPair,
  secondPair,
  stranger,
  withoutIdentity,
} from "../../support/team_clones.ts";

/**
 * Two people and a CI job act at random on one repository, with the real Git, a simulated cluster and a second
 * cluster in `staging/`. They do what hakube's hints say. For a longer run: HAKUBE_TEAM_SEEDS=1,2,3,4 HAKUBE_TEAM_STEPS=200.
 */
const seeds = (Deno.env.get("HAKUBE_TEAM_SEEDS") ?? "1").split(",").map(Number);
const steps = Number(Deno.env.get("HAKUBE_TEAM_STEPS") ?? 36);

const keyPaths = ["pki/kubernetes/ca.key", "pki/kubernetes/encryption.key"];
const jobPair = await agePair();
const pairs = { first: firstPair, second: secondPair, job: jobPair };

const listed = { production: Object.values(pairs), staging: [firstPair, secondPair, stranger] };

interface Definition {
  readonly workers: readonly object[];
  readonly host?: { readonly packages: readonly string[] };
}

/** What the test knows, and the team does not. */
interface World {
  readonly cluster: SimulatedCluster;
  /** The contents of {@link keyPaths} that the nodes have. */
  keys: string[];
  readonly stagingKey: string;
  /** A part of each key that has ever been on a disk, in each encoding. */
  readonly secrets: Set<string>;
  /** Who has made each change that the nodes have: a package by its name, or the removal of a worker. */
  readonly authors: Map<string, string>;
}

class Member extends Clone {
  constructor(directory: string, readonly world: World) {
    super(directory);
  }

  /** The directory of the cluster, which people move. */
  async site(): Promise<string> {
    return (await this.shell('dirname "$(ls -d site*/cluster.json | head -1)"')).trim();
  }

  async run(line: string, site?: string) {
    const { directory, world } = this;
    const environment = {
      HOME: `${directory}-home`,
      USER: "me",
      HAKUBE_FILE: `${directory}/${site ?? await this.site()}/cluster.json`,
      CI: `${basename(directory) === "job"}`,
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
    const copy = code === 0 ? undefined : /cp -R .*/.exec(stderr)?.[0];
    if (copy !== undefined) {
      await new Clone(Deno.cwd()).shell(copy);
      ({ code, stderr } = await this.run(`render${options}`));
    }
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

  async definition(): Promise<Definition> {
    return JSON.parse(await this.read(`${await this.site()}/cluster.json`));
  }

  async edit(change: (definition: Definition) => Partial<Definition>): Promise<void> {
    const definition = await this.definition();
    const text = JSON.stringify({ ...definition, ...change(definition) });
    await this.write(`${await this.site()}/cluster.json`, text);
    await this.render(" --prune");
  }

  /** Applies this copy, and checks that it undoes no change of another person that its branch has never had. */
  async apply(): Promise<string> {
    const { cluster, authors } = this.world;
    const { workers, host } = await this.definition();
    await this.render();
    // Real masters refuse other keys.
    if (!await this.hasKeys()) return "";
    // The simulated nodes take the effect of a script from their own files.
    await cluster.edit({ workers, host });
    const { stderr } = await this.run("apply --yes --remove-nodes --accept-new-host-keys");
    if (!cluster.runs.some((run) => run.endsWith(" node"))) return stderr;
    const packages = host?.packages ?? [];
    for (const [name, author] of authors) {
      const isUndone = name === "w1" ? cluster.runs.includes("w1 node") : !packages.includes(name);
      if (!isUndone) continue;
      authors.delete(name);
      if (author === this.directory) continue;
      assert.notEqual(name, "w1", "a removed node is back");
      assert.notEqual(
        await this.shell(`git log -m --full-history --format=%h -S'"${name}"'`),
        "",
        name,
      );
    }
    for (const name of packages) authors.set(name, authors.get(name) ?? this.directory);
    return stderr;
  }

  /** Renders the second cluster as a newcomer to it would, who follows each hint. */
  async renderStaging(): Promise<void> {
    await this.save("git clean -qfdx staging");
    const { stderr } = await this.run("diff", "staging");
    const copy = /cp -R .*/.exec(stderr)?.[0];
    if (copy !== undefined) await new Clone(Deno.cwd()).shell(copy);
    const approvals = listed.staging.map(({ recipient }) => `--approve-recipient=${recipient}`);
    await this.run(`render --merge-secrets --prefer=mine ${approvals.join(" ")}`, "staging");
    await this.save();
  }

  async rebase(): Promise<void> {
    await this.combine("pull --rebase origin main");
    for (let commits = 0; await this.shell("ls -d .git/rebase-* 2>/dev/null || true"); commits++) {
      assert.ok(commits < steps, "the rebase does not end");
      await this.combine("-c core.editor=true rebase --continue");
    }
  }

  /** Only its own recipients can decrypt the file of a cluster, and it has no key of the other one. */
  async checkRecipients(): Promise<void> {
    const paths =
      (await this.shell("ls site*/assets/secrets.age staging/assets/secrets.age || true")).trim();
    for (const path of paths.split("\n")) {
      const text = await this.read(path);
      if (text.includes("<<<<<<<")) continue;
      const isStaging = path.startsWith("staging");
      await assert.rejects(sealedTexts(text, isStaging ? jobPair : stranger), path);
      const keys = [...(await sealedTexts(text, firstPair)).values()].join();
      const others = isStaging ? [...this.world.secrets] : [this.world.stagingKey];
      assert.ok(
        !others.some((part) => keys.includes(part)),
        `${path} has a key of the other cluster`,
      );
    }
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
    await this.checkRecipients();
    if (!await this.hasKeys()) return;
    const { code, stderr } = await this.run(`etcd snapshot --force ${this.directory}.db`);
    assert.equal(code, 0, stderr);
  }

  /** Whether a version of `secrets.age` that this clone has, or has had, contains the keys of the cluster. */
  async canReachKeys(): Promise<boolean> {
    const ids = await this.shell(
      "git rev-list --objects --all --reflog | sed -n 's/ site.*secrets.age$//p'",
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
    member.edit(({ workers }) => ({
      workers: [...workers, {
        nodeName: `n${step}`,
        privateIP: `10.89.${step >> 7}.${1 + step % 128}`,
      }],
    })),
  "remove a node": (member) =>
    member.edit(({ workers }) => ({ workers: workers.slice(0, Math.max(1, workers.length - 1)) })),
  "apply": (member) => member.apply(),
  async "apply a change, and do not push it"(member, step) {
    await member.edit(({ host }) => ({
      host: { packages: [...host?.packages ?? [], `p${step}`] },
    }));
    await member.apply();
  },
  async "reset a node"(member) {
    await member.render();
    await member.run("reset w1 --yes");
    if (member.world.cluster.nodes.has("w1") || member.world.authors.has("w1")) return;
    member.world.authors.set("w1", member.directory);
  },
  "work on the second cluster": (member) => member.renderStaging(),
  "rebase": (member) => member.rebase(),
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
    const unpushed = await Promise.all(
      ["first", "second"].map((name) =>
        member.shell(
          `cd ../${name}; git fetch -q origin; git status --porcelain; git rev-list --all --reflog --not origin/main`,
        )
      ),
    );
    // Only a change that nobody has pushed may stop a job.
    const output = await job.apply();
    if (unpushed.join("") === "") assert.doesNotMatch(output, /--allow-old-files/);
    await job.check();
    await job.save("git push -q; git clean -qfdx");
  },
};

async function foundTeam(root: Clone): Promise<[Member, Member]> {
  const recipients = listed.production.map(({ recipient }) => recipient);
  const workers = [0, 1].map((number) => ({
    nodeName: `w${number}`,
    privateIP: `10.88.0.2${number}`,
  }));
  const cluster = await SimulatedCluster.install(undefined, { recipients, workers });
  for (const [path, { bytes, mode }] of cluster.files.files) {
    await Deno.mkdir(dirname(`${root.directory}/first${path}`), { recursive: true, mode: 0o700 });
    await Deno.writeFile(`${root.directory}/first${path}`, bytes, { mode });
  }
  for (const [name, { identity }] of Object.entries(pairs)) {
    await root.write(`${name}.key`, identity);
  }
  await root.shell("mkdir first/staging");
  const staging = new Clone(`${root.directory}/first/staging`);
  await staging.define({ recipients: listed.staging.map(({ recipient }) => recipient) });
  await staging.hakube("render", 0, { ...withoutIdentity, random: denoRandom });
  const stagingKey = (await staging.read("assets/pki/kubernetes/ca.key")).split("\n")[2] ??
    assert.fail();
  const world: World = { cluster, keys: [], stagingKey, secrets: new Set(), authors: new Map() };
  const first = new Member(`${root.directory}/first`, world);
  await first.shell(
    `git init -qb main; ${commit}; git tag start; git clone -q --bare . ../origin; git remote add origin ../origin; git clone -q ../origin ../second`,
  );
  world.keys = await first.keys();
  return [first, new Member(`${root.directory}/second`, world)];
}

/** Each round has every action once, in an order of its own. */
function actionAt(seed: number, step: number): [string, (typeof actions)[string]] {
  const all = Object.entries(actions);
  const rank = (name: string): string =>
    sha256(`${seed} ${Math.floor((step - 1) / all.length)} ${name}`);
  all.sort(([one], [other]) => rank(one) < rank(other) ? -1 : 1);
  return all[(step - 1) % all.length] ?? assert.fail();
}

for (const seed of seeds) {
  Deno.test(`a team neither leaks nor loses its keys or changes, with the seed ${seed}`, async () => {
    const root = new Clone(await Deno.makeTempDir());
    const story: string[] = [];
    try {
      const [first, second] = await foundTeam(root);
      for (let step = 1; step <= steps; step++) {
        const member = sha256(`${seed} ${step}`) < "8" ? first : second;
        const [name, act] = actionAt(seed, step);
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
