import { denoClock } from "../../src/adapters/deno_clock.ts";
import { denoFiles } from "../../src/adapters/deno_files.ts";
import { earlierAwsReleases, earlierComponents } from "../../src/earlier/components.ts";
import { etcdSha256 } from "../../src/catalog/etcd.ts";
import { earlierHelms } from "../../src/catalog/helm.ts";
import { releases } from "../../src/catalog/kubernetes.ts";
import { presetPins } from "../../src/catalog/presets.ts";
import { cloudControllerManagers } from "../../src/spec/cloud/cloud_files.ts";
import { allReleases, networkProviders } from "../../src/spec/network/network_providers.ts";
import { checkDefinitionText } from "../../src/workspace/load_definition.ts";
import type { ClusterDefinition } from "../../src/definition/cluster_definition.ts";
import type { ComponentVersions } from "../../src/definition/known_releases.ts";
import { presetEntries, presetNames } from "../../src/definition/presets/presets.ts";

/**
 * Definitions that together use every pin of the catalog. So the checks see the same downloads as nodes do.
 * `uncheckedPins()` finds a pin that none of them uses.
 */
export function defaultDefinitions(): Promise<ClusterDefinition[]> {
  const hooks = [
    ...networkProviders.map(({ name }) => ({ networkProvider: name })),
    ...cloudControllerManagers.map((name) => ({
      cloudProvider: "external",
      cloudControllerManager: name,
    })),
  ];
  const extras = {
    podNetwork: { networkPolicies: true },
    addons: presetEntries(presetNames, ["10.0.0.200-10.0.0.220"]),
  };
  return Promise.all([
    ...releases.flatMap(({ newestPatch }) =>
      hooks.map((hooks) => complete({ kubernetesVersion: newestPatch, hooks }))
    ),
    ...Object.keys(etcdSha256).map((etcdVersion) => complete({ etcdVersion })),
    ...networkProviders.flatMap((provider) =>
      allReleases(provider).map(({ version }) =>
        complete({ podNetwork: { provider: provider.name, version } })
      )
    ),
    complete(extras),
    // The indexes of the presets lead to these archives, and older definitions name them.
    complete({
      addons: Object.values(presetPins).flatMap(({ home, file }) =>
        "name" in home ? [{ name: home.name, chart: file }] : []
      ),
    }),
    // Running clusters keep the defaults of earlier releases, and still download them.
    complete(extras, earlierComponents),
    ...earlierHelms.map(({ version }) => complete(extras, { helm: version })),
    ...Object.values(earlierAwsReleases).map((version) =>
      complete(
        { hooks: { cloudProvider: "external", cloudControllerManager: "aws" } },
        { "aws-cloud-controller-manager": version },
      )
    ),
  ]);
}

async function complete(
  keys: Readonly<Record<string, unknown>>,
  keptVersions?: ComponentVersions,
): Promise<ClusterDefinition> {
  const text = JSON.stringify({ masters: ["10.0.0.10"], ...keys });
  const { definition } = await checkDefinitionText(
    { text, file: "defaults.json", directory: "." },
    { files: denoFiles, clock: denoClock },
    { allowTwoMasters: false },
  );
  return { ...definition, ...keptVersions && { keptVersions } };
}
