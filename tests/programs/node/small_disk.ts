import { Buffer } from "node:buffer";
import { dirname, resolve } from "node:path";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { repositoryRoot } from "../../../scripts/repository_files.ts";
import type { Files } from "../../../src/ports.ts";
import { walk } from "../../support/secret_search.ts";
import type { MemoryFiles } from "../../support/fakes/memory_files.ts";
import { outputOf } from "../../support/run_program.ts";

/** A call of the file port that changes something. */
export interface Write {
  readonly method: string;
  /** As hakube sees it. */
  readonly path: string;
}

const writing = [
  "writeAtomically",
  "rewrite",
  "createNew",
  "writeChunks",
  "append",
  "setMode",
  "tryLock",
];

/** A real file system of 16 MB, which hakube sees as `/`. Its working directory is `/site`. */
export class SmallDisk implements AsyncDisposable {
  readonly writes: Write[] = [];
  /** What hakube has tried to write to each path. */
  readonly intended = new Map<string, Buffer[]>();
  beforeWrite: (write: Write) => void = () => {};

  private constructor(readonly root: string) {}

  static async mount(): Promise<SmallDisk> {
    const root = await Deno.makeTempDir({ prefix: "hakube-disk-" });
    await outputOf(["mount", "--types=tmpfs", "--options=size=16m", "small", root]);
    return new SmallDisk(root);
  }

  /** Replaces all files with these. */
  reset({ files, directories }: MemoryFiles): void {
    for (const { name } of Deno.readDirSync(this.root)) {
      Deno.removeSync(`${this.root}/${name}`, { recursive: true });
    }
    for (const [path, mode] of directories) {
      Deno.mkdirSync(this.real(path), { recursive: true, mode });
    }
    for (const [path, { bytes, mode }] of files) {
      Deno.mkdirSync(dirname(this.real(path)), { recursive: true });
      Deno.writeFileSync(this.real(path), bytes, { mode });
    }
    this.writes.length = 0;
    this.intended.clear();
    this.beforeWrite = () => {};
  }

  real(path: string): string {
    return path.startsWith(repositoryRoot) ? path : this.root + resolve("/site", path);
  }

  /** Takes all space that is free. */
  fill(): void {
    using file = Deno.openSync(this.real("/filler"), { create: true, append: true });
    try {
      for (;;) file.writeSync(new Uint8Array(2 ** 20));
    } catch {
      // The disk is full.
    }
  }

  async contents(): Promise<Map<string, Buffer>> {
    const found = new Map<string, Buffer>();
    for await (const path of walk(this.root)) {
      if (path.endsWith("/filler")) continue;
      found.set(path.slice(this.root.length), Buffer.from(await Deno.readFile(path)));
    }
    return found;
  }

  get files(): Files {
    const methods = Object.entries(denoFiles).map(([method, call]) => [
      method,
      (given: string, ...rest: unknown[]) => {
        const path = resolve("/site", given);
        if (writing.includes(method)) {
          this.beforeWrite({ method, path });
          this.writes.push({ method, path });
        }
        if (rest[0] instanceof Uint8Array) this.#intend(path, [rest[0]]);
        if (method === "writeChunks") {
          rest[0] = this.#watched(path, rest[0] as AsyncIterable<Uint8Array>);
        }
        const result = call(this.real(path), ...rest);
        return method === "realPath"
          ? result.then((real?: string) => real?.replace(this.root, ""))
          : result;
      },
    ]);
    return Object.fromEntries(methods);
  }

  async *#watched(path: string, chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    const seen: Uint8Array[] = [];
    for await (const chunk of chunks) {
      seen.push(Buffer.from(chunk));
      yield chunk;
    }
    this.#intend(path, seen);
  }

  #intend(path: string, chunks: readonly Uint8Array[]): void {
    this.intended.set(path, [...this.intended.get(path) ?? [], Buffer.concat(chunks)]);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await outputOf(["umount", "--lazy", this.root]);
    await Deno.remove(this.root);
  }
}
