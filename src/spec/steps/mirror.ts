import type { ClusterDefinition, NodeDefinition } from "../../definition/cluster_definition.ts";
import { nodePaths } from "../node_paths.ts";
import { mirrorFiles, mirrorUrls } from "../site/pack_mirror.ts";
import { mirrorPort } from "../site/pack_server.ts";
import { webServerPackages } from "../sources/packages.ts";
import { group, type ValueGroup } from "../value_group.ts";
import type { NodeStep } from "./node_step.ts";

/** Workers only use the mirrors of the masters. */
export const mirrorClient: NodeStep = {
  name: "mirror",
  does: "Installs the CA and the login for the masters' mirrors. A master starts nginx, which " +
    "serves the pack. A worker waits until one of them answers.",
  decides: "hakube uploads the pack to the masters before their scripts start.",
  appliesTo: hasPack,
  code: { seconds: 900, probe: "mirror_is_usable", action: "use_mirrors" },
  library: (_, { role, packageManager }) => [
    "steps/mirror",
    packageManager === "apt" && "steps/mirror_apt",
    role === "master" && "steps/mirror_server shared/pack_store",
  ],
  files: (_, node) => mirrorFiles(node),
  values: packValues,
  otherPaths: [`${nodePaths.mirrorAccess}/`],
};

export const mirrorServer: NodeStep = {
  ...mirrorClient,
  otherPaths: [`${nodePaths.mirrorAccess}/`, `${nodePaths.mirrorStore}/`],
  packages: (_, { packageManager }) => [webServerPackages[packageManager]],
  services: [{ name: "hakube-mirror", reads: [nodePaths.mirrorServer, nodePaths.mirrorUnit] }],
  ports: [{ port: `tcp/${mirrorPort}`, process: "nginx", isForNodes: true }],
};

export const oldPacks: NodeStep = {
  name: "old-packs",
  does: "Deletes earlier packs, unless a kubelet has their version or a workload names one of " +
    "their images.",
  appliesTo: hasPack,
  code: { seconds: 300, probe: "no_pack_is_unused", action: "remove_unused_packs" },
  library: ["steps/old_packs"],
};

function hasPack({ pack }: ClusterDefinition): boolean {
  return pack !== undefined;
}

function packValues(definition: ClusterDefinition, node: NodeDefinition): ValueGroup[] {
  const { pack, mirrors: { images } } = definition;
  if (pack === undefined) return [];
  return [
    group("The pack, the masters that serve it, and where containerd looks for other images", {
      pack_sha256: pack.sha256,
      pack_mirrors: mirrorUrls(definition, node),
      other_registries: Object.entries(images).map(([registry, { url }]) => `${registry}=${url}`),
    }),
  ];
}
