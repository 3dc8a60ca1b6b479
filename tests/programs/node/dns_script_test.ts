// needs: node namespaces
import assert from "node:assert/strict";
import { ScriptedNode } from "../../support/node/scripted_node.ts";

/** Simulates kubectl. Both pods of CoreDNS run on the only master. */
const kubectl = `
case "$*" in
  *endpointslices*) printf 'm0\\nm0\\n' ;;
  *.spec.taints*) echo 'm0 node-role.kubernetes.io/control-plane:NoSchedule' && cat /run/worker ;;
  *'--selector=!'*) echo 'w0 Ready' ;;
  *--selector=node-role*) echo 'm0 Ready' ;;
  *) printf 'm0 Ready\\nw0 Ready\\n' ;;
esac
`;

Deno.test("dns_is_spread does not wait for a worker whose taint keeps CoreDNS away", async () => {
  await using node = await ScriptedNode.make();
  await node.addProgram("kubectl", kubectl);
  const rows = [
    ["example.com/starting:NoSchedule", 0],
    ["a:PreferNoSchedule b:NoExecute", 0],
    ["", 1],
    ["a:PreferNoSchedule node.kubernetes.io/not-ready:NoSchedule", 1],
  ] as const;
  for (const [taints, expected] of rows) {
    await node.write("/run/worker", `w0 ${taints}\n`);
    const { code, stderr } = await node.call("dns_is_spread");
    assert.equal(code, expected, `${taints}: ${stderr}`);
    if (expected === 1) assert.match(stderr, /CoreDNS runs only on: m0/);
  }
});
