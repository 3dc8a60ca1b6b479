// needs: node namespaces, curl, openssl
import assert from "node:assert/strict";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { builtInPrograms } from "../../../src/assets/scripts/library.ts";
import type { ClusterDefinition } from "../../../src/definition/cluster_definition.ts";
import { NodeHttp } from "../../../src/preflight/node_http.ts";
import { openPreflight } from "../../../src/preflight/preflight_protocol.ts";
import { findRelease } from "../../../src/spec/release_catalog.ts";
import { imageNames } from "../../../src/spec/sources/needed_sources.ts";
import {
  imageFindings,
  type ImageSituation,
  withImages,
} from "../../support/in_process/image_findings.ts";
import { hubLogin } from "../../support/servers/hub.ts";
import { FileServer } from "./file_server.ts";
import { LoopbackHub } from "./loopback_hub.ts";
import { processConnection } from "../../support/node/process_connection.ts";

/** Runs the real preflight script and curl against a registry with tokens. */

const program = await builtInPrograms(denoFiles).program("preflight");
const wrongLogin = { ...hubLogin, password: 'mis"typed\\' };

/** Publishes all images, and makes the hub the mirror of all registries. */
function mirroredAt(hub: LoopbackHub, access: object = {}, more: string[] = []): ClusterDefinition {
  const mirror = { url: `${hub.url()}/v2/site`, ca: hub.ca, ...access };
  const mirrors = { "registry.k8s.io": mirror, "ghcr.io": mirror, "docker.io": mirror };
  const definition = withImages(mirrors, more);
  const release = findRelease(definition.kubernetesVersion) ?? assert.fail();
  for (const image of imageNames({ definition, release })) {
    assert.ok(image.slice(0, image.indexOf("/")) in mirrors, image);
    hub.sources.addImage(image, ["amd64", "arm64"]);
  }
  return definition;
}

async function check(definition: ClusterDefinition, situation?: ImageSituation): Promise<string> {
  await using session = await openPreflight(processConnection([]), program, "w0");
  return (await imageFindings(definition, new NodeHttp(session, definition), situation)).join("\n");
}

Deno.test("preflight exchanges the login for a token, and spends no pull", async () => {
  await using hub = await LoopbackHub.start();
  // More than one request to the node has room for.
  const images = Array.from({ length: 10 }, (_, index) => `docker.io/app${index}:1`);
  const definition = mirroredAt(hub, { credentialsFile: "./login" }, images);
  hub.privateRepositories.add("site/pause");
  hub.sources.files.delete("/v2/library/app9/manifests/1");
  assert.match(
    await check(definition, { login: hubLogin }),
    /^error: cannot download docker\.io\/library\/app9:1 from \S+: HTTP status 404 \(copy.*$/,
  );
  assert.deepEqual(hub.pulls, { anonymous: 0, member: 0 });
});

Deno.test("preflight gets a token over plain HTTP if both servers are on the node itself", async () => {
  await using hub = await LoopbackHub.start();
  await using tokens = new FileServer();
  const right = `Basic ${btoa(`${hubLogin.user}:${hubLogin.password}`)}`;
  tokens.files.set(
    "/token",
    ({ headers }) =>
      Response.json({ token: headers.get("authorization") === right ? "member" : "nobody" }),
  );
  const challenge = { "www-authenticate": `Bearer realm="${tokens.url}/token",service="r"` };
  hub.intercept = (_, { headers }) =>
    headers.get("authorization") === "Bearer member"
      ? new Response()
      : new Response(null, { status: 401, headers: challenge });
  const definition = mirroredAt(hub, { credentialsFile: "./login" });
  assert.equal(await check(definition, { login: hubLogin }), "");
});

Deno.test("preflight names a wrong password, however the registry refuses it", async () => {
  await using hub = await LoopbackHub.start();
  const definition = mirroredAt(hub, { credentialsFile: "./login" });
  const refused = /401: the login in "\.\/login" is refused \(check the user and the password/;
  assert.match(await check(definition, { login: wrongLogin }), refused);
  hub.intercept = (role) => role === "tokens" ? Response.json({ token: "nobody" }) : undefined;
  assert.match(
    await check(definition, { login: wrongLogin }),
    /^error: .* the login in "\.\/login" has no access \(check the user and the password/,
  );
  const headers = { "www-authenticate": 'Basic realm="site"' };
  hub.intercept = () => new Response(null, { status: 401, headers });
  assert.match(await check(definition, { login: wrongLogin }), refused);
});

Deno.test("preflight follows an image to its layers, whose server gets no password", async () => {
  await using hub = await LoopbackHub.start();
  const definition = mirroredAt(hub, { credentialsFile: "./login" });
  const find = () => check(definition, { login: hubLogin });
  // Without a limit, a manifest costs nothing.
  hub.intercept = (role, { url, method }) =>
    role === "registry" && method === "HEAD" && url.includes("/manifests/")
      ? new Response()
      : undefined;
  assert.equal(await find(), "");
  const { intercept } = hub;
  const withStorage = (answer: () => Response): void => {
    hub.intercept = (role, request) => role === "storage" ? answer() : intercept(role, request);
  };
  withStorage(() => new Response(new Uint8Array(2 ** 21)));
  assert.equal(await find(), "");
  const problem = `layers of registry.k8s.io/pause:.*: it redirects to ${
    hub.url("storage").slice(8)
  }`;
  withStorage(() => new Response(null, { status: 403 }));
  assert.match(await find(), new RegExp(`${problem}: HTTP status 403$`, "m"));
  await hub.servers.get("storage")?.shutdown();
  const findings = await find();
  assert.match(findings, new RegExp(`${problem}: Failed to connect`));
  assert.doesNotMatch(findings, /secret/);
  assert.deepEqual([...hub.sawPassword].sort(), ["tokens"]);
});

Deno.test("a node uses the proxy only for the requests that name it", async () => {
  await using proxy = new FileServer();
  await using mirror = new FileServer();
  const settings = { http: proxy.url, https: undefined, noProxy: [] };
  await using session = await openPreflight(processConnection([]), program, "w0");
  const http = new NodeHttp(session, { ...withImages({}), proxy: settings });
  proxy.files.set("/file", () => new Response(null, { status: 201 }));
  mirror.files.set("/file", () => new Response(null, { status: 202 }));
  const options = { headers: {}, authorities: [], timeoutSeconds: 1, signal: AbortSignal.abort() };
  const answers = await Promise.all(
    [proxy.url, undefined].map((proxy) => http.get(`${mirror.url}/file`, { ...options, proxy })),
  );
  assert.deepEqual(answers.map(({ status }) => status), [201, 202]);
});
