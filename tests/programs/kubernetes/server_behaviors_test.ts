// needs: node namespaces, curl, docker-registry, kubectl, micromamba, openssl
import assert from "node:assert/strict";
import { denoHttp } from "../../../src/adapters/deno_http.ts";
import { sha256 } from "../../../src/assets/digest.ts";
import { downloadPinned } from "../../../src/download/addon_file.ts";
import { Servers } from "../../../src/download/servers.ts";
import { chartPlace } from "../../../src/spec/addons/chart_place.ts";
import { DownloadSite } from "../../support/servers/download_site.ts";
import { FixedClock } from "../../support/fakes/fixed_clock.ts";
import { chartPassword, ChartServers } from "../../support/servers/chart_servers.ts";

/** Whatever Helm can download, `addons add`, the downloader of `pack` and the script of a master must get too. */

interface Behavior {
  readonly isRegistry?: true;
  readonly version?: string;
  /** The address of the archive in the index, and the path at which the server has it. */
  readonly listed?: readonly [url: string, path: string];
  readonly index?: (text: string) => string;
  readonly password?: string;
  /** Replaces the usual answer. */
  readonly answer?: (
    path: string,
    login: string | null,
    usual: (path: string) => Response,
  ) => Response | undefined;
  readonly failsInHelm?: true;
}

const status = (status: number, headers = {}) => new Response(null, { status, headers });
const challenge = (origin: string) =>
  status(401, { "www-authenticate": `Bearer realm="${origin}/token",service="test"` });

function behaviors(origin: string): Record<string, Behavior> {
  return {
    "a space in the address": {
      version: "1.0.0+up2",
      listed: ["a/shop up2.tgz", "/charts/a/shop up2.tgz"],
    },
    "an address above the index": { listed: ["../shop.tgz?a=b&c", "/shop.tgz"] },
    "an address without a scheme": {
      listed: [`${origin.replace("https:", "")}/shop.tgz`, "/shop.tgz"],
    },
    "an index from Windows": { index: (text) => `\ufeff---\n${text}`.replaceAll("\n", "\r\n") },
    "an archive with a content encoding": {
      answer: (path, _, usual) =>
        path.endsWith(".tgz")
          ? new Response(usual(path).body, { headers: { "content-encoding": "gzip" } })
          : undefined,
    },
    "an index at every path": {
      answer: (path, _, usual) => usual(path).ok ? undefined : usual("/charts/index.yaml"),
    },
    "a long token, and 404 for strangers": {
      password: "a".repeat(4000),
      answer: (_, login) => (login?.length ?? 0) > 4000 ? undefined : status(404),
    },
    "a registry that refuses a password that it has not asked for": {
      isRegistry: true,
      answer: (path, login) =>
        path === "/token"
          ? (login ? undefined : status(404))
          : login === null
          ? challenge(origin)
          : login === "Bearer t"
          ? undefined
          : status(400),
    },
    "a registry without tokens": {
      isRegistry: true,
      answer: (_, login) =>
        login ? undefined : status(401, { "www-authenticate": 'Basic realm="a"' }),
    },
    "an expired token for a public chart": {
      isRegistry: true,
      failsInHelm: true,
      answer: (path, login) =>
        path === "/token"
          ? (login ? status(403) : undefined)
          : login === "Bearer t"
          ? undefined
          : challenge(origin),
    },
  };
}

