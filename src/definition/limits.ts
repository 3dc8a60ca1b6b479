const mebibyte = 1024 * 1024;

/** In bytes. hakube reads no more of a definition, or of a file that it names. */
export const maxFileSize = 8 * mebibyte;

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
