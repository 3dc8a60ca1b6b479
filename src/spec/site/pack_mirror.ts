import type { ClusterDefinition, NodeDefinition } from "../../definition/cluster_definition.ts";
import { urlHost } from "../../definition/endpoint.ts";
import { nodePaths } from "../node_paths.ts";
import type { FileSpec, MirrorLogin, SecretSource, SecretSpec } from "../spec.ts";
import { mirrorPort, mirrorServerFiles } from "./pack_server.ts";

/** With `pack` in the definition, each master is a mirror. This is what a node needs to use them. */

/** The secrets of the mirrors, in the assets. They have their own CA, so `hakube rotate ca` cannot stop a pull. */
export const mirrorAssets = {
  ca: "pki/mirror/ca.pem",
  caKey: "pki/mirror/ca-key.pem",
  password: "pki/mirror/password",
} as const;

/** The path of dnf's options in the bundle. The boot script adds them to its repositories. */
export const dnfOptionsPath = "mirrors/pack.dnf";

/** The mirrors in the order in which a node tries them. A master starts with itself, a worker by its name. */
export function mirrorUrls({ masters }: ClusterDefinition, node: NodeDefinition): string[] {
  const own = masters.findIndex(({ nodeName }) => nodeName === node.nodeName);
  // Not by its position, which would change its script whenever another worker leaves.
  const sum = [...node.nodeName].reduce((total, letter) => total + letter.charCodeAt(0), 0);
  const first = own >= 0 ? own : sum % masters.length;
  return [...masters.slice(first), ...masters.slice(0, first)]
    .map(({ privateIP }) => `https://${urlHost(privateIP)}:${mirrorPort}`);
}

/** The files of the step `mirror`. */
export function mirrorFiles(node: NodeDefinition): FileSpec[] {
  const path = `${nodePaths.mirrorAccess}/apt.conf`;
  const apt = { step: "mirror", path, mode: "0644", content: aptSettings } as const;
  return [
    ...(node.packageManager === "apt" ? [apt] : []),
    ...(node.role === "master" ? mirrorServerFiles(node) : []),
  ];
}

/** Instead of trying a silent master again, apt goes on to the next one. */
const aptSettings = `// Written by hakube.
Acquire::https::CAInfo "${nodePaths.mirrorCA}";
Acquire::https::Proxy "DIRECT";
Acquire::https::Timeout "5";
Acquire::Retries "0";
Dir::Etc::netrc "${nodePaths.mirrorAccess}/login.apt";
`;

/** The secrets of the step `mirror`. @param registries those whose images are in the pack */
export function mirrorSecrets(
  definition: ClusterDefinition,
  node: NodeDefinition,
  registries: readonly string[],
): SecretSpec[] {
  const urls = mirrorUrls(definition, node);
  const { mirrorAccess, mirrorCA, mirrorUsers, registryHosts } = nodePaths;
  const login = (how: MirrorLogin): SecretSource => ({ kind: "pack-login", ...how });
  return [
    installed({ kind: "asset", path: mirrorAssets.ca }, mirrorCA, "0644"),
    installed(login({ format: "curl" }), `${mirrorAccess}/login.curl`),
    node.packageManager === "apt"
      ? installed(login({ format: "apt", urls }), `${mirrorAccess}/login.apt`)
      : { source: login({ format: "dnf" }), bundlePath: dnfOptionsPath, installAs: undefined },
    ...registries.map((registry) =>
      installed(
        login({ format: "containerd", urls, registry }),
        `${registryHosts}/${registry}/hosts.toml`,
      )
    ),
    ...(node.role === "worker" ? [] : [
      // The workers of nginx are not root. The file has only the hash of a random password.
      installed(login({ format: "nginx" }), mirrorUsers, "0644"),
      {
        source: { kind: "mirror-certificate", node },
        bundlePath: "mirror-certificate.pem",
        installAs: undefined,
      } as const,
    ]),
  ];
}

function installed(
  source: SecretSource,
  path: string,
  mode: "0600" | "0644" = "0600",
): SecretSpec {
  const installAs = { step: "mirror", path, mode, owner: "root" } as const;
  return { source, bundlePath: path.slice(1), installAs };
}
