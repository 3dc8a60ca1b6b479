import assert from "node:assert/strict";
import { ProgramFiles } from "../support/fakes/cli_context.ts";
import { Workstation } from "../support/in_process/workstation.ts";

/** Each cluster has its own assets, wherever hakube runs, and hakube does not touch the files of other programs. */

/** Checks that a command fails with exit code 4 and changes nothing. @returns the error */
async function refused(files: ProgramFiles, ...args: string[]): Promise<string> {
  const before = [files.snapshot(), new Map(files.directories)];
  const { stderr } = await new Workstation({ files }).fail(4, ...args);
  assert.deepEqual([files.snapshot(), new Map(files.directories)], before);
  return stderr;
}

const masters = (network: string) => [
  ...["--quiet", "--masters", `${network}.11-13`, "--address", `${network}.10`],
  "--schedulable=yes",
];
const caKey = "assets/pki/kubernetes/ca.key";

Deno.test("two clusters from hakube init have their own names, assets and CAs", async () => {
  const files = new ProgramFiles();
  for (const [name, network] of [["prod", "10.0.0"], ["staging", "10.9.0"]] as const) {
    await files.makeDirectory(name, 0o755);
    await new Workstation({ files }).succeed("init", ...masters(network), `${name}/cluster.json`);
    const { stderr } = await new Workstation({ files }).succeed("render", `${name}/cluster.json`);
    // No list of all files, and the next steps in the order that prevents surprises.
    const next = ["inspect", "preflight", "install"].map((command) =>
      `  hakube ${command} ${name}/cluster\\.json( +#.*)?\n`
    );
    assert.match(
      stderr,
      new RegExp(`^wrote \\d+ files to ${name}/assets, 0 unchanged\nNext:\n${next.join("")}$`),
    );
    assert.match(files.text(`${name}/cluster.json`), new RegExp(`"clusterName": "${name}"`));
  }
  assert.notEqual(files.text("prod", caKey), files.text("staging", caKey));
  assert.ok(!files.directories.has("assets"));
});

Deno.test("a definition from standard input has its assets in the current directory", async () => {
  const files = new ProgramFiles();
  const { stdout } = await new Workstation({ files }).succeed("init", ...masters("10.0.0"), "-");
  await new Workstation({ files, stdin: stdout }).succeed("render", "-");
  assert.ok(files.files.has(caKey));
});

Deno.test("two definitions in one directory never share assets", async () => {
  const files = new ProgramFiles();
  await new Workstation({ files }).succeed(
    "init",
    ...masters("10.0.0"),
    "--cluster-name",
    "same",
    "one.json",
  );
  await new Workstation({ files }).succeed(
    "init",
    ...masters("10.9.0"),
    "--cluster-name",
    "same",
    "two.json",
  );
  await new Workstation({ files }).succeed("init", ...masters("10.9.0"), "three.json");
  await new Workstation({ files }).succeed("render", "one.json");
  for (const command of [["render"], ["render", "--overwrite-secrets"], ["diff"], ["kubeconfig"]]) {
    assert.match(
      await refused(files, ...command, "two.json"),
      /^error: assets was rendered for other addresses than those in the definition: 10\.0\.0\.11,.*\n.*\n {2}hint: for a second cluster, use another directory: hakube render --assets-dir assets-new two\.json\n/,
    );
    assert.match(
      await refused(files, ...command, "three.json"),
      /^error: assets contains the assets of cluster "same", not "three"\n/,
    );
  }
  const { stderr } = await new Workstation({ files }).succeed(
    "render",
    "--assets-dir",
    "assets-new",
    "two.json",
  );
  assert.match(stderr, / {2}hakube install two\.json --assets-dir assets-new\n$/);
});

Deno.test("render suggests new keys for corrected addresses only if no cluster was installed", async () => {
  const files = new ProgramFiles();
  await new Workstation({ files }).succeed("init", ...masters("10.0.0"), "cluster.json");
  await new Workstation({ files }).succeed("render", "cluster.json");
  await new Workstation({ files }).succeed("init", "--force", ...masters("10.9.0"), "cluster.json");
  assert.match(
    await refused(files, "render", "cluster.json"),
    /installed nothing yet, run: mv assets assets-old && hakube render cluster\.json\n/,
  );
  const { clusterName, clusterId } = JSON.parse(files.text("assets/manifest.json") ?? "");
  const record = {
    clusterName,
    clusterId,
    etcdClusterId: "1",
    initialisedAt: "",
    initialisedBy: "",
  };
  files.edit("assets/cluster.json", JSON.stringify(record));
  const installed = await refused(files, "render", "cluster.json");
  assert.match(installed, /^error: assets contains the assets of another cluster /);
  assert.doesNotMatch(installed, /mv /);
});

