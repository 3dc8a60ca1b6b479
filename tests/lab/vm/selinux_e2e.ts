import assert from "node:assert/strict";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { denoClock } from "../../../src/adapters/deno_clock.ts";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { clusterSpec } from "../../../src/spec/cluster_spec.ts";
import { expectSuccess } from "../cluster/administrator.ts";
import { run } from "../cluster/lab.ts";
import { Rendering } from "../../support/in_process/rendering.ts";
import { resolvedDefinition, resolvedNode } from "../../support/samples/resolved_definition.ts";
import { installedSecrets } from "../../support/kubernetes/master_secrets.ts";
import { print } from "./slow_machine.ts";

Deno.test("SELinux separates pods, and lets etcd and the control plane work", async () => {
  const directory = await Deno.makeTempDir();
  try {
    const files = join(directory, "files");
    await writeFiles(files, join(directory, "assets"));
    const program = fileURLToPath(new URL("selinux_machine", import.meta.url));
    const output = await expectSuccess(run(program, [files], { seconds: 2400 }));
    const results = output.split(/\r?\n/).filter((line) =>
      /^(mode|etcd|first|second|control-plane|refused): |^\S+ runs as /.test(line)
    );
    print(results.join("\n"));
    const values = (name: string) =>
      results.filter((line) => line.startsWith(`${name}: `)).map((line) =>
        line.slice(name.length + 2)
      );
    assert.deepEqual(values("mode"), ["1", "1"]);
    assert.deepEqual(values("etcd"), ["OK member"]);
    const pods = ["first", "second"].flatMap(values);
    for (const pod of pods) {
      assert.match(pod, /^system_u:system_r:container_t:s0:c\d+,c\d+ .*Permission denied$/);
    }
    assert.equal(new Set(pods).size, 2, "both pods have the same label");
    assert.match(values("control-plane").join(), /^system_u:system_r:spc_t:.* {"event":"run"}$/);
    // SELinux refused nothing else to etcd, containerd, the kubelet and the pods.
    const refused = values("refused").filter((line) =>
      /etcd|containerd|runc|kubelet|busybox/.test(line)
    );
    for (const line of refused) {
      assert.match(line, /name="journal.jsonl" .*:container_t:.*:var_lib_t:/);
    }
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});

/** Writes the files of a master with dnf for etcd, containerd and the control plane, and a kubelet without a cluster. */
async function writeFiles(directory: string, assets: string): Promise<void> {
  const write = async (path: string, content: string | Uint8Array) => {
    await Deno.mkdir(dirname(join(directory, path)), { recursive: true });
    await Deno.writeFile(
      join(directory, path),
      typeof content === "string" ? new TextEncoder().encode(content) : content,
    );
  };
  await Object.assign(new Rendering(denoFiles, assets), { clock: denoClock }).render();
  const node = resolvedNode("master", "m0", "10.88.0.10", { packageManager: "dnf" });
  const spec = clusterSpec(resolvedDefinition({ masters: [node] }));
  for (const { step, path, content } of spec.nodes[0]?.files ?? []) {
    if (["etcd", "containerd", "control-plane"].includes(step)) await write(path, content);
  }
  for (const { path, bytes } of await installedSecrets(spec, "m0", assets)) {
    await write(path, bytes);
  }
  await write("run-test", await Deno.readFile(new URL("selinux_checks", import.meta.url)));
  await write("etc/kubernetes/manifests/.keep", "");
  await write("etc/systemd/system/containerd.service", service("notify", "/usr/bin/containerd"));
  const kubelet = "/usr/bin/kubelet --config=/var/lib/kubelet/config.yaml --hostname-override=m0";
  await write("etc/systemd/system/kubelet.service", service("exec", kubelet));
  await write(
    "var/lib/kubelet/config.yaml",
    JSON.stringify({
      apiVersion: "kubelet.config.k8s.io/v1beta1",
      kind: "KubeletConfiguration",
      cgroupDriver: "systemd",
      containerRuntimeEndpoint: "unix:///run/containerd/containerd.sock",
      staticPodPath: "/etc/kubernetes/manifests",
      authentication: { anonymous: { enabled: false }, webhook: { enabled: false } },
      authorization: { mode: "AlwaysAllow" },
    }),
  );
}

function service(type: string, command: string): string {
  return `[Service]\nType=${type}\nDelegate=yes\nKillMode=process\nExecStart=${command}\n`;
}
