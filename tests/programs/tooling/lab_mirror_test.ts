import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { temporaryDirectory } from "../../support/temporary_directory.ts";
import { outputOf } from "../../support/run_program.ts";

/** The demo and the tests share the lab's mirror. These tests check which parts each of them builds. */

const lab = fileURLToPath(new URL("../../lab", import.meta.url));
const program = fileURLToPath(new URL("lab_mirror.sh", import.meta.url));

const forAll = ["kubernetes_packages", "containerd_packages", "distribution_packages"];
const forTests = [
  "kubernetes_rpms",
  "expired_packages",
  "extended_packages",
  "containerd_rpms",
  "rocky_packages",
];

/** @returns the parts that it has built, sorted */
async function build(cache: string, audience: "demo" | "tests"): Promise<string[]> {
  const output = await outputOf(["bash", program, lab, cache, audience]);
  return output.split("\n").filter((line) => line !== "").toSorted();
}

Deno.test("a build for the tests adds what a build for the demo has left out", async () => {
  await using cache = await temporaryDirectory();
  assert.deepEqual(await build(cache.path, "demo"), forAll.toSorted());
  assert.deepEqual(await build(cache.path, "demo"), []);
  assert.deepEqual(await build(cache.path, "tests"), [...forAll, ...forTests].toSorted());
});

Deno.test("a build for the demo keeps the mirror of the tests", async () => {
  await using cache = await temporaryDirectory();
  const all = [...forAll, ...forTests].toSorted();
  assert.deepEqual(await build(cache.path, "tests"), all);
  assert.deepEqual(await build(cache.path, "demo"), []);
  assert.deepEqual(await build(cache.path, "tests"), []);
  await Deno.writeTextFile(`${cache.path}/mirror/.made-of`, "other versions\n");
  assert.deepEqual(await build(cache.path, "demo"), all);
});

Deno.test("the demo installs no tools for packages that it does not build", async () => {
  const script = 'mirror=/dev/null/mirror; . "$1/lib/needs.sh"; audience=$2; programs_to_build';
  const programs = (audience: string): Promise<string> =>
    outputOf(["bash", "-c", script, "-", lab, audience]);
  assert.match(await programs("tests"), /^createrepo_c createrepo-c$.*^rpmbuild rpm$/ms);
  assert.doesNotMatch(await programs("demo"), /rpm|createrepo/);
});
