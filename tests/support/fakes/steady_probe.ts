import { Readable } from "node:stream";
import { setImmediate } from "node:timers/promises";
import type { SshChannel } from "../../../src/ports.ts";

/** The availability probe of `hakube drill` on a cluster in which every write succeeds. */
export function steadyProbe(): SshChannel {
  const { promise: exit, resolve } = Promise.withResolvers<{ code: number; signal: undefined }>();
  let isOver = false;
  async function* lines(): AsyncGenerator<Uint8Array> {
    const line = (value: object) => new TextEncoder().encode(`${JSON.stringify(value)}\n`);
    yield line({ hakube: "availability-probe", protocol: 1 });
    for (let id = 1; !isOver; id++) {
      await setImmediate();
      yield line({ id, at: id, seconds: 0, status: 201 });
    }
  }
  const end = () => {
    isOver = true;
    resolve({ code: 0, signal: undefined });
  };
  return { stdout: lines(), stderr: Readable.from([]), exit, end, write: () => Promise.resolve() };
}
