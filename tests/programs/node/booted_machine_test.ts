// needs: node namespaces, systemd-nspawn, sshd, ssh, ip
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { readTemplates } from "../../../src/assets/templates.ts";
import { completeHost } from "../../../src/definition/host_settings.ts";
import type { HostInput } from "../../../src/definition/keys/host_keys.ts";
import { clusterSpec } from "../../../src/spec/cluster_spec.ts";
import { bootRenderer, libraryDirectory } from "../../support/node/local_scripts.ts";
import { sampleSpec } from "../../support/rendered_samples.ts";
import { outputOf, runProgram } from "../../support/run_program.ts";
import { temporaryDirectory } from "../../support/temporary_directory.ts";

/** Runs the step host-settings with the real systemd and sshd. The reference of a file is its text, with semicolons between the lines. */
async function onMachine(
  hosts: Record<string, HostInput>,
  etc: Record<string, string>,
  commands: string,
) {
  await using directory = await temporaryDirectory();
  const site = directory.path;
  const { definition } = await sampleSpec("ha");
  const templates = await readTemplates(denoFiles);
  for (const [name, host] of Object.entries(hosts)) {
    const settings = completeHost({ fileText: (text) => text.replaceAll(";", "\n") }, host);
    const spec = clusterSpec({
      ...definition,
      workers: definition.workers.map((node) => ({ ...node, ...settings })),
    });
    const worker = spec.nodes.find(({ node }) => node.role === "worker") ?? assert.fail();
    const script = bootRenderer(spec, templates)(worker, "ssh-ed25519 AAAA test");
    await Deno.writeTextFile(
      `${site}/${name}.sh`,
      script.replaceAll(libraryDirectory, "/site/lib"),
    );
  }
  await outputOf(["cp", "-r", libraryDirectory, `${site}/lib`]);
  for (const [path, text] of Object.entries({ "os-release": "ID=debian\n", ...etc })) {
    await Deno.mkdir(`${site}/etc/${path}`.replace(/[^/]*$/, ""), { recursive: true });
    await Deno.writeTextFile(`${site}/etc/${path}`, text, { mode: 0o755 });
  }
  await Deno.writeTextFile(`${site}/test.sh`, `mkdir -p /run/hakube/bundle\n${commands}`);
  const boot = fileURLToPath(new URL("booted_machine.sh", import.meta.url));
  const { stdout, stderr } = await runProgram(["unshare", "--mount", "--net", "bash", boot, site]);
  return { results: stdout.match(/(?<=^= ).*/gm), log: stdout + stderr };
}

/** Like Ubuntu, this machine gives the ports of sshd's settings to its socket at each daemon-reload. */
const likeUbuntu = {
  "systemd/system-generators/ports": `#!/bin/bash
    mkdir -p "$1/ssh.socket.d"
    ports=$(cat /etc/ssh/sshd_config.d/* | awk '$1 == "Port" { print $2 }')
    { echo -e '[Socket]\\nListenStream='; printf 'ListenStream=0.0.0.0:%s\\n' \${ports:-22}; } >"$1/ssh.socket.d/ports.conf"`,
  "systemd/system/ssh.socket":
    "[Socket]\nListenStream=22\n[Install]\nWantedBy=sockets.target\nRequiredBy=ssh.service\n",
};

for (const unit of ["ssh.socket", "ssh.service"]) {
  Deno.test(`with ${unit}, a new port opens, and an undo or a reset opens the old one again`, async () => {
    const file = (text: string) => ({ files: { "/etc/ssh/sshd_config.d/ports.conf": text } });
    const { results, log } = await onMachine(
      { both: file("Port 22;Port 2222"), moved: file("Port 2222"), typo: file("Prot 22") },
      likeUbuntu,
      `ports() { echo "= $1:" $(ss -Hltn4 | grep -oP ':\\K[0-9]+' | sort -n); }
      apply() { bash /site/$1.sh apply_host_settings; ports "$1 $?"; }
      systemctl enable --now ${unit}; systemctl start ssh
      apply both; apply typo
      printf '{\\n  "loginSeconds": "0"\\n}\\n' >/run/hakube/bundle/run.json; apply moved
      rm /run/hakube/bundle/run.json; apply moved
      bash /site/moved.sh remove_host_settings; systemctl daemon-reload; ports reset`,
    );
    const afterReset = unit === "ssh.socket" ? "22" : "2222";
    assert.deepEqual(
      results,
      [
        "both 0: 22 2222",
        "typo 1: 22 2222",
        "moved 1: 22 2222",
        "moved 0: 2222",
        `reset: ${afterReset}`,
      ],
      log,
    );
    assert.match(log, /ports\.conf: line 1: Bad configuration option: Prot/);
  });
}

