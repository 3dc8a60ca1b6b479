import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { parse } from "yaml";
import { ProgramFiles, runInProcess } from "../support/fakes/cli_context.ts";
import { FixedClock } from "../support/fakes/fixed_clock.ts";
import { validDefinition } from "../support/fakes/valid_definition.ts";
import { Workstation } from "../support/in_process/workstation.ts";
import { markInstalled } from "../support/in_process/installed_assets.ts";

const kubeconfig = ["kubeconfig", "/site/cluster.json", "--assets-dir", "/site/assets"];

const details = "  server https://10.88.0.9:6443, valid until 2026-11-24 12:00 UTC\n";

async function renderedSite(
  masterLoadBalancerAddress = "10.88.0.9",
  changes: object = {},
): Promise<ProgramFiles> {
  const files = new ProgramFiles();
  const plain = {
    hooks: undefined,
    snapshots: undefined,
    dockerVersion: undefined,
    sshJumpHost: undefined,
  };
  const definition = validDefinition({ masterLoadBalancerAddress, ...plain, ...changes });
  files.edit("/site/cluster.json", JSON.stringify(definition));
  const args = ["render", "/site/cluster.json", "--assets-dir", "/site/assets"];
  await new Workstation({ files }).succeed(...args);
  await markInstalled({ files, clock: new FixedClock() }, "/site/assets");
  return files;
}

Deno.test("kubeconfig prints the same data as YAML and as JSON", async () => {
  const files = await renderedSite();
  const yaml = await runInProcess(kubeconfig, { files });
  const json = await runInProcess([...kubeconfig, "--json"], { files });
  const [a, b] = [parse(yaml.stdout), JSON.parse(json.stdout)];
  assert.deepEqual([b.apiVersion, b.kind], ["v1", "Config"]);
  assert.throws(() => JSON.parse(yaml.stdout), SyntaxError);
  for (const { users: [entry] } of [a, b]) {
    assert.match(entry.user["client-key-data"], /^[A-Za-z0-9+/=]+$/);
    // Every call creates a new key.
    entry.user = {};
  }
  assert.deepEqual(a, b);
  assert.deepEqual([json.code, json.stderr], [0, ""]);
});

Deno.test("kubeconfig --output writes YAML even with --json, and prints the path", async () => {
  const files = await renderedSite();
  const args = [...kubeconfig, "--output", "/site/kubeconfig", "--json"];
  const { code, stdout, stderr } = await runInProcess(args, { files });
  assert.deepEqual([code, stderr], [0, ""]);
  const [{ user }] = parse(files.text("/site/kubeconfig")).users;
  const { validTo } = new X509Certificate(atob(user["client-certificate-data"]));
  assert.deepEqual(JSON.parse(stdout), {
    apiVersion: "hakube/v1",
    kind: "KubeconfigWritten",
    path: "/site/kubeconfig",
    context: "hakube-admin@lab",
    server: "https://10.88.0.9:6443",
    expires: new Date(validTo).toISOString(),
  });
  assert.match(files.text("/site/kubeconfig"), /^apiVersion: v1\nkind: Config\n/);
});

Deno.test("kubeconfig --output needs a file name", async () => {
  const files = await renderedSite();
  const { code, stdout, stderr } = await runInProcess([...kubeconfig, "--output", ""], { files });
  assert.deepEqual([code, stdout], [2, ""]);
  assert.match(stderr, /^error: --output "" is not a valid file name\n {2}hint: /);
});

Deno.test("kubeconfig warns if it expires before its --ttl, except with --quiet", async () => {
  const files = await renderedSite();
  const long = [...kubeconfig, "--ttl", "99999d"];
  const { stdout, stderr } = await new Workstation({ files }).succeed(...long);
  assert.match(
    stderr,
    /^warning: the kubeconfig expires on 20\d\d-[^ ]+Z instead of after 99999d, [^\n]+\n$/,
  );
  assert.match(stdout, /^apiVersion: v1\n/);
  assert.equal((await runInProcess([...long, "--quiet"], { files })).stderr, "");
});

Deno.test("kubeconfig --output shows how to use the file", async () => {
  const files = await renderedSite();
  const { code, stdout, stderr } = await runInProcess(
    [...kubeconfig, "--output", "/site/my config"],
    { files },
  );
  assert.deepEqual([code, stdout], [0, ""]);
  assert.equal(
    stderr,
    `wrote /site/my config\n${details}Next: kubectl --kubeconfig '/site/my config' get nodes\n`,
  );
});

const merge = [...kubeconfig, "--merge"];
const home = "/home/me/.kube/config";

