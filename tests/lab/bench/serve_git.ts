import { spawnSync } from "node:child_process";

/**
 * Serves the Git repositories in a directory over HTTP, to clients with this login. Flux needs the protocol of
 * `git http-backend`, so a server for files is not enough.
 *
 * Usage: serve_git.ts DIRECTORY URL USER:PASSWORD
 */
const [directory = "", url = "", login = ""] = Deno.args;

async function answer(request: Request): Promise<Response> {
  if (request.headers.get("authorization") !== `Basic ${btoa(login)}`) {
    return new Response(null, { status: 401, headers: { "www-authenticate": "Basic" } });
  }
  const { pathname, search } = new URL(request.url);
  const { stdout } = spawnSync("git", ["http-backend"], {
    input: await request.bytes(),
    env: {
      PATH: Deno.env.get("PATH"),
      GIT_PROJECT_ROOT: directory,
      GIT_HTTP_EXPORT_ALL: "1",
      REMOTE_USER: "git",
      REQUEST_METHOD: request.method,
      PATH_INFO: pathname,
      QUERY_STRING: search.slice(1),
      CONTENT_TYPE: request.headers.get("content-type") ?? "",
    },
  });
  const end = stdout.indexOf("\r\n\r\n");
  const headers = new Headers(
    stdout.toString("utf8", 0, end).split("\r\n").map((line) =>
      line.split(": ", 2) as [string, string]
    ),
  );
  const status = parseInt(headers.get("status") ?? "200");
  return new Response(new Uint8Array(stdout.subarray(end + 4)), { status, headers });
}

const { hostname, port } = new URL(url);
Deno.serve({ hostname, port: Number(port) }, answer);
