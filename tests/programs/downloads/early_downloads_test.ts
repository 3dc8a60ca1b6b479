// needs: node namespaces
import assert from "node:assert/strict";
import { ScriptedNode } from "../../support/node/scripted_node.ts";

/** Records each download. The first one takes until the test has asked for its file, and ends with this code. */
const curl = (code: number) => `
url=\${*: -1} file=\${*: -2:1}
echo "$url" >>/run/requests
echo part >"$file"
if mkdir /run/first 2>/dev/null; then
  until [ -e /run/asked ]; do sleep 0.05; done
  [ ${code} = 0 ] || exit ${code}
fi
echo "content of $url" >"$file"
`;

const earlyThenTake = `
  download_early http://mirror/one
  (sleep 0.2; touch /run/asked) &
  take_download http://mirror/one /run/one
  cat /run/one /run/requests`;

async function masterWith(code: number): Promise<ScriptedNode> {
  const master = await ScriptedNode.make();
  await master.writeDecisions({});
  await master.addProgram("curl", curl(code));
  return master;
}

Deno.test("take_download waits for the early download, and does not repeat it", async () => {
  await using master = await masterWith(0);
  const { stdout, stderr } = await master.call("eval", earlyThenTake);
  assert.equal(stdout, "content of http://mirror/one\nhttp://mirror/one\n", stderr);
});

Deno.test("take_download repeats an early download that has failed", async () => {
  await using master = await masterWith(18);
  const { stdout, stderr } = await master.call("eval", earlyThenTake);
  assert.equal(stdout, `content of http://mirror/one\n${"http://mirror/one\n".repeat(2)}`, stderr);
});

Deno.test("only a master without etcd starts early downloads", async () => {
  await using master = await masterWith(0);
  const list = 'download_early() { echo "$1"; }; start_early_downloads';
  const { stdout } = await master.call("eval", list);
  assert.match(stdout, /^https:\S+\/etcd-v[\d.]+-linux-\w+\.tar\.gz\nhttps:\S+\n$/);
  await master.addProgram("etcd", "");
  assert.equal((await master.call("eval", list)).stdout, "");
});
