import assert from "node:assert/strict";
import { renderAssets } from "../../src/assets/render_assets.ts";
import { scriptRenderer } from "../../src/assets/render_script.ts";
import { readTemplates } from "../../src/assets/templates.ts";
import { loadDefinition } from "../../src/cli/session/load_cluster.ts";
import { planCluster } from "../../src/plan/plan_cluster.ts";
import { ProgramFiles, runInProcess } from "../fakes/cli_context.ts";
import { FixedClock } from "../fakes/fixed_clock.ts";
import { markInstalled } from "../fakes/installed_assets.ts";
import { Rendering } from "../fakes/rendering.ts";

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
  const plan = planCluster(definition);
  await renderAssets(
    plan,
    scriptRenderer(plan, await readTemplates(files)),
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
