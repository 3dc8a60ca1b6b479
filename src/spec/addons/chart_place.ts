import type { Addon, Mirror, Mirrors, NamedChart } from "../../definition/cluster_definition.ts";
import {
  dockerHub,
  isRegistryServer,
  meansDockerHub,
  registryServer,
} from "../../definition/image_name.ts";
import { registryApi } from "../containerd_config.ts";

/** Where to ask for a chart by name. */
export interface ChartPlace extends NamedChart {
  readonly server: "repository" | "registry";
  /** The directory with `index.yaml`, or the chart in the API of its registry. */
  readonly url: string;
  /** What each request to a registry ends with. Like containerd, it tells a mirror which registry is meant. */
  readonly query: string;
  /** The CA and the login. */
  readonly mirror: Mirror | undefined;
  readonly isMirrored: boolean;
}

/** Finds the server of a chart. One in a registry comes from the mirror for images, unless it has its own CA or login. */
export function chartPlace(
  { repository, name, version }: NamedChart,
  access: Addon["access"],
  registryMirrors: Mirrors["images"],
): ChartPlace {
  const direct = {
    repository,
    name,
    version,
    query: "",
    mirror: serverAccess(repository, access),
    isMirrored: false,
  };
  const [, host, path] = /^oci:\/\/([^/]+)(.*)$/.exec(repository) ?? [];
  if (host === undefined) return { ...direct, server: "repository", url: repository };
  const registry = meansDockerHub(host) ? dockerHub : host;
  const mirror = access === undefined ? registryMirrors[registry] : undefined;
  const url = `${registryApi(mirror?.url ?? registryServer(registry))}${path}/${name}`;
  const isMirrored = !isRegistryServer(registry, url);
  const query = isMirrored ? `?ns=${registry}` : "";
  return { ...direct, server: "registry", url, query, mirror: mirror ?? direct.mirror, isMirrored };
}

/** The document that names the archive: the index of a repository, or the manifest of a version in a registry. */
export function lookupUrl({ server, url, query, version }: ChartPlace): string {
  // A tag cannot have a plus sign, so Helm writes an underscore.
  return server === "repository"
    ? `${url}/index.yaml`
    : `${url}/manifests/${version.replace("+", "_")}${query}`;
}

/** An add-on's own CA and login, in the form that all downloads take. */
export function serverAccess(url: string, access: Addon["access"]): Mirror | undefined {
  return access && { url, keyFingerprint: undefined, sha256: {}, ...access };
}
