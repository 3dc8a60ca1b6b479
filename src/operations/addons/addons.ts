/** This folder makes one plan for the objects of all add-ons. A master only carries it out. */

import * as z from "zod";
import { recordAddons } from "../../assets/cluster_record.ts";
import { AddonSession, parseRendered } from "../../cluster/addons/addon_session.ts";
import {
  type AddonDifference,
  compareAddons,
  describeAddonDifference,
  mayHaveAddons,
} from "../../cluster/addons/compare_addons.ts";
import { type InstalledAddons, noInstalledAddons } from "../../cluster/addons/installed_addons.ts";
import type { LiveCluster } from "../../cluster/live_cluster.ts";
import { readAgainHint, UnreadableError } from "../../cluster/required_facts.ts";
import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { PreconditionError } from "../../errors.ts";
import type { UserSecrets } from "../../runs/bundle.ts";
import { createSecretMask } from "../../runs/secret_mask.ts";
import { addonHelm } from "../../spec/addons/addon_downloads.ts";
import type { Stage } from "../plan.ts";
import { anyCoordinator } from "../sequence.ts";
import {
  describePlan,
  describePostponed,
  plannedObjects,
  plannedObjectSchema,
} from "./describe_plan.ts";
import { masterInputs } from "./master_inputs.ts";
import { type AddonsSituation, type ObjectsPlan, planObjects } from "./plan_objects.ts";

const addonsSchema = z.object({
  apply: z.array(z.string()).describe("Add-ons that will be installed or changed, in order."),
  remove: z.array(z.string()).describe(
    "Add-ons of the cluster that are not in the definition. They stay without `--remove-addons`.",
  ),
  objects: z.array(plannedObjectSchema).describe("All objects of the add-ons that change."),
  unknown: z.array(z.string()).describe(
    "Add-ons whose objects hakube does not know yet, as in a new cluster. Then it deletes nothing.",
  ),
  helmVersion: z.string().optional().describe(
    "The Helm that applies the charts. Absent if no chart changes.",
  ),
});

/** The field of a plan that says what happens to add-ons. */
export const addonsField = {
  addons: addonsSchema.optional().describe("Absent if the cluster has never had add-ons."),
};

/** What the user allows. */
export interface AddonChoices {
  /** Add-ons that are not in the definition leave the cluster, and so do old objects that can hold data. */
  readonly removesAddons?: boolean;
  /** Objects that someone has edited get the fields of their add-on back. */
  readonly undoesEdits?: boolean;
  /** The API works, and no earlier stage repairs anything. So there is no reason to plan without an answer. */
  readonly mustRead?: boolean;
}

/** What a change does to the add-ons. */
export interface AddonsPlan {
  readonly stages: readonly Stage[];
  readonly notes: readonly string[];
  readonly fields: { readonly addons?: z.infer<typeof addonsSchema> };
}

/** For a change that leaves the add-ons alone. */
export const noAddons: AddonsPlan = { stages: [], notes: [], fields: {} };

/** A master that has answered. */
export interface AddonsMaster {
  readonly session: AddonSession;
  readonly installed: InstalledAddons;
  /** The bundle of a run for these add-ons. */
  bundle(names: readonly string[]): Promise<Uint8Array>;
}

/**
 * Compares the add-ons of a cluster with its definition.
 * @param masters names of those that can be asked; if none answers, the master that applies the add-ons compares them
 * @throws UsageError if an add-on has to be applied, but its secret file is missing
 */
export async function planAddons(
  cluster: LiveCluster,
  masters: readonly string[],
  choices: AddonChoices = {},
): Promise<AddonsPlan> {
  const { spec: { definition }, assets, userSecrets, runs } = cluster;
  if (!choices.removesAddons && !mayHaveAddons(definition, assets.clusterRecord)) return noAddons;
  const specWith = async (master?: AddonsMaster): Promise<AddonsPlan> => {
    const plan = await decideAddons(
      { definition, userSecrets, editedFiles: assets.edited },
      master,
      choices,
    );
    const before = (): Promise<void> => recordAddons(cluster.ports, assets.directory);
    return { ...plan, stages: plan.stages.map((stage) => ({ ...stage, before })) };
  };
  for (
    const { connection, node } of cluster.masters.filter(({ node }) =>
      masters.includes(node.nodeName)
    )
  ) {
    await using session = await AddonSession.open(
      connection,
      node,
      await runs.scripts.program("addons"),
    );
    // A failed read gets a second chance.
    const installed = await session.installed() ?? await session.installed();
    if (installed === undefined) continue;
    const bundle = (names: readonly string[]): Promise<Uint8Array> =>
      runs.bundle(node.nodeName, "addons", { names: names.join(" ") });
    return await specWith({ session, installed, bundle });
  }
  if (choices.mustRead) throw new UnreadableError("the add-ons could not be read", [readAgainHint]);
  return await specWith();
}

/** What is on this computer. */
interface LocalAddons {
  readonly definition: ClusterDefinition;
  readonly userSecrets: UserSecrets;
  /** The paths of the assets that someone has edited. */
  readonly editedFiles: readonly string[];
}

