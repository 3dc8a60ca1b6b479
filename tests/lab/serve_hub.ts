import { Hub } from "../support/servers/hub.ts";

/** `lab serve --hub` starts this with the lab's address and the directory of its certificates. */

const [hostname = "", certificates = ""] = Deno.args;
const port = 5443;

const hub = new Hub({
  // The lab's registry has no namespace for official or private images.
  files: (path, headers) =>
    fetch(`http://${hostname}:5001${path.replace(/^\/v2\/(library|private|strict)\//, "/v2/")}`, {
      headers: [...headers].filter(([name]) => ["accept", "range"].includes(name)),
    }),
  origins: () => ({ tokens: `https://mirror.lab:${port}`, storage: `https://mirror.lab:${port}` }),
});
hub.privateRepositories.add("private/pause").add("strict/pause");
hub.strictRepositories.add("strict/pause");
hub.limits.anonymous = Number(Deno.env.get("HAKUBE_LAB_PULLS") ?? hub.limits.anonymous);

const cert = await Deno.readTextFile(`${certificates}/site.crt`);
const key = await Deno.readTextFile(`${certificates}/site.key`);
Deno.serve(
  { hostname, port, cert, key },
  (request) => request.url.endsWith("/pulls") ? Response.json(hub.pulls) : hub.respond(request),
);
