import assert from "node:assert/strict";
import type { HakubeEvent } from "../../cluster/hakube_process.ts";
import { onMachine } from "../../cluster/lab.ts";

/** Runs `work` once for each node and step. The default is when a step starts. */
export function onceFor(
  work: (event: HakubeEvent) => Promise<void>,
  when: (event: HakubeEvent) => boolean = ({ event }) => event === "step-started",
): { readonly onEvent: (event: HakubeEvent) => void; readonly done: () => Promise<void> } {
  const started = new Map<string, Promise<void>>();
  return {
    onEvent(event) {
      const key = `${event.node} ${event.event} ${event.step}`;
      if (when(event) && !started.has(key)) started.set(key, work(event));
    },
    async done() {
      assert.ok(started.size > 0, "the expected event did not occur");
      await Promise.all(started.values());
    },
  };
}

/** Matches the start of a step on a machine. */
export function stepStarts(machine: string, name: string): (event: HakubeEvent) => boolean {
  return ({ event, node, step }) => event === "step-started" && node === machine && step === name;
}

/** Sends a signal to the administrator's SSH sessions on a machine. */
export async function killSessions(machine: string, signal: "KILL" | "STOP"): Promise<void> {
  await onMachine(machine, "pkill", `-${signal}`, "-f", "^sshd: ubuntu");
}
