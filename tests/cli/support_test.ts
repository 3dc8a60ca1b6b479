import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { gunzipSync } from "node:zlib";
import { isPrivateAsset } from "../../src/assets/sealed/sealed_paths.ts";
import { definitionPath } from "../support/fakes/installed_site.ts";
import { SimulatedCluster } from "../support/fakes/simulated_cluster.ts";
import { secretFile } from "../support/in_process/provocation.ts";
import { untar } from "../support/in_process/received_files.ts";
import { documentIn } from "../support/json_documents.ts";
import { agePair } from "../support/samples/team.ts";

const output = "/bug.tar.gz";

/** Runs the command. @returns the texts in the archive, by their path below its directory */
async function archiveOf(
  cluster: SimulatedCluster,
  ...words: string[]
): Promise<Map<string, string>> {
  const { stdout } = await cluster.succeed("support", "--json", "-o", output, "--force", ...words);
  const entries = await untar(gunzipSync(await cluster.files.read(output) ?? assert.fail()));
  const texts = new Map(
    [...entries].map(([path, text]) => [path.replace(/^.*?\//, ""), `${text}`]),
  );
  const listed = (documentIn(stdout)["files"] as { path: string }[]).map(({ path }) => path);
  assert.deepEqual([...texts.keys()], [...listed, "README.txt"]);
  for (const path of listed) assert.ok(texts.get("README.txt")?.includes(`  ${path}: `), path);
  assert.doesNotMatch(texts.get("README.txt") ?? "", /a bug in hakube/);
  return texts;
}

function assertLacks(archive: ReadonlyMap<string, string>, secrets: readonly string[]): void {
  for (const [path, text] of archive) {
    assert.equal(secrets.find((secret) => text.includes(secret)), undefined, path);
  }
}

function privateKeys({ files: { files } }: SimulatedCluster): string[] {
  return [...files].filter(([path]) => path.startsWith("/site/assets/pki/"))
    .filter(([path]) => isPrivateAsset(path.slice("/site/assets/".length)))
    .map(([, { bytes }]) => Buffer.from(bytes).toString());
}

function longLines(texts: readonly string[]): string[] {
  return texts.flatMap((text) => text.split("\n")).filter((line) => /^[^-]{32}/.test(line));
}

Deno.test("support writes reports and journals, with one login to each node", async () => {
  const cluster = await SimulatedCluster.install();
  cluster.log = (node, request) => `${node} answers ${request}\n`;
  const archive = await archiveOf(cluster);
  assert.deepEqual(cluster.logins.toSorted(), ["m0", "m1", "m2", "w0"]);
  assert.deepEqual(cluster.runs, []);
  assert.equal(JSON.parse(archive.get("status.json") ?? "").healthy, true);
  assert.equal(JSON.parse(archive.get("preflight.json") ?? "").nodes, 4);
  assert.equal(JSON.parse(archive.get("definition.json") ?? "").clusterName, "lab");
  assert.match(archive.get("nodes/m1/etcd.log") ?? "", /^m1 answers journal \d+ etcd\n$/);
  assert.match(archive.get("nodes/w0/kubelet.log") ?? "", /^w0 answers journal \d+ kubelet\n$/);
  assert.match(archive.get("README.txt") ?? "", /Nothing is missing/);
  assert.equal(cluster.files.files.get(output)?.mode, 0o600);
  const one = await archiveOf(cluster, "w0");
  assert.deepEqual([one.has("nodes/w0/kubelet.log"), one.has("nodes/m0/etcd.log")], [true, false]);
});

Deno.test("support hides each secret that a node prints, in each form", async () => {
  const cluster = await SimulatedCluster.install();
  const marker = (name: string): string => `${name}<&"marker1>`;
  secretFile(cluster.files, "/site/mirror.login", `user:${marker("mirror")}\n`);
  secretFile(cluster.files, "/site/shop.yaml", `a: '${marker("file")}'\n`);
  secretFile(cluster.files, "/site/sudo", `${marker("sudo")}\n`);
  cluster.files.edit("/site/hook.sh", `API_TOKEN='${marker("hook")}'\n`);
  const chart = { url: "https://charts.example/shop.tgz", sha256: "a".repeat(64) };
  const data = { a: btoa(marker("data")) };
  await cluster.edit({
    mirrors: {
      kubernetesPackages: { url: "https://mirror.example/k8s", credentialsFile: "./mirror.login" },
    },
    hooks: { postinstall: "./hook.sh" },
    kubeadm: {
      clusterConfiguration: { scheduler: { extraEnvs: [{ name: "A", value: marker("env") }] } },
    },
    addons: [
      { name: "shop", chart, secretFile: "./shop.yaml", values: { dsn: marker("values") } },
      {
        name: "web",
        manifest: [{ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a" }, data }],
      },
    ],
  });
  const passwords = ["mirror", "file", "sudo", "hook", "env", "values", "data"].map(marker);
  const keys = privateKeys(cluster);
  const forms = [...passwords, ...keys].flatMap((secret) => [
    secret,
    btoa(secret),
    JSON.stringify(secret),
    ...keys.includes(secret) ? [] : [encodeURIComponent(secret), secret.replace("&", "\x1b[0m&")],
  ]);
  const text = `start\n${forms.join("\n")}\nend\n`;
  cluster.log = (node) => node === "m0" ? text : "";
  cluster.files.edit("/site/logs/m0.log", `${text}==> [9/9] postinstall\nfetched marker1\n`);
  await cluster.files.makeDirectory("/site/logs", 0o700);
  const archive = await archiveOf(cluster, "--sudo-password-file", "/site/sudo");
  for (const path of ["nodes/m0/etcd.log", "nodes/m0/runs.log", "logs/m0.log"]) {
    assert.match(archive.get(path) ?? "", /^start\n\[secret\]\n[^]*\nend\n/, path);
  }
  assert.ok(keys.length > 10);
  assertLacks(archive, ["marker1", ...forms, ...longLines(keys)]);
});

Deno.test("support leaves out a password in a mount, in place of a path, and in a key", async () => {
  const cluster = await SimulatedCluster.install();
  const mount = { device: "//10.0.0.1/share", path: "/srv/share", type: "cifs" };
  const chart = { url: "https://charts.example/Tulip-1/a.tgz", sha256: "a".repeat(64) };
  const changes = [
    { host: { mounts: [{ ...mount, options: "ro,user=backup%Tulip-4711" }] } },
    { mirrors: { etcdReleases: { url: "https://a.example", credentialsFile: "bob:Tulip-4711" } } },
    { addons: [{ name: "shop", chart, secretFile: "Tulipgarden" }] },
    { addons: [{ name: "shop", chart, values: { "password:Tulip-4711": null } }] },
    { addons: [{ name: "shop", chart, values: { "password:Tulip-4711": null }, wait: "Tulip" }] },
    { sshLoginKey: "./Tulipgarden" },
    { hooks: { postinstall: "./Tulip-4711" }, sshJumpHost: "ann:Tulip-4711@jump.example" },
  ];
  const before = await cluster.files.read(definitionPath) ?? assert.fail();
  for (const change of changes) {
    const definition = { ...JSON.parse(new TextDecoder().decode(before)), ...change };
    cluster.files.edit(definitionPath, JSON.stringify(definition));
    const archive = await archiveOf(cluster);
    assertLacks(archive, ["Tulip"]);
    assert.equal(JSON.parse(archive.get("definition.json") ?? "").clusterName, "lab");
  }
});

Deno.test("support leaves out what the record and status repeat of the settings", async () => {
  const settings = (word: string, maxPods: number): object => ({
    kubeadm: {
      kubeletConfiguration: { maxPods },
      clusterConfiguration: {
        apiServer: {
          extraArgs: [{ name: "oidc-client-id", value: word }, {
            name: "oidc-issuer-url",
            value: "https://login.example",
          }],
          extraEnvs: [{ name: `A_${word}`, value: "4711" }],
        },
      },
    },
  });
  const cluster = await SimulatedCluster.install(undefined, settings("tulipold", 50));
  await cluster.edit(settings("tulipnew", 60));
  const archive = await archiveOf(cluster);
  assertLacks(archive, ["tulip", '"4711"', " 4711"]);
  assert.match(archive.get("record.json") ?? "", /"maxPods": 50/);
  assert.match(archive.get("status.txt") ?? "", /kubelet\.maxPods .*has 50 instead of 60/);
  assert.match(archive.get("status.json") ?? "", /apiServer\.extraArgs\.oidc-client-id .*left out/);
});

Deno.test("support leaves out the variables of a container that does not start", async () => {
  const cluster = await SimulatedCluster.install();
  const line = "2027-01-09T10:00:00.123456+00:00 w0 kubelet[812]: E0109 10:00:00.123401     812 " +
    'kuberuntime_manager.go:1358] "Unhandled Error" err="container &Container{Name:main,Image:registry.k8s.io/missing:1,' +
    "Command:[],Args:[-p Tulip-0],WorkingDir:,Ports:[]ContainerPort{},Env:[]EnvVar{" +
    "EnvVar{Name:DB_DSN,Value:shop:Tulip-1@tcp(db:3306)/shop,ValueFrom:nil,}," +
    "EnvVar{Name:ADMIN_PASSWORD,Value:red Tulip-3,ValueFrom:nil,},},RestartPolicy:nil,} " +
    'start failed in pod shop_default(5f0c1e2a): ErrImagePull: not found" logger="UnhandledError"\n';
  cluster.log = () => line;
  const archive = await archiveOf(cluster, "w0");
  assertLacks(archive, ["Tulip"]);
  assert.match(archive.get("nodes/w0/kubelet.log") ?? "", /missing:1,.*shop_default.*ErrImagePull/);
});

Deno.test("support hides the keys of assets that it cannot decrypt", async () => {
  const { recipient } = await agePair();
  const cluster = await SimulatedCluster.install(undefined, { recipients: [recipient] });
  const keys = privateKeys(cluster);
  for (const [path, { mode }] of cluster.files.files) {
    if (path.startsWith("/site/assets/") && mode === 0o600) cluster.files.files.delete(path);
  }
  cluster.log = () => [...keys, ...longLines(keys), ...keys.map(btoa), "end\n"].join("\n");
  const archive = await archiveOf(cluster, "w0");
  assert.match(archive.get("nodes/w0/kubelet.log") ?? "", /\nend\n$/);
  assertLacks(archive, [...longLines(keys), ...keys.map((key) => btoa(key).slice(40, 80))]);
});

Deno.test("support leaves out the logs of nodes if it cannot read a secret file", async () => {
  const cluster = await SimulatedCluster.install();
  const mirror = { url: "https://mirror.example/k8s", credentialsFile: "./lost.login" };
  await cluster.define({ mirrors: { kubernetesPackages: mirror } });
  const archive = await archiveOf(cluster, "w0");
  const ofNodes = [...archive.keys()].filter((path) => path.startsWith("nodes/"));
  assert.deepEqual(ofNodes, ["nodes/w0/machine.txt"]);
  assert.match(archive.get("README.txt") ?? "", /cannot read some files of credentialsFile/);
  const allowed = await archiveOf(cluster, "w0", "--allow-unmasked");
  assert.ok(allowed.has("nodes/w0/kubelet.log"));
  assert.match(allowed.get("README.txt") ?? "", /may show secrets/);
});

Deno.test("support says what it lacks, whatever is broken", async () => {
  const cluster = await SimulatedCluster.install();
  const { files } = cluster.files;
  const missing = async (): Promise<string> =>
    (await archiveOf(cluster)).get("README.txt")?.split("Missing:\n")[1] ?? "";
  for (const name of ["m1", "m2"]) cluster.unreachable.add(name);
  assert.match(await missing(), /^ {2}nodes\/m1: no route.*\n {2}nodes\/m2: no route.*\n$/);
  assert.equal(cluster.logins.length, 4);

  cluster.unreachable.add("m0");
  assert.match(await missing(), /\n {2}status: /);

  cluster.unreachable.clear();
  // The simulated nodes cannot open ports.
  const ports = ["control-plane-ports", "api-ports", "kubelet-ports", "overlay-ports", "path-mtu"];
  const { ignorePreflight } = cluster.plan.definition;
  await cluster.define({
    ignorePreflight: [...ignorePreflight, ...ports, "load-balancer-targets"],
  });
  for (const name of ["m0", "m1", "m2", "w0"]) cluster.wipe(name);
  cluster.files.edit("/site/assets/manifest.json", "{");
  assert.doesNotMatch(await missing(), /nodes/);

  for (const path of files.keys()) if (path.startsWith("/site/assets/")) files.delete(path);
  assert.match((await archiveOf(cluster)).get("status.json") ?? "", /no-cluster/);

  await cluster.define({ proxy: { http: "http://ann:marker1@proxy" }, valeus: { a: "marker1" } });
  const archive = await archiveOf(cluster);
  assert.deepEqual([...archive.keys()], ["definition.json", "errors.json", "README.txt"]);
  assert.match(archive.get("errors.json") ?? "", /"unknown-key"[^}]*"path": "\/\[key \d+\]"/);
  assertLacks(archive, ["marker1", "valeus"]);
});

Deno.test("support limits what a node sends, and removes its control characters", async () => {
  const cluster = await SimulatedCluster.install();
  cluster.log = (_, request) =>
    request.endsWith("kubelet")
      ? "\x1b]0;title\x07 a\n".repeat(45_000)
      : request.startsWith("kernel")
      ? "a".repeat(3_000_000)
      : "";
  const archive = await archiveOf(cluster, "w0");
  const log = archive.get("nodes/w0/kubelet.log") ?? "";
  assert.deepEqual(new Set(log.trimEnd().split("\n")), new Set(["]0;title a"]));
  assert.ok(log.length < 512 * 1024);
  assert.match(archive.get("README.txt") ?? "", /kubelet\.log: .*\(only the end\)/);
  assert.equal(archive.get("nodes/w0/kernel.log"), "");
});

Deno.test("support prints what it wrote, and refuses a wrong file before it logs in", async () => {
  const cluster = await SimulatedCluster.install();
  cluster.unreachable.add("w0");
  const { stderr } = await cluster.succeed("support", "-o", output);
  assert.match(stderr, /wrote \/bug\.tar\.gz .*\n {2}README\.txt, .*status\.txt\n/);
  assert.match(stderr, / {2}nodes\/: m0, m1, m2\nmissing:\n {2}nodes\/w0: no route to host\n/);
  for (const words of [["-o", output], ["-o", "/site"], ["-o", "/none/a"], ["-o", "-"], ["w9"]]) {
    const { code } = await cluster.run(["support", definitionPath, ...words], {});
    assert.deepEqual([code, cluster.logins], [2, []], words.join(" "));
  }
});
