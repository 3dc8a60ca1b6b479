import { createHash } from "node:crypto";
import * as z from "zod";
import { allowsPlainHttp, isRegistryServer, parseImageName } from "../definition/image_name.ts";
import { parseJson } from "../formats/read_json.ts";
import { checksumError, DownloadError, unusableError } from "./download_error.ts";
import type { Servers, Source } from "./servers.ts";

export const ociIndex = "application/vnd.oci.image.index.v1+json";
export const ociManifest = "application/vnd.oci.image.manifest.v1+json";
const mediaTypes = [
  ociIndex,
  ociManifest,
  "application/vnd.docker.distribution.manifest.list.v2+json",
  "application/vnd.docker.distribution.manifest.v2+json",
] as const;
/** Without this, some registries do not find an image. */
const accept = mediaTypes.join(", ");

const digestShape = z.string().regex(/^sha(256:[0-9a-f]{64}|512:[0-9a-f]{128})$/);
const platformShape = z.object({ os: z.string(), architecture: z.string() });
const descriptor = z.object({ digest: digestShape, size: z.int().optional() });
const mediaType = z.enum(mediaTypes).optional();
const manifestShape = z.union([
  z.object({
    mediaType,
    manifests: z.array(descriptor.extend({ platform: platformShape.optional() })),
  }),
  z.object({ mediaType, config: descriptor, layers: z.array(descriptor) }),
]);

/** The manifest of an image for one platform, or an index of such manifests. */
export interface Manifest {
  readonly digest: string;
  readonly content: Uint8Array;
  readonly mediaType: string;
  readonly fields: z.infer<typeof manifestShape>;
}

/** Keeps manifests by their digest, because Docker Hub counts each download of one as a pull. */
export interface ManifestStore {
  /** @returns undefined unless the content is there and has this digest */
  kept(digest: string): Promise<Uint8Array | undefined>;
  keep(digest: string, content: Uint8Array): Promise<void>;
}

/** An image, and the URL of its repository in the API of its registry or mirror. */
export interface RepositoryPlace extends Pick<Source, "url" | "mirror"> {
  readonly image: string;
}

/**
 * The images with one name: github.com/opencontainers/distribution-spec
 * Its methods throw DownloadError, and PreconditionError for an answer that is not the expected one.
 */
export class Repository {
  constructor(
    private readonly place: RepositoryPlace,
    private readonly servers: Servers,
    private readonly store?: ManifestStore,
  ) {}

  /** The request for a manifest or a blob. Like containerd, it tells a mirror which registry is meant. */
  source(kind: "manifests" | "blobs", reference: string): Source {
    const { image, url, mirror } = this.place;
    const { registry, repository } = parseImageName(image);
    const query = isRegistryServer(registry, url) ? "" : `?ns=${registry}`;
    return {
      url: `${url}/${kind}/${reference}${query}`,
      mirror,
      scope: `repository:${repository}:pull`,
      allowsPlainHttp: mirror === undefined && allowsPlainHttp(registry),
    };
  }

  /** Asks once whether a manifest exists. That does not count as a pull. @param reference a tag or a digest */
  find(reference: string): Promise<Headers> {
    return this.servers.head(this.source("manifests", reference), { accept });
  }

  /** @param reference a tag or a digest */
  async manifest(reference: string): Promise<Manifest> {
    const known = isDigest(reference) ? reference : this.store && await this.#digestOf(reference);
    const content = known === undefined ? undefined : await this.store?.kept(known);
    if (known !== undefined && content !== undefined) return this.#parse(content, reference, known);
    return await this.download(reference);
  }

  /** Like {@link manifest}, but always from the server. */
  async download(reference: string): Promise<Manifest> {
    const source = this.source("manifests", reference);
    const { content, headers } = await this.servers.read(source, { accept });
    const expected = isDigest(reference) ? reference : headers.get("docker-content-digest");
    const manifest = this.#parse(content, reference, expected);
    await this.store?.keep(manifest.digest, content);
    return manifest;
  }

  /**
   * The manifests below an index that containerd downloads on a machine with this architecture: all variants, and the
   * entries that name no platform.
   * @returns none if no image fits
   */
  async forPlatform(manifest: Manifest, architecture: string): Promise<Manifest[]> {
    const { fields } = manifest;
    if ("config" in fields) {
      const { content } = await this.servers.read(this.source("blobs", fields.config.digest));
      const platform = platformShape.safeParse(parseJson(content)).data;
      return platform !== undefined && fits(platform, architecture) ? [manifest] : [];
    }
    const found: Manifest[] = [];
    let hasImage = false;
    for (const { digest, platform } of fields.manifests) {
      if (platform !== undefined && !fits(platform, architecture)) continue;
      const child = await this.manifest(digest);
      const isImage = platform !== undefined && "config" in child.fields;
      const below = isImage ? [child] : await this.forPlatform(child, architecture);
      found.push(...new Set([child, ...below]));
      hasImage ||= below.length > 0;
    }
    return hasImage ? found : [];
  }

  /** Downloads the first byte of a layer. Layers often come from another server than manifests. */
  async probeLayer(manifests: readonly Manifest[]): Promise<void> {
    const [blob] = manifests.flatMap(({ fields }) =>
      "config" in fields ? fields.layers.at(-1) ?? fields.config : []
    );
    if (blob === undefined) return;
    const source = this.source("blobs", blob.digest);
    // Servers behind redirects often refuse HEAD.
    using _ = await this.servers.retry(() => this.servers.open(source, { range: "bytes=0-0" }));
  }

  /** @returns undefined if the server does not tell. A download then shows whether the tag exists */
  #digestOf(tag: string): Promise<string | undefined> {
    return this.servers.retry(async () => {
      try {
        return digestShape.safeParse((await this.find(tag)).get("docker-content-digest")).data;
      } catch (error) {
        const { status, login } = error instanceof DownloadError ? error.request : {};
        if (status === undefined || login?.isRefused) throw error;
        return undefined;
      }
    });
  }

  #parse(content: Uint8Array, reference: string, expected: string | null): Manifest {
    const url = `${this.place.url}/manifests/${reference}`;
    const fields = manifestShape.safeParse(parseJson(content)).data;
    if (fields === undefined) throw unusableError(url, "it is not the manifest of an image");
    const digest = digestOf(content, expected?.startsWith("sha512:") ? "sha512" : "sha256");
    if (expected !== null && digest !== expected) throw checksumError(url, digest, expected);
    const mediaType = fields.mediaType ?? ("config" in fields ? ociManifest : ociIndex);
    return { digest, content, mediaType, fields };
  }
}

/** `ALGORITHM:HEX` */
export function digestOf(content: Uint8Array, algorithm = "sha256"): string {
  return `${algorithm}:${createHash(algorithm).update(content).digest("hex")}`;
}

function isDigest(reference: string): boolean {
  return reference.includes(":");
}

/** containerd also accepts the kernel's names (`normalizeArch` in github.com/containerd/platforms). */
const architectureNames: ReadonlyMap<string, string> = new Map([
  ["x86_64", "amd64"],
  ["x86-64", "amd64"],
  ["aarch64", "arm64"],
]);

function fits({ os, architecture }: z.infer<typeof platformShape>, wanted: string): boolean {
  return os === "linux" && (architectureNames.get(architecture) ?? architecture) === wanted;
}
