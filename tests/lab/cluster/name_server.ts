import { createSocket } from "node:dgram";
import { appendFileSync } from "node:fs";

/** A name server that knows no names, and writes the requested ones to a file. Usage: name_server.ts ADDRESS FILE */

const [address = "", file = ""] = Deno.args;
const nameError = 0x8183;
const server = createSocket("udp4");

server.on("message", (query, { port, address: from }) => {
  const labels: string[] = [];
  // The header has twelve bytes. Then come the labels, each preceded by its length.
  for (let at = 12; (query[at] ?? 0) > 0 && at < query.length; at += (query[at] ?? 0) + 1) {
    labels.push(query.subarray(at + 1, at + 1 + (query[at] ?? 0)).toString("latin1"));
  }
  appendFileSync(file, `${labels.join(".")}\n`);
  const answer = new Uint8Array(query);
  new DataView(answer.buffer).setUint16(2, nameError);
  server.send(answer, port, from);
});
server.bind(53, address, () => {
  // deno-lint-ignore no-console -- the caller waits for this line
  console.log("listening");
});
