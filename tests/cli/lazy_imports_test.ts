import assert from "node:assert/strict";
import { posix } from "node:path";
import { repositoryFiles } from "../../scripts/repository_files.ts";

// The type check accepts an import() of a file that does not exist.
Deno.test("every module that a command loads when it runs exists", async () => {
  const files = await repositoryFiles();
  const paths = new Set(files.map(({ path }) => path));
  const targets = files.filter(({ path }) => path.startsWith("src/")).flatMap(({ path, text }) =>
    [...text.matchAll(/\bimport\(\s*"(\.[^"]+)"/g)]
      .map(([, specifier = ""]) => posix.join(posix.dirname(path), specifier))
  );
  assert.ok(targets.length > 20);
  assert.deepEqual(targets.filter((target) => !paths.has(target)), []);
});
