import assert from "node:assert/strict";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { readClusterRecord } from "../../../src/assets/cluster_record.ts";
import { outputOf } from "../../support/run_program.ts";
import { fixtures } from "./stored_site.ts";
import { Workstation } from "../../support/in_process/workstation.ts";

/** The boot scripts that hakube 0.1.0 really wrote show which taints the user has changed since. */

for (const release of ["950bc4c", "efc52e53"]) {
  Deno.test(`render records the taints in the scripts of ${release}, and not those of a changed definition`, async () => {
    const fixture = `${fixtures}${release}`;
    const directory = await Deno.makeTempDir({ prefix: "hakube-taints-" });
    await using cleanup = new AsyncDisposableStack();
    cleanup.defer(() => Deno.remove(directory, { recursive: true }));
    await outputOf(["tar", "-xpzof", `${fixture}/assets.tar.gz`, "-C", directory]);
    const definition = JSON.parse(await Deno.readTextFile(`${fixture}/cluster.json`));
    const { takenAt: now } = JSON.parse(await Deno.readTextFile(`${fixture}/snapshot.db.json`));
    const [[master], [worker]] = [definition.masters, definition.workers];
    master.schedulable = true;
    worker.taints = [{ key: "new", effect: "NoSchedule" }];
    const path = `${directory}/cluster.json`;
    await Deno.writeTextFile(path, JSON.stringify(definition));

    await new Workstation({ files: denoFiles, now }).succeed("render", path);
    const { taints } = (await readClusterRecord(denoFiles, `${directory}/assets`))?.inherited ?? {};
    assert.deepEqual([taints?.[master.nodeName], taints?.[worker.nodeName]], [
      ["node-role.kubernetes.io/control-plane:NoSchedule"],
      [],
    ]);
  });
}
