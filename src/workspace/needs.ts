import type { AssetsScope } from "../assets/check_assets.ts";

/** What a command needs of the user's files. Its options, and what can stop it, follow from this. */
export interface Needs {
  /**
   * The files that the definition names:
   * - `unused`: they may be missing or broken, and the copies in the assets stand in for them
   * - `current`: they must be there
   * - `guarded`: the command shows, makes or checks their copies, so it refuses those with a secret
   */
  readonly inputs: "unused" | "current" | "guarded";
  /** It prints these files, so those from outside the definition's directory need an approval. */
  readonly showsCopies?: boolean;
  /** Whose default versions count: those of the assets as they are, or those of the next render. A login needs none. */
  readonly versions?: "rendered" | "next";
  /** How much of the assets has to be intact. Without it, the command also works without assets. */
  readonly assets?: AssetsScope;
  /**
   * The keys in `secrets.age`:
   * - `use`: they are decrypted. If that fails, the command warns, and tries the keys that are there
   * - `change`: the command can change them or their recipients, so it stops unless they are current
   * - `fetch`: the same, and it takes keys from the masters, which no recipient may get without a new approval
   */
  readonly keys: "unused" | "use" | "change" | "fetch";
  /** Without this, and in a dry run, whatever the command changes in the assets stays in memory (`held_assets.ts`). */
  readonly writesAssets?: boolean;
  /** It creates or changes the settings of a cluster, so harmful ones are errors instead of warnings. */
  readonly changesSettings?: boolean;
  /** It uses the default versions of a definition with a pack, even before that key is there. */
  readonly writesPack?: boolean;
  /** Boot scripts that were edited by hand need the user's consent. */
  readonly runsBootScripts?: boolean;
  /** It has work on empty machines. Other commands that change machines say that there is no cluster yet. */
  readonly worksWithoutCluster?: boolean;
  /** It can start with a render, if the definition has changed. */
  readonly offersRender?: boolean;
  /** It chooses or reports versions, so it warns about old releases. Other commands do that if their plan installs one. */
  readonly namesVersions?: boolean;
  /** It also works in the middle of a merge, and with a damaged manifest. */
  readonly survivesConflicts?: boolean;
}

const logIn: Needs = { inputs: "unused", keys: "use", survivesConflicts: true };
const operate: Needs = {
  inputs: "unused",
  versions: "rendered",
  assets: "all",
  keys: "change",
  writesAssets: true,
};
const change: Needs = { ...operate, inputs: "current", changesSettings: true };

/** Each command that opens a definition or assets declares one of these. */
export const needs = {
  validate: {
    inputs: "guarded",
    versions: "next",
    keys: "unused",
    changesSettings: true,
    namesVersions: true,
  },
  show: { inputs: "current", versions: "next", keys: "use", namesVersions: true },
  look: { inputs: "guarded", versions: "next", keys: "use" },
  review: { inputs: "guarded", versions: "next", keys: "use", showsCopies: true },
  pack: { inputs: "guarded", versions: "next", keys: "use", writesPack: true, namesVersions: true },
  render: {
    inputs: "guarded",
    versions: "next",
    keys: "change",
    changesSettings: true,
    writesAssets: true,
    namesVersions: true,
  },
  logIn,
  forgetHostKey: { ...logIn, writesAssets: true },
  monitor: { ...logIn, versions: "rendered", namesVersions: true },
  /** Backups and kubeconfigs. */
  useKeys: { ...logIn, versions: "rendered", assets: "used" },
  restore: { ...operate, assets: "masters", keys: "use" },
  operate,
  reset: { ...operate, worksWithoutCluster: true },
  recoverAssets: { ...operate, keys: "fetch" },
  userData: { ...operate, inputs: "guarded", keys: "use", writesAssets: false },
  upgrade: { ...change, runsBootScripts: true, offersRender: true },
  install: { ...change, runsBootScripts: true, offersRender: true, worksWithoutCluster: true },
  adopt: { ...change, runsBootScripts: true, keys: "fetch" },
  exportAssets: { inputs: "unused", keys: "use", survivesConflicts: true },
  /** An import brings its own keys, and the encrypted file that belongs to them. */
  importAssets: { inputs: "unused", keys: "unused", writesAssets: true },
  nothing: { inputs: "unused", keys: "unused" },
} as const satisfies Record<string, Needs>;

/** Whether a command can change the keys or their recipients. */
export function changesKeys({ keys }: Needs): boolean {
  return keys === "change" || keys === "fetch";
}
