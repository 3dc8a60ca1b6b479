import { HakubeError } from "../errors.ts";
import type { SshConnection } from "../ports.ts";
import type { ConnectedNode } from "./connect_nodes.ts";
import type { LockAnswer, RunSession } from "./launcher.ts";

/** The session that holds the cluster's lock on one master. */
export class MasterLock {
  isWaiting = false;
  /** What the master has said last; undefined if it has not answered. */
  answer: LockAnswer | undefined;
  /** Whether it had a history when this command had its lock before, and has none now. */
  hasLostHistory = false;
  #hadHistory = false;
  #session: RunSession | undefined;
  #isWanted = false;
  /** The connection for which hakube could not get a replacement. */
  #deadConnection: SshConnection | undefined;
  /** The launcher answers one request after another. */
  #queue: Promise<unknown> = Promise.resolve();

  constructor(readonly connected: ConnectedNode, readonly startedBy: string) {}

  get isHeld(): boolean {
    return this.answer?.hakube === "locked";
  }

  /** Whether a new login has failed. The master then counts as switched off, until a run logs in there again. */
  get isOff(): boolean {
    return this.#deadConnection === this.connected.connection && this.answer === undefined;
  }

  /** Keeps the lock, or takes it. @returns undefined if the master does not answer */
  lock(isForced: boolean): Promise<LockAnswer | undefined> {
    this.#isWanted = true;
    return this.#ask(async () => {
      const wasHeld = this.isHeld;
      this.#session ??= await this.connected.runSession();
      this.answer = await this.#session.lock(this.startedBy, isForced);
      if (!wasHeld && this.answer?.hakube === "locked") {
        this.hasLostHistory = this.#hadHistory && this.answer.changes === "";
        this.#hadHistory ||= this.answer.changes !== "";
      }
      return this.answer;
    });
  }

  /** Like {@link lock}, but it replaces a session that has ended, and then a connection that has broken. */
  async lockAgain(): Promise<LockAnswer | undefined> {
    const hadSession = this.#session !== undefined;
    const answer = await this.lock(false) ?? (hadSession ? await this.lock(false) : undefined);
    if (answer !== undefined || this.connected.isClosed) return answer;
    const hasLoggedIn = await unlessFailed(this.connected.reconnect().then(() => true));
    const last = hasLoggedIn ? await this.lock(false) : undefined;
    if (last === undefined) this.#deadConnection = this.connected.connection;
    return last;
  }

  /** @returns whether the master has confirmed it */
  async remember(text: string): Promise<boolean> {
    if (!this.isHeld) return false;
    const isStored = await this.#ask(async () => await this.#session?.remember(text)) !== undefined;
    this.#hadHistory ||= isStored;
    return isStored;
  }

  release(): void {
    this.#isWanted = false;
    this.#close();
  }

  #ask<Answer>(request: () => Promise<Answer | undefined>): Promise<Answer | undefined> {
    const answered = this.#queue.then(async () => {
      if (!this.#isWanted) return undefined;
      this.isWaiting = true;
      const answer = await unlessFailed(request());
      this.isWaiting = false;
      if (answer === undefined || !this.#isWanted) this.#close();
      return answer;
    });
    return this.#queue = answered;
  }

  #close(): void {
    this.#session?.detach();
    this.#session = this.answer = undefined;
  }
}

/** @returns undefined if the node or the connection has failed @throws a bug */
function unlessFailed<Result>(work: Promise<Result>): Promise<Result | undefined> {
  return work.catch((error: unknown) => {
    if (error instanceof HakubeError) return undefined;
    throw error;
  });
}
