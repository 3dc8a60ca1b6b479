import { createServer } from "node:http";
import process from "node:process";

/**
 * Simulates EC2's instance metadata (IMDSv2) at 169.254.169.254, for one hostname. Prints a line when it listens. The
 * first requests can fail with 503, like right after a machine starts.
 */
const [name = "", failures = "0"] = Deno.args;
let toFail = Number(failures);

const server = createServer((request, response) => {
  const respond = (status: number, text = ""): void => {
    response.writeHead(status).end(text);
  };
  const token = request.headers["x-aws-ec2-metadata-token"];
  if (toFail-- > 0) respond(503);
  else if (request.url === "/latest/api/token") {
    const lifetime = Number(request.headers["x-aws-ec2-metadata-token-ttl-seconds"]);
    if (request.method !== "PUT" || !(lifetime >= 1 && lifetime <= 21600)) respond(400);
    else respond(200, "the-token==");
  } else if (token !== "the-token==") respond(401);
  else if (request.url === "/latest/meta-data/local-hostname") respond(200, name);
  else respond(404);
});
server.listen(80, "169.254.169.254", () => process.stdout.write("ready\n"));
