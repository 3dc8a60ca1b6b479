import assert from "node:assert/strict";
import {
  newVersions,
  oldVersions,
  type OtherVersions,
  versionsOf,
} from "../../../tests/support/samples/installed_versions.ts";
import {
  interruptedMasters,
  isEmpty,
  planUpgrade,
  type UpgradePlan,
  versionViolations,
} from "./plan_upgrade.ts";

/** Formats a plan as one line: `etcd m0 | m0! | w0 w1`. `!` stands for `kubeadm upgrade apply`. */
function formatOrder({ etcd, masters, workers }: UpgradePlan): string {
  return [
    ...etcd.map(({ node }) => `etcd ${node}`),
    ...masters.map(({ node, apply }) => `${node}${apply ? "!" : ""}`),
    ...workers.map((batch) => batch.map(({ node }) => node).join(" ")),
  ].join(" | ");
}

const done: OtherVersions = newVersions;
const completeOrder = "etcd m0 | etcd m1 | etcd m2 | m0! | m1 | m2 | w0 | w1";

const plans: readonly (readonly [
  title: string,
  others: Readonly<Record<string, OtherVersions>>,
  target: typeof newVersions,
  order: string,
])[] = [
  ["all versions are old", {}, newVersions, completeOrder],
  ["everything is up to date", {}, oldVersions, ""],
  ["only etcd", {}, { ...oldVersions, etcd: "3.6.17" }, "etcd m0 | etcd m1 | etcd m2"],
  [
    "only a patch release of Kubernetes",
    {},
    { ...oldVersions, kubernetes: "1.36.4" },
    "m0! | m1 | m2 | w0 | w1",
  ],
  ["only containerd", {}, { ...oldVersions, containerd: "2.3.8" }, "m0 | m1 | m2 | w0 | w1"],
  [
    "interrupted while upgrading etcd",
    { m0: { etcd: "3.7.3" } },
    newVersions,
    "etcd m1 | etcd m2 | m0! | m1 | m2 | w0 | w1",
  ],
  [
    "interrupted after the first master",
    { m0: done, m1: { etcd: "3.7.3" }, m2: { etcd: "3.7.3" } },
    newVersions,
    "m1 | m2 | w0 | w1",
  ],
  ["interrupted at the last worker", { m0: done, m1: done, m2: done, w0: done }, newVersions, "w1"],
  [
    "a worker that is up to date but still drained",
    {
      m0: done,
      m1: done,
      m2: done,
      w0: done,
      w1: {
        ...done,
        changes: { inCluster: { version: "1.37.2", isBeingUpgraded: true } },
      },
    },
    newVersions,
    "w1",
  ],
  [
    "a master with a new control plane and an old kubelet",
    {
      m0: {
        ...done,
        changes: { inCluster: { version: "1.36.3", isBeingUpgraded: true } },
      },
      m1: done,
      m2: done,
      w0: done,
      w1: done,
    },
    newVersions,
    "m0",
  ],
  [
    "changed etcd settings",
    { m1: { changes: { etcd: { installed: "3.6.16", running: "3.6.16", hasSettings: false } } } },
    oldVersions,
    "etcd m1",
  ],
  [
    "an etcd that was installed but not restarted",
    { m1: { changes: { etcd: { installed: "3.7.3", running: "3.6.16", hasSettings: true } } } },
    { ...oldVersions, etcd: "3.7.3" },
    "etcd m0 | etcd m1 | etcd m2",
  ],
];

Deno.test("planUpgrade() returns what is left to do, in order", async (t) => {
  for (const [title, others, target, order] of plans) {
    await t.step(title, () => {
      const plan = planUpgrade(versionsOf(others), target, 1);
      assert.equal(formatOrder(plan), order);
      assert.equal(isEmpty(plan), order === "");
    });
  }
});

Deno.test("planUpgrade() repeats an unfinished kubeadm upgrade apply", () => {
  const unfinished = { unfinishedApply: "1.37.2" };
  const state = (others: Readonly<Record<string, OtherVersions>>) => ({
    ...versionsOf(others),
    ...unfinished,
  });
  const { kubernetes } = newVersions;
  const target = { ...oldVersions, kubernetes };
  const order = (others: Readonly<Record<string, OtherVersions>>) =>
    formatOrder(planUpgrade(state(others), target, 2));
  const apiServer = { changes: { apiServer: kubernetes } };
  assert.equal(order({ m0: apiServer }), "m0! | m1 | m2 | w0 w1");
  const all = { kubernetes };
  assert.equal(order({ m0: all, m1: all, m2: all, w0: all, w1: all }), "m0!");
});

