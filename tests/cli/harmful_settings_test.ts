import assert from "node:assert/strict";
import { renderAssets } from "../../src/assets/render_assets.ts";
import { scriptRenderer } from "../../src/assets/render_script.ts";
import { readTemplates } from "../../src/assets/templates.ts";
import { clusterSpec } from "../../src/spec/cluster_spec.ts";
import { loadDefinition } from "../../src/workspace/load_definition.ts";
import { ProgramFiles, runInProcess } from "../support/fakes/cli_context.ts";
import { FixedClock } from "../support/fakes/fixed_clock.ts";
import { markInstalled } from "../support/in_process/installed_assets.ts";
import { Rendering } from "../support/in_process/rendering.ts";

const path = "/site/cluster.yaml";
const masters = "masters: [10.20.0.10, 10.20.0.11, 10.20.0.12]\n";

const harmful = `${masters}kubeadm:
  clusterConfiguration:
    featureGates: { EtcdLearnerMode: true }
    proxy: { disabled: true }
    apiServer:
      extraArgs:
        - { name: encryption-provider-config, value: "" }
        - { name: audit-log-path, value: /dev/null }
        - { name: authorization-mode, value: RBAC }
        - { name: disable-admission-plugins, value: NodeRestriction }
        - { name: service-cluster-ip-range, value: 10.1.0.0/16 }
`;

/** A running cluster with settings that `hakube render` refuses. */
async function runningCluster(): Promise<ProgramFiles> {
  const files = new ProgramFiles();
  files.edit(path, harmful);
  const ports = new Rendering(files);
  const noInput = () => Promise.resolve(new Uint8Array());
  const { definition } = await loadDefinition(path, ports, noInput, { allowTwoMasters: false });
  const spec = clusterSpec(definition);
  await renderAssets(
    spec,
    scriptRenderer(spec, await readTemplates(files)),
    "/site/assets",
    ports,
    {
      overwriteSecrets: false,
      destroyCluster: undefined,
      overwriteScripts: true,
      prune: false,
    },
  );
  await markInstalled({ files, clock: new FixedClock() }, "/site/assets");
  return files;
}

Deno.test("commands that create or change settings refuse harmful ones", async () => {
  const files = await runningCluster();
  const before = files.snapshot();
  for (const command of ["validate", "render", "install", "apply", "upgrade"]) {
    const { code, stderr } = await runInProcess([command, path], { files });
    assert.equal(code, 3, `${command}: ${stderr}`);
    assert.equal(stderr.match(/: error: /g)?.length, 7, stderr);
  }
  assert.deepEqual(files.snapshot(), before);
});

Deno.test("commands that only operate a cluster work with harmful settings", async () => {
  const files = await runningCluster();
  for (const command of ["kubeconfig", "show", "images", "inspect"]) {
    const { code, stderr } = await runInProcess([command, path], { files });
    assert.equal(code, 0, `${command}: ${stderr}`);
  }
});

Deno.test("inspect describes the merged settings", async () => {
  const { stdout, stderr } = await runInProcess(["inspect", path], {
    files: await runningCluster(),
  });
  assert.equal(stderr.match(/: warning: /g)?.length, 8, stderr);
  assert.match(stdout, /services 10\.1\.0\.0\/16 \(without kube-proxy\)$/m);
  assert.match(stdout, /Secrets +not encrypted in etcd$/m);
  assert.match(stdout, /audit +no log$/m);
  assert.match(stdout, /rights +RBAC; without NodeRestriction$/m);
});

Deno.test("inspect says which settings are in files that it cannot read", async () => {
  const files = new ProgramFiles();
  files.edit(
    path,
    `${masters}encryptionAtRest: false
kubeadm:
  initConfiguration: { patches: { directory: /etc/patches } }
  clusterConfiguration:
    apiServer:
      extraArgs:
        - { name: encryption-provider-config, value: /etc/kubernetes/pki/kms.yaml }
        - { name: authorization-config, value: /etc/kubernetes/pki/authorization.yaml }
`,
  );
  const { stdout } = await runInProcess(["inspect", path], { files });
  assert.match(stdout, /Secrets +as your own encryption-provider-config says/);
  assert.match(stdout, /audit +log to \/var\/log\/kubernetes\/audit\/audit\.log$/m);
  assert.match(stdout, /rights +as your own authorization-config says; with NodeRestriction$/m);
  assert.match(stdout, /patches +your files in "\/etc\/patches" can change/);
});

