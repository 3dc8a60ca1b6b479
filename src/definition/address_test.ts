import { deepEqual, equal } from "node:assert/strict";
import {
  addressAfter,
  addressNumber,
  contains,
  expandAddress,
  isIpv4,
  isIpv6,
  networkOf,
  normalizeAddresses,
  overlap,
} from "./address.ts";

Deno.test("isIpv4() accepts four numbers up to 255 without leading zeros", () => {
  const texts = [
    "0.0.0.0",
    "255.255.255.255",
    "1.2.3",
    "1.2.3.256",
    "01.2.3.4",
    "1.2.3.4\n",
    "::1",
  ];
  deepEqual(texts.map(isIpv4), [true, true, false, false, false, false, false]);
});

Deno.test("isIpv6() accepts no zone, no brackets and no second ::", () => {
  deepEqual(["::", "fd00::1", "1:2:3:4:5:6:7:8"].map(isIpv6), [true, true, true]);
  deepEqual(["fe80::1%eth0", "[::1]", "1::2::3", "1:2:3", "::g", "10.0.0.1"].filter(isIpv6), []);
});

Deno.test("an IPv6 address that ends in an IPv4 address is no address, and is in no range", () => {
  const texts = ["::ffff:10.0.0.1", "64:ff9b::192.0.2.1", "1:2:3:4:5:6:10.0.0.1"];
  deepEqual(texts.filter(isIpv6), []);
  deepEqual(texts.filter((text) => contains("::/0", text)), []);
});

Deno.test("normalizeAddresses() gives equal addresses the same text", () => {
  equal(normalizeAddresses("FD00:0::01"), "fd00::1");
  equal(normalizeAddresses("[fd00:0:0:0:0:0:0:9]:6443"), "[fd00::9]:6443");
  equal(normalizeAddresses("10.32.0.0/12,fd00:0010:32::/48"), "10.32.0.0/12,fd00:10:32::/48");
  equal(normalizeAddresses("Kube.example.com:6443"), "Kube.example.com:6443");
});

Deno.test("addressAfter() counts beyond the last part of an address", () => {
  equal(addressNumber("255.255.255.255"), 2n ** 32n - 1n);
  equal(addressNumber("::1:0"), 65536n);
  equal(addressAfter("10.2.0.254", 3), "10.2.1.1");
  equal(addressAfter("10.2.1.0", -1), "10.2.0.255");
  equal(addressAfter("fd00::ffff", 1), "fd00::1:0");
});

Deno.test("expandAddress() writes out all parts of an IPv6 address", () => {
  deepEqual(["fd00::a:1", "10.0.0.1", "a.b"].map(expandAddress), [
    ...["fd00:0:0:0:0:0:a:1", "10.0.0.1", "a.b"],
  ]);
});

Deno.test("networkOf() clears host bits", () => {
  equal(networkOf("10.33.1.2/12"), "10.32.0.0/12");
  equal(networkOf("10.33.1.2/32"), "10.33.1.2/32");
  equal(networkOf("200.1.1.1/0"), "0.0.0.0/0");
  equal(networkOf("fd00:10:32:ff::1/48"), "fd00:10:32::/48");
});

Deno.test("contains() includes the last address of a range, but not the next one", () => {
  const ranges = "10.32.0.0/12,fd00:1::/32";
  for (const inside of ["10.47.255.255", "fd00:1:ffff::", "10.40.0.0/16", "fd00:1::/32"]) {
    equal(contains(ranges, inside), true, inside);
  }
  for (const outside of ["10.48.0.0", "fd00:2::", "10.0.0.0/8", "any", "", "10.32.0.0/x"]) {
    equal(contains(ranges, outside), false, outside);
  }
});

Deno.test("overlap() compares ranges in both directions, and only of the same family", () => {
  equal(overlap("10.32.0.0/12", "10.47.255.0/24"), true);
  equal(overlap("10.32.0.0/12", "10.0.0.0/8"), true);
  equal(overlap("10.32.0.0/12", "10.48.0.0/12"), false);
  equal(overlap("0.0.0.0/0", "::/0"), false);
  equal(overlap("10.0.0.0/8,fd00::/8", "192.168.0.0/16,fd00:1::/48"), true);
});
