import assert from "node:assert/strict";
import { type Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { type HakubeEvent, HakubeProcess } from "../../cluster/hakube_process.ts";
import { addMachines, addressOf, lab, masters, onMachine } from "../../cluster/lab.ts";
import { oneWorkerCluster } from "./cluster_shapes.ts";
import { assertHealthy, measureSeconds, onEach, untilHealthyStatus } from "./running_cluster.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import type { Scenario } from "./scenario.ts";
import { addClientMetrics, assertNothingLost, SteadyClient } from "./steady_client.ts";
import { createSecrets, readSecret } from "./stored_secrets.ts";

/** Tests `hakube assets recover`. */
export const lostAssetsScenarios: readonly Scenario[] = [{
  id: "lost-assets",
  title: "Recover lost assets",
  what:
    "The assets are deleted, and hakube rebuilds them while a client reads and writes. It is killed in " +
    "each stage, and continues. Then a worker joins, a master is replaced, all certificates are renewed, and " +
    "a snapshot from before the loss is restored",
  cluster: oneWorkerCluster,
  leaves: "nothing",
  run: recoverAndUse,
}];

const recover = ["assets", "recover", "--yes", "--accept-new-host-keys"];

/** The start of each stage's title, and the step on a node at which hakube is killed there. */
const kills: readonly (readonly [title: string, step?: string])[] = [
  ["write"],
  ["take a snapshot"],
  ["replace the lost SSH keys", "m0 new-key"],
  ["make all masters trust", "m1 etcd"],
  ["install certificates", "m0 pki"],
  ["remove the lost CAs", "m2 control-plane"],
];

async function recoverAndUse(admin: Administrator, addMetric: AddMetric): Promise<void> {
  await createSecrets(admin);
  await admin.succeed("etcd", "snapshot", "old.db");
  await onEach(["m0"], "cp --recursive /etc/etcd/pki /run/old");
  assert.deepEqual(await mastersThatTrustLostCA(), masters);
  const lost = await recordedFacts(admin);
  await Deno.remove(`${admin.directory}/assets`, { recursive: true });

  const client = await SteadyClient.start(`${admin.directory}/kubeconfig`);
  const seconds = await measureSeconds(async () => {
    for (const [title, step] of kills) await killInStage(admin, title, step);
    await admin.succeed(...recover);
  });
  addMetric(`recovered, with ${kills.length} interruptions`, seconds);
  const report = await client.stop();
  addClientMetrics(addMetric, report);
  assertNothingLost(report);
  assert.deepEqual(await mastersThatTrustLostCA(), []);
  await assertOnlyNewKeys(admin);
  await untilHealthyStatus(admin, 180);
  const recovered = await recordedFacts(admin);
  await useAssets(admin, addMetric);
  await assertOnlyNewKeys(admin);
  assert.deepEqual(report.failed, []);
  assert.deepEqual(recovered, lost);
}

async function recordedFacts({ directory }: Administrator): Promise<object> {
  const record = JSON.parse(await Deno.readTextFile(`${directory}/assets/cluster.json`));
  const { createdWith, etcdClusterId, versions, settings, unfinished, encryption } = record;
  return { createdWith, etcdClusterId, versions, settings, unfinished, encryption };
}

async function killInStage(
  { directory }: Administrator,
  title: string,
  step?: string,
): Promise<void> {
  let stage = "";
  const process = new HakubeProcess(
    directory,
    recover,
    (event: HakubeEvent & { title?: string }) => {
      if (event.kind === "Stage") stage = event.title ?? "";
      const isAtStep = step === undefined || `${event.node} ${event.step}` === step;
      if (stage.startsWith(title) && isAtStep) void process.kill();
    },
  );
  await process.expectExitCode(128 + 9);
}

async function useAssets(admin: Administrator, addMetric: AddMetric): Promise<void> {
  const measure = async (name: string, ...words: string[]): Promise<void> =>
    addMetric(name, await measureSeconds(() => admin.succeed(...words)));
  const define = async (...names: string[]): Promise<void> => {
    await admin.redefine({
      workers: names.map((nodeName) => ({ nodeName, privateIP: addressOf(nodeName) })),
    });
    await admin.succeed("render");
  };
  await addMachines(`${admin.key}.pub`, ["w1"]);
  await define("w0", "w1");
  await measure("worker joined", "install", "w1", "--accept-new-host-keys");
  await lab("wipe", "m1");
  await admin.succeed("known-hosts", "forget", "m1");
  await measure("master replaced", "install", "m1", "--accept-new-host-keys");
  await assertHealthy(admin, masters, 5);
  await measure("certificates renewed", "certs", "renew", "--force", "--yes");
  await expectSuccess(admin.kubectl("delete", "secret", "old"));
  await measure("older snapshot restored", "etcd", "restore", "old.db", "--confirm", "lab");
  await assertHealthy(admin, masters, 5);
  assert.equal(await readSecret(admin, "old", "key"), "old");
  // The snapshot lacks w1, which has registered again without hakube's annotations.
  await measure("definition applied", "apply", "--yes");
}

async function mastersThatTrustLostCA(): Promise<string[]> {
  const curl = [
    "curl",
    "--fail",
    "--insecure",
    "--cert",
    "/run/old/server.crt",
    "--key",
    "/run/old/server.key",
  ];
  const results = await Promise.all(
    masters.map((name) => onMachine("m0", ...curl, `https://${addressOf(name)}:2379/version`)),
  );
  return masters.filter((_, index) => results[index]?.code === 0);
}

/** Nodes accept no lost SSH key, and aggregated API servers no lost CA. */
async function assertOnlyNewKeys(admin: Administrator): Promise<void> {
  const asset = async (path: string): Promise<string> =>
    (await Deno.readTextFile(`${admin.directory}/assets/pki/${path}`)).trim();
  for (const name of oneWorkerCluster.names) {
    const lines = onMachine(name, "grep", " hakube lab ", "/home/ubuntu/.ssh/authorized_keys");
    assert.equal((await expectSuccess(lines)).trim(), await asset(`ssh/${name}_ed25519.pub`));
  }
  const published = admin.kubectl(
    ...["get", "--namespace=kube-system", "configmap/extension-apiserver-authentication"],
    "--output=jsonpath={.data.requestheader-client-ca-file}",
  );
  assert.equal(
    (await expectSuccess(published)).trim(),
    await asset("kubernetes/front-proxy-ca.crt"),
  );
}
