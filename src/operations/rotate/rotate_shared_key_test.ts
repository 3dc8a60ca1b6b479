import assert from "node:assert/strict";
import type { RotationState } from "../../assets/rotate_shared_keys.ts";
import type { NodeOutcome } from "../../runs/run_events.ts";
import { RunSequence } from "../sequence.ts";
import { rotateSharedKey } from "./rotate_shared_key.ts";

const states: readonly RotationState[] = ["accepted", "used", "only"];

/** A key and masters that record what happens to them. */
class TestRotation {
  readonly events: string[] = [];
  /** The state of each snapshot. */
  readonly snapshots: (RotationState | undefined)[] = [];
  snapshotWorks = true;
  #state: RotationState | undefined;

  /** @param failing the script that fails, counted from 1 */
  async run(failing = 0, replacesOldData = true): Promise<readonly NodeOutcome[]> {
    let count = 0;
    const sequence = new RunSequence({
      run: (node, script) => {
        const state = ++count === failing ? "failed" : "ok";
        this.events.push(`${node} ${script} ${this.#state}`);
        const empty = { step: undefined, message: undefined, log: undefined };
        return Promise.resolve({ node, state, changed: [], hints: [], lastLines: [], ...empty });
      },
    });
    await rotateSharedKey({
      key: {
        state: () => Promise.resolve(this.#state),
        advance: () => {
          this.#state = states[this.#state === undefined ? 0 : states.indexOf(this.#state) + 1];
          assert.ok(this.#state);
          return Promise.resolve(this.#state);
        },
        finish: () => {
          this.#state = undefined;
          return Promise.resolve();
        },
      },
      apply: async () => {
        for (const master of ["m0", "m1"]) await sequence.run(master, "use_keys");
        return sequence.failed === undefined;
      },
      replaceOldData: () => {
        this.events.push("replace old data");
        return Promise.resolve(replacesOldData);
      },
      takeSnapshot: () => {
        this.snapshots.push(this.#state);
        return Promise.resolve(this.snapshotWorks);
      },
    });
    return sequence.outcomes;
  }
}

Deno.test("rotateSharedKey() brings each state to all masters before the next one", async () => {
  const rotation = new TestRotation();
  await rotation.run();
  assert.deepEqual(rotation.events, [
    "m0 use_keys accepted",
    "m1 use_keys accepted",
    "m0 use_keys used",
    "m1 use_keys used",
    "replace old data",
    "m0 use_keys only",
    "m1 use_keys only",
  ]);
});

Deno.test("rotateSharedKey() stops after a failure, and continues with the same state", async () => {
  const rotation = new TestRotation();
  const outcomes = await rotation.run(3);
  assert.deepEqual(outcomes.map(({ node, state }) => `${node} ${state}`), [
    "m0 failed",
    "m1 skipped",
  ]);
  await rotation.run();
  assert.deepEqual(rotation.events.slice(2, 6), [
    "m0 use_keys used",
    "m0 use_keys used",
    "m1 use_keys used",
    "replace old data",
  ]);
});

Deno.test("rotateSharedKey() keeps the old key while data may need it", async () => {
  const rotation = new TestRotation();
  await rotation.run(0, false);
  assert.equal(rotation.events.at(-1), "replace old data");
});

Deno.test("rotateSharedKey() ends with a snapshot, and repeats a failed one without a new key", async () => {
  const rotation = new TestRotation();
  await rotation.run(0, false);
  rotation.snapshotWorks = false;
  await rotation.run();
  rotation.snapshotWorks = true;
  await rotation.run();
  assert.deepEqual(rotation.snapshots, ["used", "only", "only"]);
  assert.equal(rotation.events.filter((event) => event === "m0 use_keys accepted").length, 1);
});
