import type { Controls } from "../../../src/operations/rollout/rollout.ts";

/** For a rollout without checks and pauses, in which m0 drains the workers. */
export const plainControls: Controls = {
  drainSeconds: 300,
  findCoordinators: () => Promise.resolve(["m0"]),
};
