import assert from "node:assert/strict";
import { parseRendered } from "../../cluster/addons/addon_session.ts";
import { parseInstalledAddons } from "../../cluster/addons/installed_addons.ts";
import type { Addon } from "../../definition/cluster_definition.ts";
import { type AddonsSituation, planObjects } from "./plan_objects.ts";

const db = { name: "db", kind: "chart", namespace: "shop", once: false } as Addon;
const flux = { name: "flux", kind: "manifest", namespace: "shop", once: true } as Addon;

/** What happens to an object that the chart had in an earlier revision. */
function actionFor(kind: string, changes: Partial<AddonsSituation> = {}) {
  const installed = parseInstalledAddons({
    records: [
      "flux settings manifest shop yes digest - -",
      "db settings chart shop no digest - -",
      `db old v1 ${kind} shop login`,
    ].join("\n"),
    objects: `ready delete 1 helm,- shop/db v1 ${kind} shop login`,
  });
  const { leaving } = planObjects({
    addons: [flux, db],
    installed,
    changed: [],
    rendered: parseRendered("db done"),
    edits: [],
    removes: false,
    ...changes,
  });
  return leaving.map(({ action }) => action).join();
}

Deno.test("planObjects() needs the flag for a Secret that an unchanged chart has left out", () => {
  assert.equal(actionFor("Secret"), "postpone");
  assert.equal(actionFor("Secret", { removes: true }), "delete");
  assert.equal(actionFor("Secret", { changed: ["db"] }), "delete");
  assert.equal(actionFor("ConfigMap"), "delete");
});

Deno.test("planObjects() needs the flag while an add-on with once cannot be rendered", () => {
  assert.equal(actionFor("ConfigMap", { handedOver: new Map() }), "postpone");
  assert.equal(actionFor("ConfigMap", { handedOver: new Map([["flux", []]]) }), "delete");
});
