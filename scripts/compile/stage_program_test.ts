import assert from "node:assert/strict";
import { repositoryFiles } from "../repository_files.ts";

// The bundler keeps all of an object that is used as a value. One such import makes each command load zod's translations.
Deno.test("compile: the source imports zod in a way that lets the bundler omit most of it", async () => {
  const wholeLibrary = /^import \{ z \} from "zod"|\bz\.core\.[a-z]|\bz\.locales\b/m;
  const users = (await repositoryFiles())
    .filter(({ path, text }) => path.startsWith("src/") && text.includes('from "zod"'));
  assert.notDeepEqual(users, []);
  assert.deepEqual(users.filter(({ text }) => wholeLibrary.test(text)).map(({ path }) => path), []);
});
