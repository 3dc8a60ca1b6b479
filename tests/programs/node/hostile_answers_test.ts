// needs: node namespaces
import assert from "node:assert/strict";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { builtInPrograms } from "../../../src/assets/scripts/library.ts";
import { ScriptedNode } from "../../support/node/scripted_node.ts";

/** Tests that scripts on a node treat everything that another machine says as data, and limit its length. */

const injection = "$(touch${IFS}/run/injected)";

async function assertNotInjected({ node }: ScriptedNode): Promise<void> {
  assert.doesNotMatch((await node.shell("ls /run")).stdout, /injected/);
}

Deno.test("address_answers does not run commands in the peer URL of an etcd member", async () => {
  await using master = await ScriptedNode.make();
  for (const url of [`https://a${injection}:2380`, `https://127.0.0.1:2380${injection}`]) {
    assert.notEqual((await master.call("address_answers", url)).code, 0);
  }
  await assertNotInjected(master);
});

Deno.test("address_answers finds out whether a port is open", async () => {
  await using master = await ScriptedNode.make();
  const listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const url = `https://127.0.0.1:${listener.addr.port}`;
  assert.equal((await master.call("address_answers", url)).code, 0);
  listener.close();
  assert.equal((await master.call("address_answers", url)).code, 1);
});

Deno.test("preflight does not calculate with text from a download server", async () => {
  await using machine = await ScriptedNode.make();
  // A line feed in curl's error message starts a new line.
  await machine.addProgram("curl", `printf '%s\\n' '0 200 ' '1 0+index[${injection}] '`);
  await machine.write("/run/preflight.sh", await builtInPrograms(denoFiles).program("preflight"));
  const { stdout } = await machine.node.shell("bash /run/preflight.sh <<<'fetch 2 - IA=='");
  assert.match(stdout, /"fetch":\[\{"status":200,"server":"","message":""\},\{"status":0,/);
  await assertNotInjected(machine);
});

Deno.test("verify reads only a part of a very long answer from a pod", async () => {
  await using master = await ScriptedNode.make("verify");
  await master.writeDecisions({});
  await master.write("/run/hakube/bundle/pods", "m0 pod-0 10.244.0.5\nw0 pod-1 10.244.1.5\n");
  await master.addProgram("kubectl", "yes 'm0 (10.244.0.5): no answer' | head --bytes=5000000");
  const { stdout } = await master.call("test_from_pod", "w0", "pod-1");
  assert.ok(stdout.length < 50_000, `${stdout.length} characters`);
});

Deno.test("verify stops waiting for a silent pod, also where a program may send no signal", async () => {
  await using master = await ScriptedNode.make("verify");
  await master.writeDecisions({});
  await master.write("/run/hakube/bundle/pods", "m0 a 127.0.0.2\nm1 b 127.0.0.3\nw0 c 127.0.0.4\n");
  // The pod is a network of its own, in which m0 sends everything and m1 nothing. `timeout` could not stop a program.
  await master.write(
    "/run/pod",
    `ip link set lo up && mount --bind /bin/false /usr/bin/timeout
    perl -MIO::Socket -e '$s = IO::Socket::INET->new(LocalPort => 8080, Listen => 5); fork and exit;
      while (my $c = $s->accept) { push @all, $c; print $c "\\0\\n" x 32768 if $c->sockhost eq "127.0.0.2" }' >/dev/null
    "$@"`,
  );
  await master.addProgram(
    "kubectl",
    'until [ "$1" = -- ]; do shift; done; unshare --net --mount --pid --fork --mount-proc bash /run/pod "${@:2}"',
  );
  const { stdout } = await master.call("test_from_pod", "w0", "c");
  assert.match(stdout, /gets 0 of 65536 bytes from m1.*\nok 1\n$/s);
});
