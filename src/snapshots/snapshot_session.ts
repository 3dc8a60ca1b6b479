import { Buffer } from "node:buffer";
import * as z from "zod";
import { PreconditionError } from "../errors.ts";
import { parseJson } from "../formats/read_json.ts";
import type { SshConnection } from "../ports.ts";
import type { Claim } from "../runs/launcher.ts";
import { type RemoteScript, type RemoteSession, startAsRoot } from "../runs/remote_script.ts";
import { parseEtcdJson } from "../cluster/facts/etcd_members.ts";

/** Give up after this many seconds without a message. The script reports its progress every second. */
const silenceSeconds = 120;

/** Seconds for the node to check a snapshot that was sent to it. */
const storeSeconds = 1800;

/** Seconds for the script to exit by itself. Closing the connection stops it anyway. */
const exitSeconds = 5;

/** Called with the number of bytes so far. */
export type OnBytes = (bytes: number) => void;

/** A snapshot that a node has taken and will send. */
export interface SnapshotStream {
  readonly taken: TakenSnapshot;
  /** `taken.size` bytes. @throws ConnectionError `lost` when there are fewer */
  readonly pieces: AsyncIterable<Uint8Array>;
}

export interface SnapshotUpload {
  readonly size: number;
  readonly sha256: string;
  readonly pieces: AsyncIterable<Uint8Array>;
}

/** What a temporary etcd has returned. */
export interface TrialAnswer {
  /** Number of Kubernetes objects. */
  readonly objects: number;
  /** The value of the key, in base64; empty if there is none. */
  readonly value: string;
}

/** `lib/sessions/snapshot.sh`, running on a master and waiting for a request. */
export class SnapshotSession implements AsyncDisposable {
  readonly nodeName: string;
  readonly #session: RemoteSession;

  private constructor(session: RemoteSession) {
    this.nodeName = session.nodeName;
    this.#session = session;
  }

  /**
   * Starts the script.
   * @param program text of `lib/sessions/snapshot.sh`
   * @throws ConnectionError `sudo` when we cannot become root there, `lost`
   */
  static async open(
    connection: SshConnection,
    program: string,
    nodeName: string,
  ): Promise<SnapshotSession> {
    return new SnapshotSession(await startAsRoot(connection, snapshotProgram(program), nodeName));
  }

  /**
   * Takes a snapshot of the node's running etcd member. This is the last request of a session.
   * @throws PreconditionError when the node cannot take one
   */
  async take(onProgress: OnBytes): Promise<SnapshotStream> {
    return await this.#receive("take", onProgress);
  }

  /** Like {@link take}, but for a stopped member. The node keeps a copy under this token, to restore it. */
  async keep(token: string, onProgress: OnBytes): Promise<SnapshotStream> {
    return await this.#receive(`keep ${token}`, onProgress);
  }

  /**
   * Downloads a file on the node. This is the last request of a session.
   * @param configuration of curl; the CA is in `ca.crt`
   * @throws PreconditionError when the download fails
   */
  async fetch(
    configuration: string,
    ca: string,
    onProgress: OnBytes,
  ): Promise<AsyncIterable<Uint8Array>> {
    const words = [configuration, ca].map((text) => Buffer.from(text).toString("base64"));
    const answer = await this.#ask(`fetch ${words.join(" ")}`, onProgress);
    if (answer.answer !== "fetched") throw this.#session.lost('sent a wrong answer to "fetch"');
    return this.#pieces(answer.size);
  }

