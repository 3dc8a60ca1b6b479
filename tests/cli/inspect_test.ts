import assert from "node:assert/strict";
import { ProgramFiles, runInProcess } from "../support/fakes/cli_context.ts";
import { secretLines } from "../support/in_process/secret_lines.ts";
import { validDefinition } from "../support/fakes/valid_definition.ts";
import { Workstation } from "../support/in_process/workstation.ts";

const place = ["/site/cluster.json", "--assets-dir", "/site/assets"];

async function site(overrides: object = {}): Promise<ProgramFiles> {
  const files = new ProgramFiles();
  const definition = validDefinition({
    hooks: undefined,
    snapshots: undefined,
    dockerVersion: undefined,
    ...overrides,
  });
  files.edit("/site/cluster.json", JSON.stringify(definition));
  await files.makeDirectory("/site", 0o755);
  return files;
}

async function inspect(files: ProgramFiles, ...more: string[]) {
  return await runInProcess(["inspect", ...place, ...more], { files });
}

Deno.test("inspect works before render, and lists missing files", async () => {
  const files = await site();
  const before = files.snapshot();
  const { code, stdout } = await inspect(files);
  assert.equal(code, 0);
  assert.match(stdout, /\d+ files missing or out of date/);
  assert.match(stdout, /encryption\.key: .*\(does not exist yet\)/);
  assert.match(stdout, /pki\/etcd\/ca\.pem: does not exist yet/);
  assert.match(stdout, /^ +\d+ {2}etcd, at most 15 min$/m);
  assert.deepEqual(files.snapshot(), before);
});

Deno.test("inspect shows dates after render, but no secrets in any format", async () => {
  const files = await site();
  await new Workstation({ files }).succeed("render", ...place);
  const before = files.snapshot();
  const text = await inspect(files);
  assert.match(text.stdout, /pki\/etcd\/ca\.pem: until \d{4}-\d\d-\d\d \(\d+ days\)$/m);
  assert.doesNotMatch(text.stdout, /does not exist yet|out of date/);
  assert.deepEqual(files.snapshot(), before);
  const json = await inspect(files, "--json");
  const page = await inspect(files, "--html", "/site/page.html");
  assert.deepEqual([json.code, page.code, page.stdout], [0, 0, ""]);
  const outputs = [text.stdout, json.stdout, files.text("/site/page.html")];
  const secrets = secretLines(files);
  assert.ok(secrets.length > 10);
  for (const output of outputs) {
    for (const secret of secrets) assert.ok(!output.includes(secret), secret);
    assert.doesNotMatch(output, /PRIVATE KEY/);
  }
});

Deno.test("inspect --json contains the steps of each node, and the nodes of each secret", async () => {
  const files = await site();
  const { stdout } = await inspect(files, "--json");
  const { apiVersion, kind, nodes, certificates, secrets, cluster } = JSON.parse(stdout);
  assert.deepEqual([apiVersion, kind], ["hakube/v1", "Inspection"]);
  for (const { role, steps, script } of nodes) {
    assert.equal(steps.some(({ name }: { name: string }) => name === "etcd"), role === "master");
    assert.match(script.sha256, /^[0-9a-f]{64}$/);
    for (const { does, deadlineSeconds } of steps) assert.ok(does !== "" && deadlineSeconds > 0);
  }
  const [ca] = certificates;
  assert.deepEqual(ca.keyNodes, [], "the key of etcd's CA is on no node");
  const key = secrets.find(({ path }: { path: string }) => path.endsWith("front-proxy-ca.key"));
  assert.deepEqual(key.nodes, []);
  assert.ok(cluster.after.length >= 3);
});

Deno.test("inspect NODE shows only that node", async () => {
  const files = await site();
  const { masters: [{ nodeName }] } = JSON.parse(files.text("/site/cluster.json"));
  const { stdout } = await inspect(files, nodeName, "--json");
  const { nodes, certificates } = JSON.parse(stdout);
  assert.deepEqual(nodes.map((node: { nodeName: string }) => node.nodeName), [nodeName]);
  for (const { nodes } of certificates) assert.ok(nodes.includes(nodeName));
});

Deno.test("inspect --html escapes values from the definition", async () => {
  const hostile = `./<img src=x onerror="alert(1)">.sh`;
  const files = await site({ hooks: { preinstall: hostile } });
  files.edit(`/site/${hostile.slice(2)}`, "echo '</code><script>alert(1)</script>'\n");
  const { code, stderr } = await inspect(files, "--html", "/site/page.html");
  assert.equal(code, 0, stderr);
  const page = files.text("/site/page.html");
  assert.doesNotMatch(page, /<script|<img/);
  assert.match(page, /&lt;img src=x/);
  assert.match(page, /&lt;script&gt;/);
});

