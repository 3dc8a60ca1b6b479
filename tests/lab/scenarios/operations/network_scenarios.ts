import assert from "node:assert/strict";
import { sha256 } from "../../../../src/assets/digest.ts";
import { cilium } from "../../../../src/spec/network/cilium.ts";
import { flannel } from "../../../../src/spec/network/flannel.ts";
import { allReleases } from "../../../../src/spec/network/network_providers.ts";
import { Administrator, expectSuccess } from "../../cluster/administrator.ts";
import {
  addressOf,
  cache,
  gateway,
  lab,
  labDefinition,
  machines,
  masters,
  onMachine,
} from "../../cluster/lab.ts";
import { until } from "../../../support/until.ts";
import type { ProgramResult } from "../../../support/run_program.ts";
import { assertFastFailover, measurePowerCut } from "./failover.ts";
import {
  applyDefinition,
  assertHealthy,
  installCluster,
  measureSeconds,
  now,
  onEach,
} from "./running_cluster.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import type { Scenario } from "./scenario.ts";
import { addServiceMetrics, ServiceClient } from "./service_client.ts";

/** Tests the upgrade of a pod network, and networks other than flannel. */
export const networkScenarios: readonly Scenario[] = [
  {
    id: "flannel-upgrade",
    title: "Upgrade flannel",
    what:
      "A cluster keeps an older flannel until its definition names a version. Then `apply` upgrades it, but stops no " +
      "pod while one node cannot pull the images. Values with which flannel does not start are undone after the first " +
      "node, and an edited ConfigMap is repaired. A pod uses a service all the time. At last, direct routes are turned " +
      "on, and return after they are deleted",
    run: upgradeFlannel,
  },
  {
    id: "cilium",
    title: "Cilium as the pod network",
    what:
      "A cluster is installed with Cilium. `verify` connects all pods with each other and with a " +
      "service. A network policy blocks a client, and allows it again. A master loses power, and a pod must " +
      "reach the API again within 10 seconds. Then all nodes are reset",
    build: ["--cilium"],
    run: testCilium,
  },
];

async function upgradeFlannel(addMetric: AddMetric): Promise<void> {
  const names = ["m0", "w0", "w1"];
  const [current = "", older = ""] = allReleases(flannel).map(({ version }) => version);
  const mirrors = JSON.parse(await lab("mirrors"));
  const manifests = { flannel: mirrors.manifests.flannel.replace(current, older) };
  await using admin = await installCluster(names, { mirrors: { ...mirrors, manifests } });
  // Nodes pull the default flannel in advance. A cluster that an older hakube has installed lacks that image.
  await onEach(names, `ctr --namespace k8s.io images rm ghcr.io/flannel-io/flannel:v${current}`);
  const definition = await labDefinition(admin.key, names);
  const apply = (podNetwork?: object) => applyDefinition(admin, { ...definition, podNetwork });
  const inFlannel = (...args: string[]) =>
    expectSuccess(admin.kubectl("--namespace=kube-flannel", ...args));
  const versions = async () =>
    (await inFlannel("get", "pods", "--output=jsonpath={..spec.containers[0].image}")).match(
      /(?<=:v)\S+/g,
    );
  const status = async () => (await admin.hakube("status")).stdout;
  const client = await ServiceClient.start(admin);
  const start = now();

  await expectSuccess(apply());
  assert.deepEqual(await versions(), names.map(() => older));
  assert.match(await status(), /flannel \S+ is newer than/);
  assert.match(
    (await apply({ values: { EnableNFTables: false } })).stderr,
    /the definition names no version/,
  );

  await assertFailedPullStopsNothing(
    admin,
    mirrors.images["ghcr.io"],
    () => apply({ version: current }),
  );
  addMetric("upgraded", await measureSeconds(() => expectSuccess(apply({ version: current }))));
  await assertPulledBefore(admin, current);
  assert.deepEqual(await versions(), names.map(() => current));
  assert.match((await apply({ version: current })).stderr, /already matches the definition/);

  const podOfWorker = () =>
    inFlannel("get", "pods", "--field-selector=spec.nodeName=w0", "--output=name");
  const before = await podOfWorker();
  const failed = await apply({ version: current, values: { Backend: { VNI: "wrong" } } });
  assert.match(failed.stderr, /flannel did not work .*, so it has the old ones again/);
  assert.equal(await podOfWorker(), before);

  await admin.define({ ...definition, podNetwork: { version: current } });
  await inFlannel("patch", "configmap/kube-flannel-cfg", '--patch={"data":{"cni-conf.json":"{}"}}');
  assert.match(await status(), /changed by hand: cni-conf.json in configmap\/kube-flannel-cfg/);
  await expectSuccess(apply({ version: current }));
  addServiceMetrics(addMetric, await client.assertNoOutage(start));

  await expectSuccess(apply({ version: current, values: { Backend: { DirectRouting: true } } }));
  await assertDirectRoutesReturn(admin);
}

async function assertFailedPullStopsNothing(
  admin: Administrator,
  registry: string,
  upgrade: () => Promise<ProgramResult>,
): Promise<void> {
  const columns = "--output=custom-columns=NAME:.metadata.name,DELETED:.metadata.deletionTimestamp";
  const pods = () =>
    expectSuccess(admin.kubectl("--namespace=kube-flannel", "get", "pods", columns));
  const before = await pods();
  const rule = `OUTPUT --protocol tcp --dport ${new URL(registry).port} --jump REJECT`;
  await onEach(["w1"], `iptables --insert ${rule}`);
  const { stderr } = await upgrade();
  await onEach(["w1"], `iptables --delete ${rule}`);
  assert.match(stderr, /w1: .*flannel[^]*none of its pods was stopped/);
  assert.equal(await pods(), before);
}

