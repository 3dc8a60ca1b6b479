import assert from "node:assert/strict";
import { repositoryRoot } from "../../../scripts/repository_files.ts";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { currentTasks, surfacesDirectory, type Tasks } from "./surface_tasks.ts";

/** `deno task` lists each task with its description, so all tasks of a release are documented. */

const tasks = currentTasks();

/** The files and directories that a task runs, also through other tasks. */
function pathsOf(name: string, all: Tasks): string[] {
  const command = all[name] ?? "";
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

for (const release of files.flatMap((file) => /^(.*)\.txt$/.exec(file)?.[1] ?? [])) {
  Deno.test(`each task of ${release} exists, and runs what it ran then`, async () => {
    const released: Tasks = JSON.parse(
      await Deno.readTextFile(`${surfacesDirectory}/${release}.tasks.json`),
    );
    assert.deepEqual(Object.keys(released).filter((name) => !(name in tasks)), []);
    for (const name of Object.keys(released)) {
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
