const mebibyte = 1024 * 1024;

/** In bytes. hakube reads no more of a definition, or of a file that it names. */
export const maxFileSize = 8 * mebibyte;

// Both limits are ten times as much as a definition with 5000 nodes needs. Parsers are recursive and need much memory.
export const maxTokens = 500_000;
export const maxDepth = 64;

/** The keys and values that all aliases add, because a small text with aliases can describe a huge definition. */
export const maxAliasValues = 500_000;

/** In bytes. A hook is copied into the script of every node. */
export const maxHookSize = mebibyte;

/** Formats a limit in bytes: `8 MiB`, `512 KiB`. */
export function formatLimit(bytes: number): string {
  return bytes % mebibyte === 0 ? `${bytes / mebibyte} MiB` : `${bytes / 1024} KiB`;
}

/** Whether a text has more bytes in UTF-8 than a limit. */
export function isLargerThan(text: string, bytes: number): boolean {
  return text.length > bytes || new TextEncoder().encode(text).length > bytes;
}
