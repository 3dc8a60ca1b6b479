import assert from "node:assert/strict";
import { generators } from "../../../scripts/generate.ts";
import { repositoryRoot } from "../../../scripts/repository_files.ts";
import { staticChecks } from "../../../scripts/static.ts";
import { chooseParts, type TaskPart } from "../../../scripts/task_parts.ts";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { currentTasks, surfacesDirectory, type Tasks } from "./surface_tasks.ts";

/** The README, the guides for users and CONTRIBUTING.md name these tasks, so they stay. All others may change. */
const promised = [
  "hakube",
  "test",
  "ok",
  "generate",
  "compile",
  "demo",
  "demo:down",
  "show",
  "sources",
];

/** What the tasks with parts run if the user names none. */
const parts: Readonly<Record<string, readonly TaskPart[]>> = {
  "scripts/generate.ts": chooseParts(generators, []),
  "scripts/static.ts": chooseParts(staticChecks, []),
};

const tasks = currentTasks();

/** The files and directories that a task runs, also through other tasks. */
function pathsOf(name: string, all: Tasks): string[] {
  const own = all[name] ?? "";
  const started = own.split(" ").flatMap((word) => parts[word] ?? []);
  const command = [own, ...started.flatMap(({ commands }) => commands.flat())].join(" ");
  return [
    ...command.match(/(?<=^| )(?:main\.ts|(?:src|scripts|tests)(?:\/[\w/.]+)?)(?= |$|\/\*)/g) ?? [],
    ...[...command.matchAll(/deno task (?:--quiet )?(\S+)/g)].flatMap(([, other = ""]) =>
      pathsOf(other, all)
    ),
  ];
}

async function exists(path: string): Promise<boolean> {
  return await denoFiles.stat(`${repositoryRoot}${path}`) !== undefined;
}

const files = await denoFiles.list(surfacesDirectory);

for (const release of files.flatMap((file) => /^(.*)\.tasks\.json$/.exec(file)?.[1] ?? [])) {
  Deno.test(`each promised task of ${release} exists, and runs what it ran then`, async () => {
    const released: Tasks = JSON.parse(
      await Deno.readTextFile(`${surfacesDirectory}/${release}.tasks.json`),
    );
    for (const name of promised.filter((one) => one in released)) {
      assert.ok(name in tasks, `the task ${name} is gone`);
      const current = pathsOf(name, tasks);
      for (const path of pathsOf(name, released)) {
        const isRun = current.some((one) => `${path}/`.startsWith(`${one}/`));
        // A program may have been renamed since.
        assert.ok(isRun || !await exists(path), `${name} does not run ${path}`);
      }
    }
  });
}

Deno.test("the files of each task exist", async () => {
  for (const name of Object.keys(tasks)) {
    for (const path of pathsOf(name, tasks)) {
      // `show` prints this file of the assets.
      assert.ok(path === "scripts/master0.sh" || await exists(path), `${name}: ${path}`);
    }
  }
});
