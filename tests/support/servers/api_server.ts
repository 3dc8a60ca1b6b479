/**
 * A fake API server for load balancers: `api_server.ts NAME ADDRESS CERTIFICATE KEY`. It listens on port 6443 with TLS, and
 * answers every request with its name. A line on its standard input sets the state that `/readyz` reports: `ready`, `etcd`
 * or `shutdown`, which names the failed check, or `busy`, which is ready but answers after four seconds, and prints
 * `checked` when such a wait begins. It never closes a connection, and exits when its standard input closes.
 */
import { createServer } from "node:https";
import { createInterface } from "node:readline";

const [name = "", host = "", certificate = "", key = ""] = Deno.args;
let state = "ready";

const server = createServer({
  cert: Deno.readTextFileSync(certificate),
  key: Deno.readTextFileSync(key),
}, (request, response) => {
  if (request.url === "/readyz") {
    if (state === "busy") {
      print("checked");
      setTimeout(() => response.end("ok"), 4000);
    } else if (state === "ready") response.end("ok");
    else response.writeHead(500).end(`[+]ping ok\n[-]${state} failed: reason withheld\n`);
    return;
  }
  response.end(`${name}\n`);
});
// Only the load balancer closes connections.
server.keepAliveTimeout = 0;
server.listen(6443, host, () => print("listening"));
for await (const line of createInterface({ input: process.stdin })) {
  state = line;
  print(`readyz ${state}`);
}
Deno.exit();

function print(line: string): void {
  Deno.stdout.writeSync(new TextEncoder().encode(`${line}\n`));
}
