import assert from "node:assert/strict";
import { setImmediate } from "node:timers/promises";
import { plainControls } from "../../../tests/support/samples/plain_controls.ts";
import { SeededRandom } from "../../../tests/support/fakes/seeded_random.ts";
import { skippedOutcome } from "../../runs/node_outcome.ts";
import type { NodeOutcome, OnMessage } from "../../runs/run_events.ts";
import type { ScriptInputs } from "../../runs/script_runs.ts";
import { onlyPlanned } from "../planned_scripts.ts";
import { RunSequence } from "../sequence.ts";
import { workersAtOnce } from "./pace.ts";
import { type Controls, nodeByNode } from "./rollout.ts";

/** Masters and workers whose runs take simulated time. As on real nodes, only one run at a time is possible. */
class Site {
  now = 0;
  mostOut = 0;
  readonly log: string[] = [];
  readonly out = new Set<string>();
  failing = "";
  secondsOf: (script: string, node: string) => number = () => 1;
  readonly #busy = new Set<string>();
  readonly #timers: { at: number; resolve: () => void }[] = [];

  async run(
    node: string,
    script: string,
    inputs: ScriptInputs = {},
    onMessage?: OnMessage,
  ): Promise<NodeOutcome> {
    assert.ok(!this.#busy.has(node), `${node} has another run`);
    this.#busy.add(node);
    const targets = (inputs.nodes ?? inputs.checkedNode ?? node).split(" ");
    const line = `${inputs.moment ?? script.split("_")[0]} ${targets}`;
    this.log.push(line);
    await Promise.all(targets.map(async (target, index) => {
      if (script === "drain_nodes") {
        this.mostOut = Math.max(this.mostOut, this.out.add(target).size);
      }
      await new Promise<void>((resolve) =>
        this.#timers.push({ at: this.now + this.secondsOf(script, target), resolve })
      );
      if (script === "uncordon_nodes") this.out.delete(target);
      if (script === "drain_nodes" && line !== this.failing) onMessage?.("drained", `${index}`);
    }));
    this.#busy.delete(node);
    return { ...skippedOutcome(node, ""), state: line === this.failing ? "failed" : "ok" };
  }

  async play(
    nodes: string[],
    width: number,
    controls: Partial<Controls> = {},
    interrupted: string[] = [],
  ): Promise<void> {
    const runs = [{ script: "upgrade_node", nodes, width, drain: "by-master" }] as const;
    const findCoordinators = () => Promise.resolve(["m0", "m1", "m2"]);
    const { run, scripts } = nodeByNode({ runs, interrupted }, {
      drainSeconds: 300,
      findCoordinators,
      ...controls,
    });
    const done = run(new RunSequence(onlyPlanned(this, scripts)));
    done.catch(() => {});
    for (;;) {
      await setImmediate();
      const next = this.#timers.sort((one, other) => one.at - other.at).shift();
      if (next === undefined) return await done;
      this.now = next.at;
      next.resolve();
    }
  }
}

const workers = (count: number) => Array.from({ length: count }, (_, index) => `w${index}`);
const turn = (node: string) => [`drain ${node}`, `upgrade ${node}`, `uncordon ${node}`];

Deno.test("100 uneven workers at 10% are never more than ten out, and take at most 1.15 of the best time", async () => {
  const random = new SeededRandom();
  const between = (low: number, high: number) =>
    low + (random.bytes(1)[0] ?? 0) / 255 * (high - low);
  for (let round = 0; round < 5; round++) {
    const times = new Map<string, Record<string, number>>(
      workers(100).map((
        node,
      ) => [node, {
        drain_nodes: between(2, 32),
        upgrade_node: between(20, 200),
        uncordon_nodes: 1,
      }]),
    );
    const site = new Site();
    site.secondsOf = (script, node) => times.get(node)?.[script] ?? NaN;
    await site.play(
      workers(100),
      workersAtOnce({ percent: 10 }, workers(100).map(() => ({ role: "worker" }))),
    );
    // No order can be faster than one in which ten workers are busy until the end.
    const best = times.values().flatMap((one) =>
      Object.values(one)
    ).reduce((sum, one) => sum + one) / 10;
    assert.deepEqual([
      site.mostOut,
      site.out.size,
      site.log.filter((line) => line.startsWith("upgrade")).length,
    ], [10, 0, 100]);
    assert.ok(site.now / best <= 1.15, `${site.now / best}`);
  }
});

Deno.test("a check that fails touches no further node", async () => {
  for (
    const [failing, log] of [["before w0", []], ["drain w0", ["before w0"]], ["after w0", [
      "before w0",
      ...turn("w0"),
    ]]] as const
  ) {
    const site = Object.assign(new Site(), { failing });
    await site.play(workers(3), 1, { checkSeconds: 60 });
    assert.deepEqual(site.log, [...log, failing]);
  }
});

Deno.test("nodes that are still drained come back before the first check", async () => {
  const site = new Site();
  await site.play(workers(3), 1, { checkSeconds: 60 }, ["w1", "w2"]);
  assert.deepEqual(site.log, [...turn("w1"), ...turn("w2"), "after w2", ...turn("w0"), "after w0"]);
});

Deno.test("a single master uncordons all workers before it waits for their applications", async () => {
  const site = new Site();
  site.secondsOf = (_, node) => node === "w1" ? 100 : 1;
  await site.play(workers(2), 2, { ...plainControls, checkSeconds: 60 });
  assert.deepEqual(site.log.slice(-3).toSorted(), ["after w0", "after w1", "uncordon w1"]);
  assert.equal(site.log.at(-3), "uncordon w1");
});

Deno.test("after a no, the workers in progress finish, and nobody is asked again", async () => {
  const [site, asked] = [new Site(), [] as string[]];
  const pause = (node: string) =>
    asked.push(node) === 1 ? Promise.resolve() : Promise.reject(new Error("no"));
  await assert.rejects(site.play(workers(6), 4, { pause }), /no/);
  assert.deepEqual([asked, site.mostOut, site.out.size], [["w1", "w2"], 2, 0]);
});
