import { deepEqual, rejects } from "node:assert/strict";
import { MemoryFiles } from "../../tests/support/fakes/memory_files.ts";
import { refusal } from "../../tests/support/in_process/refusal.ts";
import { Rendering } from "../../tests/support/in_process/rendering.ts";
import { resolvedNode } from "../../tests/support/samples/resolved_definition.ts";
import { writeClusterRecord } from "./cluster_record.ts";

const record = {
  ...{ clusterName: "lab", clusterId: "id", etcdClusterId: "cafe" },
  ...{ initialisedAt: "2026-11-23T12:00:00Z", initialisedBy: "m0" },
};

Deno.test("renderAssets() does not rename the nodes of a running cluster", async () => {
  const rendering = new Rendering(new MemoryFiles());
  const nodes = (...hosts: number[]) => ({
    workers: hosts.map((host, index) => resolvedNode("worker", `w${index}`, `10.88.0.${host}`)),
  });
  await rendering.render(nodes(20, 21, 22));
  // Without a cluster, names are free.
  await rendering.render(nodes(21, 22));
  await rendering.render(nodes(20, 21, 22));
  await writeClusterRecord(rendering, "/assets", record);
  const before = rendering.files.snapshot();
  await rejects(
    rendering.render(nodes(21, 22)),
    refusal(/^10\.88\.0\.21 is "w1" in the running cluster, but "w0" in the definition$/),
  );
  deepEqual(rendering.files.snapshot(), before);
  // A new machine can take over a name.
  await rendering.render(nodes(20, 21, 23));
  await rendering.render(nodes(20));
  await rendering.render(nodes(20, 22));
});
