import type { MemoryFiles } from "../fakes/memory_files.ts";

/** Returns all lines of secret files that are long enough to be unique. */
export function secretLines({ files }: MemoryFiles): string[] {
  return [...files.values()].filter(({ mode }) => mode === 0o600).flatMap(({ bytes }) =>
    new TextDecoder().decode(bytes).split("\n")
      .filter((line) => line.length >= 20 && !line.startsWith("-----"))
  );
}
