/**
 * This folder is the client for web servers and registries. It is the only code that decides which server gets a login or a token.
 * Its port sends the requests from this computer for `pack`, and from a node for `preflight`.
 */

import { Buffer } from "node:buffer";
import * as z from "zod";
import type { ClusterDefinition, Mirror } from "../definition/cluster_definition.ts";
import { isLoopback } from "../definition/image_name.ts";
import { type LoginFile, loginOf } from "../spec/site/mirror_access.ts";
import { bypassesProxy, noProxy } from "../spec/site/proxy.ts";
import { quote } from "../text.ts";
import { parseJson } from "../formats/read_json.ts";
import { HttpFailure, type HttpResponse, type Ports } from "../ports.ts";
import { hakubeVersion } from "../version.ts";
import { tokenUrlOf } from "./challenge.ts";
import {
  DownloadError,
  downloadError,
  type DownloadFailure,
  unusableError,
} from "./download_error.ts";
import { describeLimit, rateLimitOf } from "./rate_limit.ts";

/** Something to ask a server for. */
export interface Source {
  readonly url: string;
  /** The mirror in the definition that the URL belongs to. It may need a CA and a login. */
  readonly mirror: Mirror | undefined;
  /** What a token must allow, if the registry does not say it. Only a registry has it, and gets no login before it asks. */
  readonly scope?: string;
  /** Whether to try plain HTTP if the server does not speak HTTPS. */
  readonly allowsPlainHttp?: boolean;
}

export interface ServerOptions {
  readonly ports: Pick<Ports, "http" | "clock">;
  /** Its proxy and its CAs are used. */
  readonly definition: ClusterDefinition | undefined;
  /** Logins for mirrors, by file name as in the definition. */
  readonly credentials: ReadonlyMap<string, LoginFile>;
  readonly say: (line: string) => void;
  readonly stop: AbortSignal;
  /** Seconds before each further attempt. By default, there are four. */
  readonly pauses?: readonly number[];
  /** Hears of a refused login, after which hakube tries without it. Without it, such a login is an error. */
  readonly onRefusedLogin?: (message: string) => void;
  /** Keeps logins from the servers that give tokens. */
  readonly hasAnonymousTokens?: boolean;
}

type RequestHeaders = Readonly<Record<string, string>>;

interface Query {
  readonly source: Source;
  readonly method: "GET" | "HEAD";
  readonly headers: RequestHeaders;
  /** The request for a token does not lead to another one. */
  readonly isForToken?: boolean;
}

/** A small file, with the headers of the answer. */
export interface Answer {
  readonly content: Uint8Array;
  readonly headers: Headers;
}

/** In seconds. Without a network, the command must fail soon. A cache that fills itself needs longer. */
const timeouts = { first: 20, later: 120 } as const;
const defaultPauses: readonly number[] = [1, 3, 10, 20];
/** In seconds. If a server asks for a longer pause, the command ends and says when to try again. */
const maxWait = 60;
const maxRedirects = 10;
/** For files in memory: keys, manifests and signed lists of lists. */
const maxSmallBytes = 8 * 2 ** 20;

const token = z.string().regex(/^[!-~]+$/).optional().catch(undefined);
const tokenAnswer = z.object({ token, access_token: token });

/** Asks web servers and registries for files. Follows redirects, and logs in. Its methods throw DownloadError. */
export class Servers {
  readonly #options: ServerOptions;
  /** The origins that have answered. */
  readonly #reached = new Set<string>();
  /** By login, and URL of the image's repository. */
  readonly #tokens = new Map<string, string>();
  /** By login and origin. A wrong password is sent only once, so that it does not lock the account. */
  readonly #refusals = new Map<string, DownloadError>();

  constructor(options: ServerOptions) {
    this.#options = options;
  }

  /** Downloads a file into memory. */
  read(
    source: Source,
    headers: RequestHeaders = {},
    maxBytes: number = maxSmallBytes,
  ): Promise<Answer> {
    return this.retry(async () => {
      using response = await this.open(source, headers);
      return {
        content: await readSmall(source.url, response, maxBytes),
        headers: response.headers,
      };
    });
  }

  /** Starts a download, in one attempt. */
  async open(source: Source, headers: RequestHeaders): Promise<HttpResponse> {
    const response = await this.#request({ source, method: "GET", headers });
    return { ...response, body: explained(source.url, response.body) };
  }

  /** Asks only for the headers of a file, in one attempt. */
  async head(source: Source, headers: RequestHeaders): Promise<Headers> {
    using response = await this.#request({ source, method: "HEAD", headers });
    return response.headers;
  }

  /**
   * Repeats a download after temporary failures.
   * @param progress measures how far it came. The attempts start again whenever it comes further
   */
  async retry<Result>(work: () => Promise<Result>, progress = (): number => 0): Promise<Result> {
    const { ports: { clock }, say, stop, pauses = defaultPauses } = this.#options;
    let furthest = progress();
    for (let attempt = 0;; attempt++) {
      try {
        return await work();
      } catch (error) {
        if (progress() > furthest) [attempt, furthest] = [0, progress()];
        const usual = pauses[attempt];
        const isTemporary = error instanceof DownloadError && error.request.isTemporary;
        if (!isTemporary || usual === undefined || stop.aborted) throw error;
        const pause = Math.max(usual, error.request.limit?.waitSeconds ?? 0);
        say(`${error.message}; trying again in ${pause} s`);
        await clock.sleep(pause, stop);
      }
    }
  }

