import * as z from "zod";
import { withDeadline } from "../../deadline.ts";
import { ConnectionError } from "../../errors.ts";
import { parseJson } from "../../formats/read_json.ts";
import type { Clock, SshConnection } from "../../ports.ts";
import { type RemoteScript, type RemoteSession, startAsRoot } from "../../runs/remote_script.ts";

/** Seconds to wait for the last message: the probe may need several attempts to list the writes. */
const endSeconds = 180;

export interface ProbeOptions {
  readonly connection: SshConnection;
  readonly nodeName: string;
  /** Text of `lib/sessions/availability_probe.sh`. */
  readonly program: string;
  /** `HOST:PORT` of the load balancer. */
  readonly loadBalancer: string;
  readonly clock: Clock;
}

/** Runs on a master and writes to the API through the load balancer, several times per second. */
export class AvailabilityProbe implements AsyncDisposable {
  readonly #nodeName: string;
  readonly #session: RemoteSession;
  readonly #clock: Clock;
  readonly #writes: Write[] = [];
  /** Resolves with the IDs of the writes that can be read at the end. Rejects when the probe is lost. */
  readonly #readable: Promise<readonly number[]>;
  #lastArrival = 0;
  /** Successful writes in a row. */
  #successes = 0;
  #awaited: { readonly count: number; readonly reached: () => void } | undefined;

  private constructor({ nodeName, clock }: ProbeOptions, session: RemoteSession) {
    this.#nodeName = nodeName;
    this.#session = session;
    this.#clock = clock;
    this.#readable = this.#listen();
    // Prevents an unhandled rejection. Code that awaits the promise still gets the error.
    this.#readable.catch(() => {});
  }

  /** Starts writing. @throws ConnectionError */
  static async start(options: ProbeOptions): Promise<AvailabilityProbe> {
    const { connection, nodeName, program, loadBalancer } = options;
    const session = await startAsRoot(connection, probeScript(program), nodeName);
    const probe = new AvailabilityProbe(options, session);
    await session.send(`begin ${loadBalancer}`);
    return probe;
  }

  /** All writes so far. */
  get writes(): readonly Write[] {
    return this.#writes;
  }

  /** Estimates the current time on the node's clock. */
  now(): number {
    const last = this.#writes.at(-1);
    if (last === undefined) return 0;
    return last.at + last.seconds + (this.#clock.monotonicSeconds() - this.#lastArrival);
  }

  /**
   * Waits for a number of successful writes in a row.
   * @returns false when it takes longer than `seconds`
   * @throws ConnectionError when the probe is lost
   */
  async waitUntilStable(count: number, seconds: number): Promise<boolean> {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#successes = 0;
    this.#awaited = { count, reached: resolve };
    const late = new Error("late");
    try {
      await withDeadline(Promise.race([promise, this.#readable]), seconds, () => late);
      return true;
    } catch (error) {
      if (error === late) return false;
      throw error;
    } finally {
      this.#awaited = undefined;
    }
  }

  /**
   * Stops writing.
   * @returns the IDs of the writes that can be read now
   * @throws ConnectionError when the probe is lost
   */
  async stop(): Promise<readonly number[]> {
    await this.#session.send("end");
    return await withDeadline(
      this.#readable,
      endSeconds,
      () => this.#lost(`did not list the writes within ${endSeconds} s`),
    );
  }

  /** Ends the probe, which then deletes what it wrote. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.#session.close(endSeconds);
  }

  async #listen(): Promise<readonly number[]> {
    for (let line; (line = await this.#session.reader.line()) !== undefined;) {
      const message = parseProbeLine(line);
      if (message === undefined) throw this.#lost("sent an invalid message");
      if ("end" in message) return message.there;
      this.#addWrite(message);
    }
    throw this.#lost("exited");
  }

  #addWrite(write: Write): void {
    this.#writes.push(write);
    this.#lastArrival = this.#clock.monotonicSeconds();
    this.#successes = write.status === 201 ? this.#successes + 1 : 0;
    if (this.#awaited !== undefined && this.#successes >= this.#awaited.count) {
      this.#awaited.reached();
    }
  }

  #lost(problem: string): ConnectionError {
    return new ConnectionError("lost", `the availability probe on "${this.#nodeName}" ${problem}`);
  }
}

/** The protocol between hakube and `lib/sessions/availability_probe.sh`: one line per message. */

const write = z.object({
  id: z.number().int().positive(),
  /** When it started, in seconds since 1970, by the node's clock. */
  at: z.number().positive().max(253_402_300_799),
  /** How long it took. */
  seconds: z.number().nonnegative().max(3600),
  /** HTTP status; 0: no answer. */
  status: z.number().int().min(0).max(999),
});

/** The last message. `there` has the IDs of the writes that can be read. */
const end = z.object({ end: z.literal(true), there: z.array(z.number().int()) });

/** One write through the load balancer. */
export type Write = Readonly<z.infer<typeof write>>;

/** @returns undefined when the line is not a valid message */
export function parseProbeLine(line: string): Write | z.infer<typeof end> | undefined {
  const value = parseJson(line);
  return write.safeParse(value).data ?? end.safeParse(value).data;
}

function probeScript(text: string): RemoteScript {
  const greeting = '{"hakube":"availability-probe","protocol":1}';
  return { name: "hakube-availability-probe", text, args: [], greeting };
}
