import assert from "node:assert/strict";
import type { Administrator } from "../../cluster/administrator.ts";
import {
  addMachines,
  addressOf,
  inNetwork,
  lab,
  masters,
  run,
  startLoadBalancer,
} from "../../cluster/lab.ts";
import { ApiClient } from "./api_client.ts";
import { defaultCluster, externalCluster } from "./cluster_shapes.ts";
import { assertHealthy, measureSeconds, now } from "./running_cluster.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import type { Scenario } from "./scenario.ts";
import { addServiceMetrics, ServiceClient } from "./service_client.ts";

/** Tests the replacement of lost masters. */
export const replaceScenarios: readonly Scenario[] = [
  {
    id: "replace-each-master",
    title: "Replace every master",
    what: "The disk of each master is wiped, one after the other, and the master is reinstalled. " +
      "The first master is included",
    cluster: defaultCluster,
    run: replaceEachMaster,
  },
  {
    id: "replace-at-new-address",
    title: "Replace a master at a new address",
    what:
      "A master is lost and replaced by a machine with a different address. The same `install` adds " +
      "another DNS name for the API",
    cluster: externalCluster,
    leaves: "nothing",
    run: replaceAtNewAddress,
  },
];

async function replaceEachMaster(admin: Administrator, addMetric: AddMetric): Promise<void> {
  const client = await ServiceClient.start(admin);
  const start = now();
  for (const name of masters) {
    await lab("wipe", name);
    const seconds = await measureSeconds(() => reinstall(admin, name));
    addMetric(`${name} reinstalled`, seconds);
    await assertHealthy(admin, masters, 5);
    await admin.succeed("verify");
  }
  const record = await client.assertNoOutage(start);
  addServiceMetrics(addMetric, record);
}

async function reinstall(admin: Administrator, name: string): Promise<void> {
  await admin.succeed("known-hosts", "forget", name);
  await admin.succeed("install", name, "--accept-new-host-keys");
}

const newName = "kube.lab.example";

async function replaceAtNewAddress(admin: Administrator, addMetric: AddMetric): Promise<void> {
  const address = (name: string): string => addressOf(name === "m2" ? "m5" : name);
  await admin.redefine({
    masterFQDNs: [newName],
    masters: masters.map((nodeName) => ({ nodeName, privateIP: address(nodeName) })),
  });
  await admin.succeed("render");
  await addMachines(`${admin.key}.pub`, ["m5"]);
  const early = await admin.fail(6, "install", "m2", "--accept-new-host-keys");
  assert.match(early.stderr, /that machine is still up/);
  await lab("kill", "m2");
  await startLoadBalancer(["m0", "m1", "m5"]);
  const api = new ApiClient(admin);
  const install = () => admin.succeed("install").finally(() => api.stop());
  const seconds = await measureSeconds(install);
  const failures = await api.stop();
  addMetric("master replaced and certificates renewed", seconds);
  addMetric("failed API requests", failures);
  await assertHealthy(admin, masters, 5, address);
  for (const name of masters) await assertCertificateName(newName, address(name));
}

/** Asserts that the API server's certificate contains this name. */
async function assertCertificateName(name: string, address: string): Promise<void> {
  const connect = ["openssl", "s_client", "-connect", `${address}:6443`, "-showcerts"];
  const shown = await inNetwork(connect, { stdin: "" });
  const certificate = await run("openssl", ["x509", "-noout", "-ext", "subjectAltName"], {
    stdin: shown.stdout,
  });
  assert.match(certificate.stdout, new RegExp(`DNS:${name}\\b`), address);
}
