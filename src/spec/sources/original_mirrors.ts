import { defaultUrls } from "../../catalog/repositories.ts";
import type { ClusterDefinition, Mirror, Mirrors } from "../../definition/cluster_definition.ts";
import { addonDownload, addonHelm } from "../addons/addon_downloads.ts";
import { helmDownload } from "../network/network_downloads.ts";
import { findNetworkProvider, networkRelease } from "../network/network_providers.ts";

/** The URLs under which a pack has its files, in the form of `mirrors`. Checksums and fingerprints of the definition stay. */
export function originalMirrors(definition: ClusterDefinition): Mirrors {
  const { mirrors } = definition;
  const original = (key: keyof typeof defaultUrls): Mirror => moved(mirrors[key], defaultUrls[key]);
  const provider = findNetworkProvider(definition);
  const manifest = (name: string, url: string) => [name, moved(mirrors.manifests[name], url)];
  return {
    kubernetesPackages: original("kubernetesPackages"),
    containerdPackages: original("containerdPackages"),
    etcdReleases: original("etcdReleases"),
    helmReleases: (helmDownload(definition) ?? addonHelm(definition)) && original("helmReleases"),
    manifests: Object.fromEntries([
      ...provider ? [manifest(provider.name, networkRelease(provider, definition).url)] : [],
      ...definition.addons.flatMap((addon) => {
        const download = addonDownload(definition, addon);
        return download ? [manifest(addon.name, download.packedAs)] : [];
      }),
    ]),
    images: {},
  };
}

/** The projects' own servers. An add-on that is more than a public file needs its own entry to be found. */
export function publicMirrors(definition: ClusterDefinition): Mirrors {
  const mirrors = originalMirrors(definition);
  const manifests = Object.entries(mirrors.manifests).filter(([name, { url }]) => {
    const addon = definition.addons.find((one) => one.name === name);
    return addon === undefined || !addon.access && addonDownload(definition, addon)?.origin === url;
  });
  return { ...mirrors, manifests: Object.fromEntries(manifests) };
}

function moved(mirror: Mirror | undefined, url: string): Mirror {
  const { keyFingerprint, sha256 = {} } = mirror ?? {};
  return { url, keyFingerprint, sha256, ca: undefined, credentialsFile: undefined };
}
