// needs: node namespaces, sshd, ssh
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { X509Certificate } from "node:crypto";
import { parse } from "yaml";
import { PreconditionError } from "../../../src/errors.ts";
import type { ProgressEvent } from "../../../src/runs/run_events.ts";
import { SshdCluster } from "../../support/ssh/sshd_cluster.ts";
import { sshTest } from "../../support/ssh/sshd.ts";

/** Runs `hakube install` through a real sshd, with interruptions. */

/**
 * Resolves when each of these nodes has had such an event.
 * @param line for `output`: the line
 */
function waitForEvent(kind: ProgressEvent["kind"], names: readonly string[], line?: string): {
  readonly onEvent: (event: ProgressEvent) => void;
  readonly all: Promise<void>;
} {
  const { promise, resolve } = Promise.withResolvers<void>();
  const remaining = new Set(names);
  const onEvent = (event: ProgressEvent): void => {
    const isExpected = event.kind === kind && (event.kind !== "output" || event.line === line);
    if (isExpected && "node" in event) remaining.delete(event.node);
    if (remaining.size === 0) resolve();
  };
  return { onEvent, all: promise };
}

/** Resolves when all these nodes wait in their second step. */
const waitForPause = (names: readonly string[]) => waitForEvent("output", names, "waiting");

function outputOf(events: readonly ProgressEvent[], name: string): string[] {
  return events.flatMap((event) =>
    event.kind === "output" && event.node === name ? [event.line] : []
  );
}

function states(outcomes: readonly { readonly node: string; readonly state: string }[]): string {
  return outcomes.map(({ node, state }) => `${node} ${state}`).join(", ");
}

/** The phases that were started on a node, or reattached to. */
function startedPhases(events: readonly ProgressEvent[], name: string): string[] {
  return events.flatMap((event) =>
    event.kind === "run-started" && event.node === name
      ? [event.attached ? `attached to ${event.phase}` : event.phase]
      : []
  );
}

sshTest("install hides secrets in a script's output from the log and all events", async () => {
  await using cluster = await SshdCluster.make(0);
  await cluster.setBehavior(
    "m1",
    `cd $bundle/secrets
    cat discovery.conf etc/kubernetes/pki/ca.key
    base64 etc/kubernetes/pki/ca.key; base64 --wrap=0 etc/kubernetes/pki/sa.key
    echo; echo printed; cp discovery.conf /run/kept`,
  );
  const { outcomes, events } = await cluster.install();
  assert.equal(states(outcomes), "m0 ok, m1 ok, m2 ok");
  const reported = [await cluster.log("m1"), JSON.stringify(events), JSON.stringify(outcomes)];
  const joinKey = /client-key-data: (\S+)/.exec(await cluster.read("m1", "/run/kept"))?.[1];
  assert.ok(joinKey);
  const key = await Deno.readTextFile(`${cluster.assets}/pki/kubernetes/ca.key`);
  const saKey = await Deno.readTextFile(`${cluster.assets}/pki/kubernetes/sa.key`);
  const hidden = [
    joinKey,
    ...key.split("\n").filter((line) => /^[^-]/.test(line)),
    Buffer.from(key).toString("base64").slice(76, 152),
    Buffer.from(saKey).toString("base64").slice(60, 100),
  ];
  for (const text of reported) {
    for (const secret of hidden) assert.ok(!text.includes(secret), `${secret} is visible`);
  }
  assert.match(reported[0] ?? "", /\[secret\][^]*\nprinted\n/);
});

sshTest("install reconnects after a lost connection, and reports each line once", async () => {
  await using cluster = await SshdCluster.make(2);
  const paused = ["m1", "w0"];
  for (const name of paused) await cluster.pause(name);
  const { onEvent, all } = waitForPause(paused);
  const reconnected = waitForEvent("reconnected", paused);
  const install = cluster.install({
    onEvent: (event) => {
      onEvent(event);
      reconnected.onEvent(event);
    },
  });
  await all;
  for (const name of paused) await cluster.dropConnection(name);
  await reconnected.all;
  for (const name of paused) await cluster.resume(name);
  const { outcomes, events } = await install;
  assert.equal(states(outcomes), "m0 ok, m1 ok, m2 ok, w0 ok, w1 ok");
  for (const name of paused) {
    assert.deepEqual(startedPhases(events, name), ["node"]);
    const lines = outputOf(events, name);
    assert.deepEqual([lines.length, ...lines.slice(-2)], [42, "waiting", "resumed"]);
    assert.equal((await cluster.journal(name)).filter(({ event }) => event === "run").length, 1);
    const lost = events.filter((event) => event.kind === "connection-lost" && event.node === name);
    assert.equal(lost.length, 1);
  }
  assert.equal(outputOf(events, "m0").length, 40);
});