function filesOf(
  { version = "1.0.0", listed: [url, path] = ["shop.tgz", "/charts/shop.tgz"], index = String }:
    Behavior,
  archive: Uint8Array,
) {
  const entry = (name: string, url: string) =>
    `  ${name}:\n  - { apiVersion: v2, name: ${name}, version: "${version}", urls: ["${url}"] }\n`;
  const config = JSON.stringify({ name: "shop", version });
  const blob = (type: string, content: string | Uint8Array) => ({
    mediaType: `application/vnd.cncf.helm.${type}`,
    digest: `sha256:${sha256(content)}`,
    size: content.length,
  });
  const manifest = JSON.stringify({
    schemaVersion: 2,
    config: blob("config.v1+json", config),
    layers: [blob("chart.content.v1.tar+gzip", archive)],
  });
  return new Map<string, string | Uint8Array>([
    [
      "/charts/index.yaml",
      index(`apiVersion: v1\nentries:\n${entry("app", "other.tgz")}${entry("shop", url)}`),
    ],
    [path, archive],
    ["/token", '{"token":"t"}'],
    ...[version, `sha256:${sha256(manifest)}`].map((name) =>
      [`/v2/charts/shop/manifests/${name}`, manifest] as const
    ),
    ...[config, archive].map((content) =>
      [`/v2/charts/shop/blobs/sha256:${sha256(content)}`, content] as const
    ),
  ]);
}

Deno.test("hakube and a master get a chart from each server that Helm gets it from", async (test) => {
  await using servers = await ChartServers.start();
  await servers.publish(
    "shop",
    "1.0.0",
    "{ apiVersion: v1, kind: ConfigMap, metadata: { name: shop } }",
  );
  const site = new DownloadSite(servers.directory);
  const read = (name: string) => Deno.readTextFileSync(`${servers.directory}/${name}`);
  const archive = await Deno.readFile(`${servers.directory}/files/charts/shop-1.0.0.tgz`);
  let current: Behavior = {};
  const usual = (path: string) => {
    const content = filesOf(current, archive).get(path);
    const headers = content &&
      {
        "content-type": "application/vnd.oci.image.manifest.v1+json",
        "cache-control": "no-transform",
        "content-length": `${new Blob([content as BlobPart]).size}`,
        "docker-content-digest": `sha256:${sha256(content)}`,
      };
    return headers ? new Response(content as BodyInit, { headers }) : status(404);
  };
  await using server = Deno.serve({
    hostname: "127.0.0.1",
    port: 0,
    cert: read("cert"),
    key: read("key"),
    onListen: () => {},
  }, ({ url, headers }) => {
    const path = decodeURIComponent(new URL(url).pathname);
    return current.answer?.(path, headers.get("authorization"), usual) ?? usual(path);
  });
  const host = `127.0.0.1:${server.addr.port}`;
  for (const [title, behavior] of Object.entries(behaviors(`https://${host}`))) {
    await test.step(title, async () => {
      const { isRegistry, version = "1.0.0", password = chartPassword, failsInHelm = false } =
        current = behavior;
      const repository = `${isRegistry ? "oci" : "https"}://${host}/charts`;
      const helm = await servers.shell(
        `helm pull ${
          isRegistry ? `${repository}/shop` : `shop --repo ${repository}`
        } --version ${version} --ca-file ca.crt --username lab --password ${password} 2>&1 || echo failed`,
      );
      assert.equal(helm.endsWith("failed\n"), failsInHelm, helm);

      await site.write({ "cluster.yaml": "masters: [10.20.0.10]\n", login: `lab:${password}` });
      await site.hakube(
        `addons add app --chart ${repository}/shop --version ${version} --ca ./ca.crt --credentials-file ./login`,
      );
      assert.ok(read("cluster.yaml").includes(sha256(archive)));
      await site.hakube("render");
      for (const major of [3, 4] as const) {
        assert.match(await site.onMaster("app", major), /name: shop[^]*exit 0/);
      }
      const lookup = chartPlace({ repository, name: "shop", version }, {
        ca: read("ca.crt"),
        credentialsFile: "login",
      }, {});
      const credentials = new Map([["login", { user: "lab", password }]]);
      const options = {
        ports: { http: denoHttp, clock: new FixedClock() },
        definition: undefined,
        credentials,
        stop: new AbortController().signal,
      };
      await downloadPinned(
        { ...lookup, lookup, sha256: sha256(archive) },
        new Servers({ ...options, say: () => {}, onRefusedLogin: () => {} }),
      );
    });
  }
});
