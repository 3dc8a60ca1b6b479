import assert from "node:assert/strict";
import { ProgramFiles, runInProcess } from "../../../../tests/support/fakes/cli_context.ts";

const definition = `{
  // Names are completed even if the definition is invalid.
  "masters": [{ "nodeName": "m0" }, { "nodeName": "m1" }, { "nodeName": "$(reboot)" }],
  "addons": [{ "name": "shop" }, { "name": "db" }],
  "workers": [{ "nodeName": "w0", }, 5],
`;

/** Completes a command line. @returns the output lines without descriptions */
async function completeLine(line: string): Promise<string[]> {
  const files = new ProgramFiles();
  files.edit("cluster.json", definition);
  files.edit("/home/me/a file.json", definition);
  const args = ["__complete", "--", ...line.split(" ")];
  const { code, stdout, stderr } = await runInProcess(args, { files });
  assert.deepEqual([code, stderr], [0, ""]);
  return stdout.split("\n").slice(0, -1).map((each) => each.replace(/\t.*/, ""));
}

const lines: readonly (readonly [line: string, completions: readonly string[]])[] = [
  ["kn", ["known-hosts"]],
  ["--json kn", ["known-hosts"]],
  ["known-hosts ", ["forget"]],
  ["nothing ", []],
  ["validate ", [":files"]],
  ["validate cluster.json ", [":files"]],
  ["install cluster.json ", ["m0", "m1", "w0"]],
  ["install --log-dir x -y cluster.json m1 ", ["m0", "w0"]],
  ["install cluster.json w", ["w0"]],
  ["install ", ["m0", "m1", "w0", ":files"]],
  ["install m1 ", ["m0", "w0"]],
  ["install -f ", [":files"]],
  ["install -f cluster.json m", ["m0", "m1", ":files"]],
  ["install -qfcluster.json m", ["m0", "m1", ":files"]],
  ["ssh m", ["m0", "m1", ":files"]],
  ["install none.json ", []],
  ["install - ", []],
  ["known-hosts forget cluster.json m", ["m0", "m1"]],
  ["etcd recover cluster.json ", ["m0", "m1"]],
  ["etcd recover m", ["m0", "m1", ":files"]],
  ["etcd recover m0 --lost ", ["m1", ":goes-on"]],
  ["addons add me", ["metrics-server", "metallb", ":files"]],
  ["addons add metallb me", ["metrics-server"]],
  ["addons add web --manifest ", [":files"]],
  ["addons pin ", ["shop", "db", ":files"]],
  ["addons outdated shop ", ["db"]],
  ["init --addons metallb,tr", ["metallb,traefik", ":goes-on"]],
  ["pack --system debian-12,debian", ["debian-12,debian-13", ":goes-on"]],
  ["pack --architecture ar", ["arm64", ":goes-on"]],
  ["ssh cluster.json m0 -- l", []],
  ["install --log", ["--log-dir"]],
  ["install --log-dir logs --log", []],
  ["install -y --y", []],
  ["install --log-dir ", [":directories"]],
  ["install --log-dir=lo", [":directories"]],
  ["install --log-dir = ", [":directories"]],
  ["install --ssh-password-file ", [":files"]],
  ["install --ssh-transport o", ["openssh"]],
  ["install --ssh-transport=o", ["--ssh-transport=openssh"]],
  ["install --concurrency ", []],
  ["install --ignore-preflight cpus,etcd-di", ["cpus,etcd-disk", ":goes-on"]],
  ["install --ignore-preflight etcd-disk,etcd-di", [":goes-on"]],
  ["completions ", ["bash", "zsh", "fish"]],
  ["completion ", ["bash", "zsh", "fish"]],
  ["help exit", ["exit-codes"]],
  ["help kube", ["kubeconfig"]],
  ["help known-hosts ", ["forget"]],
  ["help definition podNetworkC", ["podNetworkCIDR"]],
  ["help definition snapshots", ["snapshots"]],
  ["help definition etcd.quo", ["etcd.quotaBytes"]],
  ["help definition etcd ", []],
  ["help hooks ", []],
];

Deno.test("complete() completes commands, options, values and names of nodes", async (t) => {
  for (const [line, completions] of lines) {
    await t.step(`hakube ${line}`, async () => {
      assert.deepEqual(await completeLine(line), completions);
    });
  }
});

Deno.test("complete() offers exactly the commands and options that help shows", async () => {
  const { stdout } = await runInProcess(["install", "--help"], {});
  const shown = [...stdout.matchAll(/^ {2}(?:-\w, )?(--[a-z-]+)/gm)].map(([, name]) => name);
  assert.ok(shown.length > 15);
  assert.deepEqual((await completeLine("install --")).toSorted(), shown.toSorted());
  const commands = await completeLine("");
  assert.ok(commands.includes("completions") && !commands.includes("__complete"));
});

Deno.test("complete() accepts quoted and escaped paths from bash", async () => {
  const files = new ProgramFiles();
  files.edit("/home/me/a file.json", definition);
  for (const path of ["~/a\\ file.json", '"/home/me/a file.json"']) {
    const { stdout } = await runInProcess(["__complete", "--", "install", path, "w"], { files });
    assert.equal(stdout, "w0\n");
  }
});