Deno.test("validate names settings that stop a kubelet, or open it", async () => {
  const anonymous = "authentication: { anonymous: { enabled: true } }";
  const cases = [
    ["readOnlyPort: 10255", "", /warning: with readOnlyPort/],
    [anonymous, "", /warning: with anonymous access, only RBAC/],
    [
      `${anonymous}, authorization: { mode: AlwaysAllow }`,
      "",
      /error: with AlwaysAllow/,
    ],
    [
      "imageGCHighThresholdPercent: 70",
      "",
      /error: .*imageGCLowThresholdPercent is 80, and \w+ only 70/,
    ],
    [
      "imageGCLowThresholdPercent: 60",
      "imageGCHighThresholdPercent: 60",
      /:3:\d+: error: .* is 60, and \w+ only 60/,
    ],
    [
      "shutdownGracePeriod: 10s",
      "shutdownGracePeriodCriticalPods: 1m",
      /error: .*is longer than shutdownGracePeriod/,
    ],
    [
      "shutdownGracePeriod: 1m30s",
      "shutdownGracePeriodCriticalPods: 90s",
      /error: .*is longer than/,
    ],
    [
      "shutdownGracePeriod: 2m, shutdownGracePeriodCriticalPods: 1m",
      "shutdownGracePeriod: 30s",
      undefined,
    ],
    ["evictionSoft: { memory.available: null }", "", undefined],
    ["imageMaximumGCAge: 2m", "", /error: .*is not longer than imageMinimumGCAge/],
    ["imageMaximumGCAge: 1m, imageMinimumGCAge: 500ms", "", undefined],
    ["imageMaximumGCAge: 0s", "", undefined],
    ["evictionHard: { memory.free: 1Gi }", "", /error: .*does not know "memory.free"/],
    ["evictionHard: { memory.available: 110% }", "", /error: .*"110%" .* is out of range/],
    ["evictionHard: { memory.available: 0Mi }", "", /error: .*"0Mi" .* is out of range/],
    ["", "kubeReserved: { mem: 1Gi }", /error: .*does not know "mem" in kubeReserved/],
    ["memorySwap: { swapBehavior: UnlimitedSwap }", "", /error: .*not know "UnlimitedSwap"/],
    ["containerLogMaxFiles: 1", "", /error: .*containerLogMaxFiles is 1/],
    ["", "topologyManagerPolicy: single-numa", /error: .*has no value "single-numa"/],
    ["cpuManagerPolicy: static", "", /error: .*needs reserved CPUs/],
    ["systemReserved: { memory: 1GB }", "", /error: .*"1GB" in systemReserved is no quantity/],
    [
      "readOnlyPort: 0, imageGCLowThresholdPercent: 60",
      "imageGCHighThresholdPercent: 70",
      undefined,
    ],
    [
      "kubeReserved: { cpu: 250m }, evictionHard: { nodefs.available: 7.5% }",
      "cpuManagerPolicy: static",
      undefined,
    ],
  ] as const;
  for (const [shared, own, finding] of cases) {
    const worker = `{ nodeName: w0, privateIP: 10.20.0.20${
      own && `, kubeletConfiguration: { ${own} }`
    } }`;
    const stdin =
      `${masters}kubeadm: { kubeletConfiguration: { ${shared} } }\nworkers: [${worker}]\n`;
    const { stdout, stderr } = await runInProcess(["validate", "-"], { stdin });
    const text = stdout + stderr;
    if (finding === undefined) assert.doesNotMatch(text, /error|does not start|readOnlyPort/);
    else assert.equal(text.match(new RegExp(finding, "g"))?.length, 1, text);
  }
});

Deno.test("validate leaves it to the kubelet if a flag or a patch can complete a setting", async () => {
  const others = [
    'joinConfiguration: { nodeRegistration: { kubeletExtraArgs: [{ name: reserved-cpus, value: "0" }] } }',
    "joinConfiguration: { patches: { directory: /etc/patches } }",
  ];
  for (const other of others) {
    const stdin =
      `${masters}kubeadm: { kubeletConfiguration: { cpuManagerPolicy: static }, ${other} }\n`;
    const { code, stdout, stderr } = await runInProcess(["validate", "-"], { stdin });
    assert.equal(code, 0, stdout + stderr);
    assert.match(stdout + stderr, /warning: .*needs reserved CPUs/);
  }
});
