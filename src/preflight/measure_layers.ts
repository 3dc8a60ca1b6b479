import { Buffer } from "node:buffer";
import { z } from "zod";
import { parseJson } from "../json.ts";
import type { Source } from "./measurements.ts";
import {
  acceptManifests,
  downloadProblem,
  downloadRequest,
  type DownloadSettings,
  type DownloadTarget,
} from "./node_downloads.ts";
import type { FileDownload, PreflightSession } from "./preflight_protocol.ts";

/** Registries keep the layers of images on other servers, which a firewall may block although it allows the registry. */

const digest = z.object({ digest: z.string().regex(/^sha256:[0-9a-f]{64}$/) });
const manifest = z.object({
  manifests: z.array(digest.extend({ platform: z.object({ architecture: z.string() }).optional() }))
    .default([]),
  layers: z.array(digest).default([]),
});
const token = z.string().regex(/^[\w.~+/=-]{1,20000}$/);
const tokenAnswer = z.object({ token: token.optional(), access_token: token.optional() });

/**
 * Follows an image from its tag to the first byte of a layer (the distribution specification of OCI).
 * @param image has the URL of its manifest
 * @returns the problem; undefined if there is none, or if the registry wants a login that only containerd can do
 * @throws ConnectionError `lost`
 */
export async function findLayerProblem(
  session: PreflightSession,
  image: Pick<Source, "url" | "mirror">,
  architecture: string,
  settings: DownloadSettings,
): Promise<string | undefined> {
  const get = async (target: DownloadTarget): Promise<FileDownload | null> =>
    (await session.ask("get", ...downloadRequest(target, settings))).download;
  const repository = image.url.slice(0, image.url.lastIndexOf("/manifests/"));
  let target: DownloadTarget = { ...image, headers: [acceptManifests] };
  // At most: the tag, the tag with a token, the manifest of the platform, and a layer.
  for (let request = 0; request < 4; request++) {
    const download = await get(target);
    if (download === null) return undefined;
    const isLayer = target.url.includes("/blobs/sha256:");
    // curl also has a message if a server ignores the range, and the layer is too large or too slow.
    const hasNoAnswer = download.message !== "" && download.status !== 200;
    if (hasNoAnswer || isLayer && download.status >= 400) {
      return downloadProblem(target.url, download);
    }
    if (download.status === 401 && request === 0 && image.mirror?.credentialsFile === undefined) {
      const login = await anonymousLogin(download.challenge, image, get);
      if (login === undefined) return undefined;
      target = { ...target, headers: [acceptManifests, login] };
      continue;
    }
    const { manifests = [], layers = [] } = manifest.safeParse(jsonOf(download)).data ?? {};
    const own = manifests.find(({ platform }) => platform?.architecture === architecture);
    const [layer] = layers;
    if (own !== undefined) target = { ...target, url: `${repository}/manifests/${own.digest}` };
    else if (layer !== undefined) {
      const headers = [...target.headers ?? [], "Range: bytes=0-0"];
      target = { ...target, url: `${repository}/blobs/${layer.digest}`, headers };
    } else return undefined;
  }
  return undefined;
}

/** Many public registries want a token, which they give to everybody. @returns the header */
async function anonymousLogin(
  challenge: string,
  { mirror }: Pick<Source, "mirror">,
  get: (target: DownloadTarget) => Promise<FileDownload | null>,
): Promise<string | undefined> {
  const fields = new Map(
    [...challenge.matchAll(/(\w+)="([\w.:/@,-]*)"/g)].map((
      [, name = "", value = ""],
    ) => [name, value]),
  );
  const realm = fields.get("realm") ?? "";
  if (!/^bearer /i.test(challenge) || !/^https?:\/\//.test(realm)) return undefined;
  fields.delete("realm");
  const download = await get({ url: `${realm}?${new URLSearchParams([...fields])}`, mirror });
  const answer = download === null ? undefined : tokenAnswer.safeParse(jsonOf(download)).data;
  const value = answer?.token ?? answer?.access_token;
  return value === undefined ? undefined : `Authorization: Bearer ${value}`;
}

function jsonOf({ content }: FileDownload): unknown {
  return parseJson(Buffer.from(content, "base64"));
}
