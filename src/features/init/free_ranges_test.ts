import assert from "node:assert/strict";
import { addressAfter } from "../../definition/address.ts";
import { findFreeRange } from "./free_ranges.ts";

function withNodes(...addresses: string[]) {
  return { masters: addresses.map((privateIP) => ({ nodeName: "m", privateIP })) };
}

Deno.test("findFreeRange() returns the default unless it contains a node", () => {
  assert.equal(findFreeRange(withNodes("192.168.1.1"), "podNetworkCIDR"), "10.32.0.0/12");
  assert.equal(findFreeRange(withNodes("10.40.0.1"), "podNetworkCIDR"), "10.244.0.0/16");
  assert.equal(
    findFreeRange(withNodes("10.40.0.1", "10.244.1.1"), "podNetworkCIDR"),
    "172.20.0.0/14",
  );
  assert.equal(findFreeRange(withNodes("10.100.0.1"), "serviceCIDR"), "10.112.0.0/16");
});

Deno.test("findFreeRange() does not overlap the other range", () => {
  const draft = { ...withNodes("10.100.0.1"), podNetworkCIDR: "10.112.0.0/16" };
  assert.equal(findFreeRange(draft, "serviceCIDR"), "172.24.0.0/16");
});

Deno.test("findFreeRange() has room for all nodes", () => {
  const rangeFor = (first: string, length: number) => {
    const addresses = Array.from({ length }, (_, index) => addressAfter(first, index));
    return findFreeRange(withNodes(...addresses), "podNetworkCIDR");
  };
  assert.equal(rangeFor("10.40.0.1", 257), "172.20.0.0/14");
  assert.equal(rangeFor("192.168.0.1", 4096), "10.32.0.0/12");
  assert.equal(rangeFor("192.168.0.1", 4097), "10.128.0.0/9");
});
