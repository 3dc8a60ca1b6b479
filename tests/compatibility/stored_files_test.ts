import assert from "node:assert/strict";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { denoFiles } from "../../src/adapters/deno_files.ts";
import { sha256 } from "../../src/assets/digest.ts";
import { loadCluster } from "../../src/cli/session/load_cluster.ts";
import { readSnapshotRecord } from "../../src/cluster/snapshot/snapshot_record.ts";
import { offlinePorts, runInProcess } from "../fakes/cli_context.ts";
import { outputOf } from "../run_program.ts";

/**
 * Opens what released versions of hakube have stored. Each directory in `fixtures/` is from one release. Never change one.
 *
 * - `cluster.json` is the definition. It names no versions.
 * - `assets.tar.gz` is from `hakube render`. The release's own functions added the record of an installed cluster. In
 *   efc52e53, they also replaced the encryption key, and began to replace the service account key and the CAs.
 * - `export.age` is from `hakube assets export` of these assets.
 * - `snapshot.db.json` is the record of a snapshot, in the release's format, with invented numbers.
 */

const fixtures = fileURLToPath(new URL("fixtures/", import.meta.url));
const passphrase = "this protects nothing but a test";

/** A user's directory with the definition of a release. The clock stands at the time of its snapshot. */
class Site implements AsyncDisposable {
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

  async [Symbol.asyncDispose](): Promise<void> {
    await Deno.remove(this.directory, { recursive: true });
  }
}

async function readJson(path: string): Promise<Record<string, unknown>> {
  return JSON.parse(await Deno.readTextFile(path));
}

function assertHasFields(actual: object | undefined, stored: Record<string, unknown>): void {
  const read = new Map(Object.entries(actual ?? {}));
  for (const [name, value] of Object.entries(stored)) assert.deepEqual(read.get(name), value, name);
}

for (const { name: release } of Deno.readDirSync(fixtures)) {
  Deno.test(`assets import restores an export of ${release} byte for byte`, async () => {
    await using site = await Site.of(release);
    await Deno.writeTextFile(site.path("passphrase"), passphrase, { mode: 0o600 });
    await site.hakube(
      ...["assets", "import", join(fixtures, release, "export.age")],
      ...["--assets-dir", site.path("imported"), "--passphrase-file", site.path("passphrase")],
    );
    assert.deepEqual(await site.files("imported"), await site.files("assets"));
  });

  Deno.test(`loadCluster() accepts assets of ${release} without render`, async () => {
    await using site = await Site.of(release);
    const before = await site.files("assets");
    const stored = await readJson(site.path("assets/cluster.json"));
    const { assets } = await loadCluster(
      site.path("cluster.json"),
      { assetsDir: site.path("assets"), allowEdited: false },
      {
        ports: offlinePorts(denoFiles, site.now),
        readInput: () => Promise.resolve(new Uint8Array()),
      },
    );
    assertHasFields(assets.clusterRecord, stored);
    assert.deepEqual(await site.files("assets"), before);
  });

  Deno.test(`kubeconfig works with assets of ${release} without render`, async () => {
    await using site = await Site.of(release);
    const kubeconfig = await site.hakube("kubeconfig", site.path("cluster.json"));
    assert.match(kubeconfig, /server: "?https:\/\/10\.0\.0\.9:6443/);
    const ca = await Deno.readTextFile(site.path("assets/pki/kubernetes/ca.crt"));
    assert.ok(kubeconfig.includes(btoa(ca)), "it must trust the stored CA");
  });

  Deno.test(`inspect works with assets of ${release} without render`, async () => {
    await using site = await Site.of(release);
    assert.match(await site.hakube("inspect", site.path("cluster.json")), /m0.*w0/s);
  });

  Deno.test(`render keeps every secret of ${release}`, async () => {
    await using site = await Site.of(release);
    const before = await site.files("assets/pki");
    await site.hakube("render", site.path("cluster.json"));
    const after = await site.files("assets/pki");
    assert.deepEqual([...before.keys()].filter((path) => after.get(path) !== before.get(path)), []);
  });

  Deno.test(`readSnapshotRecord() reads every field of ${release}`, async () => {
    const snapshot = join(fixtures, release, "snapshot.db");
    assertHasFields(
      await readSnapshotRecord(denoFiles, snapshot),
      await readJson(`${snapshot}.json`),
    );
  });
}
