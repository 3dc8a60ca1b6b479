import { dirname, join } from "node:path";

/**
 * Returns the cache directory for built and downloaded tools: HAKUBE_TOOLS, or a folder in the user's cache. Names
 * contain versions, so nothing becomes outdated.
 */
export function toolCache(): string {
  const cache = Deno.env.get("XDG_CACHE_HOME") ?? join(Deno.env.get("HOME") ?? "/root", ".cache");
  return Deno.env.get("HAKUBE_TOOLS") ?? join(cache, "hakube-tools");
}

/**
 * Returns the path of a cached directory, and creates it if necessary. An interrupted run leaves no incomplete directory.
 * If two processes need it at the same time, one waits for the other.
 * @param make fills the directory
 */
export async function cached(
  name: string,
  make: (directory: string) => Promise<void>,
): Promise<string> {
  const path = join(toolCache(), name);
  await Deno.mkdir(dirname(path), { recursive: true });
  using lock = await Deno.open(`${path}.lock`, { create: true, write: true });
  await lock.lock(true);
  if (await exists(path)) return path;
  const unfinished = `${path}.unfinished`;
  await Deno.remove(unfinished, { recursive: true }).catch(() => undefined);
  await Deno.mkdir(unfinished);
  await make(unfinished);
  await Deno.rename(unfinished, path);
  return path;
}

async function exists(path: string): Promise<boolean> {
  try {
    await Deno.stat(path);
    return true;
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return false;
    throw error;
  }
}
