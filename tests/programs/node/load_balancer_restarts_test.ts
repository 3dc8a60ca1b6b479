// needs: node namespaces
import assert from "node:assert/strict";
import { sampleScripts, sampleSpec } from "../../support/rendered_samples.ts";
import { withLocalLibrary } from "../../support/node/local_scripts.ts";
import { ScriptedNode } from "../../support/node/scripted_node.ts";

/** Both services run. They have started at the time of `/run/started`. */
const systemctl = `case $1 in
  show) date --utc --reference=/run/started ;;
  restart) echo "restarted $2" ;;
esac`;

const everything = "/etc/hakube/api-* /etc/systemd/system/hakube-api-*";

Deno.test("the step load-balancer restarts only the service whose file has changed", async () => {
  await using node = await ScriptedNode.make();
  const script = (await sampleScripts(await sampleSpec("minimal"))).get("worker0") ?? "";
  await node.write("/run/script.sh", withLocalLibrary(script));
  await node.addProgram("systemctl", systemctl);
  await node.addProgram("nft", "");
  await node.node.shell("touch /run/started");
  const configure = async (): Promise<string> => {
    const { code, stdout, stderr } = await node.call("configure_load_balancer");
    assert.equal(code, 0, stderr);
    return stdout;
  };
  assert.equal(await configure(), "restarted hakube-api-proxy\n");
  const restarts = {
    "true": "",
    "echo >>/etc/hakube/api-failover.sh": "restarted hakube-api-failover\n",
    "echo >>/etc/systemd/system/hakube-api-failover.service": "restarted hakube-api-failover\n",
    "echo >>/etc/hakube/api-proxy.cfg": "restarted hakube-api-proxy\n",
    "echo >>/etc/systemd/system/hakube-api-proxy.service": "restarted hakube-api-proxy\n",
    // A run was interrupted between the file and the restart.
    "touch /etc/hakube/api-proxy.cfg": "restarted hakube-api-proxy\n",
  };
  for (const [change, expected] of Object.entries(restarts)) {
    await node.node.shell(`touch --date=@1700000000 /run/started ${everything}; ${change}`);
    assert.equal(await configure(), expected, change);
    if (!expected.includes("proxy")) {
      assert.equal((await node.call("proxy_is_current")).code, 0, change);
    }
    await node.node.shell("touch /run/started");
    assert.equal((await node.call("load_balancer_runs")).code, 0, change);
  }
});
