import type { Duplex, Readable } from "node:stream";
import { Buffer } from "node:buffer";
import { ConnectionError, UsageError } from "../errors.ts";
import type { ByteStream } from "../ports.ts";

/** Listens with the sockets of Node. They are loaded only here, so that other commands start quickly. */
export async function listenOnLoopback(
  port: number,
  accept: (client: ByteStream) => void,
): Promise<Disposable> {
  const { createServer } = await import("node:net");
  const server = createServer((socket) => accept(byteStream(socket.setNoDelay(true))));
  await new Promise<void>((resolve, reject) => {
    server.on("error", (cause: Error & { readonly code?: string }) => {
      const reason = cause.code === "EADDRINUSE" ? "another program uses this port" : cause.message;
      reject(
        new UsageError(`cannot listen on 127.0.0.1:${port}: ${reason}`, [
          "choose another one with --port",
        ], { cause }),
      );
    });
    server.listen(port, "127.0.0.1", resolve);
  });
  return { [Symbol.dispose]: () => void server.close() };
}

/** Wraps a socket, or a channel of the built-in SSH client. */
export function byteStream(stream: Duplex): ByteStream {
  // A client that goes away is no error of hakube, and `chunks` ends then.
  stream.on("error", () => {});
  let isClosed = false;
  let endWrite = (): void => {};
  stream.on("close", () => {
    isClosed = true;
    endWrite();
  });
  return {
    chunks: {
      async *[Symbol.asyncIterator]() {
        if (!isClosed) yield* readableChunks(stream);
      },
    },
    write: (bytes) =>
      new Promise((resolve) => {
        endWrite = resolve;
        if (isClosed) resolve();
        else stream.write(Buffer.from(bytes), () => resolve());
      }),
    [Symbol.dispose]: () => void stream.destroy(),
  };
}

/** The error for a server that does not let hakube through. */
export function notForwarding(nodeName: string, reason: string): ConnectionError {
  return new ConnectionError(
    "unreachable",
    `${nodeName} does not forward connections: ${reason.slice(0, 200)}`,
    [
      "check AllowTcpForwarding, DisableForwarding and PermitOpen in its sshd_config",
    ],
  );
}

/**
 * The chunks of a stream. Leaving the loop early does not close the stream, and another loop continues where it
 * stopped. The stream's own iterator supports neither.
 */
export function readableChunks(stream: Readable): AsyncIterable<Uint8Array> {
  return { [Symbol.asyncIterator]: () => readChunks(stream) };
}

async function* readChunks(stream: Readable): AsyncGenerator<Uint8Array> {
  let ended = false;
  let wake = (): void => {};
  const onEnd = (): void => {
    ended = true;
    wake();
  };
  const onReadable = (): void => wake();
  stream.on("readable", onReadable).on("end", onEnd).on("close", onEnd);
  try {
    while (true) {
      const { promise, resolve } = Promise.withResolvers<void>();
      wake = resolve;
      const chunk: Buffer | null = stream.read();
      if (chunk !== null) yield chunk;
      else if (ended || stream.readableEnded) return;
      else await promise;
    }
  } finally {
    stream.off("readable", onReadable).off("end", onEnd).off("close", onEnd);
  }
}
