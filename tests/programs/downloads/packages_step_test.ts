// needs: node namespaces, apt-get
import assert from "node:assert/strict";
import { ScriptedNode } from "../../support/node/scripted_node.ts";

Deno.test("after a power cut in the middle of dpkg, the packages step makes apt work again", async () => {
  await using node = await ScriptedNode.make();
  const database = "/var/lib/dpkg";
  await node.node.shell(`mkdir -p ${database}/{info,triggers,updates} && touch ${database}/status`);
  // dpkg writes each change into a separate file before it changes the database.
  const change =
    "Package: half\nStatus: install ok installed\nMaintainer: m\nArchitecture: all\nVersion: 1\n";
  await node.write(`${database}/updates/0001`, change);
  const check = () => node.node.shell("apt-get check");
  assert.match((await check()).stderr, /dpkg was interrupted/);
  const repaired = await node.call("repair_dpkg");
  assert.equal(repaired.code, 0, repaired.stderr);
  const { code, stderr } = await check();
  assert.equal(code, 0, stderr);
});

Deno.test("one transaction installs the packages of later steps too, and only a new haproxy loses its service", async () => {
  await using node = await ScriptedNode.make(undefined, "worker", (definition) => ({
    ...definition,
    loadBalancer: { type: "local" },
  }));
  await node.addProgram("systemctl", '[ "$1" != cat ] && echo "$*" || [ -e /run/has-haproxy ]');
  const install = async () => {
    const stubs = 'installed_version() { :; }; install_missing() { echo "install $*"; }';
    return (await node.call("eval", `${stubs}; install_with_later_packages socat`)).stdout;
  };
  assert.equal(
    await install(),
    "install socat haproxy nftables\ndisable --quiet --no-reload --now haproxy\n",
  );
  await node.write("/run/has-haproxy", "");
  assert.equal(await install(), "install socat haproxy nftables\n");
});