sshTest(
  "install gives up a node it cannot reconnect to in time, and reattaches later",
  async () => {
    await using cluster = await SshdCluster.make(2);
    const paused = ["m1", "w0"];
    for (const name of paused) await cluster.pause(name);
    const { onEvent, all } = waitForPause(paused);
    const first = cluster.install({ onEvent, reconnectSeconds: 0.1 });
    await all;
    for (const name of paused) await cluster.denyLogin(name);
    for (const name of paused) await cluster.dropConnection(name);
    const lost = await first;
    assert.equal(states(lost.outcomes), "m0 ok, m1 disconnected, m2 ok, w0 disconnected, w1 ok");
    assert.deepEqual(lost.outcomes[1]?.lastLines.at(-1), "waiting");
    assert.match(lost.outcomes[1]?.message ?? "", /^could not reconnect to "m1" for 0.1 s: /);
    // The cluster phase waits until all nodes are done.
    assert.deepEqual(startedPhases(lost.events, "m0"), ["node"]);

    for (const name of paused) await cluster.allowLogin(name);
    const again = waitForPause(paused);
    const second = cluster.install({ onEvent: again.onEvent });
    await again.all;
    for (const name of paused) await cluster.resume(name);
    const { outcomes, events } = await second;
    assert.equal(states(outcomes), "m0 ok, m1 ok, m2 ok, w0 ok, w1 ok");
    assert.deepEqual(outcomes.map(({ changed }) => changed.length), [0, 2, 0, 2, 0]);
    assert.deepEqual(startedPhases(events, "m0"), ["node", "cluster"]);
    for (const name of paused) {
      assert.deepEqual(startedPhases(events, name), ["attached to node"]);
      assert.deepEqual(outputOf(events, name).length, 42);
      assert.equal((await cluster.journal(name)).filter(({ event }) => event === "run").length, 1);
    }
  },
);

sshTest(
  "install sends the bundle again after a node restarts, and completed steps are ok",
  async () => {
    await using cluster = await SshdCluster.make(1);
    await cluster.pause("w0");
    const { onEvent, all } = waitForPause(["w0"]);
    const reconnected = waitForEvent("restarted", ["w0"]);
    const install = cluster.install({
      onEvent: (event) => {
        onEvent(event);
        reconnected.onEvent(event);
      },
    });
    await all;
    await cluster.restart("w0");
    await reconnected.all;
    const { outcomes, events } = await install;
    assert.equal(states(outcomes), "m0 ok, m1 ok, m2 ok, w0 ok");
    assert.deepEqual(outcomes[3]?.changed, ["first", "second"]);
    const steps = events.flatMap((event) =>
      event.kind === "step-ended" && event.node === "w0" ? [`${event.step} ${event.result}`] : []
    );
    assert.deepEqual(steps, ["first changed", "first ok", "second changed"]);
    const runs = (await cluster.journal("w0")).filter(({ event }) => event === "run");
    assert.match(runs.map(({ runId }) => runId).join(" "), /^(\S+-node) \1-2$/);
  },
);

sshTest("two concurrent installs share the runs, and both follow them to the end", async () => {
  await using cluster = await SshdCluster.make(1);
  const both = await Promise.all([
    cluster.install({ startedBy: "ann@admin" }),
    cluster.install({ startedBy: "bob@elsewhere" }),
  ]);
  for (const { outcomes } of both) {
    assert.equal(states(outcomes), "m0 ok, m1 ok, m2 ok, w0 ok");
  }
  for (const name of cluster.names) {
    const done = (await cluster.journal(name)).filter(({ result }) => result === "changed");
    assert.deepEqual(done.map(({ step }) => step), ["first", "second"], name);
  }
});

