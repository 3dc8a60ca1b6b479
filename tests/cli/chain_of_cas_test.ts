import assert from "node:assert/strict";
import { keepSecrets, renderAssets } from "../../src/assets/render_assets.ts";
import { assetScripts } from "../../src/assets/scripts/asset_scripts.ts";
import { exitCodes } from "../../src/errors.ts";
import { SimulatedCluster } from "../support/fakes/simulated_cluster.ts";
import { Rendering } from "../support/in_process/rendering.ts";

/** Tests assets in which an earlier release has accepted two CAs in one file. */

async function clusterWithChain(): Promise<SimulatedCluster> {
  const cluster = await SimulatedCluster.install();
  const { files, plan } = cluster;
  const path = "/site/assets/pki/etcd/ca.pem";
  files.edit(path, `${files.text(path)}${files.text("/site/assets/pki/kubernetes/ca.crt")}`);
  const options = { ...keepSecrets, hasRunningCAs: true };
  await renderAssets(
    plan,
    await assetScripts(plan, files),
    "/site/assets",
    new Rendering(files),
    options,
  );
  return cluster;
}

Deno.test("a running cluster with a chain of CAs can still be rendered and used", async () => {
  const cluster = await clusterWithChain();
  assert.match(
    (await cluster.succeed("render", "--quiet")).stderr,
    /warning: .* has 2 certificates/,
  );
  await cluster.succeed("kubeconfig");
  await cluster.succeed("apply", "--yes");
});

Deno.test("install creates no cluster with a chain of CAs", async () => {
  const cluster = await clusterWithChain();
  await cluster.files.remove("/site/assets/cluster.json");
  for (const name of cluster.nodes.keys()) cluster.wipe(name);
  const { stderr } = await cluster.fail(exitCodes.assets, "install", "--yes");
  assert.match(stderr, /error: .* has 2 certificates, so anyone/);
  assert.deepEqual(cluster.runs, []);
});
