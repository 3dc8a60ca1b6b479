import assert from "node:assert/strict";
import { observedMasters } from "../../../tests/support/samples/observed_masters.ts";
import { resolvedDefinition } from "../../../tests/support/samples/resolved_definition.ts";
import { clusterSpec } from "../../spec/cluster_spec.ts";
import { checkCluster } from "../status.ts";

const spec = clusterSpec(resolvedDefinition());

Deno.test("checkCluster() adds notes with a command, and the cluster stays healthy", () => {
  const onFirst = "ubuntu\tnotAfter=Nov 27 10:00:00 2027 GMT\nann\t\nx /etc\t\n..\t\n";
  const observed = observedMasters(spec, (answer, name) => ({
    ...answer,
    master: { ...answer.master, userKubeconfigs: name === "m0" ? onFirst : "" },
  }));
  const { healthy, findings } = checkCluster(observed, {
    spec,
    now: new Date("2026-11-28T00:00:00Z"),
  });
  assert.equal(healthy, true);
  const [valid, expired, ...others] = findings.map(({ message }) => message);
  assert.match(
    valid ?? "",
    /2027-11-27.*: hakube ssh DEFINITION m0 -- sudo rm -r \/etc\/kubernetes\/users\/ubuntu$/,
  );
  assert.match(expired ?? "", /for ann no longer works/);
  assert.deepEqual(others, []);
});
