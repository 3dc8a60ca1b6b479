import type { Architecture } from "../catalog/etcd.ts";
import { mapLimit } from "../concurrency.ts";
import { dockerHub, isRegistryServer } from "../definition/image_name.ts";
import { kubernetesImages } from "../spec/sources/kubernetes_images.ts";
import { type ContainerImage, imageLocation } from "../spec/sources/needed_sources.ts";
import type { ClusterSpec } from "../spec/spec.ts";
import { linesIf } from "../text.ts";
import { DownloadError, ifPresent } from "../download/download_error.ts";
import { digestOf, type Manifest, ociIndex, Repository } from "../download/repository.ts";
import { PreconditionError } from "../errors.ts";
import { type PackContext, parallelRequests } from "./pack_context.ts";
import { below, listedEntry, type PackEntry, textEntry } from "./entries.ts";

/** An image in a pack. */
export interface PackedImage {
  /** As nodes name it. */
  readonly image: string;
  /** What its tag or its pin led to at the registry. */
  readonly digest: string;
  readonly entries: readonly PackEntry[];
}

/** An image, and the way to its server. */
interface Origin extends ContainerImage {
  readonly repository: Repository;
}

/** The directory of a registry in a pack. The paths below it are those of the registry's API. */
export function registryPath(registry: string): string {
  return `v2/${registry}`;
}

/**
 * Finds the manifests, layers and signatures of images. An index stays unchanged, so its digest stays valid although
 * other platforms are left out.
 * @throws PreconditionError if an image lacks an architecture
 */
export async function imageEntries(
  spec: ClusterSpec,
  images: readonly ContainerImage[],
  architectures: readonly Architecture[],
  context: PackContext,
): Promise<PackedImage[]> {
  const { pause } = kubernetesImages(spec, "worker");
  const found = await mapLimit(images, parallelRequests, async (source) => {
    const mirror = spec.definition.mirrors.images[source.registry];
    const place = { image: source.image, url: imageLocation(source).url, mirror };
    const repository = new Repository(place, context.servers, context.downloads);
    const origin = { ...source, repository };
    try {
      const { top, manifests, entries } = await neededEntries(origin, architectures);
      if (source.image === pause) entries.push(...await otherPlatforms(origin, top, manifests));
      return { origin, digest: top.digest, manifests, entries };
    } catch (error) {
      throw error instanceof DownloadError ? withHints(error, source, architectures) : error;
    }
  });
  // Signatures come last, because they count as pulls too, and nodes work without them.
  return await mapLimit(
    found,
    parallelRequests,
    async ({ origin, digest, manifests, entries }) => ({
      image: origin.image,
      digest,
      entries: [...entries, ...await signatures(origin, manifests, context)],
    }),
  );
}

async function neededEntries(
  origin: Origin,
  architectures: readonly Architecture[],
): Promise<{ top: Manifest; manifests: Manifest[]; entries: PackEntry[] }> {
  const { tag } = imageLocation(origin);
  const top = await origin.repository.manifest(origin.digest ?? tag);
  const byDigest = new Map([[top.digest, top]]);
  for (const architecture of architectures) {
    const found = await origin.repository.forPlatform(top, architecture);
    if (found.length === 0) {
      throw new PreconditionError(`${origin.image} has no image for linux/${architecture}`, [
        "if a mirror has only one platform, copy the image again with all of them",
      ]);
    }
    for (const manifest of found) byDigest.set(manifest.digest, manifest);
  }
  const manifests = [...byDigest.values()];
  const isSingle = "config" in top.fields && origin.digest === undefined;
  const tagged = isSingle ? indexFor(top, architectures) : top;
  const entries = [tagged, ...manifests].flatMap((manifest) => entriesOf(origin, manifest));
  return { top, manifests, entries: [...entriesOf(origin, tagged, tag), ...entries] };
}

/** Every tag in a pack leads to an index. Then a web server needs only one Content-Type for containerd. */
function indexFor(manifest: Manifest, [architecture]: readonly Architecture[]): Manifest {
  const { mediaType, digest, content: { length: size } } = manifest;
  const manifests = [{ mediaType, digest, size, platform: { architecture, os: "linux" } }];
  const { content } = textEntry(
    "",
    JSON.stringify({ schemaVersion: 2, mediaType: ociIndex, manifests }),
  );
  return { digest: digestOf(content), content, mediaType: ociIndex, fields: { manifests: [] } };
}