Deno.test("a cluster can move to new addresses, as the hint says", async () => {
  const files = new ProgramFiles();
  await new Workstation({ files }).succeed("init", ...masters("10.0.0"), "cluster.json");
  await new Workstation({ files }).succeed("render", "cluster.json");
  const key = files.text(caKey);
  await new Workstation({ files }).succeed("init", "--force", ...masters("10.9.0"), "cluster.json");
  assert.match(
    await refused(files, "render", "cluster.json"),
    /delete assets\/manifest\.json, then run: hakube render cluster\.json\n$/,
  );
  await files.remove("assets/manifest.json");
  await new Workstation({ files }).succeed("render", "cluster.json");
  assert.equal(files.text(caKey), key);
});

/** The files of a hakube-installer cluster, whose etcd CA has an RSA key. */
const oldFiles = {
  "assets/cluster.token": "abcdef.0123456789abcdef",
  "assets/pki/etcd/ca.pem": "the old CA",
  "assets/pki/etcd/ca-key.pem": "-----BEGIN RSA PRIVATE KEY-----",
  "assets/scripts/m0.sh": "the old script",
};

Deno.test("render keeps the files of hakube-installer", async () => {
  const files = new ProgramFiles();
  for (const [path, text] of Object.entries(oldFiles)) {
    await files.makeDirectory(path.slice(0, path.lastIndexOf("/")), 0o755);
    files.edit(path, text);
  }
  const old = {
    masterLoadBalancerAddress: "lb.example.com",
    masters: [{ nodeName: "m0", privateIP: "10.1.0.10" }],
  };
  files.edit("old.json", JSON.stringify(old));
  await new Workstation({ files }).succeed(
    "migrate",
    "old.json",
    "--output",
    "cluster.json",
    "--quiet",
  );
  for (const options of [[], ["--overwrite-secrets"], ["--destroy-cluster", "kubernetes"]]) {
    assert.match(
      await refused(files, "render", "cluster.json", "--quiet", ...options),
      /^error: assets contains files of another program, such as assets\/cluster\.token\n {2}hint: use another directory: hakube render --assets-dir assets-new cluster\.json\n/,
    );
  }
  await new Workstation({ files }).succeed("render", "cluster.json", "--assets-dir", "assets-new");
  for (const [path, text] of Object.entries(oldFiles)) assert.equal(files.text(path), text);
});

Deno.test("render writes nothing if one of your own CAs cannot be used", async () => {
  const files = new ProgramFiles();
  await new Workstation({ files }).succeed("init", ...masters("10.0.0"), "cluster.json");
  await new Workstation({ files }).succeed("render", "cluster.json", "--assets-dir", "donor");
  await files.makeDirectory("assets/pki/etcd", 0o700);
  files.edit("assets/pki/etcd/ca.pem", files.text("donor/pki/etcd/ca.pem"));
  files.edit("assets/pki/etcd/ca-key.pem", "-----BEGIN RSA PRIVATE KEY-----");
  assert.match(await refused(files, "render", "cluster.json"), /not a private key/);
  files.edit("assets/pki/etcd/ca-key.pem", files.text("donor/pki/etcd/ca-key.pem"));
  await new Workstation({ files }).succeed("render", "cluster.json");
});

Deno.test("render --overwrite-secrets keeps the old files, and commands can use them", async () => {
  const files = new ProgramFiles();
  await new Workstation({ files }).succeed("init", ...masters("10.0.0"), "cluster.json");
  await new Workstation({ files }).succeed("render", "cluster.json");
  const key = files.text(caKey);
  const { stderr } = await new Workstation({ files }).succeed(
    "render",
    "cluster.json",
    "--overwrite-secrets",
  );
  const [, copy = ""] = /the old files are still in (\S+);/.exec(stderr) ?? [];
  assert.notEqual(files.text(caKey), key);
  assert.equal(files.text(copy, "pki/kubernetes/ca.key"), key);
  await new Workstation({ files }).succeed("kubeconfig", "cluster.json", "--assets-dir", copy);
  await new Workstation({ files }).succeed("render", "cluster.json");
});
