/** The only folder that may import a library. */
export interface LibraryHome {
  readonly library: RegExp;
  /** The start of the path of every file that imports it. */
  readonly home: string;
}

/** The only folder that may call a parser, because its functions have the limits. */
export const parsersHome = "src/formats/";

/** Only one part of the program uses each of these libraries, so that it is easy to replace. */
export const libraryHomes: readonly LibraryHome[] = [
  { library: specifierPattern("commander|@commander-js/extra-typings"), home: "src/cli/" },
  { library: specifierPattern("@inquirer/[^/]+"), home: "src/adapters/" },
  { library: specifierPattern("ssh2|@types/ssh2"), home: "src/adapters/ssh2/" },
  { library: specifierPattern("@peculiar/x509|reflect-metadata"), home: "src/assets/pki/" },
  { library: specifierPattern("eta"), home: "src/assets/" },
  { library: specifierPattern("highlight\\.js"), home: "src/features/inspect/cli/" },
  { library: specifierPattern("diff"), home: "src/cli/output/" },
  { library: specifierPattern("age-encryption"), home: "src/assets/archive/" },
  { library: specifierPattern("@noble/ciphers"), home: "src/snapshots/" },
  { library: specifierPattern("xz-decompress"), home: parsersHome },
];

/** What other folders may take from the libraries that can parse: ways to write, and to look at what was parsed. */
const harmlessImports: readonly (readonly [library: RegExp, allowed: RegExp])[] = [
  [specifierPattern("yaml"), /^(is[A-Z]\w+|visit|stringify|Document)$/],
  [
    specifierPattern("jsonc-parser"),
    /^(createScanner|printParseErrorCode|stripComments)$/,
  ],
  [specifierPattern("tar-stream"), /^pack$/],
  [specifierPattern("(?:node:)?zlib"), /^gzipSync$/],
];

/** Whether an imported value can read YAML, JSON or an archive. */
export function isParserImport(specifier: string, value: string): boolean {
  return harmlessImports.some(([library, allowed]) =>
    library.test(specifier) && !allowed.test(value)
  );
}

/** The global names that can do the same. */
export const parserNames: readonly string[] = ["JSON.parse", "DecompressionStream"];

function specifierPattern(library: string): RegExp {
  return new RegExp(`^(?:npm:/?)?(?:${library})(?:[@/]|$)`);
}

/** Node modules that access something outside the process. */
const ioModules = [
  "child_process",
  "cluster",
  "dgram",
  "dns",
  "fs",
  "http",
  "http2",
  "https",
  "inspector",
  "net",
  "os",
  "process",
  "readline",
  "repl",
  "tls",
  "tty",
  "worker_threads",
];

/** Whether an import is one of these Node modules or a part of them, such as `node:fs/promises`. */
export function isIoModule(specifier: string): boolean {
  const name = specifier.replace(/^node:/, "").split("/")[0] ?? "";
  return ioModules.includes(name);
}

const outside = ["Deno", "process", "fetch", "WebSocket", "EventSource", "Worker", "localStorage"];
const clock = ["Date.now", "new Date", "performance", "Temporal", "setTimeout", "setInterval"];
const randomness = ["Math.random", "crypto"];

/**
 * Explains why a layer below `cli` must not use a global name.
 * @param isPure the layer must not use the clock or random numbers either
 * @returns undefined if it is allowed
 */
export function forbiddenName(name: string, isPure: boolean): string | undefined {
  if (outside.includes(name)) return "must use a port instead of this global";
  if (!isPure) return undefined;
  if (clock.includes(name)) return "must not use the clock";
  return randomness.includes(name) ? "must not use random numbers" : undefined;
}
