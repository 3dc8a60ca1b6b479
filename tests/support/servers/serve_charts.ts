import { Buffer } from "node:buffer";
import { createSign, randomUUID, X509Certificate } from "node:crypto";

/**
 * Serves a Helm repository with a login, and signs tokens for a docker-registry. It runs in the directory that
 * `chart_servers.ts` prepares, and prints its port and a free one for the registry.
 */

const [hostname = ""] = Deno.args;
const [cert = "", key = "", login = ""] = ["cert", "key", "login"].map((name) =>
  Deno.readTextFileSync(name)
);

/** https://distribution.github.io/distribution/spec/auth/jwt/ */
function token(scopes: readonly string[], isMember: boolean): string {
  const access = scopes.flatMap((scope) => scope.split(" ")).map((scope) => scope.split(":"))
    .filter(([, name]) => isMember || name?.startsWith("public/"))
    .map(([type, name, actions = ""]) => ({ type, name, actions: actions.split(",") }));
  const now = Math.floor(Date.now() / 1000);
  const text = [
    { typ: "JWT", alg: "RS256", x5c: [new X509Certificate(cert).raw.toString("base64")] },
    { iss: "lab", aud: "charts", nbf: now, exp: now + 300, jti: randomUUID(), access },
  ].map((part) => Buffer.from(JSON.stringify(part)).toString("base64url")).join(".");
  return `${text}.${createSign("RSA-SHA256").update(text).sign(key).toString("base64url")}`;
}

async function respond({ url, method, headers }: Request): Promise<Response> {
  const { pathname, searchParams } = new URL(url);
  const given = headers.get("authorization");
  const isMember = given === `Basic ${btoa(login)}`;
  if (pathname === "/token" && (isMember || given === null)) {
    return Response.json({ token: token(searchParams.getAll("scope"), isMember) });
  }
  if (!isMember) return new Response(null, { status: 401 });
  const content = await Deno.readFile(`files${decodeURIComponent(pathname)}`).catch(() => null);
  // Over HTTP/2, Deno would send the content after HEAD too, which curl refuses.
  return new Response(method === "HEAD" ? null : content, { status: content ? 200 : 404 });
}

const free = Deno.listen({ hostname, port: 0 });
const server = Deno.serve({ hostname, port: 0, cert, key, onListen: () => {} }, respond);
free.close();
await Deno.stdout.write(Buffer.from(`${server.addr.port} ${free.addr.port}`));
