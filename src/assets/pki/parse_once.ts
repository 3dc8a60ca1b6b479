/** This is enough for the CAs and the masters, and keeps the files of hundreds of workers out of memory. */
const maxEntries = 64;

/** Remembers the latest results of a parser. A command reads the same CAs many times, and each takes milliseconds. */
export function parseOnce<Result>(
  parse: (pem: string) => Promise<Result>,
): (pem: string) => Promise<Result> {
  const results = new Map<string, Promise<Result>>();
  return (pem) => {
    const result = results.get(pem) ?? parse(pem);
    // A map keeps the order of insertion, so its first key is the one that has been unused the longest.
    results.delete(pem);
    results.set(pem, result);
    const [oldest = pem] = results.keys();
    if (results.size > maxEntries) results.delete(oldest);
    return result;
  };
}