/** No pod of flannel has had to wait for an image of the new version. */
async function assertPulledBefore(admin: Administrator, version: string): Promise<void> {
  const events = await expectSuccess(admin.kubectl(
    ...["--namespace=kube-flannel", "get", "events", "--field-selector=reason=Pulling"],
    "--output=custom-columns=POD:.involvedObject.name,MESSAGE:.message",
  ));
  const pulls = events.split("\n").filter((line) => line.includes(`flannel:v${version}`));
  assert.ok(pulls.length >= 3 && pulls.every((line) => line.startsWith("hakube-pull-")), events);
}

/** systemd-networkd deletes no routes in a container; `direct_routes_test.ts` has the real one. */
async function assertDirectRoutesReturn(admin: Administrator): Promise<void> {
  const routes = () =>
    expectSuccess(onMachine("w0", "ip", "route", "show", "root", "10.244.0.0/16"));
  // The service remembers routes that it has seen twice.
  await onEach(["w0"], "systemctl is-active hakube-routes && sleep 3");
  const before = await routes();
  const direct = ["m0", "w1"].map((name) => `via ${addressOf(name)} `);
  assert.ok(direct.every((route) => before.includes(route)), before);
  await onEach(
    ["w0"],
    `ip route show root 10.244.0.0/16 | sed -n '/ via /s/^/route delete /p' | ip -batch -`,
  );
  await until(10, "the routes", async () => await routes() === before ? undefined : await routes());
  // The service reports its success a second after it has added the routes.
  await until(10, "the service to report the routes", async () => {
    const log = await expectSuccess(onMachine("w0", "journalctl", "--unit=hakube-routes"));
    return log.includes("restored") ? undefined : log;
  });
  await admin.succeed("status");
}

/** Only pods with the label `access: web` may use the web server. */
const policy = {
  apiVersion: "networking.k8s.io/v1",
  kind: "NetworkPolicy",
  metadata: { name: "web" },
  spec: {
    podSelector: { matchLabels: { app: "web" } },
    ingress: [{ from: [{ podSelector: { matchLabels: { access: "web" } } }] }],
  },
};

/** Real machines have this file system. In containers, it is missing, and /sys is read-only. */
const mountBpf = `mount -o remount,rw /sys
  mkdir /sys/fs/bpf
  mount -t bpf bpf /sys/fs/bpf
  mount -o remount,ro /sys`;

/** Fails if anything of Cilium or the load balancer is left, except images. */
const assertNothingLeft = `
  left=$(ip -oneline link; nft list ruleset; mount; find /etc /opt /run /sys/fs/bpf ! -type d -name '*cilium*')
  ! grep --ignore-case 'cilium\\|lxc\\|hakube-api' <<<"$left" >&2`;

async function testCilium(addMetric: AddMetric): Promise<void> {
  await using admin = await Administrator.withFreshMachines();
  await onEach(Object.keys(machines), mountBpf);
  await admin.define({
    ...await labDefinition(admin.key),
    hooks: { networkProvider: "cilium" },
    // With a mirror, the default would be Helm 3.
    helmVersion: 4,
    mirrors: await mirrorsWithCilium(),
  });
  await admin.succeed("render");
  const install = ["install", "--accept-new-host-keys"];
  addMetric("installed", await measureSeconds(() => admin.succeed(...install)));
  await admin.succeed("kubeconfig", "--output", "kubeconfig");
  await assertHealthy(admin, masters, 5);
  await admin.succeed("verify");
  const client = await ServiceClient.start(admin);
  const isAnswered = async () => {
    const { requests, failed } = await client.since(now() - 3);
    return requests > failed;
  };

  await admin.apply(JSON.stringify(policy));
  await until(
    60,
    "the policy to block the client",
    async () => await isAnswered() ? "it still gets responses" : undefined,
  );
  await expectSuccess(admin.kubectl("label", "pod", "client", "access=web"));
  // Cilium may wait 30 seconds before it acts on a label. The blocked connection then tries again only after a minute.
  await until(
    150,
    "the policy to allow the client",
    async () => await isAnswered() ? undefined : "it gets no responses",
  );

  assertFastFailover(addMetric, [await measurePowerCut("m1")]);
  await lab("start", "m1");
  await onEach(["m1"], mountBpf);

  const reset = ["reset", "--all", "--confirm", "lab", "--yes"];
  addMetric("all nodes reset", await measureSeconds(() => admin.succeed(...reset)));
  await onEach(Object.keys(machines), assertNothingLeft);
}

/** The lab's mirrors, with Cilium's chart, Helm and the images. */
async function mirrorsWithCilium(): Promise<object> {
  const mirrors = JSON.parse(await lab("mirrors"));
  const url = `http://${gateway}:8000/cilium`;
  const sumOf = async (file: string) =>
    sha256(await Deno.readFile(`${cache}/mirror/cilium/${file}`));
  const chart = `cilium-${cilium.releases[0].version}.tgz`;
  const helm = `helm-v${cilium.helm?.version}-linux-amd64.tar.gz`;
  return {
    ...mirrors,
    manifests: { cilium: { url: `${url}/${chart}`, sha256: await sumOf(chart) } },
    helmReleases: { url, sha256: { amd64: await sumOf(helm) } },
    images: { ...mirrors.images, "quay.io": mirrors.images["registry.k8s.io"] },
  };
}
