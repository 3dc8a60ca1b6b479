import assert from "node:assert/strict";
import { declaredNeeds, describeNeed } from "./test_needs.ts";

Deno.test("a test can declare a program that no list knows", () => {
  const needs = declaredNeeds("// needs: jq, dig (bind9-dnsutils)\n// needs: sshd\nimport x;").map(
    describeNeed,
  );
  assert.deepEqual(needs.map(({ probe }) => probe.at(-1)), ["jq", "dig", "sshd"]);
  assert.deepEqual(needs.map(({ debianPackage }) => debianPackage), [
    "jq",
    "bind9-dnsutils",
    "openssh-server",
  ]);
});

Deno.test("a program whose package has another name is installed by that name", () => {
  const programs = ["createrepo_c", "dpkg-deb", "rpmbuild", "ss"];
  assert.deepEqual(programs.map((name) => describeNeed(name).debianPackage), [
    "createrepo-c",
    "dpkg",
    "rpm",
    "iproute2",
  ]);
});
