// needs: node namespaces
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { outputOf } from "../../support/run_program.ts";

const library = fileURLToPath(
  new URL("../../../templates/lib/operations/parts/addon_charts.sh", import.meta.url),
);

/** Real Helm loses this race too rarely for a test, so a stand-in fails in its words. */
Deno.test("only a first installation is repeated, and only while its CRDs are not ready", async () => {
  const attempts = (error: string, failures: number, revision = "") =>
    outputOf([
      "bash",
      "-euc",
      `. "$0"
      bundle=$(mktemp -d) downloads=$bundle count=0
      sleep() { :; }
      last_revision() { echo ${revision}; }
      upgrade_release() { ((++count > ${failures})) || { echo '${error}' >&2; false; }; }
      upgrade_when_crds_are_ready && echo -n ok $count || echo -n failed $count
      rm -r "$bundle"`,
      library,
    ]);
  const unready = 'no matches for kind "Rule"';
  assert.equal(await attempts(unready, 2), "ok 3");
  assert.equal(await attempts(unready, 9), "failed 5");
  assert.equal(await attempts(unready, 2, "1"), "failed 1");
  assert.equal(await attempts("invalid value", 2), "failed 1");
});
