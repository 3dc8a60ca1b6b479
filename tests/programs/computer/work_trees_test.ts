// needs: git
import assert from "node:assert/strict";
import { dirname } from "node:path";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { WorkTrees } from "../../../src/git/work_trees.ts";
import { outputOf } from "../../support/run_program.ts";

const names = [
  "a.key",
  "b.key",
  "c1",
  "cx",
  "#d",
  "e f",
  "schlüssel",
  "local",
  "global",
  "x".repeat(200),
];
const paths = ["", "one/", "one/two/", "two/"].flatMap((parent) =>
  names.map((name) => parent + name)
);

/** The rules at the top, and those in `one/`. */
const rules = [
  ["", ""],
  ["*.key\r\n!b.*  \n!local", "!a.key\n/b.key"],
  ["*\n!*/\n!/one/*.key", "!two/c?"],
  ["two/\nc1/\n#d", "!two"],
  ["/one\n\\#d\ne\\ f", "!*"],
  ["one/**\n!one/c[0-9]\n**/two/*ü*", ""],
  ["one/**/c[!0-9]\n*x*x*y", "two/*\n!two/global"],
];

const repositories = {
  "a repository": "git init -q tree",
  "a compressed index with SHA-256":
    "git init -q --object-format=sha256 tree; git -C tree config index.version 4",
  "an additional work tree":
    "git init -q main; cd main; git -c user.name=a -c user.email=a@b.example commit -q --allow-empty -m a; git worktree add -q ../tree",
};

for (const [title, creation] of Object.entries(repositories)) {
  Deno.test(`WorkTrees agrees with the real Git in ${title}`, async () => {
    const home = await Deno.makeTempDir();
    const env: Record<string, string> = { HOME: home, XDG_CONFIG_HOME: "" };
    const tree = `${home}/tree`;
    const shell = (script: string, cwd = tree) => outputOf(["sh", "-ec", script], { cwd, env });
    try {
      await shell(
        `echo global >rules; git config --file .gitconfig core.excludesFile '~/rules'; ${creation}`,
        home,
      );
      for (const path of paths) {
        await Deno.mkdir(dirname(`${tree}/${path}`), { recursive: true });
        await Deno.writeTextFile(`${tree}/${path}`, "");
      }
      await shell(
        "git add one/x* two/a.key two/b.key; git add -N cx; echo local >$(git rev-parse --git-path info/exclude)",
      );
      for (const [top = "", inner = ""] of rules) {
        await Deno.writeTextFile(`${tree}/.gitignore`, top);
        await Deno.writeTextFile(`${tree}/one/.gitignore`, inner);
        const listed = (await shell("git ls-files -ztco --exclude-standard")).split("\0");
        const trees = new WorkTrees(denoFiles, (name) => env[name]);
        for (const path of paths) {
          const other = listed.includes(`? ${path}`) ? "untracked" : "ignored";
          assert.equal(
            await trees.stateOf(`${tree}/${path}`),
            listed.includes(`H ${path}`) ? "tracked" : other,
            `${path} with ${top}`,
          );
        }
      }
    } finally {
      await Deno.remove(home, { recursive: true });
    }
  });
}
