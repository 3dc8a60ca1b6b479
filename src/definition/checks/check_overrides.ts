import { kubernetesRegistry } from "../../catalog/kubernetes.ts";
import type { DefinitionDraft } from "../definition_draft.ts";
import { errorAt, type FindingAt, warningAt } from "../finding.ts";
import { valueAt } from "../json_path.ts";
import { quote } from "../../text.ts";

/** Finds settings of kubeadm that do more than they seem to, whatever hakube's own settings are. */
export function checkOverrides(draft: DefinitionDraft): FindingAt[] {
  return [
    ...runDocuments.flatMap((name) => checkRun(draft, name)),
    ...checkJoinPhases(draft),
    ...checkPauseImage(draft),
  ];
}

/** The documents that control one run of kubeadm. */
const runDocuments = ["initConfiguration", "joinConfiguration"] as const;

function checkRun({ kubeadm }: DefinitionDraft, name: typeof runDocuments[number]): FindingAt[] {
  const dryRun = kubeadm?.[name]?.["dryRun"] !== true ? [] : [errorAt(
    ["kubeadm", name, "dryRun"],
    "harmful-setting",
    "with dryRun, kubeadm installs nothing",
    "remove it; for a preview, run: hakube install --dry-run DEFINITION",
  )];
  const directory = valueAt(kubeadm, [name, "patches", "directory"]);
  const patches = typeof directory !== "string" || directory === "" ? [] : [warningAt(
    ["kubeadm", name, "patches", "directory"],
    "unchecked-setting",
    `hakube cannot check the patches in ${quote(directory)}, which can change every setting`,
    "make sure that they keep the flags and volumes of the API server",
  )];
  return [...dryRun, ...patches];
}

/** For example, a master gets its taints in the phase `control-plane-join`. */
function checkJoinPhases({ kubeadm }: DefinitionDraft): FindingAt[] {
  const written = kubeadm?.joinConfiguration?.["skipPhases"];
  const phases: readonly unknown[] = Array.isArray(written) ? written : [];
  const index = phases.findIndex((one) => typeof one === "string" && one !== "preflight");
  if (index < 0) return [];
  return [errorAt(
    ["kubeadm", "joinConfiguration", "skipPhases", index],
    "harmful-setting",
    `kubeadm join cannot skip the phase ${quote(phases[index])}`,
    "remove it; only preflight can be skipped",
  )];
}

function checkPauseImage({ kubeadm, mirrors }: DefinitionDraft): FindingAt[] {
  const registry = kubernetesRegistry;
  const repository = kubeadm?.clusterConfiguration?.["imageRepository"];
  const isOther = typeof repository === "string" && !["", registry].includes(repository);
  if (!isOther || valueAt(mirrors, ["images", registry]) !== undefined) return [];
  return [warningAt(
    ["kubeadm", "clusterConfiguration", "imageRepository"],
    "harmful-setting",
    `containerd still pulls the image pause from ${registry}`,
    `if nodes cannot reach it, name your registry for ${quote(registry)} in mirrors.images`,
  )];
}
