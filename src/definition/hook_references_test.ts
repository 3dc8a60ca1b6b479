import { deepEqual, equal } from "node:assert/strict";
import { bundledHookName, isHookPath } from "./hook_references.ts";

Deno.test("isHookPath() distinguishes paths from bundled names", () => {
  deepEqual(["flannel", "./flannel", "hooks/x.sh", "x.sh"].map(isHookPath), [
    false,
    true,
    true,
    false,
  ]);
});

Deno.test("bundledHookName() removes the file extensions of hakube-installer", () => {
  deepEqual(["aws", "aws.sh", "aws.sh.j2", "aws.sh.j2.sh"].map(bundledHookName), [
    "aws",
    "aws",
    "aws",
    "aws.sh.j2",
  ]);
  equal(bundledHookName("x.j2"), "x.j2");
});
