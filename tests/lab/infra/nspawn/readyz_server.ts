import { readFileSync } from "node:fs";
import { createServer } from "node:https";

/**
 * Simulates an API server for the load balancer: `/readyz` reports that it is ready, all other paths return its
 * address.
 */
const [address = "", port = "", directory = ""] = Deno.args;

const key = readFileSync(`${directory}/key.pem`);
const cert = readFileSync(`${directory}/cert.pem`);
const server = createServer({ key, cert }, ({ url }, response) => {
  response.end(url === "/readyz" ? "ok" : address);
});
server.listen(
  Number(port),
  address,
  () => Deno.stdout.writeSync(new TextEncoder().encode("ready\n")),
);
