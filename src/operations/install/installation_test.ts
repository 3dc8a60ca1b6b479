import assert from "node:assert/strict";
import { ProgramFiles } from "../../../tests/support/fakes/cli_context.ts";
import { launcherConnection } from "../../../tests/support/fakes/launcher_connection.ts";
import { MemoryFiles } from "../../../tests/support/fakes/memory_files.ts";
import { nodeGreeting } from "../../../tests/support/samples/node_greeting.ts";
import { PlannedInstallation } from "../../../tests/support/in_process/planned_installation.ts";
import { Rendering } from "../../../tests/support/in_process/rendering.ts";
import { resolvedDefinition } from "../../../tests/support/samples/resolved_definition.ts";
import { RunnableScripts } from "../../assets/scripts/runnable_scripts.ts";
import { readTemplates } from "../../assets/templates.ts";
import { AssetsError, ConnectionError } from "../../errors.ts";
import type { NodeGreeting } from "../../runs/launcher.ts";
import {
  type OnProgress,
  type ProgressEvent,
  progressEventSchemas,
} from "../../runs/run_events.ts";
import { clusterSpec } from "../../spec/cluster_spec.ts";

/**
 * Plans an installation in which some nodes are unreachable and all others send the same greeting.
 * @param outputs what a run prints, by node name
 */
async function planInstallation(
  unreachable: Readonly<Record<string, ConnectionError>>,
  greeting: Partial<NodeGreeting> = {},
  onEvent: OnProgress = () => {},
  outputs: Readonly<Record<string, string>> = {},
  rendering = new Rendering(new MemoryFiles()),
): Promise<PlannedInstallation> {
  await rendering.render();
  const spec = clusterSpec(resolvedDefinition());
  const assets = await rendering.check();
  const never = new AbortController().signal;
  return await PlannedInstallation.open({
    spec,
    assets,
    ports: rendering,
    nodes: spec.nodes.map(({ node }) => node),
    connect: ({ nodeName }) => {
      const error = unreachable[nodeName];
      if (error !== undefined) return Promise.reject(error);
      const stdout = [`${JSON.stringify(nodeGreeting(greeting))}\n`, outputs[nodeName] ?? ""];
      return Promise.resolve(launcherConnection({ stdout }).connection);
    },
    scripts: new RunnableScripts(spec, assets, await readTemplates(new ProgramFiles()), "binary"),
    launcher: "true",
    runner: "systemd",
    concurrency: 50,
    userSecrets: { credentials: new Map() },
    logDirectory: "/logs",
    startedBy: "ann@admin",
    stop: never,
    leave: never,
    reconnectSeconds: 60,
    onEvent,
  });
}

const refusedKey = new ConnectionError("login-refused", '"m0" refused the key', ["add the key"]);
const changedKey = new ConnectionError("host-key-changed", '"m2" has another key', ["forget it"]);
const worker = new ConnectionError("unreachable", '"w0" is off', ["switch it on"]);

Deno.test("Installation.plan() explains why masters are unreachable if it needs them", async () => {
  const unreachable = { m2: changedKey, w0: worker, m0: refusedKey };
  await assert.rejects(planInstallation(unreachable), (error) => {
    assert.ok(error instanceof ConnectionError, String(error));
    assert.equal(error.message, '"m0" refused the key; "m2" has another key');
    assert.equal(error.failure, "host-key-changed");
    assert.deepEqual(error.hints, [
      "add the key",
      "forget it",
      "a new cluster needs an answer from each master; fix this, and run the same command again",
    ]);
    return true;
  });
  await assert.rejects(planInstallation({ m1: refusedKey }), { failure: "login-refused" });
});

Deno.test("Installation.plan() shows a hint that several masters share once", async () => {
  const closed = (name: string) =>
    new ConnectionError("unreachable", `"${name}" is closed`, ["open the port"]);
  await assert.rejects(planInstallation({ m0: closed("m0"), m1: closed("m1") }), (error) => {
    assert.ok(error instanceof ConnectionError, String(error));
    assert.deepEqual(error.hints.slice(0, -1), ["open the port"]);
    return true;
  });
});

Deno.test("Installation.plan() continues without a master when others have data", async () => {
  await using planned = await planInstallation({ m0: refusedKey }, { etcdData: true });
  assert.equal(planned.installation.bootstrap.etcd, "existing");
});

