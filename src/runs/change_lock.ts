import { ConnectionError, HakubeError, PreconditionError } from "../errors.ts";
import type { ConnectedNode } from "./connect_nodes.ts";
import { type History, historyText, newestHistory } from "./history.ts";
import type { LockAnswer, RunSession } from "./launcher.ts";

/** A master gives up its lock after a minute without a word from hakube. */
const heartbeatSeconds = 10;

/**
 * Lets one command at a time change a cluster. It is a file lock on each master that answers, so it needs no etcd. The SSH
 * session holds it, so it ends with hakube. Only its holder writes the history.
 */
export class ChangeLock implements Disposable {
  /** In the same order for everybody, so that one of two commands gets them all. */
  readonly #masters: readonly MasterLock[];
  readonly #history: History;
  #revision: number;
  #timer: ReturnType<typeof setInterval> | undefined;
  #lost: PreconditionError | undefined;

  /** @param history what the masters had when this command logged in */
  constructor(masters: readonly ConnectedNode[], startedBy: string, history: History) {
    this.#masters = masters.toSorted((one, other) =>
      one.node.privateIP < other.node.privateIP ? -1 : 1
    )
      .map((master) => new MasterLock(master, startedBy));
    [this.#history, this.#revision] = [history, history.revision];
  }

  get isHeld(): boolean {
    return this.#timer !== undefined;
  }

  /**
   * @param isForced whether to take it from its holder, who then starts no further run
   * @returns why this command must not change the cluster; undefined if it has the lock
   * @throws ConnectionError if no master answers any more
   */
  async take(isForced = false): Promise<PreconditionError | undefined> {
    const answers: LockAnswer[] = [];
    for (const master of this.#masters) {
      const answer = await master.lock(isForced);
      const refusal = answer && this.#refusal(answer, isForced);
      if (refusal !== undefined) {
        this[Symbol.dispose]();
        return refusal;
      }
      if (answer !== undefined) answers.push(answer);
    }
    if (answers.length === 0 && this.#masters.length > 0) {
      throw new ConnectionError(
        "lost",
        "no master has answered the request for the cluster's lock",
        [
          "nothing was changed; run the same command again",
        ],
      );
    }
    this.#timer = setInterval(() => this.#renew(), heartbeatSeconds * 1000);
    return undefined;
  }

  /** Asks a master whether the lock is still ours. @throws PreconditionError if another command has taken it */
  async assertNotLost(on: ConnectedNode): Promise<void> {
    const master = this.#masters.find(({ connected }) => connected === on);
    if (this.isHeld && master !== undefined) await this.#renewOn(master);
    if (this.#lost !== undefined) throw this.#lost;
  }

  /** A master that misses it gets it with the next change. @param except names of masters that leave the cluster, or have left it */
  async write(history: History, except: readonly string[]): Promise<void> {
    if (!this.isHeld || this.#lost !== undefined) return;
    const text = historyText({ ...history, revision: ++this.#revision });
    const staying = this.#masters.filter(({ connected }) =>
      !except.includes(connected.node.nodeName)
    );
    await Promise.all(staying.map((master) => master.remember(text)));
  }

  /** Gives the lock up. It can be taken again. */
  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
    for (const master of this.#masters) master.release();
  }

  #renew(): void {
    for (const master of this.#masters) if (!master.isWaiting) void this.#renewOn(master);
  }

  /** This also takes the lock again on a master that has restarted. */
  async #renewOn(master: MasterLock): Promise<void> {
    const answer = await master.lock(false);
    // Someone who only tries the lock has it for a moment, and so does our own session before a broken connection.
    if (answer === undefined || answer.hakube === "taken" && !answer.isLost) return;
    this.#lost ??= this.#refusal(answer, false);
  }

  #refusal(answer: LockAnswer, isForced: boolean): PreconditionError | undefined {
    if (answer.hakube === "taken") return lockedError(answer.holder);
    const { revision } = newestHistory([answer.changes], this.#history.clusterId);
    if (isForced) this.#revision = Math.max(this.#revision, revision);
    return revision <= this.#revision ? undefined : changedMeanwhileError();
  }
}

/** The session that holds the lock on one master. A master that does not answer counts as switched off. */
class MasterLock {
  isWaiting = false;
  #session: RunSession | undefined;
  #isWanted = false;
  /** The launcher answers one request after another. */
  #queue: Promise<unknown> = Promise.resolve();

  constructor(readonly connected: ConnectedNode, readonly startedBy: string) {}

  lock(isForced: boolean): Promise<LockAnswer | undefined> {
    this.#isWanted = true;
    return this.#ask(async () => {
      this.#session ??= await this.connected.runSession();
      return await this.#session.lock(this.startedBy, isForced);
    });
  }

  async remember(text: string): Promise<void> {
    await this.#ask(async () => await this.#session?.remember(text));
  }

  release(): void {
    this.#isWanted = false;
    this.#close();
  }

  #ask<Answer>(request: () => Promise<Answer | undefined>): Promise<Answer | undefined> {
    const answered = this.#queue.then(async () => {
      this.isWaiting = true;
      const answer = await request().catch((error: unknown) => {
        if (error instanceof HakubeError) return undefined;
        throw error;
      });
      this.isWaiting = false;
      if (answer === undefined || !this.#isWanted) this.#close();
      return answer;
    });
    return this.#queue = answered;
  }

  #close(): void {
    this.#session?.detach();
    this.#session = undefined;
  }
}

/** Another command has the lock. @param holder who has started it, and when */
export function lockedError(holder: string): PreconditionError {
  return new PreconditionError(`another command is changing the cluster, started by ${holder}`, [
    "wait until it has finished, get its files with git pull, and run the same command again",
    "if its computer has lost the connection, its lock ends after one minute",
  ]);
}

/** The plan of this command may be out of date. */
export function changedMeanwhileError(): PreconditionError {
  return new PreconditionError("another command has changed the cluster since this one started", [
    "get its files with git pull, and run the same command again",
  ]);
}