/** A file in kubectl's layout, with comments. */
const other = `# my clusters
apiVersion: v1
kind: Config
clusters:
- cluster:
    server: https://work.example.com # through the VPN
    insecure-skip-tls-verify: true
  name: work
contexts:
- context:
    cluster: work
    user: me
  name: work
current-context: work
preferences: {}
users:
# Do not share this one.
- name: me
  user:
    token: "0123"
`;

Deno.test("kubeconfig --merge creates ~/.kube/config, and switches to the cluster", async () => {
  const files = await renderedSite();
  const { code, stdout, stderr } = await runInProcess(merge, { files });
  assert.deepEqual([code, stdout], [0, ""]);
  assert.equal(
    stderr,
    `switched to context "hakube-admin@lab" in ${home}\n${details}Next: kubectl get nodes\n`,
  );
  assert.equal((await files.stat(home))?.mode, 0o600);
  assert.equal((await files.stat("/home/me/.kube"))?.mode, 0o700);
  assert.deepEqual(await files.list("/home/me/.kube"), ["config"]);
  const printed = parse((await runInProcess(kubeconfig, { files })).stdout);
  const written = parse(files.text(home));
  for (const document of [printed, written]) document.users[0].user = {};
  assert.deepEqual(written, printed);
});

Deno.test("kubeconfig --merge keeps all other lines of the file", async () => {
  const files = await renderedSite();
  files.edit(home, other);
  await new Workstation({ files }).succeed(...merge);
  const kept = new Set(files.text(home).split("\n"));
  const missing = other.split("\n").filter((line) => !kept.has(line));
  assert.deepEqual(missing, ["current-context: work"]);
  const { clusters, users, contexts, ...rest } = parse(files.text(home));
  const names = [clusters, users, contexts].map((list) =>
    list.map(({ name }: { name: string }) => name)
  );
  assert.deepEqual(names, [["work", "lab"], ["me", "hakube-admin@lab"], [
    "work",
    "hakube-admin@lab",
  ]]);
  assert.equal(rest["current-context"], "hakube-admin@lab");
});

Deno.test("kubeconfig --merge replaces the cluster's old certificate and keeps its namespace", async () => {
  const files = await renderedSite();
  files.edit(home, other);
  await runInProcess(merge, { files });
  const before = files.text(home).replace(/^( +)user: hakube-admin@lab$/m, "$&\n$1namespace: web");
  files.edit(home, before);
  await new Workstation({ files }).succeed(...merge);
  const secrets = /^ +client-(?:certificate|key)-data: .*$/gm;
  assert.notEqual(files.text(home), before);
  assert.equal(files.text(home).replace(secrets, ""), before.replace(secrets, ""));
});

Deno.test("kubeconfig --merge does not change a file that it cannot read", async () => {
  const files = await renderedSite();
  const texts = ["clusters: [", "just a text", "clusters: {}", "- a list", "kind: Pod", "a: \xff"];
  for (const text of texts) {
    const bytes = Uint8Array.from(text, (character) => character.charCodeAt(0));
    files.files.set(home, { bytes, mode: 0o644 });
    const { code, stderr } = await runInProcess(merge, { files });
    assert.equal(code, 2, text);
    assert.match(stderr, /^error: "\/home\/me\/.kube\/config" is not a valid kubeconfig/, text);
    assert.deepEqual(files.files.get(home), { bytes, mode: 0o644 });
  }
  assert.deepEqual(await files.list("/home/me/.kube"), ["config"]);
});

Deno.test("kubeconfig --merge reads JSON, and empty lists of kubectl", async () => {
  const files = await renderedSite();
  for (
    const text of ["", "# empty\n", "clusters: null\nusers:\ncontexts: []\n", '{\n\t"users": []\n}']
  ) {
    files.edit(home, text);
    const { code, stderr } = await runInProcess(merge, { files });
    assert.equal(code, 0, `${text}: ${stderr}`);
    assert.equal(parse(files.text(home)).contexts[0].name, "hakube-admin@lab");
    if (!text.startsWith("{")) assert.match(files.text(home), /^contexts:\n- name: /m);
  }
});

Deno.test("kubeconfig --merge replaces another cluster of the same name only with --force", async () => {
  const files = await renderedSite();
  await runInProcess(merge, { files });
  const first = files.text(home);
  const second = await renderedSite("10.88.0.8");
  second.edit(home, first);
  const { stderr } = await new Workstation({ files: second }).fail(2, ...merge);
  assert.match(stderr, /already has another cluster with the name "lab"\n {2}hint: to keep both/);
  assert.equal(second.text(home), first);
  await new Workstation({ files: second }).succeed(...merge, "--force");
  assert.equal(parse(second.text(home)).clusters.length, 1);
  assert.notEqual(second.text(home), first);
});

