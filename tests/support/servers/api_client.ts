/**
 * A client that uses an API server through a load balancer: `api_client.ts ADDRESS [PORT]`. It answers each line on its standard
 * input with one line. `new` sends a request over a new connection, and prints the server's answer. `again` uses the last
 * connection. `wait` waits until the server closes the last connection. The client exits when its standard input closes.
 */
import { once } from "node:events";
import { createInterface } from "node:readline";
import { connect, type TLSSocket } from "node:tls";

const [host = "", port = "6443"] = Deno.args;
let socket: TLSSocket | undefined;
let closed: Promise<unknown> = Promise.resolve();

for await (const line of createInterface({ input: process.stdin })) {
  if (line === "new") await open();
  const answer = line === "wait" ? await closed.then(() => "closed") : await ask();
  Deno.stdout.writeSync(new TextEncoder().encode(`${answer}\n`));
}
Deno.exit();

async function open(): Promise<void> {
  // The certificate does not matter, only which server answers.
  const connection = connect({ host, port: Number(port), rejectUnauthorized: false });
  socket = connection;
  // The load balancer may close the connection without a TLS message.
  connection.on("error", () => {});
  closed = new Promise((resolve) => connection.once("close", resolve));
  await once(connection, "secureConnect");
}

async function ask(): Promise<string> {
  if (socket === undefined || socket.closed) return "no connection";
  socket.write("GET /api HTTP/1.1\r\nHost: kubernetes\r\n\r\n");
  const [bytes] = await once(socket, "data");
  return String(bytes).match(/(master\d+)/)?.[1] ?? String(bytes);
}
