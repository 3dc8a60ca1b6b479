import assert from "node:assert/strict";
import { type ApplyPlan, describeApply } from "./apply_view.ts";

const same: ApplyPlan = {
  kind: "ApplyPlan",
  clusterName: "lab",
  install: [],
  repairs: [],
  settings: [],
  upgrade: { etcd: [], masters: [], workers: [] },
  update: [],
  remove: [],
  renewsCertificates: false,
};
const nothing = { removes: false, changesSettings: false, installsLast: false };

Deno.test("describeApply() says when nothing differs", () => {
  assert.equal(`${describeApply(same, nothing)}`, "the cluster already matches the definition\n");
  const extra = `${describeApply({ ...same, remove: ["w9"] }, nothing)}`;
  assert.match(extra, /already matches.*\n"w9" is in the cluster, but not .* add --remove-nodes\n/);
});

Deno.test("describeApply() lists the changes in their order", () => {
  const plan: ApplyPlan = {
    ...same,
    install: ["w1"],
    settings: [{ name: "audit", from: "true", to: undefined, isNewDefault: false }],
    upgrade: {
      ...same.upgrade,
      workers: [[{ node: "w0", changes: ["containerd 2.3.7 → 2.3.8"] }]],
    },
    update: ["m0"],
    remove: ["w9"],
    renewsCertificates: true,
  };
  const all = { removes: true, changesSettings: true, installsLast: false };
  const text = `${describeApply(plan, all)}`;
  const lines = text.split("\n").filter((line) => line.startsWith("    ")).map((line) =>
    line.trim()
  );
  assert.deepEqual(lines, [
    "w1",
    "audit: true → no value",
    "w0: containerd 2.3.7 → 2.3.8",
    "m0",
    "w9",
  ]);
  assert.match(text, /\n {2}renew all certificates\n$/);
  const late = `${describeApply(plan, { ...all, installsLast: true })}`;
  assert.match(late, /:\n {4}w0: .*\n {2}install:\n {4}w1\n {2}run /);
});

Deno.test("describeApply() says that an interrupted change continues", () => {
  const text = `${describeApply(same, { ...nothing, changesSettings: true })}`;
  assert.match(text, /settings.*\n {4}check them on all nodes again.*\n/);
});
