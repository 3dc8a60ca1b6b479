import { Buffer } from "node:buffer";
import { stringify } from "smol-toml";
import { kubernetesRegistry, type Release } from "../catalog/kubernetes.ts";
import type {
  ClusterDefinition,
  Mirror,
  PackageManager,
} from "../definition/cluster_definition.ts";
import { nodePaths } from "./node_paths.ts";
import type { Credentials } from "./site/mirror_access.ts";
import { proxyEnvironment } from "./site/proxy.ts";
import type { FileSpec } from "./spec.ts";

export const writtenByHakube = "# Written by hakube.\n";

/**
 * containerd's `config.toml`, with only the settings that differ from its defaults. It replaces the package's file,
 * which disables the CRI plugin that Kubernetes needs.
 *
 * Other programs and administrators add their settings in `conf.d`, for example a runtime for GPUs.
 */
export function containerdConfig(release: Release, packageManager: PackageManager): string {
  const registries = { config_path: nodePaths.registryHosts };
  return writtenByHakube + stringify({
    // containerd 2.0 and later read this version. Newer releases migrate it in memory.
    version: 3,
    imports: [nodePaths.containerdImports],
    plugins: {
      "io.containerd.cri.v1.images": {
        // The same image as kubeadm's, so that nodes pull only one.
        pinned_images: { sandbox: `${kubernetesRegistry}/pause:${release.pause}` },
        registry: registries,
      },
      "io.containerd.cri.v1.runtime": {
        // SELinux separates pods from each other and from the node. containerd ignores this where SELinux is disabled.
        ...(packageManager === "dnf" ? { enable_selinux: true } : {}),
        containerd: {
          runtimes: {
            runc: {
              runtime_type: "io.containerd.runc.v2",
              // The kubelet and containerd must use the same cgroup driver.
              options: { SystemdCgroup: true },
            },
          },
        },
      },
      // containerd 2.3 pulls images through this plugin, which ignores the CRI plugin's setting. If only one of the two
      // is set, containerd silently ignores the mirrors.
      "io.containerd.transfer.v1.local": registries,
    },
  });
}

/**
 * One `hosts.toml` per registry that has a mirror. If the mirror needs a login, the file is a secret and is sent in the
 * bundle instead.
 */
export function registryHosts(definition: ClusterDefinition): FileSpec[] {
  return Object.entries(definition.mirrors.images).flatMap(([registry, mirror]): FileSpec[] => {
    const file = (name: string, content: string): FileSpec => ({
      step: "containerd",
      path: `${nodePaths.registryHosts}/${registry}/${name}`,
      mode: "0644",
      content,
    });
    return [
      ...(mirror.ca === undefined ? [] : [file("ca.crt", mirror.ca)]),
      ...(mirror.credentialsFile === undefined
        ? [file("hosts.toml", hostsToml(registry, mirror))]
        : []),
    ];
  });
}

/**
 * containerd's `hosts.toml` for a registry with a mirror.
 *
 * containerd falls back to `server` when all hosts fail; the default is the registry itself. Here it is the mirror too,
 * so that an air-gapped node contacts no other host, and an error names the mirror instead of a timeout.
 * @param credentials sent with every request to the host (containerd: docs/hosts.md, "header field"). The fallback has none,
 *   so that a refused login blocks no public image
 */
export function hostsToml(registry: string, mirror: Mirror, credentials?: Credentials): string {
  return writtenByHakube + stringify({
    server: mirror.url,
    ...accessTo(registry, mirror, undefined),
    host: hostEntry(registry, mirror, credentials),
  });
}

function hostEntry(registry: string, mirror: Mirror, credentials: Credentials | undefined): object {
  return {
    [mirror.url]: { capabilities: ["pull", "resolve"], ...accessTo(registry, mirror, credentials) },
  };
}

/**
 * The kubelet passes these logins to containerd, which uses one only after a challenge. Of containerd's own settings, only a
 * deprecated one does that, and it has no second attempt. The kubelet tries all entries that match, sorted backward. So the
 * one with a star, which has no login, comes after a refusal: pkg/credentialprovider/keyring.go in Kubernetes.
 */
export function kubeletLoginsJson(
  logins: readonly (readonly [registry: string, login: Credentials])[],
): string {
  const entries = logins.flatMap((
    [registry, { user, password }],
  ) => [[registry, { username: user, password }], [`*${registry}`, {}]]);
  return `${
    JSON.stringify({ comment: "Written by hakube.", auths: Object.fromEntries(entries) })
  }\n`;
}

/**
 * A file for `conf.d` with which containerd 2.0 gets tokens for the kubelet's pulls. Later versions do not get it: the
 * setting is deprecated, and needs a restart for each new password.
 */
export function criLoginToml(mirror: Mirror, { user, password }: Credentials): string {
  // containerd looks the host up as it is written. `URL` would drop the port 443.
  const [, , host = ""] = mirror.url.split("/");
  const registry = { configs: { [host]: { auth: { username: user, password } } } };
  return writtenByHakube +
    stringify({ version: 3, plugins: { "io.containerd.cri.v1.images": { registry } } });
}

function accessTo(registry: string, mirror: Mirror, credentials: Credentials | undefined): object {
  return {
    // Otherwise containerd would add another /v2 at the end.
    ...(registryApi(mirror.url) === mirror.url ? { override_path: true } : {}),
    ...(mirror.ca === undefined ? {} : { ca: `${nodePaths.registryHosts}/${registry}/ca.crt` }),
    ...(credentials === undefined ? {} : { header: { Authorization: basicLogin(credentials) } }),
  };
}

/**
 * containerd's `hosts.toml` for a registry with images in the pack. It asks the masters in this order, for each layer
 * again, so a silent one must cost little time. containerd 2.0 ignores that limit.
 * @param next has the images that the pack lacks; default: the registry itself
 */
export function packHostsToml(
  registry: string,
  masters: readonly string[],
  credentials: Credentials,
  next?: { readonly mirror: Mirror; readonly login: Credentials | undefined },
): string {
  const hosts = masters.map((url, index) => [`${url}/v2/${registry}`, {
    capabilities: ["pull", "resolve"],
    override_path: true,
    // The last one is for nodes on a slow line.
    dial_timeout: index < masters.length - 1 ? "500ms" : "2s",
    ca: nodePaths.mirrorCA,
    header: { Authorization: basicLogin(credentials) },
  }]);
  return writtenByHakube + stringify({
    ...(next && { server: next.mirror.url, ...accessTo(registry, next.mirror, undefined) }),
    host: {
      ...Object.fromEntries(hosts),
      ...next?.login && hostEntry(registry, next.mirror, next.login),
    },
  });
}

/**
 * The URL below which a registry's API has its images. It ends in `/v2`, unless the given URL already contains that, as
 * for a project in Harbor: `https://harbor.example.com/v2/project`.
 */
export function registryApi(url: string): string {
  return /\/v2(\/|$)/.test(new URL(url).pathname) ? url : `${url}/v2`;
}

/** The proxy settings of containerd, which pulls the images. */
export function containerdProxy(definition: ClusterDefinition): FileSpec[] {
  const variables = proxyEnvironment(definition);
  if (variables.length === 0) return [];
  const lines = variables.map(([name, value]) => `Environment="${name.toUpperCase()}=${value}"`);
  return [{
    step: "containerd",
    path: nodePaths.containerdProxy,
    mode: "0644",
    content: ["# Written by hakube.", "[Service]", ...lines, ""].join("\n"),
  }];
}

function basicLogin({ user, password }: Credentials): string {
  return `Basic ${Buffer.from(`${user}:${password}`).toString("base64")}`;
}
