/**
 * This folder decides how nodes reach their downloads at a site: through a proxy, from mirrors, or from a pack on the
 * masters.
 */

import type {
  ClusterDefinition,
  Mirror,
  PackageManager,
} from "../../definition/cluster_definition.ts";
import { dockerHub, isRegistryServer, meansDockerHub } from "../../definition/image_name.ts";
import { compareVersions } from "../../definition/version.ts";
import { nodePaths } from "../node_paths.ts";
import { bundleDirectory, type FileSpec, type SecretSpec } from "../spec.ts";

/** The login from a mirror's `credentialsFile`. */
export interface Credentials {
  readonly user: string;
  readonly password: string;
}

/** What a `credentialsFile` has: one login, or those from Docker's `config.json` for the servers that name the file. */
export type LoginFile = Credentials | { readonly byHost: Readonly<Record<string, Credentials>> };

/** Selects the login of one server. */
export function loginOf(
  { credentialsFile = "", url = "" }: {
    readonly credentialsFile?: string | undefined;
    readonly url?: string;
  } = {},
  files: ReadonlyMap<string, LoginFile>,
): Credentials | undefined {
  const file = files.get(credentialsFile);
  return file && "byHost" in file ? file.byHost[loginHost(url)] : file;
}

/** Docker names a server with or without a scheme and a path, and Docker Hub in several ways. */
export function loginHost(server: string): string {
  const host = server.toLowerCase().replace(/^\w+:\/\//, "").replace(/(:443)?(\/.*)?$/, "");
  return meansDockerHub(host) ? dockerHub : host;
}

/** The mirrors from which nodes download with curl, with the name for their files on the nodes. */
export function downloadMirrors({ mirrors }: ClusterDefinition): [name: string, mirror: Mirror][] {
  const { kubernetesPackages, containerdPackages, etcdReleases, helmReleases, manifests } = mirrors;
  const all: [string, Mirror | undefined][] = [
    ["kubernetesPackages", kubernetesPackages],
    ["containerdPackages", containerdPackages],
    ["etcdReleases", etcdReleases],
    ["helmReleases", helmReleases],
    ...Object.entries(manifests).map(([name, mirror]): [string, Mirror] => [
      `manifests-${name}`,
      mirror,
    ]),
  ];
  return all.flatMap(([name, mirror]) => mirror === undefined ? [] : [[name, mirror]]);
}

/** Path of a mirror's CA certificate on a node. */
export function mirrorCAPath(name: string): string {
  return `${nodePaths.mirrors}/${name}.crt`;
}

/** The CA certificates of mirrors. Those of registries are next to their `hosts.toml`. */
export function mirrorCAs(definition: ClusterDefinition): FileSpec[] {
  return downloadMirrors(definition).flatMap(([name, { ca }]) =>
    ca === undefined
      ? []
      : [{ step: "packages", path: mirrorCAPath(name), mode: "0644", content: ca }]
  );
}

/** curl's options for this mirror: its CA and a file with the login. */
export function curlOptions(definition: ClusterDefinition, name: string): string[] {
  const mirror = new Map(downloadMirrors(definition)).get(name);
  return [
    ...(mirror?.ca === undefined ? [] : ["--cacert", mirrorCAPath(name)]),
    ...(mirror?.credentialsFile === undefined
      ? []
      : ["--config", `${bundleDirectory}/secrets/${curlLoginPath(name)}`]),
  ];
}

/**
 * The logins for mirrors. Those for curl are deleted with the bundle. Those for apt, dnf and containerd are installed,
 * because a node needs them permanently.
 */
export function mirrorLogins(
  definition: ClusterDefinition,
  packageManager: PackageManager,
): SecretSpec[] {
  const packageLogin = packageManager === "apt" ? aptLogin : dnfRepositoryLogin;
  const { kubernetesPackages, containerdPackages, images } = definition.mirrors;
  return [
    ...downloadMirrors(definition).flatMap(([name, { credentialsFile, url }]): SecretSpec[] =>
      credentialsFile === undefined ? [] : [{
        source: { kind: "curl-login", credentialsFile, url },
        bundlePath: curlLoginPath(name),
        installAs: undefined,
      }]
    ),
    ...packageLogin("kubernetes", kubernetesPackages),
    ...packageLogin("containerd", containerdPackages),
    ...Object.entries(images).flatMap(([registry, mirror]) => registryLogin(registry, mirror)),
    ...kubeletLogins(definition),
    ...Object.entries(hasAnonymousTokens(definition) ? images : {}).flatMap(([registry, mirror]) =>
      criLogin(registry, mirror)
    ),
  ];
}

function curlLoginPath(name: string): string {
  return `mirrors/${name}.curl`;
}

function aptLogin(name: string, mirror: Mirror | undefined): SecretSpec[] {
  if (mirror?.credentialsFile === undefined) return [];
  const path = `${nodePaths.aptLogins}/hakube-${name}.conf`;
  return [{
    source: { kind: "apt-login", credentialsFile: mirror.credentialsFile, url: mirror.url },
    bundlePath: path.slice(1),
    installAs: { step: "packages", path, mode: "0600", owner: "root" },
  }];
}

/** The boot script adds this login to the file with the repository. */
function dnfRepositoryLogin(name: string, mirror: Mirror | undefined): SecretSpec[] {
  if (mirror?.credentialsFile === undefined) return [];
  return [{
    source: { kind: "dnf-login", credentialsFile: mirror.credentialsFile, url: mirror.url },
    bundlePath: `mirrors/${name}.dnf`,
    installAs: undefined,
  }];
}

function registryLogin(registry: string, mirror: Mirror): SecretSpec[] {
  if (mirror.credentialsFile === undefined) return [];
  const path = `${nodePaths.registryHosts}/${registry}/hosts.toml`;
  return [{
    source: {
      kind: "registry-login",
      credentialsFile: mirror.credentialsFile,
      url: mirror.url,
      registry,
    },
    bundlePath: path.slice(1),
    installAs: { step: "containerd", path, mode: "0600", owner: "root" },
  }];
}

/** The kubelet chooses a login by the name of the image. So it must not have that of a mirror, which the registry could get. */
function kubeletLogins({ mirrors }: ClusterDefinition): SecretSpec[] {
  const registries = Object.entries(mirrors.images).map(([name, mirror]) => ({ ...mirror, name }))
    .filter(({ name, url, credentialsFile }) =>
      credentialsFile !== undefined && isRegistryServer(name, url)
    );
  return registries.length === 0 ? [] : [{
    source: { kind: "kubelet-login", registries },
    bundlePath: "mirrors/kubelet.json",
    installAs: { step: "containerd", path: "/.docker/config.json", mode: "0600", owner: "root" },
  }];
}

/** containerd 2.0 gives the login in `hosts.toml` only to the registry: github.com/containerd/containerd/pull/11092 */
export function hasAnonymousTokens({ containerdVersion }: ClusterDefinition): boolean {
  return compareVersions(containerdVersion, "2.1.0") < 0;
}

function criLogin(registry: string, { credentialsFile, url }: Mirror): SecretSpec[] {
  if (credentialsFile === undefined) return [];
  const path = nodePaths.containerdImports.replace("*", `hakube-login-${registry}`);
  return [{
    source: { kind: "registry-login", credentialsFile, url, registry, isForCri: true },
    bundlePath: path.slice(1),
    installAs: { step: "containerd", path, mode: "0600", owner: "root" },
  }];
}

/** A configuration file for `curl --config` with a login. */
export function curlLogin({ user, password }: Credentials): string {
  const quoted = `${user}:${password}`.replaceAll(/["\\]/g, "\\$&");
  return `user = "${quoted}"\n`;
}

/** The options of a dnf repository with a login. */
export function dnfLogin({ user, password }: Credentials): string {
  return `username=${user}\npassword=${password}\n`;
}

/** An entry for apt_auth.conf(5) that applies to everything below the mirror's URL. */
export function aptLoginEntry(url: string, { user, password }: Credentials): string {
  // apt compares an IPv6 address without its brackets, even if a port follows.
  const machine = url.replace(/\/\/\[(.*?)\]/, "//$1");
  return `# Written by hakube.\nmachine ${machine} login ${user} password ${password}\n`;
}
