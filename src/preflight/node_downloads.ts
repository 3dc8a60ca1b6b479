import { Buffer } from "node:buffer";
import type { ClusterDefinition, Mirror } from "../definition/cluster_definition.ts";
import { type Credentials, curlLogin } from "../plan/site/mirror_access.ts";
import { noProxy } from "../plan/site/proxy.ts";
import type { FetchResult } from "./preflight_protocol.ts";

/**
 * Builds the arguments of preflight's requests that download something: additional CAs and a configuration for curl,
 * both in base64. They use the same proxy, CAs and logins as the boot script and containerd.
 */

/** Something that a node asks a server for. */
export interface DownloadTarget {
  readonly url: string;
  /** The mirror in the definition that the URL belongs to. It may need a CA and a login. */
  readonly mirror: Mirror | undefined;
  /** Lines such as `Accept: text/plain`. */
  readonly headers?: readonly string[];
}

export interface DownloadSettings {
  readonly definition: ClusterDefinition;
  /** Logins for mirrors, by file name as in the definition. */
  readonly credentials: ReadonlyMap<string, Credentials>;
}

/** Without this, some registries do not find an image. */
export const acceptManifests = `Accept: ${
  [
    "application/vnd.oci.image.index.v1+json",
    "application/vnd.oci.image.manifest.v1+json",
    "application/vnd.docker.distribution.manifest.list.v2+json",
    "application/vnd.docker.distribution.manifest.v2+json",
  ].join(", ")
}`;

/** The arguments of `fetch`, which only asks whether the files exist. */
export function fetchRequest(
  targets: readonly DownloadTarget[],
  settings: DownloadSettings,
): string[] {
  const sections = targets.map((target, index) =>
    [
      'output = "/dev/null"',
      `write-out = "${index} ${resultFormat}"`,
      "head",
      ...transferLines(target, settings),
    ].join("\n")
  );
  return [
    `${targets.length}`,
    authorities(targets, settings),
    encode(`${sections.join("\nnext\n")}\n`),
  ];
}

/** The first arguments of `get` and `versions`. */
export function downloadRequest(target: DownloadTarget, settings: DownloadSettings): string[] {
  const lines = [
    `write-out = "${resultFormat}"`,
    `max-filesize = ${maxDownloadBytes}`,
    ...transferLines(target, settings),
  ];
  return [authorities([target], settings), encode(`${lines.join("\n")}\n`)];
}

/** Whether the whole file has arrived. curl has a message if a download ends early. */
export function isDownloaded({ status, message }: FetchResult): boolean {
  return status >= 200 && status < 300 && message === "";
}

/** Says why a download failed, and names the other server if it was redirected. */
export function downloadProblem(url: string, { status, message, server }: FetchResult): string {
  const reason = message === "" ? `HTTP status ${status}` : message;
  const isRedirected = server !== "" &&
    URL.parse(`${new URL(url).protocol}//${server}`)?.host !== new URL(url).host;
  return isRedirected ? `it redirects to ${server}: ${reason}` : reason;
}

const resultFormat = "%{http_code} %{url_effective} %{errormsg}\\n";

/** The file is kept in the node's memory. Docker's list of packages has less than one MiB. */
const maxDownloadBytes = 32 * 2 ** 20;

function transferLines(target: DownloadTarget, settings: DownloadSettings): string[] {
  return [
    `url = "${target.url}"`,
    "silent",
    "globoff",
    "location",
    "max-redirs = 5",
    'proto = "=http,https"',
    "connect-timeout = 5",
    "max-time = 10",
    ...(target.headers ?? []).map((header) => `header = "${header}"`),
    ...proxyLines(target, settings),
    ...loginLines(target, settings),
  ];
}

function authorities(targets: readonly DownloadTarget[], { definition }: DownloadSettings): string {
  const all = new Set([
    ...definition.trustedCAs.map(({ pem }) => pem),
    ...targets.flatMap(({ mirror }) => mirror?.ca ?? []),
  ]);
  return encode([...all].join(""));
}

function proxyLines({ url }: DownloadTarget, { definition }: DownloadSettings): string[] {
  const proxy = definition.proxy?.[url.startsWith("https:") ? "https" : "http"];
  if (proxy === undefined) return [];
  return [`proxy = "${proxy}"`, `noproxy = "${noProxy(definition).join(",")}"`];
}

function loginLines({ mirror, url }: DownloadTarget, { credentials }: DownloadSettings): string[] {
  const login = credentials.get(mirror?.credentialsFile ?? "");
  return url.startsWith("https://") && login !== undefined ? [curlLogin(login).trim()] : [];
}

/** Encodes a text as one word; `-` if it is empty. */
function encode(text: string): string {
  return Buffer.from(text).toString("base64") || "-";
}
