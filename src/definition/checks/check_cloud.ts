import type { DefinitionDraft } from "../definition_draft.ts";
import type { DefinitionDeps } from "../definition_deps.ts";
import { errorAt, type FindingAt, warningAt } from "../finding.ts";
import { bundledHookName, isHookPath } from "../hook_references.ts";
import { quote, quoteAll } from "../../text.ts";
import { didYouMean } from "../suggest.ts";

/** Cloud providers that were once built into Kubernetes. The last ones were removed in 1.31. */
export const builtInProviders = [
  "aws",
  "azure",
  "cloudstack",
  "gce",
  "openstack",
  "ovirt",
  "photon",
  "vsphere",
];

/** Checks the cloud provider, its configuration and its cloud-controller-manager together. */
export function checkCloud(draft: DefinitionDraft, deps: DefinitionDeps): FindingAt[] {
  const { hooks = {} } = draft;
  const { cloudProvider, cloudControllerManager: manager, cloudProviderConfig: config } = hooks;
  if (typeof cloudProvider === "string" && cloudProvider !== "external") {
    return [unsupportedProvider(cloudProvider, deps)];
  }
  if (cloudProvider === undefined && Object.hasOwn(hooks, "cloudProvider")) return [];
  return [
    ...checkManager(cloudProvider === "external", manager, deps),
    ...checkConfig(cloudProvider === "external", config),
  ];
}

function unsupportedProvider(provider: string, { bundledHooks }: DefinitionDeps): FindingAt {
  const path = ["hooks", "cloudProvider"];
  if (!builtInProviders.includes(provider)) {
    const message = `cloudProvider must be "external" or null, not ${quote(provider)}`;
    return errorAt(path, "cloud-provider", message, didYouMean(provider, ["external"]));
  }
  const message = `cloudProvider ${quote(provider)} is no longer built into Kubernetes`;
  const hint = bundledHooks.cloudControllerManager.includes(provider)
    ? `write "cloudProvider": "external" and "cloudControllerManager": "${provider}"`
    : 'write "cloudProvider": "external", and set "cloudControllerManager" to the path of a ' +
      `script that installs the cloud-controller-manager of ${provider}`;
  return errorAt(path, "cloud-provider-gone", message, hint);
}

function checkManager(
  isExternal: boolean,
  manager: string | null | undefined,
  { bundledHooks }: DefinitionDeps,
): FindingAt[] {
  if (isExternal && (manager === undefined || manager === null)) {
    const message = 'with cloudProvider "external", pods cannot start until a ' +
      "cloud-controller-manager has initialized the nodes";
    const names = quoteAll(bundledHooks.cloudControllerManager);
    const hint = `set "cloudControllerManager" to ${names} or the path of a script, or ` +
      "install one yourself after hakube install";
    return [warningAt(["hooks", "cloudProvider"], "no-cloud-controller-manager", message, hint)];
  }
  if (isExternal || typeof manager !== "string") return [];
  const name = isHookPath(manager) ? manager : bundledHookName(manager);
  const message = `cloudControllerManager ${quote(name)} only works with cloudProvider "external"`;
  const hint = 'write "cloudProvider": "external"';
  return [errorAt(["hooks", "cloudControllerManager"], "cloud-without-provider", message, hint)];
}

function checkConfig(isExternal: boolean, config: string | null | undefined): FindingAt[] {
  if (typeof config !== "string") return [];
  const path = ["hooks", "cloudProviderConfig"];
  const subject = `cloudProviderConfig ${quote(config)}`;
  if (!isHookPath(config)) {
    const message = `${subject} is not a path`;
    const hint = `write ${quote(`./${config}`)} for a file next to the definition`;
    return [errorAt(path, "cloud-config", message, hint)];
  }
  if (isExternal) return [];
  const message = `${subject} only works with cloudProvider "external"`;
  const hint = 'write "cloudProvider": "external"';
  return [errorAt(path, "cloud-without-provider", message, hint)];
}
