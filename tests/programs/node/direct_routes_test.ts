// needs: node namespaces, ip, systemctl
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { readTemplates } from "../../../src/assets/templates.ts";
import { clusterSpec } from "../../../src/spec/cluster_spec.ts";
import { bootRenderer } from "../../support/node/local_scripts.ts";
import { resolvedDefinition } from "../../support/samples/resolved_definition.ts";
import { runProgram } from "../../support/run_program.ts";
import { ScriptedNode } from "../../support/node/scripted_node.ts";

const nodeScript = fileURLToPath(new URL("direct_routes_node.sh", import.meta.url));

/** A worker that has run the step `routes`. */
async function workerWithRoutes(): Promise<ScriptedNode> {
  const spec = clusterSpec(resolvedDefinition({
    podNetwork: { values: { Backend: { DirectRouting: true } } },
    podNetworkCIDR: "10.32.0.0/12,fd00:10:32::/48",
  }));
  const nodeSpec = spec.nodes.at(-1);
  assert.ok(nodeSpec);
  const render = bootRenderer(spec, await readTemplates(denoFiles));
  const worker = await ScriptedNode.make(undefined, "worker");
  await worker.addProgram("systemctl", 'echo "$*" >>/run/calls');
  await worker.write("/run/direct.sh", render(nodeSpec, "ssh-ed25519 AAAA"));
  await worker.node.shell("bash /run/direct.sh keep_routes");
  return worker;
}

Deno.test("direct routes survive a restart of systemd-networkd, with a static address and with DHCP", async () => {
  await using worker = await workerWithRoutes();
  const service = `${worker.node.directory}/etc/hakube/routes.sh`;
  const unshare = ["unshare", "--net", "--mount-proc", "--pid", "--kill-child"];
  const results = await Promise.all(
    ["Address=10.99.0.1/24", "DHCP=ipv4"]
      .map((setting) => runProgram([...unshare, "bash", nodeScript, service, setting])),
  );
  for (const { code, stdout, stderr } of results) {
    assert.equal(code, 0, stdout + stderr);
    assert.match(stdout, /the routes vanish\n.*they return\n.*except that to a removed node\n$/);
  }
});

Deno.test("the service for direct routes goes when the definition no longer has them", async () => {
  await using worker = await workerWithRoutes();
  assert.equal((await worker.node.shell("bash /run/direct.sh leftovers")).stdout, "");
  assert.equal((await worker.call("remove_leftovers")).code, 0);
  const left = "find /etc -name '*routes*'; grep disable /run/calls";
  assert.equal(
    (await worker.node.shell(left)).stdout,
    "disable --quiet --now hakube-routes.service\n",
  );
});
