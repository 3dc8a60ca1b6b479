import { sha256 } from "../assets/digest.ts";
import { semaphore } from "../concurrency.ts";
import { ConnectionError, InterruptedError, LockError } from "../errors.ts";
import type { Clock } from "../ports.ts";
import { type ConnectedNode, pauseSeconds } from "./connect_nodes.ts";
import { type History, historyText, newestHistory } from "./history.ts";
import { asWord, type LockAnswer } from "./launcher.ts";
import { MasterLock } from "./master_lock.ts";

/** A master gives up its lock after this long without a word from hakube. See `lib/launcher/main.sh`. */
const lockSeconds = 60;
const heartbeatSeconds = 10;

/** A colleague who only tries the lock has it for less than this. */
const trialSeconds = 10;

export interface ChangeLockOptions {
  readonly masters: readonly ConnectedNode[];
  readonly startedBy: string;
  /** What the masters had when this command logged in. */
  readonly history: History;
  readonly clock: Clock;
  /** How long to wait if no master answers. */
  readonly reconnectSeconds: number;
  /** Aborted: the user has stopped the command, so do not wait. */
  readonly stop: AbortSignal;
  /** Tells the user why hakube waits. */
  readonly say: (line: string) => void;
}

/**
 * Lets one command at a time change a cluster. It is a file lock on each master that answers, so it needs no etcd. The SSH
 * session holds it, so it ends with hakube. Only its holder writes the history.
 */
export class ChangeLock implements Disposable {
  /** Why this command must start nothing more. */
  lost: LockError | undefined;
  /** In the same order for everybody, so that one of two commands gets them all. */
  readonly #masters: readonly MasterLock[];
  readonly #options: ChangeLockOptions;
  /** Of the history that this command has found. */
  #foundRevision: number;
  #revision: number;
  /** Checksums of the histories that this command has written. A colleague's can have the same revision. */
  readonly #written = new Set<string>();
  #timer: ReturnType<typeof setInterval> | undefined;
  readonly #confirming = semaphore(1);
  /** The confirmation that has not begun yet. */
  #nextConfirmation: Promise<void> | undefined;

  constructor(options: ChangeLockOptions) {
    this.#masters = options.masters
      .toSorted((one, other) => one.node.privateIP < other.node.privateIP ? -1 : 1)
      .map((master) => new MasterLock(master, options.startedBy));
    this.#options = options;
    this.#foundRevision = this.#revision = options.history.revision;
  }

  /** Whether this command has taken it, and has not given it up. Only {@link confirm} knows whether it has ended since. */
  get isTaken(): boolean {
    return this.#timer !== undefined;
  }

  /**
   * @param isForced whether to take it from its holder, who then starts no further run
   * @returns why this command must not change the cluster; undefined if it has the lock
   * @throws ConnectionError if no master answers any more
   */
  async take(isForced = false): Promise<LockError | undefined> {
    for (const master of this.#masters) {
      const answer = await master.lock(isForced);
      if (isForced && answer?.hakube === "locked") {
        this.#foundRevision = this.#revision = Math.max(this.#revision, this.#revisionOf(answer));
      }
      const refusal = answer && this.#refusal(answer);
      if (refusal !== undefined) {
        this[Symbol.dispose]();
        return refusal;
      }
    }
    if (this.#masters.length > 0 && !this.#masters.some(({ isHeld }) => isHeld)) {
      const message = "no master has answered the request for the cluster's lock";
      throw new ConnectionError("lost", message, [
        "nothing was changed; run the same command again",
      ]);
    }
    this.#timer = setInterval(() => this.#renew(), heartbeatSeconds * 1000);
    return undefined;
  }