  async #request(query: Query): Promise<HttpResponse> {
    const { source } = query;
    try {
      return await this.#follow(query);
    } catch (error) {
      const hasNoAnswer = error instanceof DownloadError && error.request.status === undefined;
      const speaksHttps = this.#reached.has(new URL(source.url).origin);
      if (!source.allowsPlainHttp || !hasNoAnswer || speaksHttps) throw error;
      const url = source.url.replace(/^https:/, "http:");
      return await this.#follow({ ...query, source: { ...source, url } });
    }
  }

  async #follow(query: Query): Promise<HttpResponse> {
    const { source } = query;
    let url = new URL(source.url);
    for (let redirects = 0;; redirects++) {
      let response = await this.#send(query, url);
      if (!query.isForToken && await this.#logIn(source, url, response)) {
        response = await this.#send(query, url);
      }
      const { status } = response;
      if (status === 200 || status === 206) return response;
      response[Symbol.dispose]();
      const location = status >= 300 && status < 400 ? response.headers.get("location") : null;
      const next = location === null ? null : URL.parse(location, url);
      if (next === null) {
        const refusal = isDenied(status) ? this.#refusals.get(refusalKey(source, url)) : undefined;
        throw downloadError(source.url, refusal?.request ?? this.#failure(query, url, response));
      }
      // Tags and lists have no checksum, so they must not leave https.
      const isSafe = next.protocol === "https:" || next.protocol === url.protocol;
      if (!isSafe || redirects === maxRedirects) {
        const problem = isSafe ? "too many redirects" : "a redirect to a URL without https";
        const reason = detour(source, url) + problem;
        throw downloadError(source.url, { reason, status, isTemporary: false });
      }
      url = next;
    }
  }

  /** Explains an answer that is neither the file nor a redirect. */
  #failure({ source, isForToken }: Query, url: URL, response: HttpResponse): DownloadFailure {
    const { status, headers } = response;
    const reason = `${detour(source, url)}HTTP status ${status}`;
    const file = this.#login(source, url) && source.mirror?.credentialsFile;
    const hasToken = this.#tokens.get(tokenKey(source, url))?.startsWith("Bearer ");
    const isRefused = isForToken ? status === 401 || status === 403 : status === 401 && !hasToken;
    const login = file === undefined ? undefined : { file, isRefused };
    if (status === 429) {
      const limit = rateLimitOf(headers, this.#options.ports.clock.now());
      const isTemporary = (limit.waitSeconds ?? limit.allowance?.seconds ?? 0) <= maxWait;
      return { reason: `${reason}: ${describeLimit(limit)}`, status, isTemporary, limit, login };
    }
    if (login !== undefined && (isRefused || status === 401)) {
      const problem = `the login in ${quote(login.file)} ${
        isRefused ? "is refused" : "has no access"
      }`;
      return { reason: `${reason}: ${problem}`, status, isTemporary: false, login };
    }
    return { reason, status, isTemporary: status >= 500 || status === 408, login };
  }

  async #send({ source, method, headers }: Query, url: URL): Promise<HttpResponse> {
    const { ports: { http }, definition, stop } = this.#options;
    const wasReached = this.#reached.has(url.origin);
    const proxy = this.#proxy(url);
    const authorization = this.#tokens.get(tokenKey(source, url)) ??
      (source.scope === undefined ? this.#login(source, url) : undefined);
    const login = authorization === undefined ? {} : { authorization };
    const { ca } = source.mirror ?? {};
    try {
      const response = await http.get(url.href, {
        method,
        headers: { "user-agent": `hakube/${hakubeVersion}`, ...login, ...headers },
        authorities: [...definition?.trustedCAs.map(({ pem }) => pem) ?? [], ...(ca ? [ca] : [])],
        proxy,
        timeoutSeconds: wasReached ? timeouts.later : timeouts.first,
        signal: stop,
      });
      this.#reached.add(url.origin);
      return response;
    } catch (error) {
      if (!(error instanceof HttpFailure)) throw error;
      const through = proxy === undefined ? "" : `through the proxy ${proxy}: `;
      const isTemporary = wasReached || (this.#reached.size > 0 && !error.isTimeout);
      const reason = detour(source, url) + through + error.message;
      throw downloadError(source.url, { reason, isTemporary });
    }
  }

  #proxy({ protocol, hostname }: URL): string | undefined {
    const { definition } = this.#options;
    if (definition === undefined) return undefined;
    const proxy = definition.proxy?.[protocol === "https:" ? "https" : "http"];
    return proxy && !bypassesProxy(hostname, noProxy(definition)) ? proxy : undefined;
  }

  /** The login of a mirror is not for the servers to which it redirects. */
  #login({ url: own, mirror }: Source, url: URL): string | undefined {
    const login = loginOf(mirror, this.#options.credentials);
    const isSameServer = url.origin === new URL(own).origin &&
      (url.protocol === "https:" || isLoopback(url.hostname));
    return login && isSameServer ? `Basic ${btoa(`${login.user}:${login.password}`)}` : undefined;
  }

  /**
   * Gets a token, which registries want even for public images. As with containerd, the server that a mirror names for
   * this gets the mirror's login.
   * @returns false if the server wants something else
   */
  async #logIn(source: Source, url: URL, refusal: HttpResponse): Promise<boolean> {
    if (!isDenied(refusal.status)) return false;
    const tokenUrl = refusal.status === 401
      ? tokenUrlOf(refusal.headers.get("www-authenticate") ?? "", source.scope)
      : undefined;
    if (tokenUrl === undefined) return this.#usePassword(source, url, refusal);
    refusal[Symbol.dispose]();
    const hasLogin = this.#login(source, url) !== undefined && !this.#options.hasAnonymousTokens;
    const file = hasLogin ? source.mirror?.credentialsFile : undefined;
    const staysHere = [url, tokenUrl].every(({ hostname }) => isLoopback(hostname));
    if (file !== undefined && tokenUrl.protocol === "http:" && !staysHere) {
      const reason = `it wants the login in ${quote(file)} unencrypted, at ${tokenUrl.origin}`;
      const login = { file, isRefused: false, isWithheld: true };
      throw downloadError(source.url, { reason, status: 401, isTemporary: false, login });
    }
    this.#tokens.set(tokenKey(source, url), await this.#bestToken(source, url, tokenUrl, file));
    return true;
  }

  /** A registry without tokens wants the password itself. Some hide their files instead of asking for it. */
  #usePassword(source: Source, url: URL, refusal: HttpResponse): boolean {
    const [key, login] = [tokenKey(source, url), this.#login(source, url)];
    if (
      source.scope === undefined || login === undefined ||
      this.#tokens.get(key)?.startsWith("Bearer ")
    ) return false;
    refusal[Symbol.dispose]();
    this.#tokens.set(key, login);
    return true;
  }

  /** Gets a token with the login in this file. If that is refused, one for everybody may be enough. */
  async #bestToken(
    source: Source,
    url: URL,
    tokenUrl: URL,
    file: string | undefined,
  ): Promise<string> {
    const { onRefusedLogin } = this.#options;
    const earlier = this.#refusals.get(refusalKey(source, url));
    const mirror = source.mirror &&
      { ...source.mirror, credentialsFile: earlier ? undefined : file };
    try {
      return await this.#token({ url: tokenUrl.href, mirror });
    } catch (error) {
      if (!(error instanceof DownloadError)) throw error;
      const reason = `no token from ${tokenUrl.host}: ${error.request.reason}`;
      const failure = earlier ?? downloadError(source.url, { ...error.request, reason });
      if (onRefusedLogin === undefined || !error.request.login?.isRefused) throw failure;
      this.#refusals.set(refusalKey(source, url), failure);
      onRefusedLogin(
        `${url.host} refuses the login in ${quote(file)}, so hakube gets only what is public`,
      );
      return await this.#bestToken(source, url, tokenUrl, file);
    }
  }

  /** @returns the value of the header `Authorization` */
  async #token(source: Source): Promise<string> {
    using response = await this.#follow({ source, method: "GET", headers: {}, isForToken: true });
    const content = await readSmall(source.url, { body: explained(source.url, response.body) });
    const answer = tokenAnswer.safeParse(parseJson(content)).data;
    const value = answer?.access_token ?? answer?.token;
    if (value !== undefined) return `Bearer ${value}`;
    throw downloadError(source.url, { reason: "its answer has none", isTemporary: false });
  }
}

