import { builtInProviders } from "../../definition/checks/check_cloud.ts";
import {
  bundledHookName,
  defaultNetworkProvider,
  isHookPath,
} from "../../definition/hook_references.ts";
import { valueAt } from "../../definition/json_path.ts";
import { quote } from "../../text.ts";
import { changed, type MigrationFinding, type OldDefinition, textAt } from "./old_definition.ts";

const providerPath = ["hooks", "cloudProvider"];
const managerPath = ["hooks", "cloudControllerManager"];
const configPath = ["hooks", "cloudProviderConfig"];
const networkPath = ["hooks", "networkProvider"];

/** Replaces a cloud provider that was built into Kubernetes with an external one. */
export function cloudProviderRule(old: OldDefinition): MigrationFinding[] {
  const provider = textAt(old, providerPath);
  if (provider === undefined || !builtInProviders.includes(provider)) return [];
  const isBundled = old.deps.bundledHooks.cloudControllerManager.includes(provider);
  const external = (why: string): MigrationFinding => changed(old, providerPath, "external", why);
  const reason = "Kubernetes has no built-in cloud providers since 1.31";
  if (textAt(old, managerPath) !== undefined) return [external(reason)];
  if (!isBundled) {
    const why = `${reason}. Set "cloudControllerManager" to the path of a script that installs ` +
      `the cloud-controller-manager of ${provider}: pods cannot start before it runs`;
    return [external(why)];
  }
  const finding = external(`${reason}: a cloud-controller-manager in the cluster replaces them`);
  const position = Object.keys(valueAt(old.value, ["hooks"]) ?? {}).indexOf("cloudProvider") + 1;
  // The key can exist with the value null.
  const added = old.editor.has(managerPath)
    ? old.editor.set(managerPath, provider)
    : old.editor.insert(["hooks"], { cloudControllerManager: provider }, position);
  const what = `${finding.what}, and added "cloudControllerManager": ${quote(provider)}`;
  return [{ ...finding, what, edits: [...finding.edits, ...added] }];
}

/** hakube-installer read the cloud configuration from its own template directory. */
export function cloudConfigRule(old: OldDefinition): MigrationFinding[] {
  const config = textAt(old, configPath);
  if (config === undefined || config === "" || isHookPath(config)) return [];
  const why =
    `it is a path next to the definition now: move templates/hooks/cloudconfig/${config} ` +
    "there, with mode 0600";
  return [changed(old, configPath, `./${config}`, why)];
}

/** Hooks that do not come with hakube were the user's own files in the template directory. */
export function userHookRule(old: OldDefinition): MigrationFinding[] {
  const why =
    "this hook does not come with hakube. If it is your own, put it next to the definition " +
    "and replace its {{ }} templates, which are no longer supported";
  return oldHooks(old).filter(({ isBundled }) => !isBundled)
    .map(({ path, name }) => changed(old, path, `./${name}.sh`, why));
}

/** Bundled hooks have names instead of file names. */
export function hookNameRule(old: OldDefinition): MigrationFinding[] {
  return oldHooks(old).filter(({ isBundled }) => isBundled)
    .map(({ path, name }) =>
      changed(old, path, name, "bundled hooks no longer have a file extension")
    );
}

/** Replaces weave, the default of hakube-installer. The new cluster needs a pod network that works. */
export function weaveRule(old: OldDefinition): MigrationFinding[] {
  const written = textAt(old, networkPath);
  if (written === undefined || bundledHookName(written) !== "weave") return [];
  const why = "Weave was discontinued in 2024. If you use network policies, write " +
    '"calico" or "cilium" instead, because flannel ignores them';
  return [changed(old, networkPath, defaultNetworkProvider, why)];
}

/** Keys that are null in the samples of hakube-installer. */
const oldSampleKeys = ["preinstall", "cloudProvider", "cloudProviderConfig"];

/** Reports that the default network has changed, if the definition looks like one of hakube-installer. */
export function networkDefaultRule(old: OldDefinition): MigrationFinding[] {
  const isNull = (key: string) => valueAt(old.value, ["hooks", key]) === null;
  if (old.editor.has(networkPath) || !oldSampleKeys.some(isNull)) return [];
  return [{
    path: ["hooks"],
    what: `not changed, but the default networkProvider is ${quote(defaultNetworkProvider)} now`,
    why: "the default of hakube-installer was weave, which was discontinued in 2024",
    edits: [],
  }];
}

interface OldHook {
  readonly path: readonly string[];
  readonly name: string;
  readonly isBundled: boolean;
}

/** Finds hooks that are written as in hakube-installer, with the file name of a template. */
function oldHooks(old: OldDefinition): OldHook[] {
  return (["preinstall", "networkProvider"] as const).flatMap((kind) => {
    const path = ["hooks", kind];
    const written = textAt(old, path);
    if (written === undefined || isHookPath(written)) return [];
    const name = bundledHookName(written);
    const isBundled = old.deps.bundledHooks[kind].includes(name);
    // weaveRule replaces it.
    if (kind === "networkProvider" && name === "weave") return [];
    return name === written ? [] : [{ path, name, isBundled }];
  });
}
