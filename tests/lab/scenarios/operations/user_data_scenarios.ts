import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import { type Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { addMachines, addressOf, cache, lab, onMachine, run } from "../../cluster/lab.ts";
import { until } from "../../../support/until.ts";
import { assertRefused, intrude } from "./intruder_scenarios.ts";
import { now } from "./running_cluster.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import type { Scenario } from "./scenario.ts";

/** Tests machines that join by themselves. */
export const userDataScenarios: readonly Scenario[] = [
  {
    id: "user-data",
    title: "A machine that joins by itself",
    what:
      "A new machine boots with the output of `hakube user-data` and the cloud-init of its distribution. An " +
      "intruder with the same user data tries to become another node. After five minutes, the user data is refused",
    cluster: { names: ["m0", "w0"], changes: { autoscaling: { namePrefix: "auto-" } } },
    leaves: "nothing",
    run: joinWithUserData,
  },
];

/** How long the user data is valid. */
const minutes = 5;

async function joinWithUserData(admin: Administrator, addMetric: AddMetric): Promise<void> {
  await addMachines(`${admin.key}.pub`, ["w1"]);
  await installCloudInit("w1");
  const userData = (await admin.succeed("user-data", "--ttl", `${minutes}m`)).stdout;
  const expires = now() + minutes * 60;
  await seed("w1", userData);
  await lab("kill", "w1");
  await lab("start", "w1");
  const seconds = await until(400, "the new node", () => admin.findNodeProblem(3));
  addMetric("from booting to Ready", seconds);
  const name = await findNewNode(admin);
  await assertRunsPods(admin, name);
  await stealCredential(userData);
  await assertOnlyNewNodes(["m0", "w0", name]);

  const status = await admin.hakube("status");
  assert.equal(status.code, 0, status.stdout + status.stderr);
  assert.match(status.stdout, new RegExp(name));
  await lab("kill", "w1");
  await lab("start", "w1");
  await until(120, "the node after a reboot", () => admin.findNodeProblem(3));

  await new Promise((resolve) => setTimeout(resolve, Math.max(0, expires - now()) * 1000));
  await assertRefused(intrude(credential, "kubectl", "get", "csr"), /Unauthorized|be logged in/);
  await lab("wipe", "w1");
  await Deno.writeTextFile(`${disk("w1")}/user-data`, userData);
  await expectSuccess(onMachine("w1", "bash", "/var/user-data"));
  await until(300, "the machine to give up", async () => {
    const { stdout } = await onMachine("w1", "journalctl", "--unit=hakube-join", "--output=cat");
    return stdout.includes("this user data has expired") ? undefined : stdout.slice(-1000);
  });
}

const credential = "/run/intruder/credential.conf";

/** Copies the credential of the user data to w0. */
async function stealCredential(userData: string): Promise<void> {
  const [, text] = /credential\.conf <<'END_OF_FILE'\n(.*?)END_OF_FILE\n/s.exec(userData) ?? [];
  assert.ok(text);
  await Deno.writeTextFile(`${disk("w0")}/credential.conf`, text);
  await expectSuccess(onMachine("w0", "install", "-D", "/var/credential.conf", credential));
}

/** Asserts that the credential can only add a new node at its own address. */
async function assertOnlyNewNodes(nodes: readonly string[]): Promise<void> {
  for (const name of nodes) {
    const request = intrude(credential, "request_certificate", name);
    await assertRefused(request, /only for requests to hakube.internal/);
    await assertRefused(intrude(credential, "register", name), /forbidden/i);
    const identity = intrude(credential, "request_identity", name, addressOf("w1"));
    await assertRefused(identity, /must start with auto-|already exists/);
  }
  await assertRefused(intrude(credential, "kubectl", "get", "secrets"), /forbidden/i);
  const attempts: [string, RegExp][] = [
    [addressOf("m0"), /another machine has the address/],
    ["127.0.0.1", /no machine with this key answers/],
    ["10.96.0.1", /another machine has the address/],
  ];
  for (const [index, [address, reason]] of attempts.entries()) {
    const name = `auto-intruder-${index}`;
    await assertRefused(intrude(credential, "request_identity", name, address), reason);
  }
  const worker = "/etc/kubernetes/kubelet.conf";
  const request = intrude(worker, "request_identity", "auto-intruder", addressOf("w0"));
  await assertRefused(request, /only machines with the credential/);
}

/** The directory /var of a machine. */
function disk(machine: string): string {
  return `${cache}/machines/${machine}/var`;
}

/** Installs cloud-init from the distribution, which the lab's mirror does not have. */
async function installCloudInit(machine: string): Promise<void> {
  const debs = `${disk(machine)}/debs`;
  const program = new URL("../../lib/download-packages", import.meta.url).pathname;
  await Deno.mkdir(debs);
  await expectSuccess(
    run("unshare", ["--mount", program, `${cache}/base`, debs, "cloud-init"], { seconds: 300 }),
  );
  const install = "apt-get --yes --no-install-recommends install /var/debs/*.deb";
  await lab("exec", machine, "env", "DEBIAN_FRONTEND=noninteractive", "bash", "-c", install);
}

const cloudConfig = `datasource_list: [NoCloud]
network: { config: disabled }
apt: { preserve_sources_list: true }
`;

/** Gives a machine its user data for the next boot. Like that of EC2, it is compressed. */
async function seed(machine: string, userData: string): Promise<void> {
  const directory = `${disk(machine)}/lib/cloud/seed/nocloud`;
  await Deno.mkdir(directory, { recursive: true });
  await Deno.writeFile(`${directory}/user-data`, gzipSync(userData));
  await Deno.writeTextFile(
    `${directory}/meta-data`,
    `instance-id: first\nlocal-hostname: ${machine}\n`,
  );
  await Deno.writeTextFile(`${disk(machine)}/lab.cfg`, cloudConfig);
  await expectSuccess(
    onMachine(machine, "mv", "/var/lab.cfg", "/etc/cloud/cloud.cfg.d/99-lab.cfg"),
  );
}

async function findNewNode(admin: Administrator): Promise<string> {
  const names = await expectSuccess(admin.kubectl("get", "nodes", "--output=name"));
  const [, name] = /^node\/(auto-.+)$/m.exec(names) ?? [];
  assert.ok(name, names);
  return name;
}

/** Asserts that the node runs a pod, and that API servers accept the certificate of its kubelet. */
async function assertRunsPods(admin: Administrator, name: string): Promise<void> {
  await admin.apply(`
apiVersion: v1
kind: Pod
metadata: { name: on-new-node }
spec:
  nodeName: ${name}
  containers: [{ name: pause, image: "registry.k8s.io/pause:3.10.2" }]
`);
  await until(90, "a pod on the new node", async () => {
    const { code, stderr } = await admin.kubectl("logs", "on-new-node");
    return code === 0 ? undefined : stderr;
  });
}
