import assert from "node:assert/strict";
import { nodeGreeting } from "../../../tests/support/samples/node_greeting.ts";
import { resolvedDefinition } from "../../../tests/support/samples/resolved_definition.ts";
import { AssetsError, ConnectionError, PreconditionError } from "../../errors.ts";
import type { NodeGreeting } from "../../runs/launcher.ts";
import { type BootstrapInput, type BootstrapPlan, planBootstrap } from "./plan_bootstrap.ts";

const caSha256 = "c".repeat(64);
const all = ["m0", "m1", "m2", "w0", "w1"];

/** What nodes of a running cluster report. */
const worker: Partial<NodeGreeting> = {
  joined: true,
  caSha256,
  kubeadmVersion: "1.37.2",
  kubeletVersion: "1.37.2",
  containerdVersion: "2.3.7",
};
const master: Partial<NodeGreeting> = {
  ...worker,
  etcdData: true,
  etcdHadQuorum: true,
  etcdVersion: "3.6.14",
  initialised: "yes",
  controlPlane: true,
};

/** @param reported greetings by node name. Other nodes are new; `undefined` means no answer. */
function cluster(
  reported: Record<string, Partial<NodeGreeting> | undefined> = {},
  changes: Partial<BootstrapInput> = {},
): BootstrapInput {
  const greetings = new Map<string, NodeGreeting>();
  for (const name of all) {
    const known = name in reported ? reported[name] : {};
    if (known !== undefined) greetings.set(name, nodeGreeting(known));
  }
  return {
    definition: resolvedDefinition(),
    greetings,
    selected: new Set(all),
    hasClusterRecord: false,
    caSha256: [caSha256],
    allowPartial: false,
    ...changes,
  };
}

const running = { m0: master, m1: master, m2: master, w0: worker, w1: worker };

function assertPlan(expected: Partial<BootstrapPlan>, greetings: BootstrapInput): void {
  const plan = planBootstrap(greetings);
  assert.deepEqual({ ...plan, ...expected }, plan);
}

function assertRefused(
  kind: typeof AssetsError | typeof PreconditionError | typeof ConnectionError,
  text: RegExp,
  greetings: BootstrapInput,
): void {
  assert.throws(() => planBootstrap(greetings), (error) => {
    assert.ok(error instanceof kind, String(error));
    assert.match([error.message, ...error.hints].join("\n"), text);
    return true;
  });
}

Deno.test("planBootstrap() starts a new etcd cluster when every master answered and none has data", () => {
  assert.deepEqual(planBootstrap(cluster()), {
    etcd: "new",
    hadQuorum: false,
    initialized: false,
    returning: undefined,
  });
  assertPlan({ etcd: "new" }, cluster({ w0: undefined, w1: undefined }));
});

Deno.test("planBootstrap() joins the existing etcd cluster when any master has data", () => {
  assertPlan({ etcd: "existing", hadQuorum: false }, cluster({ m2: { etcdData: true } }));
  // Then neither unreachable masters nor a selection of masters matter.
  assertPlan({ etcd: "existing" }, cluster({ m0: undefined, m2: { etcdData: true } }));
  assertPlan({ etcd: "existing" }, cluster(running, { selected: new Set(["m1"]) }));
});

Deno.test("planBootstrap() ignores etcd data on a worker", () => {
  assertPlan({ etcd: "new", initialized: false }, cluster({ w0: { etcdData: true } }));
});

Deno.test("planBootstrap() refuses to start a new cluster when a master does not answer", () => {
  const silent = cluster({ m0: undefined, m2: undefined });
  assertRefused(ConnectionError, /^"m0", "m2" did not answer/, silent);
  assert.throws(() => planBootstrap(silent), { failure: "unreachable" });
  assertRefused(ConnectionError, /"m2"/, cluster({ m2: undefined }, { allowPartial: true }));
});

Deno.test("planBootstrap() refuses to start again when the cluster's data is gone", () => {
  assertRefused(
    PreconditionError,
    /"lab" was installed before[^]*--destroy-cluster lab/,
    cluster({}, { hasClusterRecord: true }),
  );
  assertPlan(
    { etcd: "existing", hadQuorum: true },
    cluster({ m1: master }, { hasClusterRecord: true }),
  );
});

Deno.test("planBootstrap() refuses a new cluster without all masters, except with --allow-partial", () => {
  const selected = new Set(["m0", "w0"]);
  assertRefused(
    PreconditionError,
    /missing: "m1", "m2"[^]*--allow-partial/,
    cluster({}, { selected }),
  );
  assertPlan({ etcd: "new" }, cluster({}, { selected, allowPartial: true }));
});

Deno.test("planBootstrap() knows from masters or from the assets that etcd had quorum", () => {
  assertPlan({ hadQuorum: true }, cluster({ m1: { etcdData: true, etcdHadQuorum: true } }));
  assertPlan({ hadQuorum: true }, cluster({ m1: { etcdData: true } }, { hasClusterRecord: true }));
  assertPlan({ hadQuorum: false }, cluster({ w1: { etcdHadQuorum: true } }));
});

Deno.test("planBootstrap() picks a working master to allow removed nodes to join again", () => {
  const knows: Partial<NodeGreeting> = { ...master, removedNodes: ["w1", "w7"] };
  const greetings = { m0: { ...knows, controlPlane: false }, m1: knows, m2: knows, w0: worker };
  assertPlan({ returning: { master: "m1", names: ["w1"] } }, cluster(greetings));
  assertPlan({ returning: undefined }, cluster(greetings, { selected: new Set(["m0", "w0"]) }));
});

