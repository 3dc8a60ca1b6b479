import { createHash } from "node:crypto";
import { stringify } from "yaml";

const charts: Readonly<Record<string, readonly string[]>> = {
  shop: ["1.11.0-rc.1", "1.10.0", "1.4.0"],
  blog: ["1.4.0"],
  certs: ["v1.5.0", "v1.4.0"],
  wiki: ["1.7.0", "1.4.0"],
};

const tags: Readonly<Record<string, readonly string[]>> = {
  "k8s/kube-apiserver": ["v1.35.1", "v1.35.4", "v1.36.0", "v1.36.8", "v1.37.3", "v1.38.0-rc.0"],
  "team/charts/queue": ["1.4.0", "1.6.0", "1.7.0-rc.1", "artifacthub.io"],
};

/** The checksum that the Helm repository publishes for a chart. */
export function checksumOf(name: string, version: string): string {
  return createHash("sha256").update(`${name}-${version}.tgz`).digest("hex");
}

/** Serves a Helm repository at `/charts`, and an OCI registry. The chart `wiki` has no checksums. */
export function serveVersions(): Deno.HttpServer<Deno.NetAddr> {
  return Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, ({ url }) => {
    const { pathname } = new URL(url);
    if (pathname === "/charts/index.yaml") return new Response(helmIndex());
    if (pathname === "/v2/") return Response.json({});
    const [, name = "", kind] = pathname.match(/^\/v2\/(.+)\/(tags|manifests)\//) ?? [];
    if (!tags[name]) return new Response(null, { status: 404 });
    return kind === "tags" ? Response.json({ name, tags: tags[name] }) : manifest();
  });
}

function helmIndex(): string {
  const entries = Object.entries(charts).map(([name, versions]) => [
    name,
    versions.map((version) => ({
      name,
      version,
      urls: [`${name}-${version}.tgz`],
      digest: name === "wiki" ? undefined : checksumOf(name, version),
    })),
  ]);
  return stringify({ apiVersion: "v1", entries: Object.fromEntries(entries) });
}

/** The registry offers the digest of a manifest, so that a test sees if it ends up in a definition. */
function manifest(): Response {
  return Response.json(
    { schemaVersion: 2, mediaType: "application/vnd.oci.image.index.v1+json", manifests: [] },
    { headers: { "docker-content-digest": `sha256:${"d".repeat(64)}` } },
  );
}