/** Plans with the answers of a master, or without any. */
export async function decideAddons(
  local: LocalAddons,
  master: AddonsMaster | undefined,
  choices: AddonChoices,
): Promise<AddonsPlan> {
  const { definition, userSecrets } = local;
  const installed = master?.installed ?? noInstalledAddons;
  const differences = compareAddons(definition, installed, userSecrets.addonFiles);
  const ofKind = (...kinds: AddonDifference["kind"][]) =>
    differences.filter(({ kind }) => kinds.includes(kind));
  const changed = ofKind("missing", "changed").map(({ name }) => name);
  const situation = await examine(local, master, changed, choices);
  const plan = planObjects(situation);
  assertSecretFiles(plan.apply, userSecrets);
  const handedOver = installed.records.filter(({ once }) => once).map(({ name }) => name);
  const helm = describeHelm(definition, plan, installed);
  const [details, allDetails] = [false, true].map((listsAll) => [
    ...describePlan(plan, { differences, handedOver, isGuess: master === undefined }, listsAll),
    ...helm?.lines ?? [],
  ]);
  const extra = ofKind("extra");
  const remove = extra.map(({ name }) => name);
  return {
    stages: details?.length
      ? [{ ...addonsStage(local, plan, master !== undefined), details, allDetails }]
      : [],
    notes: [
      ...ofKind("not-ready").map(describeAddonDifference),
      ...(choices.removesAddons ? [] : extra)
        .map((one) => `${describeAddonDifference(one)}; to remove it, add --remove-addons`),
      ...describePostponed(plan),
      ...master === undefined ? [] : describeUnknown(plan, situation, userSecrets),
      ...choices.removesAddons && master === undefined
        ? ["cannot read the add-ons, so none is removed"]
        : [],
    ],
    fields: {
      addons: {
        apply: [...plan.apply],
        remove,
        objects: plannedObjects(plan),
        unknown: [...plan.unknown],
        helmVersion: helm?.version,
      },
    },
  };
}

async function examine(
  { definition: { addons }, userSecrets }: LocalAddons,
  master: AddonsMaster | undefined,
  changed: readonly string[],
  { removesAddons: removes = false, undoesEdits }: AddonChoices,
): Promise<AddonsSituation> {
  assertSecretFiles(changed, userSecrets);
  const known = { addons, changed, removes, rendered: parseRendered(""), edits: [] };
  if (master === undefined) return { ...known, installed: noInstalledAddons };
  const { session, installed } = master;
  const edits = undoesEdits ? await session.edits(installed) : [];
  if (edits === undefined) {
    throw new PreconditionError("cannot read the objects of the add-ons", [
      "run hakube status DEFINITION",
    ]);
  }
  const rendered = changed.length === 0
    ? known.rendered
    : await session.render(await master.bundle(changed), changed.length);
  return await withHandedOver({ ...known, installed, edits, rendered }, master);
}

/** hakube does not apply an add-on with `once` again. But an object that has moved into it must not be deleted. */
async function withHandedOver(
  situation: AddonsSituation,
  master: AddonsMaster,
): Promise<AddonsSituation> {
  const names = situation.addons.filter(({ once }) => once).map(({ name }) => name);
  const deletes = (): boolean =>
    planObjects(situation).leaving.some(({ action }) => action === "delete");
  if (names.length === 0 || !deletes()) return situation;
  const { objects } = await master.session.render(await master.bundle(names), names.length);
  return { ...situation, handedOver: objects };
}

/** A colleague needs only the secret files of the add-ons that change. */
function assertSecretFiles(names: readonly string[], { unusable = [] }: UserSecrets): void {
  const first = unusable.find(({ addon = "" }) => names.includes(addon));
  if (first !== undefined) throw first.error;
}

function describeUnknown(
  { unknown }: ObjectsPlan,
  { rendered }: AddonsSituation,
  secrets: UserSecrets,
): string[] {
  const mask = createSecretMask(new Map(), secrets);
  return unknown.map((name) =>
    `the objects of add-on "${name}" are not known yet, so this run deletes nothing: ` +
    mask.hide(rendered.errors.get(name) ?? "the master could not list them").slice(0, 500)
  );
}

function describeHelm(
  definition: ClusterDefinition,
  { apply }: ObjectsPlan,
  { records }: InstalledAddons,
): { readonly version: string; readonly lines: readonly string[] } | undefined {
  const { version } = addonHelm(definition) ?? {};
  const charts = definition.addons.filter(({ name, kind }) =>
    kind === "chart" && apply.includes(name)
  );
  if (version === undefined || charts.length === 0) return undefined;
  const other = records.find(({ name, helm }) =>
    apply.includes(name) && helm && !version.startsWith(`${helm}.`)
  );
  const orPacked = addonHelm(definition)?.packed
    ? ", or with Helm 3 if the pack has only that"
    : "";
  const change = other === undefined ? "" : ` instead of Helm ${other.helm}`;
  return { version, lines: [`charts are applied with Helm ${version}${change}${orPacked}`] };
}

/** @param isKnown whether the plan has seen the cluster; if not, the master skips the add-ons that are current */
function addonsStage(
  { definition, editedFiles }: LocalAddons,
  plan: ObjectsPlan,
  isKnown: boolean,
): Omit<Stage, "details"> {
  const { apply: names, removed } = plan;
  const edited = names.filter((name) =>
    editedFiles.some((path) => path.includes(`/cluster/addons/${name}/`))
  );
  const parameters = {
    ...(names.length > 0 && { names: names.join(" ") }),
    ...(removed.length > 0 && { removed: removed.join(" ") }),
    ...(edited.length > 0 && { edited: edited.join(" ") }),
  };
  const inputs = isKnown ? masterInputs(plan, definition.addons.map(({ name }) => name)) : {};
  return {
    title: "apply the add-ons",
    listsAll: true,
    runs: [{ script: "addons", nodes: [anyCoordinator], parameters, inputs: () => inputs }],
  };
}