Deno.test("kubeconfig --merge keeps the login of another cluster that has the name of its user", async () => {
  const files = await renderedSite();
  const text = "clusters: [{name: old, cluster: {server: 'https://old'}}]\n" +
    "contexts: [{name: old, context: {cluster: old, user: hakube-admin@lab}}]\n";
  files.edit(home, text);
  const { code, stderr } = await runInProcess(merge, { files });
  assert.deepEqual([code, files.text(home)], [2, text]);
  assert.match(stderr, /another cluster with the name "hakube-admin@lab"/);
});

Deno.test("kubeconfig --merge accepts a new CA, or a new address of the API", async () => {
  const files = await renderedSite();
  await runInProcess(merge, { files });
  const newCA = await renderedSite();
  newCA.edit(home, files.text(home));
  await new Workstation({ files: newCA }).succeed(...merge);
  const [{ cluster }] = parse(newCA.text(home)).clusters;
  const ca = newCA.text("/site/assets/pki/kubernetes/ca.crt");
  assert.equal(atob(cluster["certificate-authority-data"]), ca);
  const server = "https://10.88.0.8:6443";
  await new Workstation({ files: newCA }).succeed(...merge, "--server", server);
  assert.equal(parse(newCA.text(home)).clusters[0].cluster.server, server);
});

Deno.test("kubeconfig --merge chooses the same file as kubectl config", async () => {
  const run = async (list: string, existing: string[], ...args: string[]) => {
    const files = await renderedSite();
    for (const path of existing) files.edit(path, "");
    const environment = { HOME: "/home/me", KUBECONFIG: list };
    const result = await runInProcess([...merge, ...args, "--json"], { files, environment });
    return JSON.parse(result.stdout).path;
  };
  assert.equal(await run("", []), home);
  assert.equal(await run("/site/a:/site/b", ["/site/b"]), "/site/b");
  assert.equal(await run("/site/a:/site/b", ["/site/a", "/site/b"]), "/site/a");
  assert.equal(await run(":/site/a:/site/b:", []), "/site/b");
  assert.equal(await run("/site/a", [], "--output", "/site/c"), "/site/c");
});

Deno.test("kubeconfig --merge refuses a file that another program is changing", async () => {
  const files = await renderedSite();
  files.edit(home, other);
  files.edit(`${home}.lock`, "");
  const { stderr } = await new Workstation({ files }).fail(2, ...merge);
  assert.match(stderr, /^error: another program is changing "\/home\/me\/.kube\/config"\n/);
  assert.deepEqual([files.text(home), files.text(`${home}.lock`)], [other, ""]);
});

Deno.test("kubeconfig --merge keeps a private copy, and hides the file from other users", async () => {
  const files = await renderedSite();
  files.edit(home, other);
  const { stderr } = await runInProcess(merge, { files });
  const backup = `${home}.hakube-backup`;
  assert.ok(
    stderr.includes(`  copy of the old file: ${backup}\n  changed its mode to 600`),
    stderr,
  );
  assert.equal(files.text(backup), other);
  assert.deepEqual([files.files.get(home)?.mode, files.files.get(backup)?.mode], [0o600, 0o600]);
  assert.doesNotMatch((await runInProcess(merge, { files })).stderr, /its mode/);
});

Deno.test("kubeconfig --merge looks for the name in every file of KUBECONFIG", async () => {
  const files = await renderedSite();
  const environment = { KUBECONFIG: "/site/none:/site/a:/dev/null:/site/b" };
  files.edit("/site/a", "current-context: work\n");
  files.edit("/site/b", other.replaceAll(": work", ": lab"));
  const before = files.snapshot();
  const { code, stderr } = await runInProcess(merge, { files, environment });
  assert.deepEqual([code, files.snapshot()], [2, before]);
  assert.match(stderr, /^error: "\/site\/b" already has another cluster with the name "lab"/);

  const same = "clusters: [{name: lab, cluster: {server: 'https://10.88.0.9:6443', proxy-url: x}}]";
  files.edit("/site/b", same);
  await new Workstation({ files, environment }).succeed(...merge);
  assert.equal(parse(files.text("/site/a")).clusters[0].cluster["proxy-url"], "x");
  assert.equal(files.text("/site/b"), same);
});

Deno.test("kubeconfig --user names the person, and says what a missing option means", async () => {
  const files = await renderedSite();
  for (
    const [options, subject, note] of [
      ["--user a+b@example.com --group viewers", ["viewers", "a+b@example.com"], /^$/],
      ["--user operator", ["kubeadm:cluster-admins", "operator"], /operator is an administrator/],
      ["--group system:masters", ["system:masters", "hakube-admin"], /add --user NAME/],
      ["--user system:a --group system:b --allow-reserved-name", ["system:b", "system:a"], /^$/],
    ] as const
  ) {
    const { stdout, stderr } = await runInProcess([...kubeconfig, ...options.split(" ")], {
      files,
    });
    assert.match(stderr, note);
    const [{ name, user }] = parse(stdout).users;
    const certificate = new X509Certificate(atob(user["client-certificate-data"]));
    assert.equal(certificate.subject.replaceAll("\\", ""), `O=${subject[0]}\nCN=${subject[1]}`);
    assert.equal(name, `${subject[1]}@lab`);
  }
});

