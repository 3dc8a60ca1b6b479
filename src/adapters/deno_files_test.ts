import assert from "node:assert/strict";
import { join } from "node:path";
import { AssetsError } from "../errors.ts";
import { denoFiles } from "./deno_files.ts";

const text = (content: string) => new TextEncoder().encode(content);

async function withDirectory(work: (directory: string) => Promise<void>): Promise<void> {
  const directory = await Deno.makeTempDir();
  try {
    await work(directory);
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}

function refused(message: RegExp): (error: unknown) => boolean {
  return (error) => error instanceof AssetsError && message.test(error.message) && !!error.hints[0];
}

Deno.test("denoFiles distinguishes absent from empty files", () =>
  withDirectory(async (directory) => {
    const path = join(directory, "nothing");
    assert.equal(await denoFiles.read(path), undefined);
    assert.equal(await denoFiles.stat(path), undefined);
    assert.deepEqual(await denoFiles.list(path), []);
    await denoFiles.remove(path);
    await denoFiles.writeAtomically(path, text(""), 0o644);
    assert.deepEqual(await denoFiles.read(path), text(""));
    assert.deepEqual(await denoFiles.list(directory), ["nothing"]);
  }));

Deno.test("denoFiles.writeAtomically() replaces a file, sets the mode and leaves no other file", () =>
  withDirectory(async (directory) => {
    const path = join(directory, "file");
    for (const mode of [0o644, 0o600, 0o666]) {
      await denoFiles.writeAtomically(path, text(`${mode}`), mode);
      const { hasPrivateGroup: _, ...info } = await denoFiles.stat(path) ?? assert.fail();
      assert.deepEqual(info, { kind: "file", mode, size: 3, modifiedAt: info?.modifiedAt });
    }
    assert.deepEqual(await denoFiles.list(directory), ["file"]);
  }));

Deno.test("denoFiles.writeAtomically() replaces a symbolic link, not its target", () =>
  withDirectory(async (directory) => {
    const [target, link] = [join(directory, "target"), join(directory, "link")];
    await denoFiles.writeAtomically(target, text("old"), 0o644);
    await Deno.symlink(target, link);
    assert.equal((await denoFiles.stat(link))?.kind, "symlink");
    await denoFiles.writeAtomically(link, text("new"), 0o600);
    assert.deepEqual(await denoFiles.read(target), text("old"));
    assert.equal((await denoFiles.stat(link))?.kind, "file");
  }));

Deno.test("denoFiles.writeAtomically() does not replace a directory and leaves no file", () =>
  withDirectory(async (directory) => {
    await denoFiles.makeDirectory(join(directory, "sub"), 0o700);
    const write = denoFiles.writeAtomically(join(directory, "sub"), text("x"), 0o600);
    await assert.rejects(write, refused(/cannot write .*sub: it is a directory/));
    assert.deepEqual(await denoFiles.list(directory), ["sub"]);
  }));

Deno.test("denoFiles.createNew() never replaces a file, even with concurrent calls", () =>
  withDirectory(async (directory) => {
    const path = join(directory, "file");
    const made = await Promise.all(
      ["a", "b", "c", "d"].map((name) => denoFiles.createNew(path, text(name), 0o600)),
    );
    assert.equal(made.filter((it) => it).length, 1);
    assert.deepEqual(await denoFiles.read(path), text("abcd"[made.indexOf(true)] ?? ""));
    assert.deepEqual(await denoFiles.list(directory), ["file"]);
    assert.equal((await denoFiles.stat(path))?.mode, 0o600);
  }));

Deno.test("denoFiles.makeDirectory() creates parents with the mode and accepts existing directories", () =>
  withDirectory(async (directory) => {
    const path = join(directory, "a", "b");
    await denoFiles.makeDirectory(path, 0o700);
    await denoFiles.makeDirectory(path, 0o700);
    assert.equal((await denoFiles.stat(join(directory, "a")))?.mode, 0o700);
    await Deno.symlink(path, join(directory, "link"));
    await denoFiles.makeDirectory(join(directory, "link"), 0o700);
    await denoFiles.syncDirectory(path);
    await denoFiles.writeAtomically(join(directory, "file"), text(""), 0o600);
    await assert.rejects(
      denoFiles.makeDirectory(join(directory, "file"), 0o700),
      refused(/the path already exists/),
    );
    await assert.rejects(
      denoFiles.makeDirectory(join(directory, "file", "x"), 0o700),
      refused(/not a directory/),
    );
  }));

Deno.test("denoFiles.append() writes to the end of a file", () =>
  withDirectory(async (directory) => {
    const path = join(directory, "log");
    for (const line of ["one\n", "two\n"]) {
      const file = await denoFiles.append(path, 0o600);
      await file.write(text(line));
      await file.close();
    }
    assert.deepEqual(await denoFiles.read(path), text("one\ntwo\n"));
    assert.equal((await denoFiles.stat(path))?.mode, 0o600);
  }));

Deno.test("denoFiles.tryLock() gives the lock to one process at a time", () =>
  withDirectory(async (directory) => {
    const path = join(directory, ".lock");
    {
      await using lock = await denoFiles.tryLock(path);
      assert.ok(lock);
      assert.equal(await denoFiles.tryLock(path), undefined);
    }
    await using again = await denoFiles.tryLock(path);
    assert.ok(again);
  }));

Deno.test("denoFiles.tryLock() creates no file for a reader, but respects a writer", () =>
  withDirectory(async (directory) => {
    const path = join(directory, ".lock");
    await using _first = await denoFiles.tryLock(path, { onlyReads: true }) ?? assert.fail();
    assert.deepEqual(await denoFiles.list(directory), []);
    await using _writer = await denoFiles.tryLock(path) ?? assert.fail();
    assert.equal(await denoFiles.tryLock(path, { onlyReads: true }), undefined);
  }));

Deno.test("denoFiles.tryLock() fails in a directory that does not exist", () =>
  withDirectory(async (directory) => {
    await assert.rejects(denoFiles.tryLock(join(directory, "a", ".lock")), refused(/no such file/));
  }));

Deno.test("denoFiles explains that it cannot open devices", async () => {
  await assert.rejects(
    denoFiles.read("/dev/stdin"),
    refused(/hakube cannot open anything below \/dev/),
  );
});

Deno.test("denoFiles.writeChunks() sets the mode, and replaces a file only if `replace` is set", () =>
  withDirectory(async (directory) => {
    const path = join(directory, "file");
    const write = (content: string[], replace: boolean) =>
      denoFiles.writeChunks(path, chunksOf(content), { mode: 0o600, replace });
    assert.equal(await write(["on", "e"], false), true);
    assert.equal(await write(["two"], false), false);
    assert.deepEqual(await denoFiles.read(path), text("one"));
    assert.equal(await write(["three"], true), true);
    const { mode, size } = await denoFiles.stat(path) ?? assert.fail();
    assert.deepEqual([mode, size], [0o600, 5]);
    assert.deepEqual(await denoFiles.list(directory), ["file"]);
  }));

Deno.test("denoFiles.writeChunks() leaves no file if the input fails", () =>
  withDirectory(async (directory) => {
    const path = join(directory, "file");
    const pieces = async function* (): AsyncGenerator<Uint8Array> {
      yield* chunksOf(["one"]);
      throw new AssetsError("gone");
    };
    const write = denoFiles.writeChunks(path, pieces(), { mode: 0o600, replace: false });
    await assert.rejects(write, AssetsError);
    assert.deepEqual(await denoFiles.list(directory), []);
  }));

Deno.test("denoFiles.readChunks() reads a file that is larger than a chunk", () =>
  withDirectory(async (directory) => {
    const path = join(directory, "file");
    const bytes = new Uint8Array(3 * 1024 * 1024 + 7).map((_, index) => index % 251);
    await denoFiles.writeAtomically(path, bytes, 0o600);
    const pieces = await Array.fromAsync(denoFiles.readChunks(path));
    assert.ok(pieces.length >= 4);
    assert.deepEqual(new Uint8Array(await new Blob(pieces as BlobPart[]).arrayBuffer()), bytes);
    const absent = Array.fromAsync(denoFiles.readChunks(join(directory, "absent")));
    await assert.rejects(absent, refused(/cannot read .*absent: no such file/));
  }));

async function* chunksOf(texts: readonly string[]): AsyncGenerator<Uint8Array> {
  for (const piece of texts) yield await Promise.resolve(text(piece));
}

Deno.test("denoFiles stops reading a file without an end soon after the limit", async () => {
  const length = (await denoFiles.read("/dev/zero", 1000))?.length ?? 0;
  assert.ok(length > 1000 && length < 2 ** 21, `${length}`);
});

Deno.test("denoFiles.append() and tryLock() follow no symbolic link", () =>
  withDirectory(async (directory) => {
    await Deno.symlink("profile", `${directory}/link`);
    await assert.rejects(denoFiles.append(`${directory}/link`, 0o600), /it is a symbolic link/);
    await assert.rejects(denoFiles.tryLock(`${directory}/link`), /it is a symbolic link/);
    assert.deepEqual(await denoFiles.list(directory), ["link"]);
  }));

Deno.test("denoFiles.rewrite() keeps the mode, and the link that the user has named", () =>
  withDirectory(async (directory) => {
    await Deno.writeTextFile(`${directory}/file`, "a longer text", { mode: 0o400 });
    await Deno.symlink("file", `${directory}/link`);
    await denoFiles.rewrite(`${directory}/link`, text("new"), 0o644);
    assert.equal(await Deno.readTextFile(`${directory}/file`), "new");
    assert.equal((await denoFiles.stat(`${directory}/file`))?.mode, 0o400);
    assert.equal((await denoFiles.stat(`${directory}/link`))?.kind, "symlink");
  }));

Deno.test("denoFiles removes the temporary file of a killed run, but not of a running one", () =>
  withDirectory(async (directory) => {
    for (const name of ["killed", "running"]) {
      await Deno.writeTextFile(`${directory}/.hakube-tmp-${name}`, "half");
    }
    await using _ = await denoFiles.tryLock(`${directory}/.hakube-tmp-running`);
    await denoFiles.writeAtomically(`${directory}/file`, new Uint8Array(1), 0o600);
    assert.deepEqual(await denoFiles.list(directory), [".hakube-tmp-running", "file"]);
  }));
