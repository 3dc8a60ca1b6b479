import assert from "node:assert/strict";
import { runInit, textOf } from "../../../../tests/support/in_process/run_init.ts";
import { defaultKubernetes } from "../../../catalog/kubernetes.ts";
import { Workstation } from "../../../../tests/support/in_process/workstation.ts";

const sshConfig = `Host master-a master-b master-c
  User debian
Host master-a
  HostName 10.2.0.10
Host master-b
  HostName 10.2.0.11
Host master-c
  HostName 10.2.0.12
`;

const nodes = ["--masters", "10.2.0.10-12", "--address", "kube.example.com"];

Deno.test("init writes a definition from options, without default values", async () => {
  const { code, files, added } = await runInit([
    ...[...nodes, "--master-names", "m0", "--workers", "10.2.0.20"],
    ...["--network", "flannel", "--kubernetes-version", "1.36.4"],
  ]);
  assert.equal(code, 0);
  assert.deepEqual(added, [".gitignore", "cluster.json", "hakube.schema.json"]);
  assert.equal(
    await textOf(files),
    `// Cluster definition, created by hakube init. To see all keys: hakube help definition
{
  "$schema": "./hakube.schema.json",
  // You cannot rename the cluster after the installation.
  "clusterName": "demo",
  // Address of the Kubernetes API. The default port is 6443.
  "masterLoadBalancerAddress": "kube.example.com",
  // To upgrade the cluster later: change this, then run hakube apply.
  "kubernetesVersion": "1.36.4",
  // privateIP: used by the other nodes, and by hakube unless there is a publicIP.
  "masters": [
    { "nodeName": "m0", "privateIP": "10.2.0.10" },
    { "nodeName": "m1", "privateIP": "10.2.0.11" },
    { "nodeName": "m2", "privateIP": "10.2.0.12" }
  ],
  "workers": [
    { "nodeName": "worker0", "privateIP": "10.2.0.20" }
  ]
}
`,
  );
  await new Workstation({ files }).succeed("render", "cluster.json");
});

const invalid: readonly (readonly [args: readonly string[], error: RegExp])[] = [
  [[], /missing --masters\n {2}hint/],
  [["prod.txt"], /not "prod\.txt"\n {2}hint: .*hakube init prod\.yaml\n/],
  [["--masters", "10.2.0.10-11", "--address", "x"], /--masters "10\.2\.0\.10-11": .*masters/],
  [["--masters", "10.2.0.300", "--address", "x"], /privateIP "10\.2\.0\.300" is not an IP address/],
  [["--masters", "db1", "--no-try-login"], /neither an address nor a host.*\n.*--no-try-login/],
  [["--masters", "10.2.0.1o"], /neither an address nor a host/],
  [["--masters", "root@db1"], /host name without a user/],
  [["--masters", "db1", "--node-network", "10.2.0.0/33"], /not a list of networks/],
  [
    ["--masters", "10.2.0.10", "--workers", "203.0.113.5", "--node-network", "10.2.0.0/24"],
    /outside --node-network 10\.2\.0\.0\/24: worker0 \(203\.0\.113\.5\)/,
  ],
  [["--masters", "10.2.0.10", "--address", "a_b"], /--address "a_b": .* is not an IP address/],
  [["--masters", "10.2.0.10", "--workers", "10.2.0.10"], /--workers .*10\.2\.0\.10/],
  [[...nodes, "--network", "romana"], /--network "romana": .*is not a bundled hook/],
  [[...nodes, "--network", "./none.sh"], /--network .*cannot read the networkProvider script/],
  [[...nodes, "--pod-network", "10.2.0.0/16"], /--pod-network .*inside podNetworkCIDR/],
  [[...nodes, "--kubernetes-version", "1.12.0"], /--kubernetes-version "1\.12\.0"/],
  [
    [...nodes, "--login-key", "~/.ssh/none"],
    /file not found: "~\/\.ssh\/none"\n.*--make-login-key/,
  ],
  [
    [...nodes, "--make-login-key"],
    /--make-login-key needs the SSH password.*\n.*--ssh-password-file/,
  ],
  [["--masters", "10.2.0.10", "10.2.0.11"], /not "10\.2\.0\.11"\n.*commas/],
  [[...nodes, "/cluster.json"], /missing --cluster-name\n {2}hint/],
  [["--terraform", "none.json"], /file not found: "none\.json"/],
  [["--terraform", "my file.json"], /terraform output -json >'my file\.json'/],
  [[...nodes, "no/such/cluster.json"], /directory not found: "no\/such"/],
  [[...nodes, "no such/cluster.json"], /mkdir -p 'no such'/],
];

Deno.test("init reports invalid and missing options, and writes nothing", async (t) => {
  for (const [args, error] of invalid) {
    await t.step(args.join(" "), async () => {
      const { code, stdout, stderr, added } = await runInit(args);
      assert.deepEqual([code, stdout, added], [2, "", []], stderr);
      assert.match(stderr, error);
    });
  }
});

Deno.test("init does not add a second definition with a default name", async () => {
  const texts = { "cluster.yaml": "masters: [10.2.0.10]" };
  const refused = await runInit(nodes, texts);
  assert.deepEqual([refused.code, refused.added], [2, []]);
  assert.match(refused.stderr, /already has a cluster definition: cluster\.yaml\n {2}hint/);
  assert.equal((await runInit([...nodes, "staging.yaml"], texts)).code, 0);
});

