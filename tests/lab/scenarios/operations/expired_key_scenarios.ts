import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { parse } from "yaml";
import { Administrator, expectSuccess } from "../../cluster/administrator.ts";
import {
  addMachines,
  addressOf,
  cache,
  gateway,
  labDefinition,
  onMachine,
  run,
} from "../../cluster/lab.ts";
import { offlineMachines } from "../../cluster/offline_site.ts";
import { OutsideNetwork } from "../../cluster/outside_network.ts";
import { until } from "../../../support/until.ts";
import { ReleasedHakube } from "./released_hakube.ts";
import { assertHealthy, measureSeconds, onEach, untilHealthyStatus } from "./running_cluster.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import type { Scenario } from "./scenario.ts";

/** Tests installations when every copy of a signing key has expired. */
export const expiredKeyScenarios: readonly Scenario[] = [{
  id: "expired-pack",
  title: "A pack whose keys have expired",
  what:
    "The release `32fa728d` writes a pack, and then the key of its Kubernetes and Docker packages expires. " +
    "The pack installs a master, and adds a worker",
  run: installExpiredPack,
}, {
  id: "expired-key",
  title: "A key that nobody has extended",
  what:
    "`install` refuses the key, and the setting in its hint installs a master. Without the setting, `status` " +
    "warns and `apply` refuses a new worker with dnf. With it, that worker is added, and one with apt joins by itself",
  run: acceptExpiredKey,
}];

interface LabDefinition {
  readonly mirrors: { readonly kubernetesPackages: object };
}

const masters = [{ nodeName: "m0", privateIP: addressOf("m0"), schedulable: true }];
const shortLivedKey = fileURLToPath(new URL("short_lived_key.sh", import.meta.url));
/** `pack` reads the keys first. */
const keySeconds = 45;

async function installExpiredPack(addMetric: AddMetric): Promise<void> {
  await using admin = await Administrator.make();
  const { definition, end } = await carryShortLivedPack(admin);
  await until(
    keySeconds + 10,
    "the end of the key",
    () => Promise.resolve(Date.now() > end + 1000 ? undefined : "it is valid"),
  );

  await admin.define({ ...definition, workers: [] });
  await admin.succeed("render");
  const install = () => admin.succeed("install", "--accept-new-host-keys");
  addMetric("master installed", await measureSeconds(install));
  await admin.define(definition);
  addMetric("worker added", await measureSeconds(() => apply(admin)));
  await onEach(["m0", "w0"], hasExpired("apt/kubernetes", "apt/containerd"));
  await admin.succeed("kubeconfig", "--output", "kubeconfig");
  await assertHealthy(admin, ["m0"], 2);
  await untilHealthyStatus(admin, 90);
}

/** Also creates the machines. @returns the definition with the pack, and when the key ends, in milliseconds */
async function carryShortLivedPack(
  admin: Administrator,
): Promise<{ definition: object; end: number }> {
  const names = ["m0", "w0"];
  await using release = await ReleasedHakube.fromCommit("32fa728d");
  await using outside = await OutsideNetwork.start();
  const original = outside.withMirrors(await labDefinition(admin.key, names)) as LabDefinition;
  const copy = [
    shortLivedKey,
    `${cache}/mirror`,
    `${outside.directory}/mirror/short`,
    `${keySeconds}`,
  ];
  const [keyFingerprint, end] = (await expectSuccess(run("bash", copy))).trim().split(" ");
  const mirrors = {
    ...original.mirrors,
    kubernetesPackages: { url: `${outside.url}/short/kubernetes`, keyFingerprint },
    containerdPackages: { url: `${outside.url}/short/docker/linux`, keyFingerprint },
  };
  const words = [
    ...["pack", "-o", "site.tar", "--system", "debian-12", "--architecture", "amd64"],
    ...["--distribution-mirror", outside.distribution],
  ];
  const definition = { ...original, masters, mirrors };
  const line = await outside.pack(definition, words, admin.directory, release.command);
  await offlineMachines(admin, names, outside);
  return { definition: { ...definition, ...parse(line) }, end: Number(end) * 1000 };
}

async function acceptExpiredKey(addMetric: AddMetric): Promise<void> {
  await using admin = await Administrator.withFreshMachines(["m0"]);
  const { mirrors, ...others } = await labDefinition(admin.key, ["m0"]) as LabDefinition;
  const kubernetesPackages = {
    ...mirrors.kubernetesPackages,
    url: `http://${gateway}:8000/expired`,
  };
  const definition = {
    ...others,
    masters,
    mirrors: { ...mirrors, kubernetesPackages },
    autoscaling: { namePrefix: "auto-" },
  };
  const render = async (changes: object): Promise<void> => {
    await admin.define({ ...definition, ...changes });
    await admin.succeed("render");
  };
  await render({});
  const setting = await settingInRefusal(admin, "install");
  await render(setting);
  const install = () => admin.succeed("install", "--accept-new-host-keys");
  addMetric("master installed", await measureSeconds(install));
  await admin.succeed("kubeconfig", "--output", "kubeconfig");

  await render({});
  await untilHealthyStatus(admin, 90);
  assert.match(
    (await admin.succeed("status")).stdout,
    /Kubernetes packages expired on 2024-11-02/,
  );
  await addMachines(`${admin.key}.pub`, ["w0"], "--dnf");
  const workers = [{ nodeName: "w0", privateIP: addressOf("w0"), packageManager: "dnf" }];
  await render({ workers });
  assert.deepEqual(await settingInRefusal(admin, "apply"), setting);
  await render({ workers, ...setting });
  addMetric("worker with dnf added", await measureSeconds(() => apply(admin)));
  await onEach(["w0"], hasExpired("dnf/kubernetes"));

  await addMachines(`${admin.key}.pub`, ["w1"]);
  const userData = (await admin.succeed("user-data")).stdout;
  await Deno.writeTextFile(`${cache}/machines/w1/var/user-data`, userData);
  await expectSuccess(onMachine("w1", "bash", "/var/user-data"));
  addMetric(
    "a worker joined by itself",
    await until(300, "the new worker", () => admin.findNodeProblem(3)),
  );
  await onEach(["m0", "w1"], hasExpired("apt/kubernetes"));
}

async function settingInRefusal(admin: Administrator, command: string): Promise<object> {
  const { code, stdout, stderr } = await admin.hakube(command, "--yes", "--accept-new-host-keys");
  const output = stderr + stdout;
  assert.equal(code, 7, output);
  return parse(/acceptExpiredKeys:\s+\[.*\]/.exec(output)?.[0] ?? assert.fail(output));
}

function apply(admin: Administrator): Promise<string> {
  return expectSuccess(admin.hakube("apply", "--render", "--yes", "--accept-new-host-keys"));
}

/** Commands that fail unless the node has installed from repositories whose keys have expired. */
function hasExpired(...keys: readonly string[]): string {
  return keys.map((key) => `gpg --with-colons --show-keys /etc/hakube/${key}.gpg | grep ^pub:e:`)
    .join(" && ");
}
