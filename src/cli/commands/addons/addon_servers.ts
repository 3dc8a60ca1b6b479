import { readChartContents } from "../../../definition/addons/chart_contents.ts";
import { readManifest } from "../../../definition/addons/read_manifest.ts";
import {
  type Addon,
  archivePath,
  type ClusterDefinition,
  type Mirror,
} from "../../../definition/cluster_definition.ts";
import { downloadCurrent } from "../../../download/addon_file.ts";
import { deprecationNotice } from "../../../download/charts.ts";
import { computerCAHint, DownloadError } from "../../../download/download_error.ts";
import { Servers } from "../../../download/servers.ts";
import { PreconditionError } from "../../../errors.ts";
import { type AddonDownload, addonDownload } from "../../../spec/addons/addon_downloads.ts";
import type { InputFile } from "../../../workspace/inputs/input_files.ts";
import { warn } from "../../output/terminal.ts";
import { decodeText } from "../../../formats/decode_text.ts";
import { withRoute } from "../../session/download_route.ts";
import { readLogin } from "../../../workspace/secrets/user_secrets.ts";
import { confirmOutsideFiles } from "../../session/outside_files.ts";
import type { EditedDefinition } from "../../session/edited_definition.ts";

/** The download of an add-on from its own server. `mirrors.manifests` has only a copy of one version. */
export function originalDownload(
  definition: ClusterDefinition,
  addon: Addon,
  { options, context }: EditedDefinition,
): AddonDownload | undefined {
  const routed = withRoute(definition, options, context);
  return addonDownload({ ...routed, mirrors: { ...routed.mirrors, manifests: {} } }, addon);
}

/** Another person's definition could send any of the user's logins to its own server. @throws UsageError */
export async function confirmLogins(
  definition: ClusterDefinition,
  addons: readonly Addon[],
  edited: EditedDefinition,
): Promise<void> {
  const { path, options: { assetsDir, allowOutsideFiles }, context } = edited;
  if (allowOutsideFiles) return;
  const logins = addons.flatMap((addon) =>
    originalDownload(definition, addon, edited)?.mirror?.credentialsFile ?? []
  );
  const inputs = logins.map((reference): InputFile => ({
    path: [],
    kind: "secret",
    key: "credentialsFile",
    reference,
    approvedAs: reference,
  }));
  await confirmOutsideFiles({ definition, inputs, path, assetsDir }, false, context, "servers");
}

/** Asks one server from this computer. Only the login of this server has to exist. */
export async function askServer<Result>(
  definition: ClusterDefinition,
  mirror: Mirror | undefined,
  { path, options, context }: EditedDefinition,
  ask: (servers: Servers) => Promise<Result>,
): Promise<Result> {
  const { credentialsFile: file, url = "" } = mirror ?? {};
  const servers = new Servers({
    ports: context.ports,
    definition: withRoute(definition, options, context),
    credentials: new Map(
      file === undefined ? [] : [[file, await readLogin(file, { urls: [url] }, path, context)]],
    ),
    pauses: [1, 3],
    say: () => {},
    onRefusedLogin: (message) => warn(context.terminal, message),
    stop: new AbortController().signal,
  });
  try {
    return await ask(servers);
  } catch (error) {
    if (error instanceof DownloadError) error.hints = hintsFor(error);
    throw error;
  }
}

/** The usual hints are about mirrors. */
function hintsFor({ request: { status, reason, login }, hints }: DownloadError): readonly string[] {
  if (status === undefined && /certificate(?!.*CaUsedAsEndEntity)/i.test(reason)) {
    return [
      "if the server has its own CA, name it with --ca in addons add, or with the key ca",
      computerCAHint,
    ];
  }
  if (login === undefined && (status === 401 || status === 403)) {
    return [
      "check the address; for a login, use --credentials-file in addons add, or the key credentialsFile",
    ];
  }
  return status === 404 ? ["check the address"] : hints;
}

/**
 * Downloads the file of an add-on, and checks that it is a chart or a manifest.
 * @returns its SHA-256; undefined if the add-on is local
 */
export async function currentChecksum(
  definition: ClusterDefinition,
  addon: Addon,
  edited: EditedDefinition,
): Promise<string | undefined> {
  const download = originalDownload(definition, addon, edited);
  if (download === undefined) return undefined;
  const { content, sha256, listedSha256 = sha256, isDeprecated } = await askServer(
    definition,
    download.mirror,
    edited,
    (servers) => downloadCurrent(download, servers),
  );
  const problem = await findContentProblem(addon, content);
  if (problem !== undefined) {
    throw new PreconditionError(`${download.origin} is not a ${addon.kind}: it ${problem}`, [
      "use the address of the file itself, not that of a page that shows it",
    ]);
  }
  if (isDeprecated) warn(edited.context.terminal, deprecationNotice(addon.name));
  if (listedSha256 !== sha256) {
    throw new PreconditionError(
      `the repository lists the checksum ${listedSha256} for ${addon.name}, but its archive has ${sha256}`,
      [
        "someone may have replaced the archive; ask the publisher why",
        `if you trust it, write the add-on into the definition yourself, with sha256: ${sha256}`,
      ],
    );
  }
  return sha256;
}

async function findContentProblem(
  { kind }: Addon,
  content: Uint8Array,
): Promise<string | undefined> {
  if (kind === "manifest") {
    const { problem, mayWork } = readManifest(decodeText(content));
    return mayWork ? undefined : problem;
  }
  const { metadata, problem } = await readChartContents(new Map([[archivePath, content]]));
  return problem ?? (metadata.has("Chart.yaml") ? undefined : "has no Chart.yaml");
}
