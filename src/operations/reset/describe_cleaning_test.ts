import assert from "node:assert/strict";
import { libraryDirectory } from "../../../tests/support/node/local_scripts.ts";
import type { NodeDefinition } from "../../definition/cluster_definition.ts";
import { completeHost } from "../../definition/host_settings.ts";
import { cleaningNote } from "./describe_cleaning.ts";

function nodeWith(host: Parameters<typeof completeHost>[1], port = 22) {
  return { ...completeHost({ fileText: () => "" }, host), ssh: { port } } as NodeDefinition;
}

Deno.test("the plan names the disk of containerd only if the reset empties it", () => {
  const mounts = ["/srv/data", "/var/lib/containerd"].map((path) => ({ device: "tmpfs", path }));
  assert.equal(cleaningNote(nodeWith({ mounts }), false), "");
  assert.equal(
    cleaningNote(nodeWith({ mounts }), true),
    ", delete everything on the disk at /var/lib/containerd",
  );
});

Deno.test("the plan says that a reset can close the SSH port of the definition", () => {
  const files = { "/etc/ssh/sshd_config.d/ports.conf": "./ports.conf" };
  assert.match(cleaningNote(nodeWith({ files }, 2222), false), /may close port 2222$/);
  assert.equal(cleaningNote(nodeWith({ files }), false), "");
  assert.equal(cleaningNote(nodeWith({ packages: ["jq"] }, 2222), false), "");
});

Deno.test("the plan and the node take the same files for those of sshd", async () => {
  const script = await Deno.readTextFile(`${libraryDirectory}/repair/sshd.sh`);
  const onNode = new RegExp(/^is_sshd_file.* =~ (\S+)/m.exec(script)?.[1] ?? assert.fail());
  const units = ["ssh.socket.d/a.conf", "sshd.service", "sshguard.service"];
  const paths = [
    "ssh/sshd_config",
    "ssh/ssh_config",
    ...units.map((one) => `systemd/system/${one}`),
  ];
  for (const path of paths.map((one) => `/etc/${one}`)) {
    const note = cleaningNote(nodeWith({ files: { [path]: "./a" } }, 2222), false);
    assert.equal(note !== "", onNode.test(path), path);
  }
});
