import assert from "node:assert/strict";
import { outputOf } from "../../../tests/support/run_program.ts";
import { runInit, textOf } from "../../../tests/support/in_process/run_init.ts";
import { denoFiles } from "../../adapters/deno_files.ts";
import { ignoreSecrets } from "./git_ignore.ts";

Deno.test("ignoreSecrets() hides secrets from Git, and keeps the user's bytes, rules and links", async () => {
  const cwd = await Deno.makeTempDir();
  try {
    const path = `${cwd}/.gitignore`;
    const old = Uint8Array.from(
      "\xef\xbb\xbfnotes\r\n# \xe4\r\n!public.key",
      (one) => one.charCodeAt(0),
    );
    await Deno.writeFile(path, old);
    await Deno.symlink(path, `${cwd}/link`);
    assert.equal(await ignoreSecrets(denoFiles, `${cwd}/link`), "failed");
    assert.deepEqual(await Deno.readFile(path), old);
    assert.equal(await ignoreSecrets(denoFiles, path), "written");
    assert.deepEqual((await Deno.readFile(path)).slice(3 - old.length), old.slice(3));
    const names = "notes public.key age.key kubeconfig a.kubeconfig s3.login s3.login.age etcd.db";
    const commands = `touch ${names}; git init --quiet; git add -A; git ls-files`;
    const staged = await outputOf(["sh", "-ec", commands], { cwd });
    assert.deepEqual(staged.trim().split("\n"), [
      ".gitignore",
      "link",
      "public.key",
      "s3.login.age",
    ]);
  } finally {
    await Deno.remove(cwd, { recursive: true });
  }
});

Deno.test("init does not bring back a line of .gitignore, and refuses a file in UTF-16", async () => {
  const args = ["--masters", "10.2.0.10"];
  const written = await textOf((await runInit(args)).files, ".gitignore");
  assert.match(written, /^\*\.db$/m);
  for (const text of [written.replace("*.db\n", ""), "a\0\n\0"]) {
    const { code, files, stderr } = await runInit(args, { ".gitignore": text });
    assert.deepEqual([code, await textOf(files, ".gitignore")], [
      text.includes("\0") ? 2 : 0,
      text,
    ]);
    assert.equal(stderr.includes("cannot add the names of secret files"), text.includes("\0"));
  }
});
