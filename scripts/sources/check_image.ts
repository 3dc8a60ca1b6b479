import { z } from "zod";
import { type Server, sha256Of, SourceError } from "./server.ts";
import type { ImageCheck } from "./source_checks.ts";

const accept = [
  "application/vnd.oci.image.index.v1+json",
  "application/vnd.oci.image.manifest.v1+json",
  "application/vnd.docker.distribution.manifest.list.v2+json",
  "application/vnd.docker.distribution.manifest.v2+json",
].join(", ");

const platformShape = z.object({ os: z.string(), architecture: z.string() });
const blobShape = z.object({ digest: z.string() });
const manifestShape = z.object({ config: blobShape, layers: z.array(blobShape) });
const indexShape = z.object({
  manifests: z.array(blobShape.extend({ platform: platformShape.optional() })),
});

/** Checks the tag, the digest and the architecture of an image, and that a layer can be downloaded. @throws SourceError */
export async function checkImage(check: ImageCheck, server: Server): Promise<void> {
  const { url, image, tag, digest, architecture } = check;
  const fits = (platform?: z.infer<typeof platformShape>): boolean =>
    platform?.os === "linux" && platform.architecture === architecture;
  const missing = new SourceError(`${image}: no image for linux/${architecture} at ${url}`);
  let bytes = await server.read(`${url}/manifests/${tag}`, { accept });
  const found = `sha256:${sha256Of(bytes)}`;
  if (digest !== undefined && found !== digest) {
    throw new SourceError(`${image}: the tag has the digest ${found} at ${url}`);
  }
  const index = indexShape.safeParse(parse(bytes)).data;
  if (index !== undefined) {
    const entry = index.manifests.find(({ platform }) => fits(platform));
    if (entry === undefined) throw missing;
    bytes = await server.read(`${url}/manifests/${entry.digest}`, { accept });
  }
  const { config, layers } = manifestShape.parse(parse(bytes));
  if (index === undefined) {
    const settings = parse(await server.read(`${url}/blobs/${config.digest}`));
    if (!fits(platformShape.parse(settings))) throw missing;
  }
  // Layers often come from another host than manifests.
  await server.probe(`${url}/blobs/${(layers.at(-1) ?? config).digest}`);
}

function parse(bytes: Uint8Array): unknown {
  return JSON.parse(new TextDecoder().decode(bytes));
}
