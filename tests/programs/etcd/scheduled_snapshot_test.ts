// needs: node namespaces, ip, age, curl, openssl, etcd, etcdctl, etcdutl, versitygw
import assert from "node:assert/strict";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { builtInPrograms } from "../../../src/assets/scripts/library.ts";
import { readTemplates } from "../../../src/assets/templates.ts";
import { readDecryptionKey } from "../../../src/cli/session/age_secrets.ts";
import { decryptSnapshot, type ReadKey } from "../../../src/snapshots/fetch_snapshot.ts";
import { checkSnapshotFile } from "../../../src/snapshots/receive_snapshot.ts";
import { SnapshotSession } from "../../../src/snapshots/snapshot_session.ts";
import type { Snapshots } from "../../../src/definition/cluster_definition.ts";
import { clusterSpec } from "../../../src/spec/cluster_spec.ts";
import { nodePaths } from "../../../src/spec/node_paths.ts";
import { s3Configuration, s3Download } from "../../../src/spec/scheduled_snapshots.ts";
import { bootRenderer } from "../../support/node/local_scripts.ts";
import { resolvedDefinition } from "../../support/samples/resolved_definition.ts";
import { noTerminal } from "../../support/fakes/typing_prompter.ts";
import { outputOf, type ProgramResult } from "../../support/run_program.ts";
import { S3Server } from "../../support/servers/s3_server.ts";
import { EtcdSite } from "../../support/kubernetes/etcd_site.ts";

/** Runs the script that backs up etcd on masters, with a real etcd and a real S3 server. */

const hour = 3_600_000;

/** The name of a snapshot that m0, m1 or m2 took some hours ago. */
function snapshotName(hours: number, master: string): string {
  const time = new Date(Date.now() - hours * hour).toISOString().replaceAll(/[-:]|\.\d+/g, "");
  return `lab-${time}-${master}.db.age`;
}

async function makeSnapshots(s3: S3Server): Promise<Snapshots> {
  await outputOf(["age-keygen", "-o", `${s3.directory}/age.key`]);
  const recipient = await outputOf(["age-keygen", "-y", `${s3.directory}/age.key`]);
  const { url, credentialsFile } = s3.definition;
  const ca = await Deno.readTextFile(`${s3.directory}/ca.crt`);
  return {
    everySeconds: hour / 1000,
    keep: 3,
    recipient: recipient.trim(),
    s3: { url, region: "us-east-1", ca, credentialsFile },
  };
}

