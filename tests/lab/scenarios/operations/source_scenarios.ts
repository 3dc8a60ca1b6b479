import assert from "node:assert/strict";
import { repositoryRoot } from "../../../../scripts/repository_files.ts";
import { Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { addressOf, gateway, inNetwork, labDefinition, onMachine } from "../../cluster/lab.ts";
import { until } from "../../../support/until.ts";
import { assertHealthy, measureSeconds, onEach } from "./running_cluster.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import type { Scenario } from "./scenario.ts";

/** Tests what the public repositories and ordinary servers do to an installation. */
export const sourceScenarios: readonly Scenario[] = [{
  id: "real-sources",
  title: "Missing versions, expired keys and automatic updates",
  what:
    "`preflight` and `install` refuse a version that the repository lacks, and an expired key. A definition without " +
    "versions is installed while an update replaces libc on machines with needrestart. `upgrade` and `apply` refuse " +
    "a missing version before they change anything",
  run: useRealSources,
}];

const names = ["m0", "w0"];

interface Mirrors {
  readonly kubernetesPackages: object;
}

async function useRealSources(addMetric: AddMetric): Promise<void> {
  await using admin = await Administrator.withFreshMachines(names);
  // `kubeadm` has what containers on one host need.
  const { mirrors, kubeadm } = await labDefinition(admin.key) as {
    mirrors: Mirrors;
    kubeadm: object;
  };
  const nodes = (name: string) => [{ nodeName: name, privateIP: addressOf(name) }];
  const login = { sshLoginUser: "ubuntu", sshLoginKey: admin.key };
  const render = async (changes: object) => {
    const definition = { masters: nodes("m0"), workers: nodes("w0"), mirrors, kubeadm, ...login };
    await admin.define({ ...definition, ...changes });
    await admin.succeed("render");
  };

  await render({ containerdVersion: "2.3.7" });
  addMetric("preflight with a missing version", await assertRefused(admin, "preflight", missing));
  await assertRefused(admin, "install", missing);
  await checkSources(admin, /no package containerd\.io 2\.3\.7/);
  const kubernetesPackages = {
    ...mirrors.kubernetesPackages,
    url: `http://${gateway}:8000/expired`,
  };
  await render({ mirrors: { ...mirrors, kubernetesPackages } });
  addMetric("preflight with an expired key", await assertRefused(admin, "preflight", expired));
  await assertRefused(admin, "install", expired);
  await checkSources(admin, /the key expired/);
  await render({});
  await checkSources(admin);
  await blockLayers(admin);
  await onEach(names, "! test -e /var/lib/hakube/journal.jsonl");

  await onEach(names, addAutomaticUpdates);
  await onEach(names, startUpdate);
  const install = () => admin.succeed("install");
  addMetric("installed during an update", await measureSeconds(install));
  await onEach(names, "journalctl --unit=daily-update | grep 'systemctl restart'");
  await onEach(names, "! test -e /etc/needrestart/conf.d/hakube.conf");
  await admin.succeed("kubeconfig", "--output", "kubeconfig");
  await assertHealthy(admin, ["m0"], names.length);
  await until(120, "all system pods Running", () => admin.findPodProblem());
  await runDocumentedCommands(admin);

  const journal = () => expectSuccess(onMachine("m0", "cat", "/var/lib/hakube/journal.jsonl"));
  const before = await journal();
  await render({ containerdVersion: "2.3.7" });
  for (const command of ["upgrade", "apply"]) await assertRefused(admin, command, missing);
  assert.equal(await journal(), before);
}

const missing = [
  /has no containerd\.io 2\.3\.7; it has 2\.3\.5, 2\.3\.6, 2\.4\.1, 2\.4\.2/,
  /set containerdVersion in the definition to "2\.3\.6"/,
];
const expired = [/Release\.key expired on 2024-11-02/, /put the extended key at \S+v1\.38/];

/** @returns how long the command took */
function assertRefused(admin: Administrator, command: string, messages: readonly RegExp[]) {
  return measureSeconds(async () => {
    const yes = command === "preflight" ? [] : ["--yes"];
    const { code, stdout, stderr } = await admin.hakube(
      ...[command, "--accept-new-host-keys", ...yes],
    );
    assert.equal(code, 7, `${stderr}${stdout}`);
    for (const message of messages) assert.match(`${stderr}${stdout}`, message);
  });
}

/** Runs the daily check of the sources, with the lab's mirror. */
async function checkSources({ directory }: Administrator, problem?: RegExp): Promise<void> {
  const task = [
    Deno.execPath(),
    "task",
    "--quiet",
    `--config=${repositoryRoot}deno.json`,
    "sources",
  ];
  const only = ["--system", "debian-12", "--architecture", "amd64"];
  const { code, stderr } = await inNetwork([...task, ...only, `${directory}/cluster.yaml`]);
  assert.equal(code, problem === undefined ? 0 : 1, stderr);
  if (problem !== undefined) assert.match(stderr, problem);
}

/** A firewall allows the registry, but not the server to which it redirects. */
async function blockLayers(admin: Administrator): Promise<void> {
  const rules = "table inet layers { chain in { type filter hook input priority 0; " +
    "tcp dport 5001 iif != lo reject; }; }";
  await expectSuccess(inNetwork(["nft", rules]));
  await assertRefused(admin, "preflight", [
    /layers of registry\.k8s\.io\/pause.* redirects to \S+:5001/,
  ]);
  await expectSuccess(inNetwork(["nft", "delete table inet layers"]));
}

/** Like Ubuntu 24.04, which restarts services without asking. */
const addAutomaticUpdates = `set -e
export DEBIAN_FRONTEND=noninteractive
apt-get update
apt-get install --yes --no-install-recommends needrestart unattended-upgrades
echo '$nrconf{restart} = "a";' >/etc/needrestart/conf.d/automatic.conf`;

/** The first update of a new machine: it holds apt's lock, and replaces libc once hakube's run waits for that. */
const startUpdate =
  `systemd-run --quiet --unit=daily-update --setenv=DEBIAN_FRONTEND=noninteractive \\
  apt-get install --yes --reinstall libc6 \\
  -o 'DPkg::Pre-Invoke::=until systemctl is-active --quiet hakube-run; do sleep 1; done; sleep 3'`;

/** Runs the commands on nodes that the pages about failures recommend. */
async function runDocumentedCommands(admin: Administrator): Promise<void> {
  const pages = await Promise.all(
    ["troubleshooting.md", "install.md"]
      .map((page) => Deno.readTextFile(new URL(`../../../../docs/${page}`, import.meta.url))),
  );
  const commands = [...pages.join("").matchAll(/sudo ((?:ctr|crictl|sh -c) [^`\n]*)/g)];
  assert.equal(commands.length, 3);
  for (const [, command = ""] of commands) await onEach(["m0"], command);
  assert.equal(await admin.findPodProblem(), undefined);
}
