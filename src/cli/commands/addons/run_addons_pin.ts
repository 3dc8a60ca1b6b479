import * as z from "zod";
import { noChecksum } from "../../../definition/addons/unpinned.ts";
import type { NewValue } from "../../../definition/edit/edit_definition.ts";
import { PreconditionError } from "../../../errors.ts";
import { jsonDocument } from "../../../json_document.ts";
import { clusterSpec } from "../../../spec/cluster_spec.ts";
import type { CommandContext } from "../../cli_context.ts";
import type { ClusterFlags } from "../../options.ts";
import { printDocument } from "../../output/terminal.ts";
import { confirmLogins, currentChecksum } from "./addon_servers.ts";
import { EditedDefinition, selectAddons, textField } from "../../session/edited_definition.ts";
import { readManifest } from "../../../assets/manifest.ts";
import { readAddonFiles } from "../../../assets/rendered_inputs.ts";
import { addonFileNames, hasSameDownload } from "../../../assets/scripts/addon_files.ts";
import type { Addon, ClusterDefinition } from "../../../definition/cluster_definition.ts";

const pinShape = z.object({
  name: z.string().describe("Name of the add-on."),
  sha256: z.string().describe("Its new checksum."),
  previous: z.string().optional().describe("The checksum that it had. Absent if it had none."),
});

type Pin = z.infer<typeof pinShape>;

export const addonsPinnedDocument = jsonDocument("AddonsPinned", {
  commands: ["addons pin"],
  meaning: "The checksums in the definition are those of the files on the servers.",
}, { pinned: z.array(pinShape).describe("The add-ons whose checksum was written."), ...textField });

/** Runs `hakube addons pin`. The file changes only if every download succeeds. */
export async function runAddonsPin(
  path: string,
  names: readonly string[],
  options: ClusterFlags,
  context: CommandContext,
): Promise<void> {
  const edited = await EditedDefinition.read(path, options, context);
  const definition = await edited.check();
  const addons = selectAddons(definition, names);
  await confirmLogins(definition, addons, edited);
  const pinned: Pin[] = [];
  const values: NewValue[] = [];
  for (const addon of addons) {
    const { name, kind, source } = addon;
    const sha256 = await currentChecksum(definition, addon, edited);
    if (sha256 === undefined || !("sha256" in source) || sha256 === source.sha256) continue;
    if (names.length === 0) await assertNotReplaced(definition, addon, edited);
    pinned.push({ name, sha256, ...source.sha256 !== noChecksum && { previous: source.sha256 } });
    values.push({
      path: ["addons", definition.addons.indexOf(addon), kind, "sha256"],
      value: sha256,
    });
  }
  const saved = await edited.save(edited.withValues(values), describePins(pinned, path));
  if (!options.json) return;
  printDocument<typeof addonsPinnedDocument>(context.terminal, {
    kind: "AddonsPinned",
    pinned,
    ...saved,
  });
}

/** A new checksum is expected after a new version. Otherwise the user has to name the add-on. @throws PreconditionError */
async function assertNotReplaced(
  definition: ClusterDefinition,
  addon: Addon,
  { options, context }: EditedDefinition,
): Promise<void> {
  const [{ files }, { assetsDir }] = [context.ports, options];
  const manifest = await readManifest(files, assetsDir);
  const rendered = await readAddonFiles(addon.name, manifest, assetsDir, files);
  const settings = new TextDecoder().decode(rendered.get(addonFileNames.settings));
  // With a pack, the spec has other URLs than the definition.
  if (!hasSameDownload(settings, clusterSpec(definition).definition, addon)) return;
  throw new PreconditionError(
    `${addon.name} has another checksum, but the same version and URL as in the last render`,
    [
      "unless you have changed these before that render, someone has replaced the file; find out why",
      `to accept the new file: hakube addons pin DEFINITION ${addon.name}`,
    ],
  );
}

function describePins(pins: readonly Pin[], path: string): string[] {
  if (pins.length === 0) return [`${path} has the right checksums, and stays as it is`];
  return [
    ...pins.map(({ name, sha256, previous }) =>
      `${name}: ${previous ? "changed" : "set"} sha256 to ${sha256}`
    ),
    "Next: hakube apply DEFINITION",
  ];
}
