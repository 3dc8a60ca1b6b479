import assert from "node:assert/strict";
import { haveNames, parseNodes } from "./node_names.ts";

const hosts = [
  { name: "Big_One", address: "10.2.0.40", user: "debian" },
  { name: "web", address: undefined, user: undefined },
];

const written: readonly (readonly [words: string, names: string, nodes: readonly string[]])[] = [
  ["10.2.0.10", "m", ["m 10.2.0.10"]],
  ["10.2.0.10-12", "m1", ["m1 10.2.0.10", "m2 10.2.0.11", "m3 10.2.0.12"]],
  ["10.2.0.254-10.2.1.1", "m09", [
    "m09 10.2.0.254",
    "m10 10.2.0.255",
    "m11 10.2.1.0",
    "m12 10.2.1.1",
  ]],
  ["fd00::10-12", "m1", ["m1 fd00::10", "m2 fd00::11", "m3 fd00::12"]],
  ["10.2.0.10-11 fd00::a-b", "m1", ["m1 10.2.0.10,fd00::a", "m2 10.2.0.11,fd00::b"]],
  ["a=10.2.0.10,fd00::a 10.2.0.11,fd00::b", "b", ["a 10.2.0.10,fd00::a", "b 10.2.0.11,fd00::b"]],
  ["10.2.0.10, 10.2.0.12", "one two", ["one 10.2.0.10", "two 10.2.0.12"]],
  ["10.2.0.10-11", "m0.example.com", ["m0.example.com 10.2.0.10", "m1.example.com 10.2.0.11"]],
  ["a=10.2.0.10 10.2.0.11 b=10.2.0.12", "c", ["a 10.2.0.10", "c 10.2.0.11", "b 10.2.0.12"]],
  ["a=10.2.0.10/203.0.113.5", "m", ["a 10.2.0.10 203.0.113.5"]],
  ["Big_One", "m", ["big-one 10.2.0.40 Big_One"]],
  ["web=10.2.0.10", "m", ["web 10.2.0.10 web"]],
  ["10.2.0.300", "m", ["m 10.2.0.300"]],
  ["", "m", []],
];

Deno.test("parseNodes() parses addresses, ranges, names and hosts", async (t) => {
  for (const [words, names, nodes] of written) {
    await t.step(words, () => {
      const parsed = parseNodes(words, names, hosts).map((node) =>
        [node.nodeName, node.privateIP, node.publicIP, node.sshHost].filter(Boolean).join(" ")
      );
      assert.deepEqual(parsed, nodes);
    });
  }
});

const invalid: readonly (readonly [words: string, names: string, message: RegExp])[] = [
  ["10.2.0.12-10", "m", /descending order/],
  ["10.0.0.0-10.2.0.0", "m", /contains 131073 addresses/],
  ["10.2.0.10-300", "m", /not an address range/],
  ["db1", "m", /"db1" is neither an address nor a host/],
  ["web", "m", /"web" has no IP address/],
  ["10.2.0.10-11 fd00::a", "m1", /IPv4 addresses: 2, of IPv6 addresses: 1/],
  ["10.2.0.10-12", "one two", /3 nodes need a name, but there are 2 names/],
];

Deno.test("parseNodes() reports invalid input", () => {
  for (const [words, names, message] of invalid) {
    assert.throws(() => parseNodes(words, names, hosts), { name: "UsageError", message });
  }
});

Deno.test("haveNames() returns false if any node has no name", () => {
  assert.equal(haveNames("a=10.2.0.10 Big_One", hosts), true);
  assert.equal(haveNames("a=10.2.0.10 10.2.0.11", hosts), false);
});

Deno.test("parseNodes() accepts lists as people paste them, but no range with two ends", () => {
  const parse = (words: string) => parseNodes(words, "m0", []);
  for (
    const words of [
      "10.2.0.10\u201311",
      "10.2.0.10 - 11",
      "10.2.0.10;10.2.0.11",
      "m0=10.2.0.10/24 m1=10.2.0.11/24",
    ]
  ) {
    assert.deepEqual(parse(words), parse("10.2.0.10-11"), words);
  }
  assert.throws(() => parse("10.2.0.10-12-14"), /"10\.2\.0\.10-12-14" is not an address range/);
});
