import * as z from "zod";
import type { Addon } from "../../../definition/cluster_definition.ts";
import { fullImageName } from "../../../definition/image_name.ts";
import { HakubeError, InterruptedError } from "../../../errors.ts";
import {
  findImages,
  type FoundImages,
  updatedImages,
} from "../../../definition/addons/found_images.ts";
import type { NewValue } from "../../../definition/edit/edit_definition.ts";
import { jsonDocument } from "../../../json_document.ts";
import type { UserSecrets } from "../../../runs/bundle.ts";
import { createSecretMask } from "../../../runs/secret_mask.ts";
import { formatCount, linesIf, listNames } from "../../../text.ts";
import { needs } from "../../../workspace/needs.ts";
import { openWorkspace } from "../../../workspace/open.ts";
import type { CommandContext } from "../../cli_context.ts";
import { clusterArguments, exitCodeOf, reportError } from "../../output/error_report.ts";
import { printDocument } from "../../output/terminal.ts";
import { confirmOutsideFiles } from "../../session/outside_files.ts";
import { readUsableSecrets } from "../../../workspace/secrets/user_secrets.ts";
import { AddonRenderer, type RenderFlags } from "./addon_renderer.ts";
import {
  EditedDefinition,
  type EditFlags,
  selectAddons,
  textField,
} from "../../session/edited_definition.ts";

const resultShape = z.object({
  name: z.string().describe("Name of the add-on."),
  images: z.array(z.string()).optional().describe(
    "Its new list. Absent if it could not be rendered.",
  ),
  notes: z.array(z.string()).describe(
    "What the list may lack or not need, or why the add-on could not be rendered.",
  ),
});

type Result = z.infer<typeof resultShape>;

export const addonImagesDocument = jsonDocument("AddonImages", {
  commands: ["addons images"],
  meaning: "The images of the add-ons were written into the definition.",
}, { addons: z.array(resultShape).describe("In the order of the definition."), ...textField });

type Options = RenderFlags & EditFlags;

/** Runs `hakube addons images`. An add-on that cannot be rendered keeps its list, and sets the exit code. */
export async function runAddonsImages(
  path: string,
  names: readonly string[],
  options: Options,
  context: CommandContext,
): Promise<void> {
  const { assetsDir, json, allowOutsideFiles = false } = options;
  const edited = await EditedDefinition.read(path, options, context);
  const workspace = await openWorkspace(path, { ...needs.validate, versions: "rendered" }, {
    ...options,
    text: edited.source,
  }, context);
  const { definition } = workspace;
  const addons = selectAddons(definition, names);
  await confirmOutsideFiles(workspace, allowOutsideFiles, context);
  const secrets = await readUsableSecrets(definition, path, context);
  await using renderer = new AddonRenderer(definition, secrets, edited, options);
  const { results, errors } = await searchAll(addons, renderer, secrets);
  const values = definition.addons.flatMap((addon, index) =>
    changesOf(index, addon.images, results.find(({ name }) => name === addon.name)?.images)
  );
  const saved = await edited.save(edited.withValues(values), [
    ...results.flatMap(describeResult),
    values.length === 0 ? `${path} stays as it is` : `wrote the images into ${path}`,
    "hakube cannot see images that an operator chooses, or that a chart renders only with a cluster. Add those yourself.",
  ]);
  for (const error of errors) {
    if (!json) {
      reportError(error, context.terminal, {
        json: false,
        definition: clusterArguments(path, assetsDir),
      });
    }
    context.setExitCode(exitCodeOf(error));
  }
  if (!json) return;
  printDocument<typeof addonImagesDocument>(context.terminal, {
    kind: "AddonImages",
    addons: results,
    ...saved,
  });
}

async function searchAll(
  addons: readonly Addon[],
  renderer: AddonRenderer,
  secrets: UserSecrets,
): Promise<{ results: Result[]; errors: Set<HakubeError> }> {
  const results: Result[] = [];
  const errors = new Set<HakubeError>();
  const apis: string[] = [];
  for (const addon of addons) {
    try {
      const found = findImages(await renderer.render(addon, apis));
      apis.push(...found.apis);
      results.push(resultOf(addon, found, secrets));
    } catch (error) {
      if (!(error instanceof HakubeError) || error instanceof InterruptedError) throw error;
      // A failed login is the same error for all add-ons.
      if (!errors.has(error)) error.message = `add-on "${addon.name}": ${error.message}`;
      errors.add(error);
      results.push({ name: addon.name, notes: [error.message] });
    }
  }
  return { results, errors };
}

function resultOf(
  { name, images: listed = [], secretFile }: Addon,
  found: FoundImages,
  secrets: UserSecrets,
): Result {
  const images = updatedImages(listed, found);
  const kept = images.filter((one) =>
    ![...found.images, ...found.mentioned].includes(fullImageName(one))
  );
  const further = found.mentioned.filter((one) => !images.map(fullImageName).includes(one));
  const replaced = listed.filter((one) => !images.includes(one));
  const mask = createSecretMask(new Map(), secrets);
  const notes = linesIf(
    [
      further.length > 0,
      `not added, because hakube cannot tell whether a pod needs it: ${
        mask.hide(listNames(further, 30))
      }`,
    ],
    [
      replaced.length > 0,
      `replaced by another version; add it again if you need both: ${replaced.join(", ")}`,
    ],
    [kept.length > 0, `kept, although its objects do not name it: ${kept.join(", ")}`],
    [
      found.apis.length > 0 && found.images.length > 0,
      "it has CRDs, so it may be an operator that starts further images",
    ],
    [found.unread > 0, `hakube cannot read ${formatCount(found.unread, "document")} of it`],
    [
      secretFile !== undefined && !secrets.addonFiles?.has(name),
      "it was rendered without its secretFile",
    ],
  );
  return { name, images, notes };
}

/** Each entry is written alone, so that the comments in the list stay. */
function changesOf(addon: number, old: Addon["images"], images: Result["images"]): NewValue[] {
  const path = ["addons", addon, "images"];
  if (images === undefined) return [];
  if (old === undefined) return [{ path, value: images }];
  return images.flatMap((value, index) =>
    value === old[index] ? [] : [{ path: [...path, index], value }]
  );
}

function describeResult({ name, images, notes }: Result): string[] {
  if (images === undefined) return [`${name}: not rendered`];
  return [
    `${name}: ${formatCount(images.length, "image")}`,
    ...images.map((image) => `  ${image}`),
    ...notes.map((note) => `  note: ${note}`),
  ];
}
