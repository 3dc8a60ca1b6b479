import assert from "node:assert/strict";
import { Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { guarded, type LabDefinition, siteLogin } from "../../cluster/guarded_definition.ts";
import {
  addMachines,
  cache,
  lab,
  labDefinition,
  loadBalancer,
  onMachine,
  startLoadBalancer,
} from "../../cluster/lab.ts";
import { until } from "../../../support/until.ts";
import { newDefinition, oldDefinition, oldRelease } from "./old_release.ts";
import { assertHealthy, measureSeconds } from "./running_cluster.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import type { Scenario } from "./scenario.ts";

/** Tests nodes with dnf next to a node with apt. */
export const dnfScenarios: readonly Scenario[] = [
  {
    id: "dnf",
    title: "Replace and reset nodes with dnf",
    what:
      "Two masters and a worker use dnf, and one master uses apt. A master with dnf is lost and reinstalled. " +
      "Then all nodes are reset, and their packages removed. The nodes with dnf are Debian systems that " +
      "look like Rocky Linux 9",
    run: replaceAndReset,
  },
  {
    id: "dnf-upgrade",
    title: "Upgrade nodes with dnf",
    what: "The same cluster is upgraded to the next minor version of Kubernetes",
    build: [oldRelease.kubernetesVersion],
    run: upgrade,
  },
  {
    id: "dnf-site",
    title: "Nodes with dnf behind a proxy, with a custom CA",
    what:
      "A master and a worker with dnf install everything through a proxy, from mirrors with a custom CA. Each node has " +
      "its own load balancer. Then the cluster moves to a virtual IP, and another worker joins by itself",
    run: installAtGuardedSite,
  },
];

const masters = ["m0", "m1", "m2"];
const withDnf = ["m1", "m2", "w0"];
const all = ["m0", ...withDnf];

async function replaceAndReset(addMetric: AddMetric): Promise<void> {
  await using admin = await installMixedCluster(labDefinition, addMetric);
  await lab("wipe", "--dnf", "m1");
  await admin.succeed("known-hosts", "forget", "m1");
  const install = ["install", "m1", "--accept-new-host-keys"];
  const installed = await measureSeconds(() => admin.succeed(...install));
  addMetric("m1 reinstalled", installed);
  await assertHealthy(admin, masters, all.length);

  const reset = ["reset", "--all", "--confirm", "lab", "--yes", "--purge-packages"];
  addMetric("all nodes reset", await measureSeconds(() => admin.succeed(...reset)));
  for (const name of withDnf) {
    const { stdout } = await onMachine(name, "rpm", "--query", "kubelet", "containerd.io");
    assert.equal(stdout.match(/ is not installed$/gm)?.length, 2, stdout);
  }
}

async function upgrade(addMetric: AddMetric): Promise<void> {
  await using admin = await installMixedCluster(oldDefinition, addMetric);
  await admin.define(mixed(await newDefinition(admin.key, all)));
  await admin.succeed("render");
  const seconds = await measureSeconds(() => admin.succeed("upgrade", "--yes"));
  addMetric("complete upgrade", seconds);
  await assertHealthy(admin, masters, all.length);
  for (const name of withDnf) await assertLocked(name);
}

async function installAtGuardedSite(addMetric: AddMetric): Promise<void> {
  await using admin = await Administrator.make();
  const names = ["m0", "w0"];
  await lab("down");
  await lab("serve", "--tls");
  await lab("proxy");
  await addMachines(`${admin.key}.pub`, names, "--dnf");
  await Deno.copyFile(`${cache}/tls/ca.crt`, `${admin.directory}/site-ca.pem`);
  await Deno.writeTextFile(`${admin.directory}/mirror.login`, `${siteLogin}\n`, { mode: 0o600 });
  const definition = guarded(await labDefinition(admin.key, names) as LabDefinition);
  const apply = async (changes: object, ...command: string[]) => {
    const autoscaling = { namePrefix: "auto-" };
    await admin.define({ ...definition, packageManager: "dnf", autoscaling, ...changes });
    await admin.succeed("render");
    const seconds = await measureSeconds(() => admin.succeed(...command));
    const kubeconfig = ["kubeconfig", "--output", "kubeconfig", "--force"];
    await admin.succeed(...kubeconfig);
    await assertHealthy(admin, ["m0"], names.length);
    return seconds;
  };
  const install = ["install", "--accept-new-host-keys"];
  // This is not the default for one master. Nothing answers at the address in the lab's `masterFQDNs` yet.
  const local = { loadBalancer: { type: "local" }, masterFQDNs: undefined };
  addMetric("cluster installed", await apply(local, ...install));
  const shared = { masterLoadBalancerAddress: loadBalancer, loadBalancer: { type: "keepalived" } };
  addMetric("moved to a virtual IP", await apply(shared, "apply", "--yes"));

  await addMachines(`${admin.key}.pub`, ["w1"], "--dnf");
  const userData = (await admin.succeed("user-data")).stdout;
  await Deno.writeTextFile(`${cache}/machines/w1/var/user-data`, userData);
  await expectSuccess(onMachine("w1", "bash", "/var/user-data"));
  const joined = await until(300, "the new worker", () => admin.findNodeProblem(3));
  addMetric("a worker joined by itself", joined);
}

async function installMixedCluster(
  define: (keyFile: string, names: readonly string[]) => Promise<object>,
  addMetric: AddMetric,
): Promise<Administrator> {
  const admin = await Administrator.withFreshMachines(["m0"]);
  try {
    await addMachines(`${admin.key}.pub`, withDnf, "--dnf");
    await startLoadBalancer();
    await admin.define(mixed(await define(admin.key, all)));
    await admin.succeed("render");
    const install = ["install", "--accept-new-host-keys"];
    const seconds = await measureSeconds(() => admin.succeed(...install));
    addMetric("cluster installed", seconds);
    await admin.succeed("kubeconfig", "--output", "kubeconfig");
    await assertHealthy(admin, masters, all.length);
    return admin;
  } catch (error) {
    await admin[Symbol.asyncDispose]();
    throw error;
  }
}

/** Adds the package managers of the nodes to a definition. */
function mixed(definition: object): object {
  const { masters: [first, ...others] } = definition as { readonly masters: readonly object[] };
  return {
    ...definition,
    packageManager: "dnf",
    masters: [{ ...first, packageManager: "apt" }, ...others],
  };
}

/** Asserts that an administrator's `dnf upgrade` cannot change the kubelet. */
async function assertLocked(name: string): Promise<void> {
  const installed = await expectSuccess(onMachine(name, "rpm", "--query", "kubelet"));
  const list = await expectSuccess(onMachine(name, "dnf", "--quiet", "versionlock", "list"));
  const [, version = ""] = /^kubelet-(.+)\.\w+\n$/.exec(installed) ?? [];
  assert.ok(list.split("\n").includes(`kubelet-0:${version}.*`), `${installed}${list}`);
}
