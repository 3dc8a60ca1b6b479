import { gunzipSync } from "node:zlib";
import { zstdDecompressSync } from "./zstd.ts";
import { signedText } from "./gpg.ts";
import { readVerified, type Server, SourceError } from "./server.ts";
import type { PackagesCheck } from "./source_checks.ts";

/** A package in the index of a repository. */
export interface ListedPackage {
  readonly name: string;
  /** With the revision: `1.37.3-1.1`. */
  readonly version: string;
  readonly architecture: string;
  /** Relative to the repository. */
  readonly path: string;
}

/** Reads the index of an apt repository, and checks its signature. @throws SourceError */
export async function readAptIndex(check: PackagesCheck, server: Server): Promise<ListedPackage[]> {
  const { url, suite, architecture } = check;
  const base = suite === undefined ? url : `${url}/dists/${suite}`;
  const release = await readSigned(check, server, `${base}/InRelease`);
  const index = suite === undefined ? "Packages" : `stable/binary-${architecture}/Packages`;
  const pattern = (name: string): RegExp =>
    new RegExp(`^ ([0-9a-f]{64}) +\\d+ +(${RegExp.escape(name)})$`, "m");
  const [, sum, path] = pattern(`${index}.gz`).exec(release) ?? pattern(index).exec(release) ?? [];
  if (sum === undefined) throw new SourceError(`${base}/InRelease: it does not list ${index}`);
  const text = await readCompressed(server, `${base}/${path}`, sum);
  return text.split("\n\n").map((entry) => ({
    name: find(entry, /^Package: (.*)/m),
    version: find(entry, /^Version: (.*)/m),
    architecture: find(entry, /^Architecture: (.*)/m),
    path: find(entry, /^Filename: (.*)/m),
  }));
}

/** Reads the index of an rpm repository, and checks its signature if nodes do. @throws SourceError */
export async function readRpmIndex(check: PackagesCheck, server: Server): Promise<ListedPackage[]> {
  const url = `${check.url}/repodata/repomd.xml`;
  const repomd = await readSigned(check, server, url, `${url}.asc`);
  const primary = find(repomd, /<data type="primary">(.*?)<\/data>/s);
  const location = /<location [^>]*?href="([^"]*)"/;
  const [, type, sum = ""] = /<checksum type="(\w+)">(\w+)/.exec(primary) ?? [];
  if (type === undefined) throw new SourceError(`${url}: it lists no index of packages`);
  const index = `${check.url}/${find(primary, location)}`;
  const text = await readCompressed(server, index, type === "sha256" ? sum : undefined);
  return text.split("</package>").map((entry) => ({
    name: find(entry, /<name>(.*?)</),
    version: ["ver", "rel"].map((name) => find(entry, new RegExp(`<version [^>]*${name}="(.*?)"`)))
      .join("-"),
    architecture: find(entry, /<arch>(.*?)</),
    path: find(entry, location),
  }));
}

async function readSigned(
  { keyUrl }: PackagesCheck,
  server: Server,
  url: string,
  signatureUrl?: string,
): Promise<string> {
  const file = await server.read(url);
  if (keyUrl === undefined) return new TextDecoder().decode(file);
  const signature = signatureUrl === undefined ? undefined : await server.read(signatureUrl);
  const text = await signedText(await server.read(keyUrl), file, signature);
  if (text === undefined) throw new SourceError(`${url}: it is not signed by the key ${keyUrl}`);
  return text;
}

async function readCompressed(server: Server, url: string, sum?: string): Promise<string> {
  const bytes = sum === undefined ? await server.read(url) : await readVerified(server, url, sum);
  if (url.endsWith(".gz")) return gunzipSync(bytes).toString();
  if (url.endsWith(".zst")) return zstdDecompressSync(bytes).toString();
  if (/\.(xz|bz2)$/.test(url)) throw new SourceError(`${url}: not checked: unknown compression`);
  return new TextDecoder().decode(bytes);
}

function find(text: string, pattern: RegExp): string {
  return pattern.exec(text)?.[1] ?? "";
}
