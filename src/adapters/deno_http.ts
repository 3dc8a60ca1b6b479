import type { IncomingMessage } from "node:http";
import { type Http, HttpFailure, type HttpOptions, type HttpResponse } from "../ports.ts";
import { getAsStored, mayBeUnpacked } from "./unpacked_downloads.ts";

/** Downloads with Deno's own client, which reads HTTP_PROXY, HTTPS_PROXY and NO_PROXY. */
export const denoHttp: Http = { get };

const chunkSize = 256 * 1024;

/** Kept, so that requests share their connections. */
const clients = new Map<string, Deno.HttpClient>();

/**
 * Makes downloads trust the CAs of this computer, or those in SSL_CERT_FILE, besides Deno's own list. Deno reads this
 * setting at the first request.
 */
function trustSystemCAs(): void {
  if (Deno.env.get("DENO_TLS_CA_STORE")) return;
  Deno.env.set("DENO_TLS_CA_STORE", "system,mozilla");
  const file = Deno.env.get("SSL_CERT_FILE");
  try {
    if (file !== undefined) Deno.readFileSync(file);
  } catch {
    // Deno would fail every download, also those that need no CA from this file.
    Deno.env.delete("SSL_CERT_FILE");
  }
}

function clientFor({ authorities, proxy }: HttpOptions): Deno.HttpClient | undefined {
  if (authorities.length === 0 && proxy === undefined) return undefined;
  const settings = { caCerts: [...authorities], ...(proxy && { proxy: { url: proxy } }) };
  const key = JSON.stringify(settings);
  const client = clients.get(key) ?? Deno.createHttpClient(settings);
  clients.set(key, client);
  return client;
}

async function get(url: string, options: HttpOptions): Promise<HttpResponse> {
  const transfer = new AbortController();
  const wait = <Result>(work: Promise<Result>): Promise<Result> => waitFor(work, transfer, options);
  trustSystemCAs();
  // A damaged file of CAs shows here, and is a reason like any other why a download fails.
  const client = await wait(Promise.resolve(options).then(clientFor));
  const response = await wait(fetch(url, {
    ...(client && { client }),
    method: options.method ?? "GET",
    // A checksum is that of the file as it is stored.
    headers: { "accept-encoding": "identity", ...options.headers },
    redirect: "manual",
    signal: transfer.signal,
  }));
  const { status, headers, body } = response;
  if (mayBeUnpacked(url, response, options)) {
    await body?.cancel();
    return withTimeLimit(await wait(getAsStored(url, options, transfer.signal)), headers, wait);
  }
  const reader = body?.getReader({ mode: "byob" });
  async function* chunks(): AsyncGenerator<Uint8Array> {
    for (let buffer = new ArrayBuffer(chunkSize); reader !== undefined;) {
      const { done, value } = await wait(reader.read(new Uint8Array(buffer)));
      if (done) return;
      yield value;
      buffer = value.buffer;
    }
  }
  const cancel = (): void => void reader?.cancel().catch(() => {});
  return { status, headers, body: chunks(), [Symbol.dispose]: cancel };
}

function withTimeLimit(
  message: IncomingMessage,
  headers: Headers,
  wait: <Result>(work: Promise<Result>) => Promise<Result>,
): HttpResponse {
  const pieces = message[Symbol.asyncIterator]();
  const body = { [Symbol.asyncIterator]: () => ({ next: () => wait(pieces.next()) }) };
  return {
    status: message.statusCode ?? 0,
    headers,
    body,
    [Symbol.dispose]: () => void message.destroy(),
  };
}

/** Waits for a step of a transfer. It does not rely on the abort, which does not end a read into a given buffer. */
async function waitFor<Result>(
  work: Promise<Result>,
  transfer: AbortController,
  { timeoutSeconds, signal }: HttpOptions,
): Promise<Result> {
  const { promise, resolve, reject } = Promise.withResolvers<Result>();
  const giveUp = (error: unknown): void => {
    reject(error);
    transfer.abort();
  };
  const timer = setTimeout(
    () => giveUp(new HttpFailure(`no answer for ${timeoutSeconds} seconds`, true)),
    timeoutSeconds * 1000,
  );
  const onAbort = (): void => giveUp(signal.reason);
  signal.addEventListener("abort", onAbort);
  if (signal.aborted) onAbort();
  work.then(resolve, (error) => reject(new HttpFailure(reason(error))));
  try {
    return await promise;
  } finally {
    clearTimeout(timer);
    signal.removeEventListener("abort", onAbort);
  }
}

/** The innermost cause. Deno's whole message has the URL, which can be a signature that grants access. */
function reason(error: unknown): string {
  if (error instanceof Error && error.cause !== undefined) return reason(error.cause);
  const text = (error instanceof Error ? error.message : String(error))
    .replace(/^.*?\bfor (?:url \()?https?:\/\/\S+(?: \(\S+\))?:? /, "")
    .replace(/^client error \(\w+\): /, "")
    .replaceAll(/ \(os error \d+\)/g, "");
  return [...new Set(text.split(": "))].join(": ");
}
