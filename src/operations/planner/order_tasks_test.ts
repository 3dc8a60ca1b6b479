import assert from "node:assert/strict";
import { type Differences, noDifferences as same } from "./differences.ts";
import { orderTasks, standingTasks } from "./order_tasks.ts";

const upgrade = { ...same.upgrade, etcd: [{ node: "m0", changes: [] }] };
const worker = { name: "w9", isMaster: false, isReady: true };
const master = { name: "m8", isMaster: true, isReady: true };
const lostMaster = { name: "m9", isMaster: true, isReady: false };
const replaced = { missing: ["m2"], replaced: ["m2"] };

/** What differs, whether nodes may be removed, and the tasks. */
const table: readonly (readonly [Partial<Differences>, boolean, string])[] = [
  [{}, true, ""],
  [{ dueWorkers: ["w0"] }, false, "renew-workers w0"],
  [{ dueWorkers: ["w0"], isRenewalDue: true }, false, "renew"],
  [{ isRenewalDue: true, changedScripts: ["w0"] }, false, "update w0, renew"],
  [{ extra: [worker, master, lostMaster] }, false, ""],
  [{ extra: [worker, master], missing: ["m3"] }, true, "install m3, remove w9 m8"],
  [{ extra: [worker, lostMaster], missing: ["m3"] }, true, "remove m9, install m3, remove w9"],
  [{ extra: [master, lostMaster], upgrade }, true, "remove m9 m8, upgrade, renew"],
  [
    { ...replaced, changesSettings: true, afterRestore: true },
    false,
    "install m2, after-restore, settings",
  ],
  [{ missing: ["w1"], changesSettings: true, changesAddress: true }, false, "settings, install w1"],
  [
    { ...replaced, changesSettings: true, changesApiFiles: true },
    false,
    "remove m2, settings, install m2",
  ],
  [
    { upgrade, changesNetwork: true, changesTaints: true, changedScripts: ["m0"] },
    false,
    "upgrade, renew, network, taints, update m0",
  ],
  [{ upgrade, changedScripts: ["m0"] }, false, "upgrade, renew, update m0"],
  [{ upgrade, onlyTunesEtcd: true, missing: ["w1"] }, false, "install w1, etcd-settings"],
  [{ upgrade, missing: ["w1"] }, false, "upgrade, install w1, renew"],
  [
    { ...replaced, upgrade, changesSettings: true, changedScripts: ["m0"] },
    false,
    "remove m2, settings, upgrade, install m2, update m0, renew",
  ],
];

Deno.test("orderTasks() gives each state its tasks", () => {
  for (const [differences, removes, expected] of table) {
    const tasks = orderTasks({ ...same, ...differences }, removes)
      .filter(({ kind }) => !standingTasks.includes(kind))
      .map((task) => [task.kind, "names" in task ? task.names : []].flat().join(" "));
    assert.equal(tasks.join(", "), expected, JSON.stringify(differences));
  }
});