Deno.test("planBootstrap() knows from etcd whether the cluster is initialized", () => {
  const started = { ...master, initialised: "no" as const };
  assertPlan({ initialized: true }, cluster(running));
  assertPlan({ initialized: false }, cluster({ m0: started, m1: started }));
  assertPlan({ initialized: false }, cluster({ m0: { ...master, initialised: "unknown" } }));
});

Deno.test("planBootstrap() does not believe a worker which nodes were removed", () => {
  const liar = { ...worker, removedNodes: ["w1"] };
  assertPlan({ returning: undefined }, cluster({ ...running, w0: liar, w1: {} }));
});

Deno.test("planBootstrap() refuses nodes of another cluster", () => {
  const foreign = { caSha256: "d".repeat(64) };
  assertRefused(
    AssetsError,
    /^"w1" belongs to another cluster, not to "lab"/,
    cluster({ ...running, w1: foreign }),
  );
  assertRefused(AssetsError, /^"m0", "w0" belong to/, cluster({ m0: foreign, w0: foreign }));
  // This includes masters that are not selected.
  assertRefused(AssetsError, /"m2"/, cluster({ m2: foreign }, { selected: new Set(["w0"]) }));
});

Deno.test("planBootstrap() refuses a master whose etcd data belongs to another address", () => {
  const moved = {
    ...master,
    initialised: "unknown",
    etcdPeerUrl: "https://10.88.0.99:2380",
  } as const;
  const expected =
    /^"m1" has the data of the etcd member at https:\/\/10.88.0.99:2380.*hakube reset --rejoin DEFINITION m1/s;
  assertRefused(PreconditionError, expected, cluster({ ...running, m1: moved }));
  planBootstrap(cluster({ ...running, m1: { ...master, etcdPeerUrl: "https://10.88.0.11:2380" } }));
  // Other nodes can still be installed.
  planBootstrap(cluster({ ...running, m1: moved }, { selected: new Set(["w0"]) }));
  const unfinished = { etcdData: true, etcdPeerUrl: "https://10.88.0.99:2380" };
  assertRefused(
    PreconditionError,
    /hakube reset --all --confirm lab/,
    cluster({ m0: unfinished, m1: {}, m2: {} }),
  );
});

Deno.test("planBootstrap() refuses masters with expired certificates", () => {
  const expired = { endedCertificates: ["/etc/etcd/pki/peer.crt"] };
  const offline = { ...master, initialised: "unknown", ...expired } as const;
  const expected =
    /^certificates on "m0", "m1", "m2" have expired: \/etc\/etcd\/pki\/peer.crt\n.*certs renew/;
  assertRefused(PreconditionError, expected, cluster({ m0: offline, m1: offline, m2: offline }));
  assertRefused(
    PreconditionError,
    /^certificates on "m1"/,
    cluster({ ...running, m1: { ...master, ...expired } }),
  );
  // A worker can join while other masters are working. Certificates without etcd data are leftovers and get replaced.
  const selected = new Set(["w0"]);
  planBootstrap(cluster({ ...running, m1: { ...master, ...expired } }, { selected }));
  planBootstrap(cluster({ m0: expired, m1: {}, m2: {} }));
});

Deno.test("planBootstrap() refuses nodes with other versions and lists all differences", () => {
  const greetings = cluster({
    ...running,
    m1: { ...master, etcdVersion: "3.5.1", kubeadmVersion: "1.36.4" },
    w0: { ...worker, kubeletVersion: "1.36.4", containerdVersion: "2.0.0" },
  });
  for (
    const finding of [
      "m1: kubeadm 1.36.4 is installed, the definition has 1.37.2",
      "m1: etcd 3.5.1 is installed, the definition has 3.6.14",
      "w0: kubelet 1.36.4 is installed, the definition has 1.37.2",
      "w0: containerd 2.0.0 is installed, the definition has 2.3.7",
    ]
  ) assertRefused(PreconditionError, new RegExp(`^${finding}$`, "m"), greetings);
});

Deno.test("planBootstrap() ignores etcd on workers, and versions on nodes that are not selected", () => {
  assertPlan({}, cluster({ ...running, w0: { ...worker, etcdVersion: "3.5.1" } }));
  const selected = new Set(["m0"]);
  assertPlan(
    {},
    cluster({ ...running, w0: { ...worker, kubeletVersion: "1.36.4" } }, { selected }),
  );
});

Deno.test("planBootstrap() refuses to join nodes with another release than the masters run", () => {
  const older = { ...master, kubeletVersion: "1.36.4", kubeadmVersion: "1.36.4" };
  const before = { m0: older, m1: older, m2: older, w0: worker };
  const joining = (reported: Record<string, Partial<NodeGreeting>>, ...names: string[]) =>
    cluster(reported, { selected: new Set(names) });
  assertRefused(
    PreconditionError,
    /^"w1" cannot join, because the masters run another release/m,
    joining(before, "w1"),
  );
  assertRefused(
    PreconditionError,
    /^Kubernetes: the masters run 1\.36\.4, the definition has 1\.37\.2$/m,
    joining(before, "w1"),
  );
  // Replacing a lost master while the other masters run an older etcd.
  const etcd = { ...master, etcdVersion: "3.5.33" };
  const lost = joining({ ...running, m0: {}, m1: etcd, m2: etcd }, "m0");
  assertRefused(
    PreconditionError,
    /^etcd: the masters run 3\.5\.33, the definition has 3\.6\.14$/m,
    lost,
  );
  // Allowed: another patch release, an upgrade in progress, and nodes that have joined already.
  const patch = { ...master, kubeletVersion: "1.37.1", etcdVersion: "3.6.13" };
  planBootstrap(joining({ m0: {}, m1: patch, m2: patch, w0: worker }, "m0", "w1"));
  planBootstrap(joining({ ...before, m0: master, m2: {} }, "m2", "w1"));
  planBootstrap(joining(before, "w0"));
});