  /** Whether the node's data was restored under this token. */
  async isRestored(token: string): Promise<boolean> {
    return (await this.#ask(`ask ${token}`)).answer === "present";
  }

  /** The newest revision of the node's etcd data; 0 when it has none. */
  async revision(): Promise<bigint> {
    const answer = await this.#ask("revision");
    if (answer.answer !== "revision") throw this.#session.lost('sent a wrong answer to "revision"');
    return BigInt(answer.revision);
  }

  /**
   * Claims the node for an operation. Repeating it has no effect.
   * @param replaced token of the claim to take over
   * @throws PreconditionError when the node has another claim
   */
  async claim(claim: Omit<Claim, "startedAt">, replaced: string | undefined): Promise<void> {
    const { command, source, token, revisionFloor, startedBy } = claim;
    const words = [command, source, token, revisionFloor, startedBy, replaced ?? "-"];
    await this.#ask(`claim ${words.join(" ")}`);
  }

  /** Removes the claim with this token, and what the operation has prepared. */
  async release(token: string): Promise<void> {
    await this.#ask(`release ${token}`);
  }

  /**
   * Sends a snapshot to restore under this token, unless the node has it already.
   * @throws PreconditionError when the node has no room for it, or received damaged data
   */
  async put(token: string, snapshot: SnapshotUpload, onSent: OnBytes): Promise<void> {
    if (
      (await this.#ask(`put ${token} ${snapshot.size} ${snapshot.sha256}`)).answer === "present"
    ) return onSent(snapshot.size);
    await this.#send(snapshot, onSent);
  }

  /** Sends the snapshot of an upgrade, which the node keeps. @throws like {@link put} */
  async putUpgradeSnapshot(snapshot: SnapshotUpload, onSent: OnBytes): Promise<void> {
    await this.#ask(`upgrade_put ${snapshot.size} ${snapshot.sha256}`);
    const { answer } = await this.#send(snapshot, onSent);
    if (answer !== "stored") throw this.#session.lost('sent a wrong answer to "upgrade_put"');
  }

  /** Reads such a snapshot. This is the last request of a session. @throws PreconditionError if the node lacks it */
  async getUpgradeSnapshot(sha256: string): Promise<AsyncIterable<Uint8Array>> {
    const answer = await this.#ask(`upgrade_get ${sha256}`);
    if (answer.answer !== "fetched") {
      throw this.#session.lost('sent a wrong answer to "upgrade_get"');
    }
    return this.#pieces(answer.size);
  }

  /** Returns the checksums of the snapshots that the node keeps from upgrades. */
  async listUpgradeSnapshots(): Promise<string[]> {
    const answer = await this.#ask("upgrade_list");
    if (answer.answer !== "listed") {
      throw this.#session.lost('sent a wrong answer to "upgrade_list"');
    }
    return answer.checksums.split(" ").filter((sha256) => sha256 !== "");
  }

  async deleteUpgradeSnapshot(sha256: string): Promise<void> {
    await this.#ask(`upgrade_delete ${sha256}`);
  }

  /**
   * Restores a snapshot into a temporary etcd, and reads from it. The node keeps nothing.
   * @param key the key whose value to read
   * @throws PreconditionError when the node has no room, or etcd refuses the snapshot
   */
  async tryRestore(
    snapshot: SnapshotUpload,
    key: string | undefined,
    onSent: OnBytes,
  ): Promise<TrialAnswer> {
    const encoded = Buffer.from(key ?? "/none").toString("base64");
    await this.#ask(`try_restore ${snapshot.size} ${snapshot.sha256} ${encoded}`);
    const answer = await this.#send(snapshot, onSent);
    if (answer.answer !== "restored") {
      throw this.#session.lost('sent a wrong answer to "try_restore"');
    }
    const value = Buffer.concat(await Array.fromAsync(this.#pieces(answer.size)));
    return { objects: answer.objects, value: value.toString() };
  }

  /** Stops the script. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.#session.close(exitSeconds);
  }

  async #send({ pieces }: SnapshotUpload, onSent: OnBytes): Promise<SnapshotAnswer> {
    let sent = 0;
    for await (const piece of pieces) {
      await this.#session.channel.write(piece);
      onSent(sent += piece.length);
    }
    return await this.#answer(storeSeconds);
  }

  async #receive(request: string, onProgress: OnBytes): Promise<SnapshotStream> {
    const taken = await this.#ask(request, onProgress);
    if (taken.answer !== "taken") throw this.#session.lost(`sent a wrong answer to "${request}"`);
    return { taken, pieces: this.#pieces(taken.size) };
  }

  async *#pieces(size: number): AsyncGenerator<Uint8Array> {
    let left = size;
    if (left === 0) return;
    const rest = this.#session.reader.rest();
    const next = () =>
      this.#session.within(rest.next(), silenceSeconds, `sent nothing for ${silenceSeconds} s`);
    for (let piece; !(piece = await next()).done;) {
      const ours = piece.value.subarray(0, left);
      left -= ours.length;
      if (ours.length > 0) yield ours;
      if (left === 0) return;
    }
    throw this.#session.lost(`sent only ${size - left} of ${size} bytes`);
  }

  async #ask(request: string, onProgress?: OnBytes): Promise<SnapshotAnswer> {
    await this.#session.send(request);
    return await this.#answer(silenceSeconds, onProgress);
  }

  /** Waits for the next answer, and reports progress until then. */
  async #answer(seconds: number, onProgress: OnBytes = () => {}): Promise<SnapshotAnswer> {
    for (;;) {
      const line = await this.#session.within(
        this.#session.reader.line(),
        seconds,
        `did not answer for ${seconds} s`,
      );
      if (line === undefined) throw this.#session.lost("closed the session without an answer");
      const answer = parseSnapshotLine(line);
      if (answer === undefined) throw this.#session.lost("sent an invalid answer");
      if ("busy" in answer) {
        onProgress(answer.busy);
        continue;
      }
      if (answer.answer === "refused") {
        throw new PreconditionError(`"${this.nodeName}": ${answer.reason}`);
      }
      return answer;
    }
  }
}

/** The protocol between hakube and `lib/sessions/snapshot.sh`: one line per message. */

/** Base64-encoded JSON in which large numbers are IDs, see {@link parseEtcdJson}. */
const json = z.base64().max(16 * 1024)
  .transform((text) => parseEtcdJson(Buffer.from(text, "base64").toString("utf8")));
const number = z.union([z.string(), z.number()]).transform(String);

/** `etcdutl snapshot status` */
const contents = z.object({
  hash: z.number(),
  revision: number,
  totalKey: z.number(),
  /** Version of the storage format; empty before etcd 3.6. */
  version: z.string().default(""),
});

/** `etcdctl endpoint status`; absent for a stopped member. */
const endpointStatus = z.tuple([
  z.object({
    Status: z.object({ header: z.object({ cluster_id: number }), version: z.string() }),
  }),
]);

const taken = z.object({
  answer: z.literal("taken"),
  size: z.number().int().positive(),
  contents: json.pipe(contents),
  status: json.pipe(endpointStatus.optional().catch(undefined)),
});

const answer = z.discriminatedUnion("answer", [
  taken,
  // A compromised master must not fill the disk of this machine.
  z.object({ answer: z.literal("fetched"), size: z.number().int().max(11e9) }),
  z.object({ answer: z.literal("ready") }),
  z.object({ answer: z.literal("present") }),
  z.object({ answer: z.literal("absent") }),
  z.object({ answer: z.literal("stored") }),
  z.object({ answer: z.literal("done") }),
  z.object({
    answer: z.literal("listed"),
    checksums: z.string().regex(/^([0-9a-f]{64} ){0,100}$/),
  }),
  // The new etcd cluster continues above it, so it must stay far below the 64 bits that etcd has for revisions.
  z.object({ answer: z.literal("revision"), revision: z.string().regex(/^\d{1,18}$/) }),
  z.object({ answer: z.literal("restored"), objects: z.int(), size: z.int().min(0).max(2 ** 24) }),
  z.object({ answer: z.literal("refused"), reason: z.string().max(500) }),
]);

/** Progress in bytes. */
const busy = z.object({ busy: z.number() });

export type SnapshotAnswer = z.infer<typeof answer>;

/** The script sends this before the bytes of a snapshot. */
export type TakenSnapshot = z.infer<typeof taken>;

/** @returns an answer or progress; undefined when the line is not a valid message */
export function parseSnapshotLine(
  line: string,
): SnapshotAnswer | { readonly busy: number } | undefined {
  const value = parseJson(line);
  return busy.safeParse(value).data ?? answer.safeParse(value).data;
}

/** @param text of `lib/sessions/snapshot.sh` */
export function snapshotProgram(text: string): RemoteScript {
  const greeting = '{"hakube":"snapshot","protocol":1}';
  return { name: "hakube-snapshot", text, args: [], greeting };
}