Deno.test("init overwrites a file only with --force", async () => {
  const texts = { "cluster.json": "{ mine }" };
  const refused = await runInit(nodes, texts);
  assert.equal(refused.code, 2);
  assert.match(refused.stderr, /"cluster\.json" exists\n {2}hint: .*--force/);
  assert.equal(await textOf(refused.files), texts["cluster.json"]);
  const forced = await runInit([...nodes, "--force"], texts);
  assert.equal(forced.code, 0);
  assert.match(await textOf(forced.files), /kube\.example\.com/);
});

Deno.test("init does not replace or use a schema that hakube did not write", async () => {
  const texts = { "hakube.schema.json": "{}" };
  const { code, files } = await runInit(nodes, texts);
  assert.equal(code, 0);
  assert.equal(await textOf(files, "hakube.schema.json"), "{}");
  assert.doesNotMatch(await textOf(files), /\$schema/);
});

Deno.test("init - writes to standard output and creates no file", async () => {
  const complete = [...nodes, "--workers", "10.2.0.20"];
  const { code, stdout, stderr, added } = await runInit([...complete, "-"]);
  assert.deepEqual([code, added, stderr], [0, [], ""]);
  assert.match(stdout, /^\/\/ .*\n\{\n {2}\/\/ You cannot/);
  const { stdout: json } = await runInit([...nodes, "--json"]);
  assert.deepEqual(JSON.parse(json), {
    apiVersion: "hakube/v1",
    kind: "DefinitionWritten",
    path: "cluster.json",
  });
  const document = await runInit([...complete, "--json", "-"]);
  assert.deepEqual([JSON.parse(document.stdout).text, document.added], [stdout, []]);
});

Deno.test("init - shows no file name in warnings", async () => {
  const { code, stderr } = await runInit(["--masters", "10.2.0.10", "-"]);
  assert.equal(code, 0);
  assert.match(stderr, /^standard output:\d+:\d+: warning: 1 master is not highly available/);
  assert.doesNotMatch(stderr, /cluster\.json/);
});

Deno.test("init uses hosts from ~/.ssh/config whose names look like masters", async () => {
  const texts = { "/home/me/.ssh/config": sshConfig };
  const { code, files } = await runInit(["--address", "kube.example.com", "--no-schema"], texts);
  assert.equal(code, 0);
  const text = await textOf(files);
  assert.ok(text.includes(
    '{ "nodeName": "master-a", "privateIP": "10.2.0.10", "sshHost": "master-a" }',
  ));
  assert.doesNotMatch(text, /sshLoginUser/);
});

Deno.test("init takes a HostName of ~/.ssh/config only if it is in --node-network", async () => {
  const texts = { "/home/me/.ssh/config": "Host cp0\n  HostName 203.0.113.5\n" };
  const words = ["--masters", "cp0", "--no-try-login", "--node-network"];
  const outside = await runInit([...words, "10.2.0.0/24"], texts);
  assert.equal(outside.code, 2);
  assert.match(outside.stderr, /HostName of "cp0" .* does not fit --node-network/);
  const inside = await runInit([...words, "203.0.113.0/24"], texts);
  assert.match(await textOf(inside.files), /"privateIP": "203\.0\.113\.5"/);
});

Deno.test("init writes a chosen user that is the default, so that ~/.ssh/config cannot replace it", async () => {
  const texts = { "/home/me/.ssh/config": "Host *\n  User other\n" };
  const { files } = await runInit(["--masters", "10.2.0.10", "--login-user", "ubuntu"], texts);
  assert.match(await textOf(files), /"sshLoginUser": "ubuntu"/);
});

Deno.test("init reads terraform output from a file or standard input", async () => {
  const output = JSON.stringify({ masters: { value: { a: { private_ip: "10.40.0.10" } } } });
  const file = await runInit(["--terraform", "out.json"], { "out.json": output });
  const input = await runInit(["--terraform", "-"], {}, { stdin: output });
  for (const { code, files, stderr } of [file, input]) {
    assert.equal(code, 0, stderr);
    const text = await textOf(files);
    assert.match(text, /"masterLoadBalancerAddress": "10\.40\.0\.10"/);
    // The default range contains a node.
    assert.match(text, /"podNetworkCIDR": "10\.244\.0\.0\/16"/);
  }
});

Deno.test("init rejects terraform output that is not a valid definition", async () => {
  for (
    const definition of [{ masters: "10.0.0.1" }, { masters: [5] }, { masters: [], x: 1 }, {
      masters: [{ nodeName: "A b", privateIP: "10.0.0.1" }],
    }]
  ) {
    const output = JSON.stringify({ cluster_definition: { value: definition } });
    const { code, stderr, added } = await runInit(["--terraform", "-"], {}, { stdin: output });
    assert.deepEqual([code, added], [2, []], stderr);
    assert.match(stderr, /^error: standard input does not contain a valid definition: /);
  }
});

Deno.test("init writes YAML if the name of the file says so", async () => {
  const { code, files } = await runInit(["cluster.yaml", ...nodes, "--load-balancer", "external"]);
  assert.equal(code, 0);
  assert.equal(
    await textOf(files, "cluster.yaml"),
    `# yaml-language-server: $schema=./hakube.schema.json
# Cluster definition, created by hakube init. To see all keys: hakube help definition

# You cannot rename the cluster after the installation.
clusterName: demo
# Address of the Kubernetes API. The default port is 6443.
masterLoadBalancerAddress: kube.example.com
# To upgrade the cluster later: change this, then run hakube apply.
kubernetesVersion: ${defaultKubernetes}
# privateIP: used by the other nodes, and by hakube unless there is a publicIP.
masters:
  - { nodeName: master0, privateIP: 10.2.0.10 }
  - { nodeName: master1, privateIP: 10.2.0.11 }
  - { nodeName: master2, privateIP: 10.2.0.12 }
`,
  );
  await new Workstation({ files }).succeed("validate");
});