Deno.test("the masters back up etcd to S3", async (t) => {
  await using site = await EtcdSite.start();
  const { member } = site;
  await using s3 = await S3Server.start("127.0.0.1", member.enter, site.directory);
  const definition = resolvedDefinition({ snapshots: await makeSnapshots(s3) });
  const spec = clusterSpec(definition);
  const { nodes: [m0] } = spec;
  assert.ok(m0);

  const encode = (text: string) => new TextEncoder().encode(text);
  const bootScript = bootRenderer(spec, await readTemplates(denoFiles))(m0, "ssh-ed25519 AAAA");
  await member.addFile("/run/boot.sh", encode(bootScript));
  const script = await member.shell("bash /run/boot.sh snapshot_script");
  await member.addFile(nodePaths.snapshotScript, encode(script.stdout), 0o755);
  await member.addFile(nodePaths.s3CA, encode(definition.snapshots?.s3.ca ?? ""));
  const install = (password: string) =>
    member.addFile(
      nodePaths.s3Configuration,
      encode(s3Configuration(definition, { ...s3.login, password })),
    );
  await install(s3.login.password);

  const run = (...args: string[]): Promise<ProgramResult> =>
    member.run(nodePaths.snapshotScript, ...args);
  const backUp = async (...args: string[]): Promise<string[]> => {
    const { code, stderr } = await run(...args);
    assert.equal(code, 0, stderr);
    return await s3.objects();
  };
  /** Replaces the objects in the bucket. */
  const store = async (...names: string[]): Promise<void> => {
    for (const name of await s3.objects()) await s3.request(`/${name}`, "--request", "DELETE");
    for (const name of names) {
      await s3.request(`/${name}`, "--upload-file", `${s3.directory}/ca.crt`);
    }
  };

  let first = "";
  await t.step("the first master starts at once, with a snapshot of the current data", async () => {
    const put = ["--cacert=/etc/etcd/pki/ca.crt", "--cert=/etc/etcd/pki/server.crt"];
    await member.etcdctl(...put, "--key=/etc/etcd/pki/server.key", "put", "/registry/x", "1");
    const names = await backUp();
    first = names[0] ?? "";
    assert.match(names.join(), /^lab-\d{8}T\d{6}Z-m0\.db\.age$/);
  });
  await t.step("hakube downloads the snapshot through the master, and decrypts it", async () => {
    await using session = await SnapshotSession.open(
      member.connection(),
      await builtInPrograms(denoFiles).program("snapshot"),
      "m0",
    );
    const { ca = "" } = definition.snapshots?.s3 ?? {};
    const request = s3Download(definition, s3.login, `${s3.definition.url}/${first}`, "ca.crt");
    const file = `${s3.directory}/${first}`;
    const pieces = await session.fetch(request, ca, () => {});
    await denoFiles.writeChunks(file, pieces, { mode: 0o600, replace: false });
    const options = { identityFile: `${s3.directory}/age.key` };
    const ports = { files: denoFiles, prompter: noTerminal };
    const readKey: ReadKey = (kind, name) => readDecryptionKey(kind, name, options, ports);
    const { path: plain } = await decryptSnapshot(
      file,
      { readKey, directory: s3.directory },
      denoFiles,
    );
    assert.equal((await checkSnapshotFile(denoFiles, plain)).isIntact, true);
  });
  await t.step("only an encrypted copy of the last snapshot stays on the master", async () => {
    const { stdout } = await member.shell("cd /var/lib/hakube/backup; ls; cat newest");
    assert.equal(stdout, `${first}\nnewest\n${first}\n`);
  });
  await t.step("nothing happens while the newest snapshot is recent", async () => {
    assert.deepEqual(await backUp(), [first]);
  });
  await t.step("the masters take turns, and the next one takes over after 30 minutes", async () => {
    const cases: [hours: number, last: string, isDue: boolean][] = [
      [1.1, "m2", true],
      [1.1, "m1", false],
      [1.6, "m1", true],
      [1.6, "m0", false],
      [2.1, "m0", true],
      [0.9, "m2", false],
    ];
    for (const [hours, last, isDue] of cases) {
      const name = snapshotName(hours, last);
      await store(name);
      const names = await backUp();
      assert.equal(names.length, isDue ? 2 : 1, `${hours} h after ${last}: ${names}`);
    }
  });
  await t.step("the newest snapshots stay, and so do the files of others", async () => {
    const old = [9, 8, 7, 6].map((hours) => snapshotName(hours, "m1"));
    const others = ["lab-eu-20200101T000000Z-m0.db.age", "notes.txt"];
    await store(...others, ...old);
    const names = await backUp("now");
    assert.equal(names.length, others.length + 3);
    for (const name of [...others, ...old.slice(2)]) assert.ok(names.includes(name), name);
  });
  await t.step("a name from the future does not end the schedule", async () => {
    const future = snapshotName(-48, "m1");
    await store(snapshotName(2, "m2"), future);
    const names = await backUp();
    assert.equal(names.length, 3);
    assert.ok(names.includes(future));
  });
  await t.step("it fails with the reason of S3, and deletes nothing", async () => {
    const names = await s3.objects();
    await install("wrong");
    const { code, stderr } = await run("now");
    assert.notEqual(code, 0);
    assert.match(stderr, /^S3: .*signature/im);
    assert.deepEqual(await s3.objects(), names);
    await install(s3.login.password);
  });
  await t.step("it fails if etcd does not answer, and leaves no files", async () => {
    await member.kill();
    assert.notEqual((await run("now")).code, 0);
    const { stdout } = await member.shell("ls /var/lib/hakube/backup | grep --count snapshot.db");
    assert.equal(stdout, "0\n");
  });
});
