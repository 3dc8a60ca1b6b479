// needs: node namespaces
import assert from "node:assert/strict";
import { runProgram } from "../../support/run_program.ts";
import { ScriptedNode } from "../../support/node/scripted_node.ts";

const restore = "/run/hakube/restore.sh";

/** The timer is active while this file exists, like a systemd timer that has not elapsed. */
const systemctl = `
case "$*" in
  'is-active --quiet hakube-restore.timer') [ -e /run/armed ] ;;
  'stop hakube-restore.timer') rm /run/armed ;;
esac
`;

for (const armed of [true, false]) {
  Deno.test(`disarm_restore cancels a restore that has ${armed ? "not " : ""}run`, async () => {
    await using node = await ScriptedNode.make("drill");
    await node.addProgram("systemctl", systemctl);
    await node.write(restore, "");
    if (armed) await node.write("/run/armed", "");
    const { code, stderr } = await node.call("disarm_restore");
    assert.equal(code, 0, stderr);
    const { stdout } = await node.node.shell(`ls /run/armed ${restore}`);
    assert.equal(stdout, "");
  });
}

// If its time ends while the request arrives, bash's read returns only a part of it.
for (const [request, output] of [["end\n", "ended\n"], ["nd\n", "ended\n"], ["", ""]]) {
  Deno.test(`write_until_stopped ends at ${JSON.stringify(request)}`, async () => {
    const probe = await Deno.readTextFile(
      new URL("../../../templates/lib/sessions/availability_probe.sh", import.meta.url),
    );
    const script = probe.replace(/main\n$/, "write() { :; }; write_until_stopped; echo ended");
    const { stdout } = await runProgram(["bash", "-c", script], { stdin: request ?? "" });
    assert.equal(stdout, output);
  });
}