Deno.test("Installation.plan() reports only the described fields when a removed node returns", async () => {
  const events: ProgressEvent[] = [];
  const greeting = { initialised: "yes", etcdData: true, controlPlane: true } as const;
  await using planned = await planInstallation(
    {},
    { ...greeting, removedNodes: ["w0"] },
    (event) => events.push(event),
  );
  assert.deepEqual(planned.installation.bootstrap.returning?.names, ["w0"]);
  const decided = events.find(({ kind }) => kind === "decided");
  assert.deepEqual(decided, { kind: "decided", ...progressEventSchemas.decided.parse(decided) });
});

Deno.test("Installation.plan() names a first master only for a new cluster", async () => {
  const running = { initialised: "yes", etcdData: true, controlPlane: true } as const;
  const names: string[] = [];
  for (const greeting of [{}, running]) {
    await using _ = await planInstallation({}, greeting, (event) => {
      if (event.kind === "decided") names.push(event.initMaster);
    });
  }
  assert.deepEqual(names, ["m0", ""]);
});

Deno.test("Installation.plan() reports problems of reachable nodes first", async () => {
  await assert.rejects(
    planInstallation({ m0: refusedKey }, { caSha256: "d".repeat(64) }),
    AssetsError,
  );
});

Deno.test("Installation.run() learns only from masters that the cluster exists", async () => {
  const records = [
    { event: "fact", name: "etcdClusterId", value: "123" },
    { event: "fact", name: "initialized", value: "yes" },
    { event: "end", result: "success", exit: "0" },
  ];
  const output = '{"hakube":"started"}\n' +
    records.map((record) => `\x1e${JSON.stringify(record)}\n`).join("");
  for (const [name, isRecorded] of [["w0", false], ["m0", true]] as const) {
    const rendering = new Rendering(new MemoryFiles());
    await using planned = await planInstallation({}, {}, undefined, { [name]: output }, rendering);
    const outcomes = await planned.installation.run();
    assert.equal(outcomes.find(({ node }) => node === name)?.state, "ok");
    const record = await rendering.files.read("/assets/cluster.json");
    assert.equal(record !== undefined, isRecorded, name);
  }
});

Deno.test("Installation.run() logs out of a worker only if it has succeeded, and has no more work", async () => {
  const cases = [["success", true, false], ["exit-code", true, true], [
    "success",
    false,
    true,
  ]] as const;
  for (const [result, isLastForWorkers, staysConnected] of cases) {
    const output = `{"hakube":"started"}\n\x1e{"event":"end","result":"${result}","exit":"0"}\n`;
    await using planned = await planInstallation({}, {}, undefined, { m0: output, w0: output });
    await planned.installation.run({ isLastForWorkers });
    assert.equal(planned.runs.nodes.has("w0"), staysConnected);
    assert.ok(planned.runs.nodes.has("m0"));
  }
});

/** Assets with the record of the first release, which has no settings. */
async function earlierAssets(): Promise<Rendering<MemoryFiles>> {
  const rendering = new Rendering(new MemoryFiles());
  await rendering.render();
  const { clusterName, clusterId } = (await rendering.check()).manifest;
  const created = { etcdClusterId: "123", initialisedAt: "", initialisedBy: "" };
  const record = JSON.stringify({ clusterName, clusterId, ...created });
  rendering.files.edit("/assets/cluster.json", record);
  return rendering;
}

const running = { initialised: "yes", etcdData: true, controlPlane: true, joined: true } as const;

Deno.test("Installation.plan() leaves new scripts for a cluster of the first release to apply", async () => {
  const greeting = { ...running, scriptSha256: "a".repeat(64) };
  await assert.rejects(
    planInstallation({}, greeting, undefined, {}, await earlierAssets()),
    ({ message, hints }) => /cannot update "m0"/.test(message) && /hakube apply/.test(hints[0]),
  );
});

Deno.test("Installation.run() records no settings for a control plane of the first release", async () => {
  const rendering = await earlierAssets();
  const output = '{"hakube":"started"}\n\x1e{"event":"fact","name":"initialized","value":"yes"}\n' +
    '\x1e{"event":"end","result":"success","exit":"0"}\n';
  await using planned = await planInstallation({}, running, undefined, { m0: output }, rendering);
  assert.equal((await planned.installation.run())[0]?.state, "ok");
  assert.equal((await rendering.check()).clusterRecord?.settings, undefined);
});
