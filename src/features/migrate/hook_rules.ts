import { builtInProviders } from "../../definition/checks/check_cloud.ts";
import {
  bundledHookName,
  defaultNetworkProvider,
  isHookPath,
} from "../../definition/hook_references.ts";
import type { TextEdit } from "../../formats/editor/text_editor.ts";
import { quote } from "../../text.ts";
import { type MigrationFinding, nodeAt, type OldDefinition, textAt } from "./old_definition.ts";

const providerPath = ["hooks", "cloudProvider"];
const managerPath = ["hooks", "cloudControllerManager"];
const configPath = ["hooks", "cloudProviderConfig"];
const networkPath = ["hooks", "networkProvider"];

/** Replaces a cloud provider that was built into Kubernetes with an external one. */
export function cloudProviderRule(old: OldDefinition): MigrationFinding[] {
  const provider = textAt(old, providerPath);
  if (provider === undefined || !builtInProviders.includes(provider)) return [];
  const isBundled = old.deps.bundledHooks.cloudControllerManager.includes(provider);
  const what = `changed from ${quote(provider)} to "external"`;
  const edits = old.editor.set(providerPath, "external");
  const reason = "Kubernetes has no built-in cloud providers since 1.31";
  if (textAt(old, managerPath) !== undefined) {
    return [{ path: providerPath, what, why: reason, edits }];
  }
  if (!isBundled) {
    const why = `${reason}. Set "cloudControllerManager" to the path of a script that installs ` +
      `the cloud-controller-manager of ${provider}: pods cannot start before it runs`;
    return [{ path: providerPath, what, why, edits }];
  }
  return [{
    path: providerPath,
    what: `${what}, and added "cloudControllerManager": ${quote(provider)}`,
    why: `${reason}: a cloud-controller-manager in the cluster replaces them`,
    edits: [...edits, ...addManager(old, provider)],
  }];
}

function addManager(old: OldDefinition, provider: string): TextEdit[] {
  // The key exists, but is null.
  if (old.editor.has(managerPath)) return old.editor.set(managerPath, provider);
  const property = nodeAt(old, providerPath)?.parent;
  const position = (property?.parent?.children?.indexOf(property) ?? 0) + 1;
  return old.editor.insert(["hooks"], { cloudControllerManager: provider }, position);
}

/** hakube-installer read the cloud configuration from its own template directory. */
export function cloudConfigRule(old: OldDefinition): MigrationFinding[] {
  const config = textAt(old, configPath);
  if (config === undefined || config === "" || isHookPath(config)) return [];
  const file = `./${config}`;
  return [{
    path: configPath,
    what: `changed from ${quote(config)} to ${quote(file)}`,
    why: `it is a path next to the definition now: move templates/hooks/cloudconfig/${config} ` +
      "there, with mode 0600",
    edits: old.editor.set(configPath, file),
  }];
}

/** Hooks that do not come with hakube were the user's own files in the template directory. */
export function userHookRule(old: OldDefinition): MigrationFinding[] {
  return oldHooks(old).filter(({ isBundled }) => !isBundled).map(({ path, written, name }) => {
    const file = `./${name}.sh`;
    return {
      path,
      what: `changed from ${quote(written)} to ${quote(file)}`,
      why:
        "this hook does not come with hakube. If it is your own, put it next to the definition " +
        "and replace its {{ }} templates, which are no longer supported",
      edits: old.editor.set(path, file),
    };
  });
}

/** Bundled hooks have names instead of file names. */
export function hookNameRule(old: OldDefinition): MigrationFinding[] {
  return oldHooks(old).filter(({ isBundled }) => isBundled).map(({ path, written, name }) => ({
    path,
    what: `changed from ${quote(written)} to ${quote(name)}`,
    why: "bundled hooks no longer have a file extension",
    edits: old.editor.set(path, name),
  }));
}

/** Replaces weave, the default of hakube-installer. The new cluster needs a pod network that works. */
export function weaveRule(old: OldDefinition): MigrationFinding[] {
  const written = textAt(old, networkPath);
  if (written === undefined || bundledHookName(written) !== "weave") return [];
  return [{
    path: networkPath,
    what: `changed from ${quote(written)} to ${quote(defaultNetworkProvider)}`,
    why: "Weave was discontinued in 2024. If you use network policies, write " +
      '"calico" or "cilium" instead, because flannel ignores them',
    edits: old.editor.set(networkPath, defaultNetworkProvider),
  }];
}

/** Keys that are null in the samples of hakube-installer. */
const oldSampleKeys = ["preinstall", "cloudProvider", "cloudProviderConfig"];

/** Reports that the default network has changed, if the definition looks like one of hakube-installer. */
export function networkDefaultRule(old: OldDefinition): MigrationFinding[] {
  const isNull = (key: string) => nodeAt(old, ["hooks", key])?.type === "null";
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
  readonly written: string;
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
    return name === written ? [] : [{ path, written, name, isBundled }];
  });
}