function isDenied(status: number): boolean {
  return [401, 403, 404].includes(status);
}

function refusalKey({ mirror }: Source, { origin }: URL): string {
  return `${mirror?.credentialsFile} ${origin}`;
}

function tokenKey({ mirror }: Source, { origin, pathname }: URL): string {
  const repository = pathname.replace(/\/(manifests|blobs|tags)\/[^/]*$/, "");
  return `${mirror?.credentialsFile} ${origin}${repository}`;
}

/** Names only the host of a redirect. The rest can be a signature that grants access. */
function detour(source: Source, { host }: URL): string {
  return host === new URL(source.url).host ? "" : `it redirects to ${host}: `;
}

async function* explained(url: string, body: HttpResponse["body"]): AsyncGenerator<Uint8Array> {
  try {
    yield* body;
  } catch (error) {
    if (!(error instanceof HttpFailure)) throw error;
    throw downloadError(url, { reason: error.message, isTemporary: true });
  }
}

async function readSmall(
  url: string,
  { body }: Pick<HttpResponse, "body">,
  maxBytes: number = maxSmallBytes,
): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of body) {
    chunks.push(chunk.slice());
    size += chunk.length;
    if (size > maxBytes) throw unusableError(url, `it has more than ${maxBytes} bytes`);
  }
  return Buffer.concat(chunks);
}
