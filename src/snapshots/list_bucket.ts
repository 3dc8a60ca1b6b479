import { Buffer } from "node:buffer";
import type { ClusterDefinition } from "../definition/cluster_definition.ts";
import { PreconditionError } from "../errors.ts";
import { type BucketList, bucketLists } from "../spec/scheduled_snapshots.ts";

/** Downloads a page of a list. @throws PreconditionError if the server refuses */
export type PageReader = (url: string) => Promise<string>;

/** A page has up to 1000 names. A compromised master could send pages forever. */
const maxPages = 1000;

/**
 * Returns the names of the cluster's snapshots in the bucket. The newest one comes last. Names from the future are left
 * out, because the clock of a master may have been wrong.
 * @throws PreconditionError if the server does not give a complete list
 */
export async function listBucket(
  definition: Pick<ClusterDefinition, "clusterName" | "snapshots">,
  now: Date,
  read: PageReader,
): Promise<string[]> {
  const { clusterName } = definition;
  const tomorrow = new Date(now.getTime() + 24 * 3_600_000).toISOString();
  const end = `${clusterName}-${tomorrow.replaceAll(/[-:]|\.\d+/g, "")}`;
  const pattern = new RegExp(`^${clusterName}-\\d{8}T\\d{6}Z-[a-z0-9.-]+\\.db\\.age$`);
  const isWanted = (name: string): boolean => pattern.test(name) && name < end;
  const errors: PreconditionError[] = [];
  for (const list of bucketLists(definition)) {
    try {
      return (await listFiles(list, `${clusterName}-`, read, isWanted)).toSorted();
    } catch (error) {
      if (!(error instanceof PreconditionError)) throw error;
      errors.push(error);
    }
  }
  throw errors[0] ?? new Error("the definition has no bucket");
}

async function listFiles(
  { url, folder }: BucketList,
  prefix: string,
  read: PageReader,
  isWanted: (name: string) => boolean,
): Promise<string[]> {
  const names: string[] = [];
  // Older versions of curl sign the parameters as they are, so they must be sorted and encoded.
  const query = `list-type=2&prefix=${encodeURIComponent(folder + prefix)}`;
  let continuation = "";
  for (let page = 0; page < maxPages; page++) {
    const text = await read(`${url}/?${continuation}${query}`);
    if (!text.includes("</ListBucketResult>")) break;
    names.push(...values(text, "Key").map((key) => key.slice(folder.length)).filter(isWanted));
    if (values(text, "IsTruncated")[0] !== "true") return names;
    const [token] = values(text, "NextContinuationToken");
    if (token === undefined) break;
    continuation = `continuation-token=${encodeURIComponent(token)}&`;
  }
  throw new PreconditionError(`${url} does not answer with a complete list of files`, [
    "check snapshots.s3.url in the definition",
  ]);
}

function values(xml: string, element: string): string[] {
  return [...xml.matchAll(new RegExp(`<${element}>([^<]*)`, "g"))].map(([, value = ""]) => value);
}

/** Collects a page. A compromised master could send more than fits into memory. */
export async function readPage(pieces: AsyncIterable<Uint8Array>): Promise<string> {
  let text = "";
  for await (const piece of pieces) {
    text += Buffer.from(piece).toString("latin1");
    if (text.length > 2 ** 22) break;
  }
  return text;
}
