import assert from "node:assert/strict";
import { unpackTgz } from "../../../../src/formats/read_archive.ts";
import { hubLogin } from "../../../support/servers/hub.ts";
import { until } from "../../../support/until.ts";
import { type Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { lab, masters, onMachine } from "../../cluster/lab.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import { measureSeconds } from "./running_cluster.ts";
import { createSecrets, readSecret } from "./stored_secrets.ts";
import { pushAll, type TeamMember } from "./team_member.ts";

/** The hook of the cluster prints it. No mask would take it for a secret. */
export const printedByHook = "fetched-by-hook";

/** Files on a master whose keys hakube does not have, or only in encrypted assets. */
const keyFiles = "/etc/kubernetes/pki/*.key /etc/etcd/pki/*.key /var/lib/kubelet/pki/kubelet.key";

/**
 * Lets a master leak its secrets into a journal and into a run's log, and then searches archives for them. Two masters
 * are off afterwards.
 */
export async function checkSupportArchive(
  admin: Administrator,
  person: TeamMember,
  addMetric: AddMetric,
): Promise<void> {
  const secrets = await leakSecrets(admin, person);
  const write = async (metric: string): Promise<Map<string, string>> => {
    const command = () => expectSuccess(person.hakube("support --output ../bug.tar.gz --force"));
    addMetric(metric, await measureSeconds(command));
    const archive = await readArchive(`${admin.directory}/home/bug.tar.gz`);
    for (const [path, text] of archive) {
      assert.equal(secrets.find((secret) => text.includes(secret)), undefined, path);
    }
    for (const [path, pattern] of Object.entries(expected)) {
      assert.match(archive.get(path) ?? "", pattern, `${path} lacks ${pattern}`);
    }
    return archive;
  };
  // After a restart, a kubelet reports its pods as not ready until it has probed them.
  await until(60, "a healthy cluster", async () => {
    const { code, stdout } = await person.hakube("status --quiet");
    return code === 0 ? undefined : stdout;
  });
  const whole = await write("support archive");
  assert.match(whole.get("README.txt") ?? "", /Nothing is missing/);
  assert.equal(JSON.parse(whole.get("status.json") ?? "").healthy, true);

  await lab("kill", ...masters.slice(1));
  await person.shell(`${pushAll}; git clean --quiet --force -dX assets; rm ../age.key`);
  const partial = await write("the same without two masters, and with encrypted keys");
  assert.match(
    partial.get("README.txt") ?? "",
    /Missing:\n {2}nodes\/m1: .*\n {2}nodes\/m2: .*\n$/,
  );
  assert.equal(JSON.parse(partial.get("status.json") ?? "").healthy, false);
}

const maskedLeak = /leak starts[^]*\[secret\][^]*leak ends/;

/** An empty archive would have no secrets either. */
const expected: Readonly<Record<string, RegExp>> = {
  "nodes/m0/services.log": maskedLeak,
  "nodes/m0/runs.log": maskedLeak,
  "nodes/m0/etcd.log": /etcd\[\d+\]/,
  "nodes/m0/kube-apiserver.log": /stderr F /,
  "nodes/w0/containerd.log": /containerd\[\d+\]/,
  "nodes/w0/kubelet.log": /kubelet\[\d+\].*\[left out\].*executable file not found/,
  "nodes/w0/runs.log": /preinstall\n\[left out: /,
  "logs/m1.log": /preinstall\n\[left out: /,
  "preflight.json": /"nodes": 4/,
};

/** @returns texts that must not be in an archive */
async function leakSecrets(admin: Administrator, person: TeamMember): Promise<string[]> {
  await createSecrets(admin);
  await failToStartPod(admin);
  const onMaster = (script: string) => expectSuccess(onMachine("m0", "bash", "-ec", script));
  const keys = await onMaster(`cat ${keyFiles}`) + "\n" + await person.shell(
    "find assets/pki -name '*.key' -o -name '*-key.pem' -o -name '*_ed25519' | xargs cat",
  );
  const values = [
    hubLogin.password,
    `${hubLogin.user}:${hubLogin.password}`,
    await readSecret(admin, "token", "token"),
    (await onMaster("sed -n 's/^ *client-key-data: //p' /etc/kubernetes/admin.conf")).trim(),
  ].flatMap((value) => [value, btoa(value)]);
  const encoded = btoa(keys).match(/.{76}/g) ?? [];
  const leak = ["leak starts", keys, ...encoded, ...values, "leak ends\n"].join("\n");
  // An argument has a size limit.
  for (const piece of btoa(leak).match(/.{1,60000}/g) ?? []) {
    await onMaster(`echo ${piece} | base64 --decode >>/run/leak`);
  }
  await onMaster(`
    cat /run/leak >>"$(ls -t /var/log/hakube/*.log | head --lines=1)"
    systemd-run --quiet --wait --unit=hakube-leak bash -c 'cat /run/leak; sleep 2'`);
  const lines = keys.split("\n").filter((line) => /^[^-]{40}/.test(line));
  assert.ok(lines.length > 20);
  return [...lines, ...encoded, ...values, printedByHook, podPassword];
}

/** No mask would take it for a secret either. */
const podPassword = "given-to-pod";

/** The container cannot start, so containerd and the kubelet write its command into their journals. */
async function failToStartPod(admin: Administrator): Promise<void> {
  const image = await expectSuccess(admin.kubectl(
    ...["get", "deployment", "coredns", "--namespace=kube-system"],
    "--output=jsonpath={.spec.template.spec.containers[0].image}",
  ));
  await expectSuccess(admin.kubectl(
    ...["run", "shop", `--image=${image.trim()}`, '--overrides={"spec":{"nodeName":"w0"}}'],
    ...["--restart=Never", `--env=DSN=${podPassword}`, "--command", "--", podPassword],
  ));
  await until(60, "the command of the pod in a journal", async () => {
    const search = `journalctl --unit=kubelet | grep --count ${podPassword}`;
    const { code, stdout } = await onMachine("w0", "bash", "-c", search);
    return code === 0 ? undefined : stdout;
  });
  await expectSuccess(admin.kubectl("delete", "pod", "shop"));
}

async function readArchive(file: string): Promise<Map<string, string>> {
  const entries = await unpackTgz(await Deno.readFile(file));
  return new Map(entries.map(({ header, bytes }) => [
    header.name.replace(/^.*?\//, ""),
    new TextDecoder().decode(bytes),
  ]));
}
