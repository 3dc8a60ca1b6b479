import { containerdConfig, containerdProxy, registryHosts } from "../containerd_config.ts";
import { findNetworkProvider } from "../network/network_providers.ts";
import { nodePaths } from "../node_paths.ts";
import { trustedCAFiles } from "../node_settings.ts";
import { getRelease } from "../release_catalog.ts";
import { kubernetesImages } from "../sources/kubernetes_images.ts";
import { knownNetworkImages } from "../sources/network_sources.ts";
import { group } from "../value_group.ts";
import { fileSpec, type NodeStep } from "./node_step.ts";

export const containerd: NodeStep = {
  name: "containerd",
  does: "Configures containerd, including the mirrors of image registries. Restarts it if it " +
    "started with an older configuration.",
  code: (_, { joinsItself }) => ({
    seconds: 240,
    probe: "containerd_is_configured",
    action: joinsItself ? "configure_containerd" : "update_containerd",
  }),
  keepsFilesAtReset: true,
  library: (_, { joinsItself }) => [
    "steps/containerd",
    !joinsItself && "steps/containerd_update shared/watch shared/host_process",
  ],
  sharedFiles: (definition, { packageManager }) => [
    fileSpec(
      "containerd",
      nodePaths.containerdConfig,
      containerdConfig(getRelease(definition), packageManager),
    ),
    ...registryHosts(definition),
    ...containerdProxy(definition),
  ],
  otherPaths: ["/var/lib/containerd/"],
  services(definition, { packageManager }) {
    const cas = trustedCAFiles(definition, packageManager).map(({ path }) => path);
    return [{
      name: "containerd",
      reads: [nodePaths.containerdConfig, nodePaths.containerdProxy, ...cas],
    }];
  },
};

export const images: NodeStep = {
  name: "images",
  does: "Pulls the pause image first, which shows that the registry answers. Pulls the other " +
    "images in the background during the next steps.",
  code: { seconds: 300, probe: "pause_image_is_present", action: "pull_images" },
  library: ["steps/images"],
  sharedValues(definition, { role }) {
    const spec = { definition, release: getRelease(definition) };
    // Lines that all nodes have are the same for all, so that `diff` shows a new version once.
    const { pause, others } = kubernetesImages(spec, "worker");
    const runsAllImages = findNetworkProvider(definition)?.runsAllImages;
    return [group("Images to pull in advance. The kubelet pulls missing ones itself.", {
      pause_image: pause,
      master_images: kubernetesImages(spec, role).others.filter((image) => !others.includes(image)),
      other_images: others,
      network_images: runsAllImages ? knownNetworkImages(definition) : [],
    })];
  },
};
