import { z } from "zod";
import { recordAddons } from "../../assets/cluster_record.ts";
import {
  type AddonDifference,
  compareAddons,
  describeAddonDifference,
  mayHaveAddons,
} from "../../cluster/addons/compare_addons.ts";
import { type InstalledAddon, readInstalledAddons } from "../../cluster/addons/installed_addons.ts";
import type { LiveCluster } from "../../cluster/live_cluster.ts";
import type { Stage } from "../change.ts";
import { anyMaster } from "../sequence.ts";

/** This folder plans which add-ons are installed, changed and removed. */

/** The field of a plan that says what happens to add-ons. */
export const addonsField = {
  addons: z.object({
    apply: z.array(z.string()).describe("Add-ons that will be installed or changed, in order."),
    remove: z.array(z.string()).describe(
      "Add-ons of the cluster that are not in the definition. They stay without `--remove-addons`.",
    ),
  }).optional().describe("Absent if the cluster has never had add-ons."),
};

/** What a change does to the add-ons. */
export interface AddonsPlan {
  readonly stages: readonly Stage[];
  readonly notes: readonly string[];
  readonly fields: { readonly addons?: { readonly apply: string[]; readonly remove: string[] } };
}

/** For a change that leaves the add-ons alone. */
export const noAddons: AddonsPlan = { stages: [], notes: [], fields: {} };

/**
 * Compares the add-ons of a cluster with its definition.
 * @param masters names of those that can be asked; if none answers, the master that applies the add-ons compares them
 * @param removes whether add-ons that are not in the definition leave the cluster
 */
export async function planAddons(
  cluster: LiveCluster,
  masters: readonly string[],
  removes: boolean,
): Promise<AddonsPlan> {
  const { plan: { definition }, assets: { clusterRecord }, userSecrets } = cluster;
  if (!removes && !mayHaveAddons(definition, clusterRecord)) return noAddons;
  const installed = await queryAddons(cluster, masters);
  const differences = compareAddons(definition, installed ?? [], userSecrets.addonFiles);
  const ofKind = (...kinds: AddonDifference["kind"][]) =>
    differences.filter(({ kind }) => kinds.includes(kind));
  const [changed, extra] = [ofKind("missing", "changed"), ofKind("extra")];
  const [apply, remove] = [changed.map(({ name }) => name), extra.map(({ name }) => name)];
  const removed = removes ? remove : [];
  const unusable = userSecrets.unusable?.find(({ addon = "" }) => apply.includes(addon));
  if (unusable !== undefined) throw unusable.error;
  const details = [
    ...changed.map((one) => describeChange(one, installed === undefined)),
    ...removed.flatMap((name) => describeRemoval(name, installed ?? [], removed)),
  ];
  return {
    stages: details.length === 0 ? [] : [addonsStage(cluster, apply, removed, details)],
    notes: [
      ...ofKind("not-ready").map(describeAddonDifference),
      ...(removes ? [] : extra).map((one) =>
        `${describeAddonDifference(one)}; to remove it, add --remove-addons`
      ),
      ...(removes && installed === undefined
        ? ["cannot read the add-ons, so none is removed"]
        : []),
    ],
    fields: { addons: { apply, remove } },
  };
}

async function queryAddons(
  { masters, runs }: LiveCluster,
  names: readonly string[],
): Promise<InstalledAddon[] | undefined> {
  for (const { connection, node } of masters.filter(({ node }) => names.includes(node.nodeName))) {
    const found = await readInstalledAddons(connection, node, await runs.scripts.program("addons"));
    if (found !== undefined) return found;
  }
  return undefined;
}

function describeChange({ name, kind, reason }: AddonDifference, isGuess: boolean): string {
  if (kind !== "missing") return `change ${name}: it ${reason}`;
  return `install ${name}${isGuess ? ", unless the cluster has it as defined" : ""}`;
}

/** Lists each object, because the user approves that it is deleted. */
function describeRemoval(
  name: string,
  installed: readonly InstalledAddon[],
  removed: readonly string[],
): string[] {
  const { once, digest, objects = [] } = installed.find((one) => one.name === name) ?? {};
  if (once) return [`forget ${name}: it was handed over, so all its objects stay`];
  const users = new Map(
    installed.filter((other) => !removed.includes(other.name))
      .flatMap((other) => other.objects.map(({ id }) => [id, `belongs to ${other.name} too`])),
  );
  const lines = objects.filter(({ state }) => state !== "missing").map(({ id, title, stays }) => {
    const reason = stays ?? users.get(id);
    return reason === undefined ? `  delete ${title}` : `  keep ${title}: it ${reason}`;
  });
  const isUnfinished = digest === undefined;
  return [
    `remove ${name}${isUnfinished ? ", whose last change may have left more objects" : ""}:`,
    ...lines.sort(),
  ];
}

function addonsStage(
  cluster: LiveCluster,
  names: readonly string[],
  removed: readonly string[],
  details: readonly string[],
): Stage {
  const edited = names.filter((name) =>
    cluster.assets.edited.some((path) => path.includes(`/cluster/addons/${name}/`))
  );
  const parameters = {
    ...(names.length > 0 && { names: names.join(" ") }),
    ...(removed.length > 0 && { removed: removed.join(" ") }),
    ...(edited.length > 0 && { edited: edited.join(" ") }),
  };
  return {
    title: "apply the add-ons",
    details,
    listsAll: true,
    before: () => recordAddons(cluster.ports, cluster.assets.directory),
    runs: [{ operation: "addons", nodes: [anyMaster], parameters }],
  };
}
