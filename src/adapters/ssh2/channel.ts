import { Buffer } from "node:buffer";
import type { Duplex } from "node:stream";
// @ts-types="@types/ssh2"
import type { ClientChannel } from "ssh2";
import { ConnectionError } from "../../errors.ts";
import type { SshChannel, SshExit } from "../../ports.ts";
import { readableChunks } from "../byte_streams.ts";

/** A remote command that runs over an ssh2 channel. */
export class Ssh2Channel implements SshChannel {
  readonly stdout: AsyncIterable<Uint8Array>;
  readonly stderr: AsyncIterable<Uint8Array>;
  readonly exit: Promise<SshExit>;
  readonly #channel: ClientChannel;
  readonly #socket: Duplex;
  /** Pending writes. ssh2 drops their callbacks when the command exits or the connection breaks. */
  readonly #waiting = new Set<{ resolve(): void; reject(reason: unknown): void }>();
  #ended: SshExit | ConnectionError | undefined;

  /** @param lost resolves with an error when the connection ends */
  constructor(channel: ClientChannel, socket: Duplex, lost: Promise<ConnectionError>) {
    this.#channel = channel;
    this.#socket = socket;
    this.stdout = readableChunks(channel);
    this.stderr = readableChunks(channel.stderr);
    this.exit = new Promise((resolve, reject) => {
      const end = (how: SshExit | ConnectionError): void => {
        if (this.#ended !== undefined) return;
        this.#ended = how;
        if (how instanceof ConnectionError) reject(how);
        else resolve(how);
        for (const write of this.#waiting) this.#settle(write);
        this.#waiting.clear();
      };
      channel.on("exit", (code: number | null, signal?: string) => {
        end({ code: code ?? undefined, signal });
      });
      // If there was no exit status before, the server has dropped the command.
      channel.on("close", () => {
        end(new ConnectionError("lost", "the server closed the session without an exit code"));
      });
      lost.then(end);
    });
    // Readers of the streams notice the error there. Without this, an unawaited `exit` would look like a bug.
    this.exit.catch(() => {});
  }

  write(bytes: Uint8Array): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const write = { resolve, reject };
    if (this.#ended !== undefined) {
      this.#settle(write);
      return promise;
    }
    this.#waiting.add(write);
    const done = (): void => {
      if (this.#waiting.delete(write)) resolve();
    };
    this.#channel.write(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength), () => {
      // SSH's window only limits what the server accepts; the socket may still be behind.
      if (this.#socket.writableNeedDrain) this.#socket.once("drain", done);
      else done();
    });
    return promise;
  }

  end(): void {
    this.#channel.end();
  }

  /** Sends the size of our window to the command's pty. */
  setWindow(rows: number, columns: number): void {
    this.#channel.setWindow(rows, columns, 0, 0);
  }

  #settle(write: { resolve(): void; reject(reason: unknown): void }): void {
    if (this.#ended instanceof ConnectionError) write.reject(this.#ended);
    else write.resolve();
  }
}
