import type {
  ClusterDefinition,
  Mirror,
  NodeDefinition,
} from "../definition/cluster_definition.ts";
import { dockerHub, fullImageName } from "../definition/image_name.ts";
import { DownloadError, type DownloadFailure } from "../download/download_error.ts";
import { Repository } from "../download/repository.ts";
import { type ServerOptions, Servers } from "../download/servers.ts";
import { PreconditionError } from "../errors.ts";
import type { Clock, Http } from "../ports.ts";
import { registryApi } from "../spec/containerd_config.ts";
import { earlierNetworkFiles } from "../spec/network/network_downloads.ts";
import { findRelease } from "../spec/release_catalog.ts";
import { hasAnonymousTokens } from "../spec/site/mirror_access.ts";
import { addonImages } from "../spec/sources/addon_sources.ts";
import { kubernetesImages } from "../spec/sources/kubernetes_images.ts";
import { imageLocation, imageNames, resolveImage } from "../spec/sources/needed_sources.ts";
import { knownNetworkImages, networkImages } from "../spec/sources/network_sources.ts";
import type { DownloadSettings } from "./node_downloads.ts";
import type { MachineProfile } from "./preflight_protocol.ts";

/** Asks registries and their mirrors what containerd will ask them, but spends none of the pulls that they allow. */

/** Something that a node could not get from a registry. */
export interface ImageProblem {
  /** `login` stands for a mirror of which hakube knows no image, and `pause` for the pull of that image without a login. */
  readonly kind: "registry" | "image" | "layers" | "login" | "pause";
  /** Of the image or the registry. */
  readonly name: string;
  /** The URL of the registry or its mirror. */
  readonly server: string;
  readonly mirror: Mirror | undefined;
  readonly failure: DownloadFailure;
  /** Whether only add-ons need it, so that a node can join without it. */
  readonly isForAddons: boolean;
  /** Whether only the login is refused, and the cluster needs no image that it would open. */
  readonly isPublic?: boolean;
}

export interface ImageOptions extends DownloadSettings {
  readonly clock: Clock;
}

/** @param http sends requests from the node. @throws ConnectionError `lost` */
export async function measureImages(
  { role }: NodeDefinition,
  profile: Pick<MachineProfile, "architecture" | "joined">,
  http: Http,
  { definition, credentials, clock }: ImageOptions,
): Promise<ImageProblem[]> {
  const probeWith = (options: Partial<ServerOptions>): ImageProbe =>
    new ImageProbe(
      definition,
      new Servers({
        ...{ ports: { http, clock }, definition, credentials, pauses: [], say: () => {} },
        stop: new AbortController().signal,
        ...options,
      }),
      profile,
    );
  const images = neededImages(definition, role).map((image) => resolveImage(image, definition));
  const byRegistry = Map.groupBy(images, ({ registry }) => registry);
  const probe = probeWith({});
  const problems = await Promise.all([
    ...Array.from(byRegistry.values(), (own) => probe.registry(own.map(({ image }) => image))),
    ...Object.entries(definition.mirrors.images)
      .filter(([registry, { credentialsFile }]) => credentialsFile && !byRegistry.has(registry))
      .map(([registry, mirror]) => probe.login(registry, mirror)),
  ]);
  const found = await probeWith({ credentials: new Map() }).markPublic(
    await probe.withoutReplaced(problems.flat()),
  );
  const [pause] = images;
  const isReported = found.some(({ server }) => server === pause?.mirror);
  if (pause === undefined || isReported || !hasAnonymousTokens(definition)) return found;
  return [...found, ...await probeWith({ hasAnonymousTokens: true }).pause(pause.image)];
}

/** Those of Kubernetes come first, and those of add-ons last. */
function neededImages(definition: ClusterDefinition, role: NodeDefinition["role"]): string[] {
  const release = findRelease(definition.kubernetesVersion);
  // The masters may not serve their pack yet, so only the logins are left to try.
  if (release === undefined || definition.pack !== undefined) return [];
  const own = kubernetesImages({ definition, release }, role).others;
  const ofMasters = kubernetesImages({ definition, release }, "master").others;
  // An edited manifest may name other images than the released one.
  const known = knownNetworkImages(definition);
  const uncertain = networkImages(definition).filter((image) => !known.includes(image));
  return imageNames({ definition, release })
    .filter((image) => !uncertain.includes(image))
    .filter((image) => own.includes(image) || !ofMasters.includes(image));
}

class ImageProbe {
  constructor(
    private readonly definition: ClusterDefinition,
    private readonly servers: Servers,
    private readonly profile: Pick<MachineProfile, "architecture" | "joined">,
  ) {}

