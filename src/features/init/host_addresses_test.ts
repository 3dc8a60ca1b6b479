import assert from "node:assert/strict";
import { chooseAddress, parseHostAddresses } from "./host_addresses.ts";

const addresses = parseHostAddresses(`Welcome to 10.9.9.9
2: eth0    inet 10.2.0.10/24 brd 10.2.0.255 scope global eth0
2: eth0    inet 169.254.3.3/16 scope global eth0
2: eth0    inet 10.2.0.300/24 scope global eth0
2: eth0    inet6 fd00::10/64 scope global dynamic mngtmpaddr
2: eth0    inet6 fd00::abcd/64 scope global temporary dynamic
3: docker0    inet 172.17.0.1/16 scope global docker0
4: tun0    inet 10.8.0.6 peer 10.8.0.5/32 scope global tun0
`);

Deno.test("parseHostAddresses() keeps only addresses that a node can use", () => {
  assert.deepEqual(addresses.map(({ address }) => address), ["10.2.0.10", "fd00::10", "10.8.0.6"]);
});

Deno.test("chooseAddress() decides only if one answer is possible", async () => {
  const choose = (network?: string, found = addresses) =>
    chooseAddress("one", found, network, undefined);
  assert.equal(await choose("10.8.0.0/24"), "10.8.0.6");
  assert.equal(await choose("10.2.0.9,10.2.0.10"), "10.2.0.10");
  assert.equal(await choose("10.2.0.10/24"), "10.2.0.10");
  assert.equal(await choose("fd00::/64"), "fd00::10");
  assert.equal(await choose("fd00::/64,10.2.0.0/24"), "10.2.0.10,fd00::10");
  await assert.rejects(choose("10.0.0.0/8"), /several addresses/);
  await assert.rejects(choose(undefined, addresses.slice(0, 2)), /several addresses/);
  await assert.rejects(choose("10.2.0.0/24,fd01::/64"), /have no pair/);
  await assert.rejects(choose(undefined, []), /have no address/);
});
