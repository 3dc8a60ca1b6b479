import assert from "node:assert/strict";
import { parse } from "yaml";
import { ProgramFiles, runInProcess } from "../support/fakes/cli_context.ts";

const rows = parse(await Deno.readTextFile(new URL("peer_definitions.yaml", import.meta.url)));

const mount = (name: string) =>
  `[Mount]\nWhat=/dev/disk/by-label/${name}\nWhere=/var/lib/${name}\n[Install]\nWantedBy=local-fs.target\n`;

const texts = {
  ...Object.fromEntries(
    ["etcd", "containerd", "longhorn"].map((name) => [`${name}.mount`, mount(name)]),
  ),
  "motd": "A node of the cluster\n",
  "resolv.conf": "nameserver 10.0.0.53\n",
  "images.toml":
    'version = 3\n[plugins."io.containerd.cri.v1.images"]\ndiscard_unpacked_layers = false\n',
};

/** What the checked definition has for each kind of need. */
const signs: Record<string, RegExp> = {
  host: /"(packages|sysctl)":/,
  chart: /"repository":/,
  etcd: /"metrics": ?true/,
  secrets: /"age1/,
  dns: /"resolvConf":|"disabled": ?true/,
  disks: /\.mount"/,
  names: /"sshHost":/,
};

Deno.test("a definition can say all that these users of other installers configure", async () => {
  assert.equal(rows.length, 17);
  for (const { id, needs, definition } of rows) {
    const files = new ProgramFiles();
    await files.makeDirectory("/site", 0o755);
    for (
      const [name, text] of Object.entries({ ...texts, "cluster.json": JSON.stringify(definition) })
    ) files.edit(`/site/${name}`, text);
    const run = (command: string) =>
      runInProcess([command, "--allow-two-masters", "--json", "/site/cluster.json"], { files });
    const { code, stdout, stderr } = await run("validate");
    assert.equal(code, 0, `${id}\n${stdout}${stderr}`);
    const shown = await run("show");
    for (const need of needs) assert.match(shown.stdout, signs[need] ?? assert.fail(need), id);
  }
});
