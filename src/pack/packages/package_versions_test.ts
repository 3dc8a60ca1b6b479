import assert from "node:assert/strict";
import { comparePackageVersions } from "./package_versions.ts";

Deno.test("comparePackageVersions() has the order of dpkg", () => {
  const ordered = [
    ...["1.0~~", "1.0~rc1", "1.0", "1.0-1~debian.12", "1.0-1", "1.0-1+deb12u2", "1.0-1+deb12u10"],
    ...[
      "1.0-1.1",
      "1.0-2",
      "1.0-10",
      "1.0a",
      "1.0+dfsg",
      "1.0-a-1",
      "1.0.1",
      "1.9",
      "1.10",
      "1:0.1",
    ],
  ];
  for (const [index, one] of ordered.entries()) {
    for (const [otherIndex, other] of ordered.entries()) {
      const order = Math.sign(comparePackageVersions(one, other));
      assert.equal(order, Math.sign(index - otherIndex), `${one} ${other}`);
    }
  }
  assert.equal(comparePackageVersions("0:1.01-0", "1.1"), 0);
});
