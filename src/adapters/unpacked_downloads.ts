import type { IncomingMessage } from "node:http";
import type { HttpOptions } from "../ports.ts";

/**
 * Some servers send an archive with `Content-Encoding: gzip`. Before Deno 2.9, `fetch` then unpacks it, and removes that header
 * and the length. Node's client leaves the bytes as they are, but uses no proxy.
 */

/** Whether to ask for this answer again with {@link getAsStored}. */
export function mayBeUnpacked(
  url: string,
  { status, headers }: Response,
  { proxy, method }: HttpOptions,
): boolean {
  const hasProxy = proxy !== undefined ||
    Object.keys(Deno.env.toObject()).some((name) => /^(https?|all)_proxy$/i.test(name));
  return /^2\.[0-8]\./.test(Deno.version.deno) && /\.t?gz(\?|$)/.test(url) && method !== "HEAD" &&
    status === 200 && !headers.has("content-length") && !hasProxy;
}

/** Starts a download that nothing unpacks. */
export async function getAsStored(
  url: string,
  { headers, authorities }: HttpOptions,
  signal: AbortSignal,
): Promise<IncomingMessage> {
  const { get } = url.startsWith("https:") ? await import("node:https") : await import("node:http");
  const options = { headers, signal, ...authorities.length > 0 && { ca: [...authorities] } };
  return await new Promise((resolve, reject) => get(url, options, resolve).on("error", reject));
}
