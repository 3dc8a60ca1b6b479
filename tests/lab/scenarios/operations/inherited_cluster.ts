import assert from "node:assert/strict";
import { z } from "zod";
import { type Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { externalLoadBalancer, labDefinition, masters, onMachine } from "../../cluster/lab.ts";
import { labVersion } from "../../../support/lab_versions.ts";
import { until } from "../../../support/until.ts";
import { ReleasedHakube } from "./released_hakube.ts";
import { untilHealthyStatus } from "./running_cluster.ts";

/** Steps for a cluster that a released hakube has installed, and that the current code takes over. */

export const inheritedNodes = [...masters, "w0"];

/** How a release installs from the lab. */
export interface Origin {
  readonly commit: string;
  /** Only if the lab does not have the default of the release. */
  readonly kubernetesVersion?: string;
  readonly etcdVersion?: string;
  /** Only if it is not the current one. */
  readonly flannel?: string;
}

/** The lab's definition, with as few versions as possible. The first release needs an external load balancer. */
export async function inheritedDefinition(
  keyFile: string,
  origin: Origin,
  names: readonly string[] = inheritedNodes,
): Promise<object> {
  const { kubernetesVersion, etcdVersion, flannel = labVersion("flannel") } = origin;
  const definition = JSON.stringify(await labDefinition(keyFile, names))
    .replace(`/flannel/v${labVersion("flannel")}/`, `/flannel/v${flannel}/`)
    // The releases cannot replace an expired key.
    .replace(':8000/kubernetes"', ':8000/extended"');
  // The default of the releases is a version that Docker has never published.
  const containerdVersion = labVersion("containerd");
  const versions = { kubernetesVersion, etcdVersion, containerdVersion };
  return { ...JSON.parse(definition), ...externalLoadBalancer, ...versions };
}

/** With the release: installs the cluster, creates a Secret and a Deployment, and takes the snapshot `old.db`. */
export async function installWithRelease(admin: Administrator, origin: Origin): Promise<void> {
  await using release = await ReleasedHakube.fromCommit(origin.commit);
  const old = admin.withProgram(release.command);
  await admin.define(await inheritedDefinition(admin.key, origin), "json");
  await old.succeed("render", "cluster.json");
  await old.succeed("install", "cluster.json", "--accept-new-host-keys");
  await old.succeed("kubeconfig", "cluster.json", "--output", "kubeconfig");
  const create = (...words: string[]) => expectSuccess(admin.kubectl("create", ...words));
  await create("secret", "generic", "old", "--from-literal=key=old");
  await create("deployment", "old", `--image=registry.k8s.io/pause:${labVersion("pause")}`);
  await untilDeploymentRuns(admin);
  await until(120, "all pods Running", () => admin.findPodProblem());
  await old.succeed("etcd", "snapshot", "cluster.json", "old.db");
}

/** Monitoring, backups and logins work as soon as the program is replaced. */
export async function assertWorksWithoutRender(admin: Administrator): Promise<void> {
  await untilHealthyStatus(admin, 60);
  await admin.succeed("etcd", "snapshot", "new.db");
  await replaceKubeconfig(admin);
}

/** Writes a new kubeconfig, and uses it. */
export async function replaceKubeconfig(admin: Administrator): Promise<void> {
  const file = `${admin.directory}/kubeconfig`;
  await Deno.remove(file);
  await admin.succeed("kubeconfig", "--output", file);
  await until(60, "all nodes Ready", () => admin.findNodeProblem(inheritedNodes.length));
}

const applyPlan = z.object({ settings: z.array(z.object({ name: z.string() })) });

/** Runs `render` and `apply`. @returns the names of the settings in the plan */
export async function renderAndApply(admin: Administrator): Promise<string[]> {
  await admin.succeed("render");
  const printed = (await admin.succeed("apply", "--yes", "--json")).stdout;
  const documents = printed.trim().split("\n").map((line) => JSON.parse(line));
  const plan = applyPlan.parse(documents.find(({ kind }) => kind === "ApplyPlan"));
  return plan.settings.map(({ name }) => name);
}

const component = z.object({
  extraArgs: z.array(z.object({ name: z.string(), value: z.string() })).default([]),
});
const recordedFlags = z.object({
  settings: z.object({ apiServer: component, controllerManager: component, scheduler: component }),
});

/** The running processes of all masters have the flags that the assets record. */
export async function assertRecordedFlags({ directory }: Administrator): Promise<void> {
  const record = JSON.parse(await Deno.readTextFile(`${directory}/assets/cluster.json`));
  const { apiServer, controllerManager, scheduler } = recordedFlags.parse(record).settings;
  assert.notDeepEqual(apiServer.extraArgs, []);
  const programs = Object.entries({
    "kube-apiserver": apiServer,
    "kube-controller-manager": controllerManager,
    "kube-scheduler": scheduler,
  });
  for (const master of masters) {
    for (const [program, { extraArgs }] of programs) {
      const flags = extraArgs.map(({ name, value }) => `--${name}=${value}`);
      await until(60, `the recorded flags of ${program} on ${master}`, async () => {
        const { stdout } = await onMachine(master, "pgrep", "-af", `^[^ ]*${program} `);
        if (stdout === "") return "it does not run";
        const missing = flags.filter((flag) => !`${stdout.trim()} `.includes(` ${flag} `));
        return missing.length === 0 ? undefined : `${missing.join(" ")} missing in ${stdout}`;
      });
    }
  }
}

/** The Secret from the installation is readable, and the Deployment has its pod. */
export async function assertWorkloadSurvived(admin: Administrator): Promise<void> {
  const secret = admin.kubectl("get", "secret", "old", "--output=jsonpath={.data.key}");
  assert.equal(atob(await expectSuccess(secret)), "old");
  await untilDeploymentRuns(admin);
}

/**
 * Waits for a running pod of the Deployment.
 * @param except a pod that does not count
 * @returns its name
 */
export async function untilDeploymentRuns(admin: Administrator, except = ""): Promise<string> {
  let name = "";
  await until(180, "a running pod of the Deployment", async () => {
    const { stdout, stderr } = await admin.kubectl("get", "pods", "-l", "app=old", "--no-headers");
    const running = stdout.match(/^\S+(?= +1\/1 +Running )/gm) ?? [];
    name = running.find((pod) => pod !== except) ?? "";
    return name === "" ? `${stdout}${stderr}` : undefined;
  });
  return name;
}

/** Runs `verify` until it passes. After restarts of the API servers, CoreDNS learns about new Services late. */
export async function untilVerified(admin: Administrator): Promise<void> {
  await until(300, "verify to pass", async () => {
    const { code, stdout, stderr } = await admin.hakube("verify");
    return code === 0 ? undefined : `${stderr}${stdout}`;
  });
}
