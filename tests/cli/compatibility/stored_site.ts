import assert from "node:assert/strict";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { sha256 } from "../../../src/assets/digest.ts";
import type { LoadedCluster } from "../../../src/cluster/live_cluster.ts";
import { offlinePorts, ProgramFiles, runInProcess } from "../../support/fakes/cli_context.ts";
import { loadCluster } from "../../support/in_process/load_cluster.ts";
import { outputOf } from "../../support/run_program.ts";

/**
 * What released versions of hakube have stored. Each directory in `fixtures/` is from one release. Never change one.
 *
 * - `cluster.json` is the definition. For 950bc4c and efc52e53, it names no versions. For 32fa728d, it has add-ons, a
 *   pack, taints and the default load balancer.
 * - `assets.tar.gz` is from `hakube render`. The release's own functions added the record of an installed cluster. In
 *   efc52e53, they also replaced the encryption key, and began to replace the service account key and the CAs.
 * - For 32fa728d, that archive also has the files that the definition names. `site.tar` is from `hakube pack`, with tiny
 *   stand-ins for the downloads. `answers.json` has what the simulated nodes of that release report.
 * - For 1ec70985, the definition has `recipients`, `host` and a chart by name. The archive has the same kinds of files
 *   but no pack, and the identity `age.key`.
 * - For 5c4b18c6, the definition also has a mount, an `applicationCheck` and a kustomization. The release has applied
 *   one change, so the assets have all files of `.local`, and `answers.json` has what the launchers keep.
 * - `export.age` is from `hakube assets export` of these assets.
 * - `snapshot.db.json` is the record of a snapshot, in the release's format, with invented numbers.
 */

export const fixtures = fileURLToPath(new URL("../../support/releases/fixtures/", import.meta.url));

/** The commits of all releases. */
export const releases: readonly string[] = [...Deno.readDirSync(fixtures)].map(({ name }) => name)
  .sort();

/** A user's directory with the definition of a release. The clock stands at the time of its snapshot. */
export class Site implements AsyncDisposable {
  private constructor(readonly directory: string, readonly now: string) {}

  /** Also unpacks the assets. */
  static async of(release: string): Promise<Site> {
    const fixture = join(fixtures, release);
    const { takenAt } = await readJson(join(fixture, "snapshot.db.json"));
    const site = new Site(await Deno.makeTempDir({ prefix: "hakube-stored-" }), `${takenAt}`);
    await Deno.copyFile(join(fixture, "cluster.json"), site.path("cluster.json"));
    await outputOf(["tar", "-xpzof", join(fixture, "assets.tar.gz"), "-C", site.directory]);
    return site;
  }

  path(name: string): string {
    return join(this.directory, name);
  }

  /** Runs hakube, which must succeed. @returns its standard output */
  async hakube(...words: string[]): Promise<string> {
    const { code, stdout, stderr } = await runInProcess(words, { files: denoFiles, now: this.now });
    assert.equal(code, 0, stderr);
    return stdout;
  }

  /** Opens the assets, as `install` does. */
  load(): Promise<LoadedCluster> {
    return loadCluster(this.path("cluster.json"), {
      assetsDir: this.path("assets"),
      allowEdited: false,
    }, {
      ports: offlinePorts(denoFiles, this.now),
      readInput: () => Promise.resolve(new Uint8Array()),
    });
  }

  /** The mode and checksum of each file in a directory, by its path there. */
  async files(name: string): Promise<Map<string, string>> {
    const cwd = this.path(name);
    const paths = await outputOf(["find", ".", "-type", "f", "!", "-name", ".lock"], { cwd });
    const files = new Map<string, string>();
    for (const path of paths.trim().split("\n")) {
      const mode = ((await Deno.stat(join(cwd, path))).mode ?? 0) & 0o777;
      const bytes = await Deno.readFile(join(cwd, path));
      files.set(path, `${mode.toString(8)} ${sha256(bytes)}`);
    }
    return files;
  }

  /** A copy of the directory in memory, as `/site`. */
  async inMemory(): Promise<ProgramFiles> {
    const files = new ProgramFiles();
    for (const [path, facts] of await this.files(".")) {
      const target = join("/site", path);
      await files.makeDirectory(dirname(target), 0o700);
      await files.writeAtomically(target, await Deno.readFile(this.path(path)), parseInt(facts, 8));
    }
    return files;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Deno.remove(this.directory, { recursive: true });
  }
}

/** Reads a file with a JSON object. */
export async function readJson(path: string): Promise<Record<string, unknown>> {
  return JSON.parse(await Deno.readTextFile(path));
}
