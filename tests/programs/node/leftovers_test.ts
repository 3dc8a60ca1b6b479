// needs: node namespaces
import assert from "node:assert/strict";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { readTemplates } from "../../../src/assets/templates.ts";
import { bootRenderer } from "../../support/node/local_scripts.ts";
import { sampleSpec } from "../../support/rendered_samples.ts";
import { ScriptedNode } from "../../support/node/scripted_node.ts";

Deno.test("remove_leftovers works on a machine where the old proxy has prevented the installation of containerd", async () => {
  await using master = await ScriptedNode.make();
  await master.write("/etc/apt/apt.conf.d/80hakube", "");
  // systemctl fails for a service that is not installed, even with try-restart.
  await master.addProgram("systemctl", '[[ "$*" != *containerd* ]]');
  const { code, stderr } = await master.call("remove_leftovers");
  assert.equal(code, 0, stderr);
  assert.equal((await master.call("leftovers")).stdout, "");
});

Deno.test("remove_leftovers stops the load balancer of an earlier definition", async () => {
  await using master = await ScriptedNode.make();
  await master.write("/etc/hakube/api-proxy.cfg", "");
  await master.write("/etc/systemd/system/hakube-api-proxy.service", "");
  await master.addProgram("systemctl", 'echo "$*" >>/run/done');
  const { code, stderr } = await master.call("remove_leftovers");
  assert.equal(code, 0, stderr);
  assert.equal((await master.call("leftovers")).stdout, "");
  assert.equal(
    (await master.node.shell("cat /run/done")).stdout,
    "disable --quiet --now hakube-api-proxy.service\ndaemon-reload\n",
  );
});

Deno.test("remove_leftovers stops snapshots and autoscaling that the definition no longer has", async () => {
  await using master = await ScriptedNode.make();
  const units = ["snapshot.timer", "snapshot.service", "autoscaling.service"];
  for (const unit of units) await master.write(`/etc/systemd/system/hakube-${unit}`, "");
  for (const name of ["snapshot.sh", "s3.curl", "autoscaling.sh"]) {
    await master.write(`/etc/hakube/${name}`, "");
  }
  await master.addProgram("systemctl", 'echo "$*" >>/run/done');
  const { code, stderr } = await master.call("remove_leftovers");
  assert.equal(code, 0, stderr);
  assert.equal(
    (await master.node.shell("cat /run/done; find /etc/hakube /etc/systemd -type f")).stdout,
    "disable --quiet --now hakube-snapshot.timer\ndisable --quiet --now hakube-autoscaling.service\ndaemon-reload\n",
  );
});

Deno.test("the files and secrets that a script lists are no leftovers", async () => {
  const templates = await readTemplates(denoFiles);
  for (const sample of ["minimal", "rocky", "site-with-mirrors", "site-with-proxy"]) {
    const spec = await sampleSpec(sample);
    const [nodeSpec] = spec.nodes;
    assert.ok(nodeSpec);
    await using master = await ScriptedNode.make();
    await master.write("/run/script.sh", bootRenderer(spec, templates)(nodeSpec, ""));
    for (
      const file of [
        ...nodeSpec.files,
        ...nodeSpec.secrets.flatMap(({ installAs }) => installAs ?? []),
      ]
    ) {
      if (file.path.startsWith("/etc/")) await master.write(file.path, "# Written by hakube.\n");
    }
    const old = "/etc/containerd/certs.d/old.example/hosts.toml";
    await master.write(old, "# Written by hakube.\n");
    await master.write("/etc/containerd/certs.d/mine.example/hosts.toml", "");
    assert.deepEqual(await master.call("leftovers"), { code: 0, stdout: `${old}\n`, stderr: "" });
  }
});