Deno.test("inspect --html needs a file name in an existing directory", async () => {
  const files = await site();
  for (const path of ["", "/site", "/nowhere/page.html"]) {
    const { code, stderr } = await inspect(files, "--html", path);
    assert.equal(code, 2);
    assert.match(stderr, /\n {2}hint: /);
  }
});

Deno.test("inspect shows the login user and the jump host in every format", async () => {
  const files = await site({ sshLoginUser: "ops", sshJumpHost: "bastion.example.com" });
  const { masters, workers } = JSON.parse(files.text("/site/cluster.json"));
  const plain = ({ nodeName, privateIP }: Record<string, string>) => ({ nodeName, privateIP });
  const nodes = { masters: masters.map(plain), workers: workers.map(plain) };
  const login = { sshLoginUser: "ops", sshJumpHost: "bastion.example.com", sshPort: undefined };
  const same = await site({ ...nodes, ...login });
  assert.match((await inspect(same)).stdout, /^ {2}login +as ops, through bastion\.example\.com$/m);
  await inspect(same, "--html", "/site/page.html");
  assert.match(same.text("/site/page.html"), /<dd>as ops, through bastion\.example\.com<\/dd>/);
  assert.match(same.text("/site/page.html"), />SSH through bastion</);
  // Otherwise, people do not notice that steps open.
  assert.match(same.text("/site/page.html"), /show script ▸/);
  const { nodes: [{ ssh }] } = JSON.parse((await inspect(same, "--json")).stdout);
  assert.deepEqual(ssh, {
    host: masters[0].privateIP,
    user: "ops",
    jumpHost: "bastion.example.com",
  });
  // The nodes of this definition have different logins.
  assert.match(
    (await inspect(files)).stdout,
    /^ {2}login +master0: as root, port 2222; .*: as ops/m,
  );
});

/** The text that a browser shows for a part of the page. */
function textOf(html: string): string {
  const characters = { amp: "&", lt: "<", gt: ">", quot: '"', "#39": "'", "#x27": "'" };
  return html.replaceAll(/<[^>]*>/g, "")
    .replaceAll(
      /&(amp|lt|gt|quot|#39|#x27);/g,
      (_, name: keyof typeof characters) => characters[name],
    );
}

Deno.test("inspect --html has each line of each script, and a step opens to all that it calls", async () => {
  const files = await site();
  await runInProcess(["render", ...place], { files });
  await inspect(files, "--html", "/site/page.html");
  const page = files.text("/site/page.html");
  const shown = textOf(page);
  const scripts = [...files.files.keys()].filter((path) => /^\/site\/assets\/.*\.sh$/.test(path));
  assert.ok(scripts.length > 100);
  for (const path of scripts) {
    const text = files.text(path);
    if (shown.includes(text)) continue;
    assert.deepEqual(text.split("\n").filter((line) => !shown.includes(`${line}\n`)), [], path);
  }
  const step = (name: string): string =>
    textOf(
      page.split("<li ").find((part) => part.includes(`<strong>${name}</strong>`))?.split(
        "</li>",
      )[0] ?? "",
    );
  assert.match(
    step("control-plane"),
    /kubeadm reset --force[^]*delete node|delete node[^]*kubeadm reset --force/,
  );
  assert.match(step("etcd"), /member remove/);
  assert.match(step("packages"), /apt-get --quiet|dnf --quiet/);
  assert.match(step("access"), /tee --append/);
  assert.doesNotMatch(step("access"), /kubeadm reset/);
});

Deno.test("inspect --summary says on one screen what changes on a machine", async () => {
  const files = new ProgramFiles();
  const definition = { masters: ["10.0.0.1", "10.0.0.2", "10.0.0.3"], workers: ["10.0.0.4"] };
  files.edit("/site/cluster.json", JSON.stringify(definition));
  const { code, stdout } = await inspect(files, "--summary");
  assert.equal(code, 0);
  assert.ok(stdout.split("\n").length <= 50, stdout);
  const words = [
    "kubeadm 1.",
    "hakube-api-failover",
    "tcp/10250",
    "net.ipv4.ip_forward=1",
    "swap off",
  ];
  for (const word of [...words, "api-failover.sh", "authorized_keys", "on masters also: etcd"]) {
    assert.ok(stdout.includes(word), word);
  }
  assert.ok((await inspect(files)).stdout.startsWith(stdout));
  assert.doesNotMatch((await inspect(files, "worker0", "--summary")).stdout, /tcp\/2379/);
});

Deno.test("inspect names no load balancer if the API has the address of a master", async () => {
  assert.match((await inspect(await site(), "--summary")).stdout, /, your load balancer$/m);
  const files = await site({
    masters: ["10.9.0.1"],
    masterLoadBalancerAddress: undefined,
    loadBalancer: undefined,
  });
  const { stdout } = await inspect(files, "--summary");
  assert.match(stdout, /10\.9\.0\.1:6443, the address of master0$/m);
  await inspect(files, "--html", "/site/page.html");
  assert.match(files.text("/site/page.html"), /no load balancer/);
});
