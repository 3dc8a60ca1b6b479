import assert from "node:assert/strict";
import {
  resolvedDefinition,
  resolvedNode,
} from "../../../tests/support/samples/resolved_definition.ts";
import { upgradeNotes } from "./describe_upgrade.ts";

Deno.test("an upgrade announces an outage of the API only if it restarts the only master", () => {
  const nodes = [resolvedNode("master", "m0", "10.88.0.10")];
  const m0 = { node: "m0", changes: [] };
  const announcesOutage = (steps: object) =>
    upgradeNotes(
      resolvedDefinition(),
      { etcd: [], masters: [], workers: [], ...steps },
      nodes,
      { maxUnavailable: 1, drainSeconds: 300 },
    ).some((note) => note.includes("the API is unavailable"));
  assert.equal(announcesOutage({ masters: [{ ...m0, apply: true }] }), true);
  assert.equal(announcesOutage({ etcd: [m0] }), true);
  assert.equal(announcesOutage({ workers: [[{ node: "w0", changes: [] }]] }), false);
});
