import type { DefinitionDeps, KnownNetwork } from "../../../src/definition/definition_deps.ts";
import { isHookPath } from "../../../src/definition/hook_references.ts";
import { checkMergedSettings } from "../../../src/spec/check_merged_settings.ts";
import { knownReleases } from "./known_releases.ts";

/**
 * Dependencies for checking definitions. Kubernetes 1.34 is no longer supported, the hooks `aws`, `flannel` and `none` are
 * bundled, and every path that ends in `.sh` is a script.
 * @param overrides facts to replace
 */
export function definitionDeps(overrides: Partial<DefinitionDeps> = {}): DefinitionDeps {
  return {
    releases: knownReleases,
    today: "2026-11-23",
    allowTwoMasters: false,
    examinesAddons: true,
    changesSettings: true,
    checkMergedSettings,
    bundledHooks: {
      preinstall: ["aws"],
      networkProvider: ["flannel", "none"],
      cloudControllerManager: ["aws"],
      postinstall: [],
    },
    networks: { flannel: knownNetwork({ registries: ["ghcr.io"] }) },
    preflightChecks: ["cpus", "memory", "os"],
    hookText: (reference) =>
      !isHookPath(reference) || reference.endsWith(".sh") ? "echo done\n" : undefined,
    fileText: () => undefined,
    localChart: () => ({}),
    manifestDirectory: () => undefined,
    isTooLarge: () => false,
    hasSecretFile: () => true,
    localPath: (reference) => reference,
    ...overrides,
  };
}

/** A pod network without limits, not tested with any Kubernetes release. */
export function knownNetwork(overrides: Partial<KnownNetwork> = {}): KnownNetwork {
  return {
    isTested: true,
    registries: [],
    podsPerNode: undefined,
    versions: ["1.2.3"],
    features: ["networkPolicies", "encryption", "nestedValues"],
    reservedValues: {},
    release: () => ({ version: "1.2.3", kubernetes: [] }),
    ...overrides,
  };
}