sshTest(
  "stopAfterStep() stops each run before its next step, even after a lost connection",
  async () => {
    await using cluster = await SshdCluster.make(0);
    const behavior = "echo waiting; until [ -e /run/hakube/stop ]; do sleep 0.1; done";
    for (const name of cluster.names) await cluster.setBehavior(name, behavior, "first");
    const { onEvent, all } = waitForPause(cluster.names);
    await using planned = await cluster.prepare({ onEvent });
    const run = planned.installation.run();
    await all;
    await cluster.dropConnection("m1");
    planned.runs.stopAfterStep();
    const outcomes = await run;
    for (const { message } of outcomes) assert.match(message ?? "", /second/);
    for (const name of cluster.names) {
      const journal = await cluster.journal(name);
      assert.ok(journal.some(({ event, before }) => event === "stopped" && before === "second"));
      assert.ok(journal.every(({ step }) => step !== "second"));
    }
  },
);

sshTest("install starts nothing while another script runs on a node", async () => {
  await using cluster = await SshdCluster.make(0);
  await cluster.pause("m2");
  const { onEvent, all } = waitForPause(["m2"]);
  const others = new Set(["m0", "m1"]);
  const { promise: othersEnded, resolve } = Promise.withResolvers<void>();
  const first = cluster.install({
    onEvent(event) {
      onEvent(event);
      if (event.kind === "run-ended" && others.delete(event.node) && others.size === 0) resolve();
    },
  });
  await Promise.all([all, othersEnded]);
  await cluster.render("# another script\n");
  const [run] = await cluster.journal("m2");
  await assert.rejects(cluster.prepare({ startedBy: "bob@elsewhere" }), (error) => {
    assert.ok(error instanceof PreconditionError, String(error));
    const words = /^another run is in progress on "m2", started by ann@admin at (.*)$/.exec(
      error.message,
    );
    assert.ok(words !== null, error.message);
    assert.ok(Math.abs(Date.parse(words[1] ?? "") - Date.parse(run?.["time"] ?? "")) < 60_000);
    return true;
  });
  await cluster.render();
  await cluster.resume("m2");
  assert.equal(states((await first).outcomes), "m0 ok, m1 ok, m2 ok");
  const scripts = (await cluster.journal("m1")).flatMap(({ script }) => script ?? []);
  assert.equal(new Set(scripts).size, 1);
});

sshTest("install starts nothing new after a stop, and follows the running scripts", async () => {
  await using cluster = await SshdCluster.make(2);
  const stop = new AbortController();
  const onEvent = (event: ProgressEvent): void => {
    if (event.kind === "run-started") stop.abort();
  };
  const { outcomes } = await cluster.install({ onEvent, stop: stop.signal, concurrency: 1 });
  const ran = outcomes.filter(({ state }) => state === "ok").map(({ node }) => node);
  // The next bundle may already be on its way when the first run starts.
  assert.ok(ran.length === 1 || ran.length === 2, states(outcomes));
  for (const { node, state, message } of outcomes) {
    const runs = (await cluster.journal(node)).filter(({ event }) => event === "run");
    // The node that ran must not run the cluster phase either.
    assert.equal(runs.length, ran.includes(node) ? 1 : 0, node);
    if (!ran.includes(node)) {
      assert.deepEqual([state, message], ["skipped", "not started: you stopped it"]);
    }
  }
});

sshTest("install starts nothing if it is stopped before the first run", async () => {
  await using cluster = await SshdCluster.make(0);
  const { outcomes } = await cluster.install({ stop: AbortSignal.abort() });
  assert.equal(states(outcomes), "m0 skipped, m1 skipped, m2 skipped");
  for (const name of cluster.names) assert.deepEqual(await cluster.journal(name), []);
});