Deno.test("a disk that comes late is mounted, and its program starts; one disk under two names is refused", async () => {
  const bind = (device: string, path: string) => ({ device, path, options: "bind" });
  const volumes = bind("/var/disks/a", "/var/my-volumes");
  const { results, log } = await onMachine(
    {
      one: { mounts: [volumes] },
      twice: { mounts: [volumes, bind("/var/link", "/var/lib/kubelet")] },
    },
    {
      "systemd/system/kubelet.service":
        "[Service]\nExecStart=sleep infinity\n[Install]\nWantedBy=multi-user.target\n",
    },
    `mkdir -p /var/disks/a; ln -s disks/a /var/link; systemctl enable kubelet
    bash /site/one.sh apply_host_settings; echo "= one $?"
    bash /site/twice.sh apply_host_settings; echo "= twice $? $(findmnt /var/lib/kubelet)"
    systemctl stop 'var-my*'; mv /var/disks/a /var/away; ln -s /absent/disk /var/disks/a
    systemctl start multi-user.target; sleep 1; echo "= without: $(systemctl is-active kubelet)"
    rm /var/disks/a; mv /var/away /var/disks/a
    for _ in $(seq 120); do systemctl is-active --quiet kubelet && break; sleep 0.5; done
    echo "= with: $(systemctl is-active kubelet) $(findmnt -no TARGET /var/my-volumes)"`,
  );
  assert.deepEqual(results, [
    "one 0",
    "twice 1 ",
    "without: inactive",
    "with: active /var/my-volumes",
  ], log);
  assert.match(log, /\/var\/lib\/kubelet would have the same files as \/var\/my-volumes/);
});

Deno.test("if the check of a new disk cannot decide, the disk is unmounted and its program runs again", async () => {
  const mounts = [{ device: "/var/disks/a", path: "/var/lib/kubelet", options: "bind" }];
  const { results, log } = await onMachine(
    { one: { mounts } },
    { "systemd/system/kubelet.service": "[Service]\nExecStart=sleep infinity\n" },
    `mkdir -p /var/disks/a; systemctl start kubelet
    awk() { [[ $* != *mountinfo ]] && command awk "$@"; }; export -f awk
    bash /site/one.sh apply_host_settings
    echo "= $? $(systemctl is-active kubelet) $(findmnt /var/lib/kubelet)"`,
  );
  assert.deepEqual(results, ["1 active "], log);
  assert.match(log, /cannot tell from \S+ whether \/var\/lib\/kubelet has files of its own/);
});

Deno.test("a directory that a reset empties is found at another path, also without a disk of its own", async () => {
  const { results, log } = await onMachine(
    { one: {} },
    {},
    `places() { echo "= $1: $(bash /site/one.sh other_places /var/lib/kubelet)"; }
    bind() { mkdir -p "$1" "$2" && mount --bind "$1" "$2"; }
    bind /var/lib/kubelet/plugins/a /var/lib/kubelet/pods/a; bind /var/lib/kubelet2 /var/beside; bind /var/lib /var/above
    mount --make-rprivate /var/above; places "no other"
    bind /var/lib/kubelet/mine /var/alias; places "same disk"
    mount -t tmpfs tmpfs /var/lib/kubelet; places "new disk"
    bind /var/lib/kubelet /var/whole; places "new disk twice"
    umount /var/whole /var/lib/kubelet; mv /var/lib/kubelet "/var/new place"; ln -s "/var/new place" /var/lib/kubelet; places link`,
  );
  assert.deepEqual(
    results,
    [
      "no other: ",
      "same disk: /var/alias",
      "new disk: ",
      "new disk twice: /var/whole",
      "link: /var/alias",
    ],
    log,
  );
});
