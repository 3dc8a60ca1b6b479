import { dirname, join } from "node:path";
import type {
  ClusterDefinition,
  NodeDefinition,
} from "../../../src/definition/cluster_definition.ts";
import { ProgramFiles, runInProcess } from "./cli_context.ts";
import { FixedClock } from "./fixed_clock.ts";
import { markInstalled } from "../in_process/installed_assets.ts";
import { validDefinition, validHostKey } from "./valid_definition.ts";

/** The path of the definition in {@link installedSite}. */
export const definitionPath = "/site/cluster.json";

/** A render takes longer than most tests, so sites with the same definition are copies, and have the same keys. */
const rendered = new Map<string, ProgramFiles>();

async function render(
  definition: string,
  named: Readonly<Record<string, string>>,
): Promise<ProgramFiles> {
  const files = new ProgramFiles();
  files.directories.set("/site", 0o755);
  files.edit(definitionPath, definition);
  for (const [name, text] of Object.entries(named)) await writeSiteFile(files, name, text);
  const { code, stderr } = await runInProcess(["render", definitionPath], { files });
  if (code !== 0) throw new Error(stderr);
  return files;
}

/** Writes a file next to the definition. Only its owner can read it, so it may be a secret one. */
export async function writeSiteFile(
  files: ProgramFiles,
  name: string,
  text: string,
): Promise<void> {
  const path = join("/site", name);
  await files.makeDirectory(dirname(path), 0o755);
  await files.writeAtomically(path, new TextEncoder().encode(text), 0o600);
}

/** Creates a definition and its assets. By default, the assets record that the cluster is installed. */
export async function installedSite(
  { installed = true, overrides = {}, named = {} }: {
    /** The files that the definition names, by their path next to it. */
    readonly named?: Readonly<Record<string, string>>;
    readonly installed?: boolean;
    readonly overrides?: Readonly<Record<string, unknown>>;
  } = {},
): Promise<ProgramFiles> {
  const plain = { hooks: undefined, snapshots: undefined, dockerVersion: undefined };
  const definition = JSON.stringify(validDefinition({ ...plain, ...overrides }));
  const key = definition + JSON.stringify(named);
  const original = rendered.get(key) ?? await render(definition, named);
  rendered.set(key, original);
  const files = new ProgramFiles();
  for (const [path, mode] of original.directories) files.directories.set(path, mode);
  for (const [path, { bytes, mode }] of original.files) {
    files.files.set(path, { bytes: bytes.slice(), mode });
  }
  if (!installed) return files;
  await markInstalled({ files, clock: new FixedClock() }, "/site/assets");
  return files;
}

/** Creates the assets of an installed cluster with these nodes. */
export async function installedSiteOf(
  { masters, workers }: Pick<ClusterDefinition, "masters" | "workers">,
): Promise<ProgramFiles> {
  const node = ({ nodeName, privateIP }: NodeDefinition) => ({
    nodeName,
    privateIP,
    sshHostKey: validHostKey,
  });
  return await installedSite({
    overrides: {
      masters: masters.map(node),
      workers: workers.map(node),
      sshJumpHost: undefined,
      mirrors: undefined,
      kubeadm: undefined,
    },
  });
}