sshTest("runs continue after install detaches from them", async () => {
  await using cluster = await SshdCluster.make(0);
  for (const name of cluster.names) await cluster.pause(name);
  const { onEvent, all } = waitForPause(cluster.names);
  const leave = new AbortController();
  const first = cluster.install({ onEvent, leave: leave.signal });
  await all;
  leave.abort();
  const { outcomes, events } = await first;
  assert.equal(states(outcomes), "m0 detached, m1 detached, m2 detached");
  assert.deepEqual(startedPhases(events, "m0"), ["node"]);
  {
    await using planned = await cluster.prepare();
    assert.deepEqual(planned.installation.inProgress.sort(), ["m0", "m1", "m2"]);
  }
  const again = waitForPause(cluster.names);
  const second = cluster.install({ onEvent: again.onEvent });
  await again.all;
  for (const name of cluster.names) await cluster.resume(name);
  assert.equal(states((await second).outcomes), "m0 ok, m1 ok, m2 ok");
  for (const name of cluster.names) {
    const ends = (await cluster.journal(name)).filter(({ event, runId }) =>
      event === "end" && runId?.endsWith("-node")
    );
    assert.deepEqual(ends.map(({ result }) => result), ["success"], name);
  }
});

sshTest("a worker that is down does not delay the others", async () => {
  await using cluster = await SshdCluster.make(2);
  await cluster.node("w0")[Symbol.asyncDispose]();
  cluster.nodes.delete("w0");
  const { outcomes } = await cluster.install();
  assert.equal(states(outcomes), "m0 ok, m1 ok, m2 ok, w0 unreachable, w1 ok");
  assert.match(outcomes[3]?.message ?? "", /root cannot run scripts on "w0": /);
});

sshTest("install works on a node whose login prints a message", async () => {
  await using cluster = await SshdCluster.make(1);
  const { directory } = cluster.node("w0");
  const login = await Deno.readTextFile(`${directory}/login.sh`);
  const welcome = `: >${directory}/run/welcomed; echo; echo welcome to this machine\n`;
  await Deno.writeTextFile(`${directory}/login.sh`, welcome + login);
  const { outcomes } = await cluster.install();
  assert.equal(states(outcomes), "m0 ok, m1 ok, m2 ok, w0 ok");
  assert.ok((await Deno.stat(`${directory}/run/welcomed`)).isFile);
});

sshTest("a node that joins later gets a certificate for its own name", async () => {
  await using cluster = await clusterWithMasters(["/hakube/initialised"]);
  const { outcomes, events } = await cluster.install({ nodes: ["w0"] });
  assert.equal(states(outcomes), "w0 ok");
  assert.deepEqual(startedPhases(events, "m0"), ["cluster"]);
  const kubeconfig = parse(await cluster.read("w0", "/etc/kubernetes/kubelet.conf"));
  const { user } = kubeconfig.users[0];
  const certificate = new X509Certificate(Buffer.from(user["client-certificate-data"], "base64"));
  assert.equal(certificate.subject, "O=system:nodes\nCN=system:node:w0");
  const hours = (Date.parse(certificate.validTo) - Date.now()) / 3_600_000;
  assert.ok(hours > 1.9 && hours <= 2, certificate.validTo);
});

sshTest("a master first allows a removed node to join again", async () => {
  await using cluster = await clusterWithMasters(["/hakube/initialised", "/hakube/removed/w0"]);
  const { outcomes, events } = await cluster.install({ nodes: ["w0"] });
  assert.equal(states(outcomes), "w0 ok");
  assert.deepEqual(startedPhases(events, "m0"), ["allow_return", "cluster"]);
  assert.equal((await cluster.read("m0", "/run/allowed")).trim(), "w0");
});

/** A running cluster with one worker that has not joined yet. @param keys hakube's keys in etcd */
async function clusterWithMasters(keys: readonly string[]): Promise<SshdCluster> {
  const cluster = await SshdCluster.make(1);
  const { outcomes } = await cluster.install({ nodes: ["m0", "m1", "m2"] });
  assert.equal(states(outcomes), "m0 ok, m1 ok, m2 ok");
  await cluster.node("m0").shell(`
    mkdir -p /etc/etcd/pki && touch /etc/etcd/pki/server.key
    cd /usr/local/bin
    printf '#!/bin/sh\n' >systemctl
    printf '#!/bin/sh\\nfor key in ${keys.join(" ")}; do echo $key; done\\n' >etcdctl
    chmod 755 systemctl etcdctl`);
  return cluster;
}
