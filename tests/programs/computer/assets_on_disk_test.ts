// needs: git, unshare, mount namespaces
import assert from "node:assert/strict";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { AssetsError } from "../../../src/errors.ts";
import { Rendering } from "../../support/in_process/rendering.ts";

async function withDirectory(work: (directory: string) => Promise<void>): Promise<void> {
  const parent = await Deno.makeTempDir();
  try {
    await work(join(parent, "assets"));
  } finally {
    await Deno.remove(parent, { recursive: true });
  }
}

interface Entry {
  readonly path: string;
  readonly mode: string;
  readonly fingerprint: string;
  readonly isDirectory: boolean;
}

/** All files and directories below a directory. Inode and times reveal a rewrite, even with the same content. */
async function tree(directory: string): Promise<Entry[]> {
  const entries: Entry[] = [];
  for await (const { name, isDirectory } of Deno.readDir(directory)) {
    const path = join(directory, name);
    const info = await Deno.lstat(path);
    const mode = ((info.mode ?? 0) & 0o777).toString(8);
    const fingerprint = `${info.ino} ${info.mtime?.getTime()} ${info.ctime?.getTime()}`;
    entries.push({ path, mode, fingerprint, isDirectory });
    if (isDirectory) entries.push(...await tree(path));
  }
  return entries.sort((one, other) => one.path < other.path ? -1 : 1);
}

Deno.test("render sets the mode of every file and directory, whatever the umask is", () =>
  withDirectory(async (directory) => {
    await new Rendering(denoFiles, directory).render();
    for (const { path, mode, isDirectory } of await tree(directory)) {
      const isSecret = /(key(\.pem)?|_ed25519|token|\.lock)$/.test(path);
      assert.equal(mode, isDirectory ? "700" : isSecret ? "600" : "644", path);
    }
  }));

Deno.test("a second render does not touch any file", () =>
  withDirectory(async (directory) => {
    const rendering = new Rendering(denoFiles, directory);
    await rendering.render();
    const before = await tree(directory);
    await rendering.render();
    assert.deepEqual(await tree(directory), before);
  }));

Deno.test("render fails while another render holds the lock", () =>
  withDirectory(async (directory) => {
    const rendering = new Rendering(denoFiles, directory);
    await rendering.render();
    {
      await using lock = await denoFiles.tryLock(join(directory, ".lock"));
      assert.ok(lock);
      await assert.rejects(new Rendering(denoFiles, directory).render(), AssetsError);
    }
    await rendering.render();
  }));

const renderRepeatedly = [
  Deno.execPath(),
  ...["run", "--quiet", "--no-check", "--allow-read", "--allow-write"],
  fileURLToPath(new URL("render_repeatedly.ts", import.meta.url)),
];

Deno.test("a killed render releases the lock, and the next render completes it", () =>
  withDirectory(async (directory) => {
    // A complete render writes 38 files. So these counts stop the first, the second and the third render.
    for (const fileCount of [20, 50, 90]) {
      const [deno = "", ...args] = renderRepeatedly;
      await using child = new Deno.Command(deno, {
        args: [...args, directory, "1000"],
        stdout: "piped",
      }).spawn();
      const reader = child.stdout.getReader();
      for (let done = 0; done < fileCount;) {
        done += (await reader.read()).value?.length ?? fileCount;
      }
      child.kill("SIGKILL");
      await child.status;
      await reader.cancel();
      const rendering = new Rendering(denoFiles, directory);
      await rendering.render();
      assert.deepEqual((await rendering.render()).written, []);
      await rendering.check();
      const leftovers = (await tree(directory)).filter(({ path }) => path.includes(".hakube-tmp-"));
      assert.deepEqual(leftovers, []);
    }
  }));

Deno.test("render reports a full disk, and completes when there is space again", () =>
  withDirectory(async (directory) => {
    // A large file uses up the space and is deleted later, because ordinary users cannot resize a file system.
    const script = `
      disk=\${1%/*}
      mount -t tmpfs -o size=1m tmpfs "$disk"
      head --bytes=960K /dev/zero >"$disk/full"
      "\${@:2}" "$1" 1 >&2 && exit 99
      ls -A "$1" "$1"/pki/* | grep hakube-tmp && exit 98
      rm "$disk/full"
      "\${@:2}" "$1" 1`;
    const { code, stderr } = await new Deno.Command("unshare", {
      args: [
        ...(Deno.uid() === 0 ? [] : ["--map-root-user"]),
        ...["--mount", "bash", "-c", script, "bash", directory, ...renderRepeatedly],
      ],
    }).output();
    const output = new TextDecoder().decode(stderr);
    assert.equal(code, 0, output);
    assert.match(output, /AssetsError: cannot write .*: the disk is full/);
  }));

Deno.test(".gitignore keeps all secrets out of a repository", () =>
  withDirectory(async (directory) => {
    await new Rendering(denoFiles, directory).render({ scriptsDir: "pki/my scripts" });
    await Deno.writeTextFile(
      join(directory, "pki", "notes.txt"),
      "an unexpected secret",
    );
    await git(directory, "init", "--quiet");
    const listed = await git(directory, "ls-files", "--others", "--exclude-standard");
    const nodes = ["m0", "m1", "m2", "w0", "w1"];
    assert.deepEqual(listed.trim().split("\n").sort(), [
      ".gitignore",
      "manifest.json",
      "pki/etcd/ca.pem",
      "pki/kubernetes/ca.crt",
      "pki/kubernetes/front-proxy-ca.crt",
      ...nodes.map((name) => `pki/my scripts/${name}.sh`),
      ...nodes.map((name) => `pki/ssh/${name}_ed25519.pub`),
    ]);
  }));

async function git(directory: string, ...args: string[]): Promise<string> {
  const { success, stdout } = await new Deno.Command("git", { args: ["-C", directory, ...args] })
    .output();
  assert.ok(success);
  return new TextDecoder().decode(stdout);
}
