// needs: node namespaces, ip, age, curl, haproxy, openssl, etcd, etcdctl, etcdutl, versitygw
import assert from "node:assert/strict";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { builtInPrograms } from "../../../src/assets/scripts/library.ts";
import { readTemplates } from "../../../src/assets/templates.ts";
import { listBucket, readPage } from "../../../src/snapshots/list_bucket.ts";
import { SnapshotSession } from "../../../src/snapshots/snapshot_session.ts";
import { clusterSpec } from "../../../src/spec/cluster_spec.ts";
import { nodePaths } from "../../../src/spec/node_paths.ts";
import { s3Configuration, s3Download } from "../../../src/spec/scheduled_snapshots.ts";
import { bootRenderer } from "../../support/node/local_scripts.ts";
import { until } from "../../support/until.ts";
import { resolvedDefinition } from "../../support/samples/resolved_definition.ts";
import { outputOf } from "../../support/run_program.ts";
import { S3Server } from "../../support/servers/s3_server.ts";
import { EtcdSite } from "../../support/kubernetes/etcd_site.ts";
import { processConnection } from "../../support/node/process_connection.ts";

/** Runs the backup with a real S3 server, behind a proxy that has one fault on each port. */

const isFile = "{ path_end .age }";
const faults = {
  none: "",
  redirect: "http-request redirect code 301 location http://127.0.0.1:9/",
  loginPage: "http-request return status 200 content-type text/html string Login",
  notStored: "http-request return status 200 if { method PUT }",
  otherData:
    `http-request return status 200 content-type text/plain string age if { method GET } ${isFile}`,
  cut: `server cut 127.0.0.1:7071 weight 0\n use-server cut if { method GET } ${isFile}`,
  // What AWS does for a bucket with object lock.
  objectLock: "http-request deny deny_status 400 if { method PUT } !{ hdr(content-md5) -m found }",
};
type Fault = keyof typeof faults;

const portOf = (fault: Fault) => 7100 + Object.keys(faults).indexOf(fault);
const proxyConfiguration =
  "defaults\n mode http\n timeout connect 2s\n timeout client 1m\n timeout server 1m\n" +
  Object.entries(faults).map(([name, rule]) =>
    `listen ${name}\n bind 127.0.0.1:${
      portOf(name as Fault)
    }\n server s3 127.0.0.1:7070 ssl verify none\n ${rule}\n`
  ).join("");

/** Announces more than it sends. */
const cuttingServer = `use IO::Socket::INET;
my $server = IO::Socket::INET->new(LocalAddr => "127.0.0.1:7071", Listen => 5);
while (my $client = $server->accept) {
  sysread($client, my $request, 9999);
  print $client "HTTP/1.1 200 OK\\r\\nContent-Length: 9999\\r\\n\\r\\nage";
  select(undef, undef, undef, 0.2);
}`;

const encode = (text: string) => new TextEncoder().encode(text);

Deno.test("only a snapshot that has been read back is a backup", async (t) => {
  await using site = await EtcdSite.start();
  const { member } = site;
  await using s3 = await S3Server.start("127.0.0.1", member.enter, site.directory);
  await member.addFile("/run/proxy.cfg", encode(proxyConfiguration));
  await member.addFile("/run/cut.pl", encode(cuttingServer));
  await member.run(
    "bash",
    "-c",
    "haproxy -D -f /run/proxy.cfg; setsid --fork perl /run/cut.pl &>/dev/null",
  );
  await until(
    20,
    "the proxy",
    async () => (await member.run("curl", "-sS", "http://127.0.0.1:7100")).stderr || undefined,
  );
  const recipient = /age1\w+/.exec(await outputOf(["age-keygen"]))?.[0] ?? "";
  let path = "/backups/site/prod";
  const definitionFor = (fault: Fault) => {
    const url = `http://127.0.0.1:${portOf(fault)}${path}`;
    const bucket = { url, region: "us-east-1", ca: undefined, credentialsFile: "./login" };
    return resolvedDefinition({
      snapshots: { everySeconds: 3600, keep: 2, recipient, s3: bucket },
    });
  };
  const backUp = async (fault: Fault, ...args: string[]) => {
    const spec = clusterSpec(definitionFor(fault));
    const [m0] = spec.nodes;
    assert.ok(m0);
    const boot = bootRenderer(spec, await readTemplates(denoFiles))(m0, "ssh-ed25519 AAAA");
    await member.addFile("/run/boot.sh", encode(boot));
    await member.addFile(
      nodePaths.s3Configuration,
      encode(s3Configuration(spec.definition, s3.login)),
    );
    await member.shell("bash /run/boot.sh snapshot_script >/run/snapshot.sh");
    return await member.run("bash", "/run/snapshot.sh", ...args);
  };
  const newest = async () =>
    (await member.shell("cat /var/lib/hakube/backup/newest")).stdout.trim();
  const listFor = (fault: Fault) =>
    listBucket(definitionFor(fault), new Date(), async (url) => {
      const program = await builtInPrograms(denoFiles).program("snapshot");
      await using session = await SnapshotSession.open(
        processConnection(member.enter),
        program,
        "m0",
      );
      const request = s3Download(definitionFor(fault), s3.login, url, "");
      return await readPage(await session.fetch(request, "none", () => {}));
    });

  const failures: [Fault, RegExp][] = [
    ["redirect", /^S3: HTTP status 301$/m],
    ["loginPage", /does not answer with a list of files/],
    ["notStored", /but does not return it: S3: HTTP status 404/],
    ["otherData", /but returns other data/],
    // The bucket has a recent snapshot now, which this master has not confirmed.
    ["cut", /but does not return it: curl: \(18\)/],
  ];
  for (const [fault, message] of failures) {
    await t.step(`${fault} is no backup`, async () => {
      const { code, stdout, stderr } = await backUp(fault);
      assert.equal(code, 1, stdout);
      assert.match(stderr, message);
      assert.doesNotMatch(stdout, /uploaded/);
      assert.equal(await newest(), "");
    });
  }
  await t.step("a restore does not take a redirect or a login page for an empty list", async () => {
    await assert.rejects(listFor("redirect"), /HTTP status 301/);
    await assert.rejects(listFor("loginPage"), /does not answer with a complete list/);
  });
  await t.step("the upload is repeated, into the folder, also with object lock", async () => {
    const { code, stderr } = await backUp("objectLock");
    assert.equal(code, 0, stderr);
    assert.deepEqual(await s3.objects(), [`site/prod/${await newest()}`]);
  });
  await t.step("snapshots on later pages of the list are found and deleted", async () => {
    const folder = `${s3.directory}/data/backups/site/prod`;
    for (let file = 0; file < 1100; file++) await Deno.writeTextFile(`${folder}/lab-0-${file}`, "");
    const old = "lab-20200101T000000Z-m1.db.age";
    await s3.request(`/site/prod/${old}`, "--upload-file", `${s3.directory}/ca.crt`);
    assert.deepEqual(await listFor("none"), [old, await newest()]);
    // Names have the time in seconds.
    await member.shell("sleep 1");
    const { stdout, stderr } = await backUp("none", "now");
    assert.ok(stdout.includes(`deleted ${old}`), stderr);
    assert.equal((await listFor("none")).length, 2);
  });
  await t.step("a URL without a bucket is no backup", async () => {
    path = "";
    const { code, stdout, stderr } = await backUp("none", "now");
    assert.equal(code, 1, stdout);
    assert.match(stderr, /does not answer with a list of files/);
    await assert.rejects(listFor("none"), /does not answer with a complete list/);
  });
});
