// needs: containerd
import assert from "node:assert/strict";
import { parse } from "smol-toml";
import type { Release } from "../../../src/catalog/kubernetes.ts";
import { containerdConfig } from "../../../src/spec/containerd_config.ts";
import { findRelease } from "../../../src/spec/release_catalog.ts";
import { labProgram, runLabProgram } from "../../support/lab_program.ts";
import { ScriptedNode } from "../../support/node/scripted_node.ts";

/** What NVIDIA's toolkit writes into `/etc/containerd/conf.d`. */
const gpuRuntime = `version = 3
[plugins."io.containerd.cri.v1.runtime".containerd.runtimes.nvidia]
runtime_type = "io.containerd.runc.v2"
[plugins."io.containerd.cri.v1.runtime".containerd.runtimes.nvidia.options]
BinaryName = "/usr/bin/nvidia-container-runtime"
`;

Deno.test("containerdConfig() writes settings that containerd applies, together with those of others", async () => {
  const directory = await Deno.makeTempDir();
  const file = `${directory}/config.toml`;
  try {
    const text = containerdConfig(findRelease("1.35") as Release, "dnf");
    await Deno.writeTextFile(file, text.replace("/etc/containerd/conf.d", directory));
    await Deno.writeTextFile(`${directory}/nvidia.toml`, gpuRuntime);
    const { code, stdout, stderr } = await runLabProgram("containerd", [
      `--config=${file}`,
      "config",
      "dump",
    ]);
    assert.equal(code, 0, stderr);
    // The output has containerd's defaults and our settings, in its newest configuration format.
    const { plugins } = JSON.parse(JSON.stringify(parse(stdout)));
    const images = plugins["io.containerd.cri.v1.images"];
    const { enable_selinux, containerd } = plugins["io.containerd.cri.v1.runtime"];
    const { runc, nvidia } = containerd.runtimes;
    assert.equal(enable_selinux, true);
    assert.equal(nvidia.options.BinaryName, "/usr/bin/nvidia-container-runtime");
    assert.equal(images.pinned_images.sandbox, "registry.k8s.io/pause:3.10.1");
    assert.equal(images.registry.config_path, "/etc/containerd/certs.d");
    assert.equal(
      plugins["io.containerd.transfer.v1.local"].config_path,
      "/etc/containerd/certs.d",
    );
    assert.equal(runc.options.SystemdCgroup, true);
    assert.equal(runc.runtime_type, "io.containerd.runc.v2");
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});

Deno.test("a containerd with its data elsewhere keeps its settings", async () => {
  await using worker = await ScriptedNode.make(undefined, "worker");
  await worker.addProgram("containerd", `exec ${await labProgram("containerd")} "$@"`);
  await worker.addProgram("systemctl", "");
  const file = "/etc/containerd/config.toml";
  const own = 'version = 3\nroot = "/data/containerd"\n';
  await worker.write(file, own);
  const refused = await worker.call("configure_containerd");
  assert.equal(refused.code, 1);
  assert.match(refused.stderr, /conf\.d, and try again: root = '\/data\/containerd'/);
  assert.equal((await worker.node.shell(`cat ${file}`)).stdout, own);

  await worker.write("/etc/containerd/conf.d/data.toml", own);
  const { code, stderr } = await worker.call("configure_containerd");
  assert.equal(code, 0, stderr);
  assert.match((await worker.node.shell(`cat ${file}`)).stdout, /^# Written by hakube\.$/m);
});
