import { Buffer } from "node:buffer";
import type { ClusterDefinition, Mirror } from "../definition/cluster_definition.ts";
import type { HttpOptions } from "../ports.ts";
import { curlLogin, type LoginFile, loginOf } from "../spec/site/mirror_access.ts";
import { noProxy } from "../spec/site/proxy.ts";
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
  /** A shorter timeout than the usual one. */
  readonly seconds?: number;
}

export interface DownloadSettings {
  readonly definition: ClusterDefinition;
  /** Logins for mirrors, by file name as in the definition. */
  readonly credentials: ReadonlyMap<string, LoginFile>;
}

/** One request of hakube's own client, which follows redirects and logs in by itself. */
export interface NodeRequest {
  readonly url: string;
  readonly options: HttpOptions;
}

/** Whether hakube can ask for a file. A colleague may lack the login of an add-on that does not change. */
export function hasLoginFor(
  { mirror }: DownloadTarget,
  { credentials }: DownloadSettings,
): boolean {
  return mirror?.credentialsFile === undefined || credentials.has(mirror.credentialsFile);
}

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

/** The arguments of `exchange`. */
export function exchangeRequest(
  requests: readonly NodeRequest[],
  definition: ClusterDefinition,
): string[] {
  const sections = requests.map(({ url, options: { method, headers, proxy } }, index) =>
    [
      `url = ${quoted(url)}`,
      `write-out = "${index} ${resultFormat}"`,
      `dump-header = "${index}.headers"`,
      "suppress-connect-headers",
      ...(method === "HEAD" ? ["head", 'output = "/dev/null"'] : [`output = "${index}.body"`]),
      `max-filesize = ${maxExchangeBytes}`,
      ...commonLines,
      ...Object.entries(headers).map(([name, value]) => `header = ${quoted(`${name}: ${value}`)}`),
      ...(proxy === undefined ? [] : [`proxy = ${quoted(proxy)}`]),
      // The client has decided about the definition's proxy, so the node's variables must not count.
      ...(definition.proxy === undefined ? [] : [`noproxy = "${proxy === undefined ? "*" : ""}"`]),
    ].join("\n")
  );
  const authorities = new Set(requests.flatMap(({ options }) => options.authorities));
  return [
    `${requests.length}`,
    encode([...authorities].join("")),
    encode(`${sections.join("\nnext\n")}\n`),
  ];
}

/** A value in curl's configuration. Servers choose URLs and tokens, which have no line breaks when they get here. */
function quoted(value: string): string {
  return `"${value.replaceAll(/["\\]/g, "\\$&")}"`;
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

/** For tokens and manifests. A server may also ignore the range for a layer. */
const maxExchangeBytes = 2 ** 20;

const commonLines: readonly string[] = [
  "silent",
  "globoff",
  'proto = "=http,https"',
  "connect-timeout = 5",
  "max-time = 10",
];

function transferLines(target: DownloadTarget, settings: DownloadSettings): string[] {
  return [
    `url = "${target.url}"`,
    "location",
    "max-redirs = 5",
    ...commonLines,
    ...(target.seconds === undefined ? [] : [`max-time = ${target.seconds}`]),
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
  const login = loginOf(mirror, credentials);
  return url.startsWith("https://") && login !== undefined ? [curlLogin(login).trim()] : [];
}

/** Encodes a text as one word; `-` if it is empty. */
function encode(text: string): string {
  return Buffer.from(text).toString("base64") || "-";
}
