import { connect, createServer, type Socket } from "node:net";
import process from "node:process";

/**
 * `relay.ts FIRST-PORT ADDRESS...` forwards one port on loopback to the SSH server of each address, with a delay. For each
 * line of input, it prints the most round trips that a connection has made.
 */

const oneWayMilliseconds = 50;
let most = 0;

/** A chunk carries the number of trips that its sender had waited for. */
function forward(from: Socket, to: Socket, trips: Map<Socket, number>): void {
  from.on("data", (chunk: Uint8Array) => {
    const count = (trips.get(from) ?? 0) + 0.5;
    setTimeout(() => {
      trips.set(to, Math.max(count, trips.get(to) ?? 0));
      most = Math.max(most, count);
      to.write(chunk);
    }, oneWayMilliseconds);
  });
  for (const event of ["end", "error"]) {
    from.on(event, () => setTimeout(() => to.end(), oneWayMilliseconds));
  }
}

const [firstPort, ...addresses] = Deno.args;
const options = { noDelay: true, allowHalfOpen: true };
for (const [index, host] of addresses.entries()) {
  createServer(options, (client) => {
    client.on("error", () => {});
    // The handshake of TCP is the first round trip.
    setTimeout(() => {
      const server = connect({ host, port: 22, ...options });
      const trips = new Map([[client, 1], [server, 1]]);
      forward(client, server, trips);
      forward(server, client, trips);
    }, 2 * oneWayMilliseconds);
  }).listen(Number(firstPort) + index, "127.0.0.1");
}
for await (const _line of Deno.stdin.readable) {
  process.stdout.write(`${Math.ceil(most)}\n`);
  most = 0;
}
Deno.exit();
