import { Duplex } from "node:stream";

/**
 * Makes a channel through a jump host end like a TCP socket. ssh2 reports a lost connection only when its socket closes.
 * A channel stays half open when the node hangs up, and it waits for ever to send its last bytes to a silent node.
 */
export function jumpSocket(channel: Duplex): Duplex {
  const socket = new Duplex({
    highWaterMark: channel.writableHighWaterMark,
    read: () => void channel.resume(),
    write: (chunk, _encoding, done) => void channel.write(chunk, done),
    final: (done) => void channel.end(done),
    destroy(error, done): void {
      channel.off("data", pass).resume().destroy();
      done(error);
    },
  });
  const pass = (chunk: Uint8Array): void => {
    if (!socket.push(chunk)) channel.pause();
  };
  channel.on("data", pass)
    .on("end", () => socket.push(null))
    .on("error", (error) => socket.destroy(error));
  return socket.on("end", () => socket.destroy());
}