Deno.test("planUpgrade() upgrades as many workers at a time as may be unavailable", () => {
  const target = { ...oldVersions, containerd: "2.3.8" };
  assert.equal(formatOrder(planUpgrade(versionsOf(), target, 5)), "m0 | m1 | m2 | w0 w1");
});

Deno.test("planUpgrade() returns the old and the new versions", () => {
  const target = { ...newVersions, containerd: "2.3.8" };
  const { etcd, masters } = planUpgrade(versionsOf(), target, 1);
  assert.deepEqual(etcd[0]?.changes, ["etcd 3.6.16 → 3.7.3"]);
  assert.deepEqual(masters[0]?.changes, [
    "Kubernetes 1.36.3 → 1.37.2",
    "containerd 2.3.7 → 2.3.8",
  ]);
});

Deno.test("planUpgrade() warns if containerd skips a minor release", () => {
  const changeTo = (containerd: string) =>
    planUpgrade(versionsOf(), { ...newVersions, containerd }, 1).masters[0]?.changes[1] ?? "";
  assert.doesNotMatch(changeTo("2.4.1"), /warning/);
  assert.match(changeTo("2.5.0"), /warning: containerd supports upgrades by one minor release/);
});

const all = (versions: OtherVersions) => ({ m0: versions, m1: versions, m2: versions });

const violations: readonly (readonly [
  title: string,
  others: Readonly<Record<string, OtherVersions>>,
  target: typeof newVersions,
  violation: RegExp | undefined,
])[] = [
  ["one minor release", {}, newVersions, undefined],
  ["no change", {}, oldVersions, undefined],
  [
    "two minor releases",
    all({ kubernetes: "1.35.9" }),
    newVersions,
    /m0: Kubernetes must be upgraded one minor release at a time: from 1\.35\.9 to 1\.36 first/,
  ],
  [
    "an older Kubernetes",
    {},
    { ...oldVersions, kubernetes: "1.36.2" },
    /m0: Kubernetes cannot be downgraded from 1\.36\.3 to 1\.36\.2/,
  ],
  [
    "an older containerd",
    {},
    { ...oldVersions, containerd: "2.3.6" },
    /w0: containerd cannot be downgraded from 2\.3\.7 to 2\.3\.6/,
  ],
  [
    "an older etcd",
    {},
    { ...oldVersions, etcd: "3.6.14" },
    /m2: etcd cannot be downgraded from 3\.6\.16 to 3\.6\.14/,
  ],
  [
    "two minor releases of etcd",
    all({ etcd: "3.5.33" }),
    newVersions,
    /m1: etcd must be upgraded one minor release at a time: from 3\.5\.33 to 3\.6 first/,
  ],
  [
    "an etcd release with an unsafe upgrade",
    all({ etcd: "3.6.10" }),
    newVersions,
    /m0: etcd 3\.6\.10 must be upgraded to 3\.6\.11 or newer/,
  ],
  ["an etcd 3.5 release with an unsafe upgrade", all({ etcd: "3.5.25" }), {
    ...oldVersions,
    etcd: "3.6.16",
  }, /m0: etcd 3\.5\.25 must be upgraded to 3\.5\.32 or newer/],
  [
    "a worker that is three minor releases older",
    { w0: { kubernetes: "1.34.1" } },
    newVersions,
    undefined,
  ],
  [
    "a worker that is four minor releases older",
    { w0: { kubernetes: "1.33.1" } },
    newVersions,
    /w0: its kubelet 1\.33\.1 is more than 3/,
  ],
];

Deno.test("versionViolations() returns the reasons for each node", async (t) => {
  for (const [title, others, target, violation] of violations) {
    await t.step(title, () => {
      const found = versionViolations(versionsOf(others), target);
      if (violation === undefined) assert.deepEqual(found, []);
      else assert.ok(found.some((text) => violation.test(text)), found.join("\n"));
    });
  }
});

Deno.test("interruptedMasters() names the master that has a new kubeadm, but an old kubelet", () => {
  const started = { changes: { kubeadm: newVersions.kubernetes } };
  const versions = versionsOf({ m0: done, m1: started, w0: started });
  assert.deepEqual(interruptedMasters(versions, newVersions), ["m1"]);
});
