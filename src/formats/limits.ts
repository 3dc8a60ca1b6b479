/**
 * This folder reads YAML, JSON and archives, from the user's files and from the answers of nodes. Only its files may
 * call a parser, so every input has these limits, and costs time in proportion to its size.
 */

// Both limits are ten times as much as a definition with 5000 nodes needs. Parsers are recursive and need much memory.
export const maxTokens = 500_000;
export const maxDepth = 64;

/** The keys and values that all aliases add, because a small text with aliases can describe a huge document. */
export const maxAliasValues = 500_000;

/** In characters: the text that all aliases add. */
export const maxAliasText = 8 * 2 ** 20;

/** In one YAML text. Even empty documents take time. */
export const maxDocuments = 10_000;

/** For JSON that programs write. Deeper values could exhaust the stack of the code that uses them. */
export const maxJsonLevels = 100;

/** A parser would need gigabytes for more. */
export const maxJsonValues = 4_000_000;

/** In bytes. Helm refuses a chart with more. A small archive can unpack to gigabytes. */
export const maxUnpackedSize = 100 * 2 ** 20;

/** The files and directories in one archive. */
export const maxArchiveEntries = 100_000;