  /** One image shows whether a registry answers. A mirror may lack any of them. */
  async registry([first = "", ...others]: readonly string[]): Promise<ImageProblem[]> {
    const { registry, mirror } = resolveImage(first, this.definition);
    const problem = await this.#find(first, true);
    if (mirror === undefined) {
      if (problem?.kind !== "image") return problem === undefined ? [] : [problem];
      return problem.failure.status === 404
        ? []
        : [{ ...problem, kind: "registry", name: registry }];
    }
    const { status, login } = problem?.failure ?? {};
    // The others would only wait as long, or make the server lock the account.
    if (problem?.kind === "image" && (status === undefined || login?.isRefused)) {
      return [first, ...others].map((image) => this.#problem("image", image, problem.failure));
    }
    const rest = await Promise.all(others.map((image) => this.#find(image)));
    return [problem, ...rest].filter((one) => one !== undefined);
  }

  /** The kubelet does not pull this image, so containerd 2.0 has no login with which to get a token for it. */
  async pause(image: string): Promise<ImageProblem[]> {
    const problem = await this.#find(image);
    return [401, 403].includes(problem?.failure.status ?? 0) && problem
      ? [{ ...problem, kind: "pause" }]
      : [];
  }

  /** Nodes try again without a login that is refused. */
  async markPublic(problems: readonly ImageProblem[]): Promise<ImageProblem[]> {
    const isPublic = async ({ kind, name }: ImageProblem): Promise<boolean> =>
      kind === "login" || kind === "image" && await this.#find(name) === undefined;
    return await Promise.all(
      problems.map(async (one) =>
        one.failure.login?.isRefused ? { ...one, isPublic: await isPublic(one) } : one
      ),
    );
  }

  /** Tries a login without an image. */
  async login(name: string, mirror: Mirror): Promise<ImageProblem[]> {
    const url = registryApi(mirror.url).replace(/\/v2(\/.*)?$/, "/v2/");
    const failure = await failureOf(this.servers.read({ url, mirror, scope: "" }));
    if (failure === undefined) return [];
    // With a pack, the registry may be known only to the computer that packs.
    const isUnreachable = failure.status === undefined && this.definition.pack === undefined;
    if (!failure.login?.isRefused && !failure.login?.isWithheld && !isUnreachable) return [];
    return [{ kind: "login", name, server: mirror.url, mirror, failure, isForAddons: false }];
  }

  /**
   * A mirror that was filled for an earlier hakube has another release of the pod network. If it has all images of that
   * release, it needs none of the current one.
   */
  async withoutReplaced(problems: ImageProblem[]): Promise<ImageProblem[]> {
    // Images that the definition lists are needed with every release.
    const current = knownNetworkImages(this.definition)
      .filter((image) => !this.definition.podNetworkImages?.includes(image)).map(fullImageName);
    const missing = problems.filter(({ kind, name, failure }) =>
      kind === "image" && current.includes(name) && failure.status === 404
    );
    for (const { images } of missing.length > 0 ? earlierNetworkFiles(this.definition) : []) {
      const found = await Promise.all(images.map((image) => this.#find(image)));
      if (found.every((problem) => problem === undefined)) {
        return problems.filter((problem) => !missing.includes(problem));
      }
    }
    return problems;
  }

  async #find(image: string, withLayers = false): Promise<ImageProblem | undefined> {
    const source = resolveImage(image, this.definition);
    const { url, tag } = imageLocation(source);
    const mirror = this.definition.mirrors.images[source.registry];
    const repository = new Repository({ image, url, mirror }, this.servers);
    const reference = source.digest ?? tag;
    const found = repository.find(reference);
    const failure = await failureOf(found);
    if (failure !== undefined) {
      return isHarmless(failure, mirror) ? undefined : this.#problem("image", image, failure);
    }
    // The way to a layer leads through a manifest, which would cost each node one pull.
    const isCounted = source.registry === dockerHub || (await found).has("ratelimit-limit");
    // A node of a cluster has its images.
    if (!withLayers || isCounted || this.profile.joined) return undefined;
    const blocked = await failureOf(this.#followToLayer(repository, reference));
    return blocked && this.#problem("layers", image, blocked);
  }

  /** Registries keep layers on other servers, which a firewall may block although it allows the registry. */
  async #followToLayer(repository: Repository, reference: string): Promise<void> {
    const top = await repository.manifest(reference);
    const isImage = "config" in top.fields;
    await repository.probeLayer(
      isImage ? [top] : await repository.forPlatform(top, this.profile.architecture),
    );
  }

  #problem(kind: ImageProblem["kind"], image: string, failure: DownloadFailure): ImageProblem {
    const source = resolveImage(image, this.definition);
    return {
      kind,
      name: source.image,
      server: source.mirror ?? new URL(imageLocation(source).url).origin,
      mirror: this.definition.mirrors.images[source.registry],
      failure,
      isForAddons: addonImages(this.definition).map(fullImageName).includes(source.image),
    };
  }
}

/** Some servers do not support HEAD. Without a login in the definition, the kubelet may still have one. */
function isHarmless({ status = 0 }: DownloadFailure, mirror: Mirror | undefined): boolean {
  return [405, 501, ...(mirror?.credentialsFile === undefined ? [401, 403] : [])].includes(status);
}

/** An answer that hakube cannot read proves nothing, because containerd reads more formats. */
async function failureOf(request: Promise<unknown>): Promise<DownloadFailure | undefined> {
  try {
    await request;
    return undefined;
  } catch (error) {
    if (error instanceof DownloadError) return error.request;
    if (error instanceof PreconditionError) return undefined;
    throw error;
  }
}
