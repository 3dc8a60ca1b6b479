import assert from "node:assert/strict";
import { field } from "./apt_suite.ts";
import { PackageCatalog } from "./package_catalog.ts";

/** @param packages each has a suite, a name, a version and more fields */
function closure(...packages: (readonly [number, string, string, ...string[]])[]): string[] {
  const catalog = new PackageCatalog();
  for (const [suite, name, version, ...fields] of packages) {
    const entry = [`Package: ${name}`, `Version: ${version}`, `Filename: ${name}_${version}`];
    catalog.add(suite, [...entry, ...fields].join("\n"));
  }
  const { packages: found, missing } = catalog.closure(["app"]);
  return [...found.map(({ entry }) => field(entry, "Filename")), ...missing];
}

Deno.test("closure() follows dependencies in circles, but no recommendations", () => {
  const found = closure(
    [0, "app", "1", "Pre-Depends: a:any (>= 1)", "Depends: b,", " c", "Recommends: d"],
    [0, "a", "1", "Depends: app"],
    ...["b", "c", "d"].map((name) => [0, name, "1"] as const),
  );
  assert.deepEqual(found, ["app_1", "a_1", "b_1", "c_1"]);
});

Deno.test("closure() takes the first alternative that fits, and the most important provider", () => {
  const found = closure(
    [0, "app", "1", "Depends: gone | old (>> 1) | new | other, awk"],
    ...["old", "new", "other"].map((name) => [0, name, "1"] as const),
    [0, "gawk", "1", "Provides: awk", "Priority: optional"],
    [0, "mawk", "1", "Provides: x (= 1), awk", "Priority: required"],
  );
  assert.deepEqual(found, ["app_1", "new_1", "mawk_1"]);
});

Deno.test("closure() takes the newest version of each suite, and says what the newest of all lacks", () => {
  const found = closure(
    [0, "app", "1", "Depends: gone"],
    [1, "app", "10", "Depends: lib (>= 2)"],
    [1, "app", "9"],
    [0, "lib", "1"],
  );
  assert.deepEqual(found, ["app_1", "app_10", "lib (>= 2), which app needs"]);
});