  /**
   * Asks the masters whether the lock is still ours. Where it has ended, it takes it again, if the history is unchanged.
   * Runs that start together share one question, but none relies on a question from before its call.
   * @throws LockError if the lock is lost; InterruptedError if the user stops the wait
   */
  confirm(): Promise<void> {
    return this.#nextConfirmation ??= this.#confirming(async () => {
      // The assignment above has to come first.
      await Promise.resolve();
      this.#nextConfirmation = undefined;
      if (this.#masters.length > 0) await this.#waitForAnswers();
      if (this.lost !== undefined) throw this.lost;
    });
  }

  /** A master that misses it gets it with the next change. @param except names of masters that leave the cluster, or have left it */
  async write(history: History, except: readonly string[]): Promise<void> {
    const text = historyText({ ...history, revision: ++this.#revision });
    const staying = this.#masters.filter(({ connected }) =>
      !except.includes(connected.node.nodeName)
    );
    await Promise.all(staying.map(async (master) => {
      if (await master.remember(text)) this.#written.add(sha256(text));
    }));
  }

  /** Gives the lock up. It can be taken again. */
  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
    for (const master of this.#masters) master.release();
  }

  /** Returns when the masters have confirmed the lock, or when it is lost. */
  async #waitForAnswers(): Promise<void> {
    const { clock, stop, say } = this.#options;
    const start = clock.monotonicSeconds();
    let hasWaited = false;
    while (this.lost === undefined) {
      const asked = clock.now().getTime();
      await this.#askMasters();
      const doubt = this.lost === undefined ? this.#doubt() : undefined;
      // While hakube has waited for one master, or was suspended, the lock can have ended on the others.
      const isFresh = clock.now().getTime() - asked < lockSeconds / 2 * 1000;
      if (doubt === undefined && isFresh) return;
      if (doubt === undefined) continue;
      if (clock.monotonicSeconds() - start >= doubt.seconds) return this.#lose(doubt.error);
      if (!hasWaited) say("The cluster's lock has ended. hakube tries to take it again.");
      hasWaited = true;
      await clock.sleep(pauseSeconds, stop).catch((cause: unknown) => {
        throw new InterruptedError("not started: you stopped it", [], { cause });
      });
    }
  }

  /** A master that is off would delay every run, so it is only asked if no other one has the lock. */
  async #askMasters(): Promise<void> {
    const hasHolder = this.#masters.some(({ isHeld }) => isHeld);
    const asked = this.#masters.filter(({ isOff }) => !isOff || !hasHolder);
    await Promise.all(asked.map(async (master) => this.#judge(await master.lockAgain())));
  }

  /** Why hakube cannot be sure of the lock, and how long that may last. */
  #doubt(): { readonly error: LockError; readonly seconds: number } | undefined {
    const { startedBy, reconnectSeconds } = this.#options;
    for (const { answer } of this.#masters) {
      if (answer?.hakube !== "taken") continue;
      // After a broken connection, our own earlier session can still have it.
      const mayBeOurs = answer.holder.startsWith(`${asWord(startedBy)} `);
      const seconds = trialSeconds + (mayBeOurs ? lockSeconds : 0);
      return { error: lockedError(answer.holder), seconds };
    }
    const holders = this.#masters.filter(({ isHeld }) => isHeld);
    if (holders.length === 0) return { error: unansweredError(), seconds: reconnectSeconds };
    // A reset of the whole cluster deletes the history.
    if (!holders.every(({ hasLostHistory }) => hasLostHistory)) return undefined;
    return { error: changedMeanwhileError(), seconds: 0 };
  }

  /** This also takes the lock again on a master that has restarted. */
  #renew(): void {
    for (const master of this.#masters) {
      if (!master.isWaiting) void master.lock(false).then((answer) => this.#judge(answer));
    }
  }

  /** Waiting helps neither against a rescue that has taken the lock, nor against a change. */
  #judge(answer: LockAnswer | undefined): void {
    if (answer === undefined || answer.hakube === "taken" && !answer.isLost) return;
    const refusal = this.#refusal(answer);
    if (refusal !== undefined) this.#lose(refusal);
  }

  #lose(reason: LockError): void {
    this.lost ??= reason;
    this[Symbol.dispose]();
  }

  #refusal(answer: LockAnswer): LockError | undefined {
    if (answer.hakube === "taken") return lockedError(answer.holder);
    const isKnown = this.#revisionOf(answer) <= this.#foundRevision ||
      this.#written.has(sha256(answer.changes));
    return isKnown ? undefined : changedMeanwhileError();
  }

  #revisionOf({ changes }: { readonly changes: string }): number {
    return newestHistory([changes], this.#options.history.clusterId).revision;
  }
}

/** Another command has the lock. @param holder who has started it, and when */
export function lockedError(holder: string): LockError {
  return new LockError(`another command is changing the cluster, started by ${holder}`, [
    "wait until it has finished, get its files with git pull, and run the same command again",
    "if its computer has lost the connection, its lock ends after one minute",
  ]);
}

/** The plan of this command may be out of date. */
export function changedMeanwhileError(): LockError {
  return new LockError("another command has changed the cluster since this one started", [
    "get its files with git pull, and run the same command again",
  ]);
}

function unansweredError(): LockError {
  return new LockError("the cluster's lock has ended, and no master answers", [
    "when hakube can log in to the masters, run the same command again",
  ]);
}