/** A manifest under a tag or its digest, and its blobs. */
function entriesOf(origin: Origin, manifest: Manifest, reference = manifest.digest): PackEntry[] {
  const { content, mediaType, fields } = manifest;
  const { url, name } = imageLocation(origin);
  const directory = { url, mirror: undefined, path: `${registryPath(origin.registry)}/${name}` };
  const blobs = "config" in fields ? [fields.config, ...fields.layers] : [];
  return [
    { path: below(directory, `manifests/${reference}`).path, content, mediaType },
    ...blobs.map(({ digest, size }) => {
      const { path } = below(directory, `blobs/${digest}`);
      return listedEntry({ ...origin.repository.source("blobs", digest), path }, digest, size);
    }),
  ];
}

/**
 * The manifests and configurations of the other platforms, without their layers. A mirror may lack them.
 *
 * `ctr` wants them unless it gets `--skip-metadata`. The boot scripts and the user data of an earlier release lack
 * that option, and stop if they cannot pull the image `pause`.
 */
async function otherPlatforms(
  origin: Origin,
  { fields }: Manifest,
  known: readonly Manifest[],
): Promise<PackEntry[]> {
  const entries: PackEntry[] = [];
  for (const { digest } of "config" in fields ? [] : fields.manifests) {
    if (known.some((one) => one.digest === digest)) continue;
    const other = await ifPresent(origin.repository.manifest(digest));
    if (other === undefined) continue;
    entries.push(...entriesOf(origin, { ...other, fields: { ...other.fields, layers: [] } }));
  }
  return entries;
}

/** Nodes do not verify signatures, so one that cannot be downloaded is left out with a warning. */
async function signatures(
  origin: Origin,
  manifests: readonly Manifest[],
  { downloads, warn }: PackContext,
): Promise<PackEntry[]> {
  const all: PackEntry[] = [];
  for (const manifest of manifests) {
    try {
      const entries = await signature(origin, manifest);
      for (const entry of entries) if (!("content" in entry)) await downloads.get(entry);
      all.push(...entries);
    } catch (error) {
      if (!(error instanceof DownloadError || error instanceof PreconditionError)) throw error;
      const reason = error instanceof DownloadError ? error.request.reason : error.message;
      warn(`the pack may lack a signature of ${origin.image}: ${reason}`);
      if (error instanceof DownloadError && !error.isMissing) break;
    }
  }
  return all;
}

/** cosign keeps the signature of a manifest under a tag. Most registries have none. */
async function signature(origin: Origin, { digest }: Manifest): Promise<PackEntry[]> {
  const tag = `${digest.replace(":", "-")}.sig`;
  try {
    const manifest = await origin.repository.download(tag);
    return [...entriesOf(origin, manifest, tag), ...entriesOf(origin, manifest)];
  } catch (error) {
    // Registries refuse an unknown tag with many different codes.
    const { status, isTemporary, limit } = error instanceof DownloadError ? error.request : {};
    if (status !== undefined && !isTemporary && limit === undefined) return [];
    throw error;
  }
}

/** Adds the ways to get past a limit, or to a private image. */
function withHints(
  error: DownloadError,
  { image, registry, mirror }: ContainerImage,
  architectures: readonly Architecture[],
): DownloadError {
  const { status, limit, login } = error.request;
  const isMirror = mirror !== undefined && !isRegistryServer(registry, mirror);
  const logIn = "write USER:TOKEN into a file with mode 0600, and add: " +
    `${isMirror ? "--public " : ""}--login ${registry}=FILE`;
  const isDockerHub = registry === dockerHub;
  if (limit !== undefined) {
    error.hints = [
      ...error.hints,
      ...linesIf([
        isDockerHub && limit.allowance === undefined,
        "without a login, Docker Hub allows 100 pulls in 6 hours",
      ], [
        architectures.length > 1,
        "each architecture of an image is one pull; if your nodes have only one, add for example: " +
        `--architecture ${architectures[0]}`,
      ], [
        login === undefined && (isDockerHub || !isMirror),
        `a login usually has a higher limit: ${logIn}`,
      ]),
    ];
  } else if ((status === 401 || status === 403) && login === undefined && !isMirror) {
    // A registry answers in the same way for a private image and for one that does not exist.
    error.hints = [`check the name ${image}`, `if the image is private, ${logIn}`];
  }
  return error;
}
