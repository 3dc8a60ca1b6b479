// needs: node namespaces, sshd, ssh, age, etcd, etcdctl, etcdutl, etcd 3.5
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { xsalsa20poly1305 } from "@noble/ciphers/salsa.js";
import { denoClock } from "../../../src/adapters/deno_clock.ts";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { parseEncryptionKeys } from "../../../src/assets/encryption_keys.ts";
import { snapshotReportDocument } from "../../../src/cli/commands/etcd/verify_view.ts";
import { olderEtcd } from "../../support/lab_versions.ts";
import { markInstalled } from "../../support/in_process/installed_assets.ts";
import { sealedSnapshot } from "../../support/samples/sealed_snapshot.ts";
import { documentIn } from "../../support/json_documents.ts";
import { outputOf, runProgram } from "../../support/run_program.ts";
import { InstallSite } from "../../support/ssh/install_site.ts";
import { labProgram } from "../../support/lab_program.ts";
import { sshTest } from "../../support/ssh/sshd.ts";

/** Runs `hakube etcd verify` over SSH, with snapshots and programs of real etcd releases. */

/** Saves a snapshot of a new etcd that has one Secret, and enough pods for a tree of several levels. */
const createSnapshot = `set -e; cd "$(mktemp --directory)"; export ETCDCTL_ENDPOINTS=unix://client:0
  PATH=$PATH:/usr/local/bin
  etcd --listen-client-urls=unix://client:0 --advertise-client-urls=unix://client:0 \\
    --listen-peer-urls=unix://peer:0 --unsafe-no-fsync &>/dev/null &
  until etcdctl get health; do sleep 0.2; done
  etcdctl put /registry/secrets/default/old </run/secret
  for batch in {1..10}; do
    { echo; printf "put /registry/pods/default/$batch-%s $(printf %01000d 0)\\n" {1..100}; echo; echo; } | etcdctl txn
  done >/dev/null
  etcdctl del --prefix /registry/pods/default/10-
  etcdctl snapshot save /run/new.db; kill $!; wait`;

for (const folder of [`etcd-${olderEtcd}/`, ""]) {
  sshTest(
    `etcd verify tests a snapshot with ${folder}etcd, and leaves nothing behind`,
    async () => {
      await using site = await InstallSite.make({ masters: 1, workers: 0 });
      const { directory } = site;
      const master = site.node("m0");
      const verify = (file: string, ...words: string[]) =>
        runProgram(
          [
            ...site.command,
            "etcd",
            "verify",
            "cluster.json",
            file,
            "--accept-new-host-keys",
            ...words,
          ],
          { cwd: directory, env: site.environment },
        );
      await markInstalled({ files: denoFiles, clock: denoClock }, `${directory}/assets`);
      await Deno.writeFile(`${directory}/empty.db`, sealedSnapshot(512));
      assert.match((await verify("empty.db")).stderr, /no master has the programs of etcd/);
      for (const name of ["etcd", "etcdctl", "etcdutl"]) {
        await master.shell(`ln -sf '${await labProgram(folder + name)}' /usr/local/bin/${name}`);
      }
      assert.match((await verify("empty.db")).stderr, /empty.db contains no Kubernetes objects/);
      const save = async (file: string, key: Uint8Array) => {
        const nonce = new Uint8Array(24);
        const box = xsalsa20poly1305(key, nonce).encrypt(new TextEncoder().encode("k8s\0"));
        const stored = Buffer.concat([Buffer.from("k8s:enc:secretbox:v1:key1:"), nonce, box]);
        await Deno.writeFile(`${master.directory}/run/secret`, stored);
        const { code, stderr } = await master.shell(createSnapshot);
        assert.equal(code, 0, stderr);
        await Deno.copyFile(`${master.directory}/run/new.db`, `${directory}/${file}`);
      };
      const keys = await Deno.readTextFile(`${directory}/assets/pki/kubernetes/encryption.key`);
      await save("good.db", Uint8Array.fromBase64(parseEncryptionKeys(keys)[0]?.secret ?? ""));
      await save("other.db", new Uint8Array(32));
      const encrypt = `cd "$0"; age-keygen -o age.key; age -e -i age.key -o good.age good.db
      age --armor -e -i age.key -o text.age good.db
      head --bytes=-100 good.age >cut.age; head --bytes=-512 good.db >cut.db`;
      await outputOf(["sh", "-ec", encrypt, directory]);
      const before = await denoFiles.list(directory);

      const good = await verify("good.age", "--identity-file", "age.key", "--json");
      assert.equal(good.code, 0, good.stdout + good.stderr);
      const report = snapshotReportDocument.schema.parse(documentIn(good.stdout));
      assert.deepEqual([report.objects, report.secret], [
        [{ resource: "pods", count: 900 }, { resource: "secrets", count: 1 }],
        { name: "default/old", keyName: "key1" },
      ]);
      assert.equal((await verify("text.age", "--identity-file", "age.key")).code, 0);
      const other = await verify("other.db", "--quiet");
      assert.equal(other.code, 7, other.stderr);
      assert.match(other.stdout, /key that is missing: key1\n.*cannot be restored/s);
      for (const file of ["cut.age", "cut.db"]) {
        assert.equal((await verify(file, "--identity-file", "age.key")).code, 4, file);
      }
      const newerKey = "-----BEGIN PUBLIC KEY-----\nAAAA\n-----END PUBLIC KEY-----";
      await master.shell(
        `mkdir -p /etc/kubernetes/pki; echo '${newerKey}' >/etc/kubernetes/pki/sa.pub`,
      );
      const outdated = await verify("good.db");
      assert.equal(outdated.code, 7, outdated.stderr);
      assert.match(outdated.stdout, /^problem: these assets are an old copy/m);
      assert.deepEqual(await denoFiles.list(directory), before);
      const left = await master.shell("ls /var/lib/hakube/snapshots; pgrep --exact etcd");
      assert.equal(left.stdout, "");
    },
  );
}
