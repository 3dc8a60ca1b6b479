import assert from "node:assert/strict";
import { keyNames, keyPage } from "../../src/cli/reference/pages/key_page.ts";
import { ProgramFiles, runInProcess } from "../support/fakes/cli_context.ts";

Deno.test("every key of a definition has its own page, with an example", () => {
  for (const name of keyNames()) {
    const { title, blocks } = keyPage(name);
    assert.equal(title, `Cluster definition: ${name}`);
    const example = blocks.flatMap((block) => block.kind === "code" ? block.lines : []);
    assert.ok(example[0]?.startsWith(`${name.split(".").at(-1)}:`), name);
  }
});

Deno.test("help definition KEY explains that key, and those directly inside it", async () => {
  const { code, stdout } = await runInProcess(["help", "definition", "masters"], {});
  assert.equal(code, 0);
  assert.match(stdout, /^Cluster definition: masters\n\n {2}masters \(required\)\n/);
  assert.match(stdout, /\n {2}masters\[\]\.privateIP /);
  assert.doesNotMatch(stdout, /\n {2}(workers|masters\[\]\.host\.)/);
  const json = await runInProcess(["help", "definition", "masters", "--json"], {});
  const { kind, name, text } = JSON.parse(json.stdout);
  assert.deepEqual([kind, name, text], ["Help", "definition masters", stdout]);
});

Deno.test("help definition takes a key as errors, the reference and people write it", async () => {
  const spellings = [
    ["etcd quotaBytes", "etcd.quotaBytes"],
    ["quotaBytes", "etcd.quotaBytes"],
    ["masters[].labels", "masters.labels"],
    ["workers[3].labels", "workers.labels"],
    ["labels", "masters.labels"],
    ["sshPort:", "sshPort"],
    ["mirrors.images.docker.io.url", "mirrors.images.url"],
  ] as const;
  for (const [words, name] of spellings) {
    const { stdout, stderr } = await runInProcess(["help", "definition", ...words.split(" ")], {});
    assert.ok(stdout.startsWith(`Cluster definition: ${name}\n`), `${words}: ${stderr}`);
  }
});

Deno.test("help leads on from a word that is no key", async () => {
  const mistakes = [
    ["definition master", 'did you mean "masters"?'],
    ["definition controlPlane", 'did you mean "masters"?'],
    ["definition etcd.quota", 'did you mean "etcd.quotaBytes"?'],
    ["definition lables", 'did you mean "labels"?'],
    ["definition url", 'choose one of "addons.chart.url", '],
    [
      "definition kubeadm.kubeletConfiguration.maxPods",
      "definition kubeadm.kubeletConfiguration\n",
    ],
    ["definition constructor", "to see all keys: hakube help definition\n"],
    ["masters", "hakube help definition masters\n"],
    ["hooks preinstall", "to read it: hakube help hooks\n"],
  ] as const;
  for (const [words, hint] of mistakes) {
    const { code, stderr } = await runInProcess(["help", ...words.split(" ")], {});
    assert.ok(code === 2 && stderr.includes(hint), `${words}: ${stderr}`);
  }
});

Deno.test("the hint for a preset that is named in the definition makes it valid", async () => {
  const nodes = "masters: [192.0.2.10]\nworkers: [192.0.2.20]\n";
  for (const entry of ["metrics-server", "{ name: metrics-server }"]) {
    const files = new ProgramFiles();
    files.directories.set("/site", 0o755);
    files.edit("/site/cluster.yaml", `${nodes}addons: [${entry}]\n`);
    const { stderr } = await runInProcess(["validate", "/site/cluster.yaml"], { files });
    const [, command = ""] = /remove this entry, .*: hakube (.*)/.exec(stderr) ?? [];
    files.edit("/site/cluster.yaml", `${nodes}addons: []\n`);
    const added = await runInProcess(command.split(" "), { files });
    assert.equal(added.code, 0, added.stderr);
    const shown = await runInProcess(["show", "/site/cluster.yaml"], { files });
    assert.match(shown.stdout, /metrics-server/);
  }
});