Deno.test("kubeconfig --user refuses reserved and invalid names", async () => {
  for (
    const [error, ...options] of [
      [/is reserved/, "system:node:m0"],
      [/is reserved/, "hakube:autoscaling"],
      [/is reserved/, "kubernetes-admin"],
      [/--group "system:masters" is reserved/, "operator", "--group", "system:masters"],
      [/not a valid user name/, ""],
      [/not a valid user name/, "a".repeat(65)],
      [/not a valid user name/, "a,O=b", "--allow-reserved-name"],
    ] as const
  ) {
    const { code, stdout, stderr } = await runInProcess([...kubeconfig, "--user", ...options], {});
    assert.deepEqual([code, stdout], [2, ""]);
    assert.match(stderr, error);
  }
});

Deno.test("kubeconfig --group suggests a command that needs no rights", async () => {
  const words = [...kubeconfig, "--group", "viewers", "--output", "/site/viewer"];
  const { stderr } = await runInProcess(words, { files: await renderedSite() });
  assert.match(stderr, /^Next: kubectl --kubeconfig \/site\/viewer auth whoami$/m);
});

Deno.test("kubeconfig says when kubectl needs a tunnel", async () => {
  const files = await renderedSite(undefined, { sshJumpHost: "gate" });
  const { stderr } = await runInProcess(kubeconfig, { files });
  assert.match(stderr, /behind a jump host.*\n.*hakube tunnel/);
  const withServer = await runInProcess([...kubeconfig, "--server=https://127.0.0.1:6443"], {
    files,
  });
  assert.equal(withServer.stderr, "");
});

Deno.test("kubeconfig has a context for each master if only nodes have a load balancer", async () => {
  const files = await renderedSite(undefined, {
    clusterName: "lab",
    masters: ["10.88.0.10", "10.88.0.11", "10.88.0.12"],
    ...{ masterLoadBalancerAddress: undefined, loadBalancer: undefined, masterFQDNs: undefined },
  });
  const path = "/site/kubeconfig";
  const merge = () => runInProcess([...kubeconfig, "--merge", "--output", path], { files });
  const read = async () => parse(new TextDecoder().decode(await files.read(path)));
  // A file of an earlier release has one context, to which the user has added a namespace.
  await runInProcess([...kubeconfig, "--server=https://10.88.0.10:6443", "-o", path], { files });
  const old = await read();
  assert.equal(old.contexts.length, 1);
  old.contexts[0].context.namespace = "shop";
  files.edit(path, JSON.stringify(old));

  assert.match(
    (await merge()).stderr,
    /down:\n {2}kubectl config use-context hakube-admin@lab\/master1\n/,
  );
  await merge();
  const { clusters, contexts, users, "current-context": current } = await read();
  const names = ["lab", "lab/master0", "lab/master1", "lab/master2"];
  assert.deepEqual(
    clusters,
    [10, 10, 11, 12].map((last, index) => ({
      name: names[index],
      cluster: { ...old.clusters[0].cluster, server: `https://10.88.0.${last}:6443` },
    })),
  );
  assert.deepEqual(
    contexts,
    names.map((cluster) => ({
      name: `hakube-admin@${cluster}`,
      context: { cluster, user: "hakube-admin@lab", namespace: "shop" },
    })),
  );
  assert.deepEqual([users.length, current], [1, "hakube-admin@lab"]);
});

Deno.test("a kubeconfig checks the name kubernetes if the certificate lacks the address of its server", async () => {
  const local = { masterLoadBalancerAddress: undefined, loadBalancer: undefined };
  const external = { masterLoadBalancerAddress: "10.0.0.200", masterFQDNs: ["api.example.com"] };
  const cases = [
    [local, { "127.0.0.1:6443": undefined, "localhost:16443": "kubernetes" }],
    [external, {
      "127.0.0.1:6443": "kubernetes",
      "[::1]:6443": "kubernetes",
      "nat.example.com": "kubernetes",
      "API.example.com:6443": undefined,
      "10.0.0.200:6443": undefined,
    }],
  ] as const;
  for (const [changes, servers] of cases) {
    const files = await renderedSite(undefined, changes);
    for (const [server, name] of Object.entries(servers)) {
      const words = [...kubeconfig, `--server=https://${server}`, "--json"];
      const { stdout } = await runInProcess(words, { files });
      assert.equal(JSON.parse(stdout).clusters[0].cluster["tls-server-name"], name, server);
    }
  }
});
