import type {
  ClusterDefinition,
  NodeDefinition,
} from "../../../src/definition/cluster_definition.ts";
import { ProgramFiles, runInProcess } from "./cli_context.ts";
import { FixedClock } from "./fixed_clock.ts";
import { markInstalled } from "./installed_assets.ts";
import { validDefinition, validHostKey } from "./valid_definition.ts";

/** The path of the definition in {@link installedSite}. */
export const definitionPath = "/site/cluster.json";

/** A render takes longer than most tests, so sites with the same definition are copies, and have the same keys. */
const rendered = new Map<string, ProgramFiles>();

async function render(definition: string): Promise<ProgramFiles> {
  const files = new ProgramFiles();
  files.directories.set("/site", 0o755);
  files.edit(definitionPath, definition);
  const { code, stderr } = await runInProcess(["render", definitionPath], { files });
  if (code !== 0) throw new Error(stderr);
  return files;
}

/** Creates a definition and its assets. By default, the assets record that the cluster is installed. */
export async function installedSite(
  { installed = true, overrides = {} }: {
    readonly installed?: boolean;
    readonly overrides?: Readonly<Record<string, unknown>>;
  } = {},
): Promise<ProgramFiles> {
  const plain = { hooks: undefined, snapshots: undefined, dockerVersion: undefined };
  const definition = JSON.stringify(validDefinition({ ...plain, ...overrides }));
  const original = rendered.get(definition) ?? await render(definition);
  rendered.set(definition, original);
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
