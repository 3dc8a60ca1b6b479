import assert from "node:assert/strict";
import { clusterSettings } from "../../src/assets/cluster_settings.ts";
import { exitCodes } from "../../src/errors.ts";
import { SimulatedCluster } from "../support/fakes/simulated_cluster.ts";
import { validHostKey } from "../support/fakes/valid_definition.ts";
import { firstReleaseAnswer } from "../support/samples/first_release.ts";
import { controlPlaneManifests } from "../support/samples/observed_masters.ts";

/** Tests that the end of `rotate ca` cuts neither pods nor workers off the API. */

const [before, after] = ["2026-03-01T00:00:00Z", "2026-03-03T00:00:00Z"];
const old_ca = { since: `${Date.parse("2026-03-02T00:00:00Z") / 1000}\n` };

const pod = (name: string, starts: string, ready = "True", volume = "kube-root-ca.crt"): string =>
  `shop\t${name}\t${ready}\t\t${volume}\t${starts}\n`;

const harmless = pod("new", after) + pod("dead", before, "False") +
  pod("no-token", before, "True", "");

function answerPods(cluster: SimulatedCluster, lines: string): void {
  const controlPlane = controlPlaneManifests(clusterSettings(cluster.plan));
  cluster.answers = {
    old_ca,
    pod_starts: { lines },
    settings: { ...firstReleaseAnswer(), controlPlane },
  };
}

async function assertRefused(
  cluster: SimulatedCluster,
  message: RegExp,
  line: string,
): Promise<void> {
  const { code, stderr } = await cluster.hakube(...line.split(" "));
  assert.deepEqual([code, cluster.runs], [exitCodes["check-failed"], []], `${line}\n${stderr}`);
  assert.match(stderr, message);
}

Deno.test("no API server gets a new certificate while a pod knows only the old CA", async () => {
  const cluster = await SimulatedCluster.install();
  const lines = `${harmless}${pod("old", `${after} ${before}`)}complete`;
  const message = /before hakube rotate ca: shop\/old\n.*rollout restart .* --namespace shop\n/;
  answerPods(cluster, lines);
  await assertRefused(cluster, message, "certs renew --force --yes");
  await assertRefused(cluster, message, "rotate ca --dry-run");
  for (const line of ["reboot", "install", "certs renew w0 --force", "rotate ca --finish"]) {
    await cluster.succeed(...line.split(" "), "--dry-run");
  }
  answerPods(cluster, "");
  await assertRefused(cluster, /the pods of all namespaces/, "certs renew --force --yes");
  answerPods(cluster, `${harmless}complete`);
  await cluster.succeed("certs", "renew", "--force", "--dry-run");

  cluster.answers = { old_ca, pod_starts: { lines } };
  await cluster.edit({ kubernetesVersion: "1.36.1" });
  await assertRefused(cluster, message, "upgrade --yes");
  const masters = [0, 1, 2, 3, 4].map((number) => (
    { nodeName: `m${number}`, privateIP: `10.88.0.1${number}`, sshHostKey: validHostKey }
  ));
  await cluster.edit({ kubernetesVersion: "1.36.0", masters });
  await assertRefused(cluster, message, "apply --yes");
  cluster.answers = { pod_starts: { lines } };
  await cluster.succeed("apply", "--dry-run");
});

Deno.test("rotate ca --finish refuses to lock out a worker that has joined by itself", async () => {
  const cluster = await SimulatedCluster.install(undefined, {
    workers: [{ nodeName: "auto-1", privateIP: "10.88.0.20", sshHostKey: validHostKey }],
    autoscaling: undefined,
  });
  await cluster.edit({ workers: [], autoscaling: { namePrefix: "auto-" } });
  answerPods(cluster, "complete");
  await assertRefused(
    cluster,
    /older user data: auto-1\n.*first create the new CAs/,
    "rotate ca --finish --yes",
  );
  await cluster.succeed("rotate", "ca", "--dry-run");
  cluster.nodes.delete("auto-1");
  await cluster.succeed("rotate", "ca", "--finish", "--dry-run");
});
