import { FILE_HEADERS_ONLY, formatPatch, type StructuredPatch } from "diff";
import * as z from "zod";
import type { PreviewedFile } from "../../assets/preview_render.ts";
import { differenceSchema } from "../../cluster/compare/difference.ts";
import { type ClusterSpec, scriptPath } from "../../spec/spec.ts";
import { listNames, showHiddenCharacters } from "../../text.ts";
import { type DocumentFields, jsonDocument } from "../../json_document.ts";
import { type Printable, safe, safeLines, type SafeText } from "../../safe_text.ts";
import { ScriptComparer, type ScriptPatch } from "./compare_scripts.ts";
import { styled } from "./terminal.ts";

const differenceShape = z.object({
  path: z.string().describe("Path relative to the assets directory."),
  change: z.enum(["new", "content", "mode", "deleted"])
    .describe("`new` if the file does not exist yet, `mode` if only its mode would change."),
  text: z.string().describe("Text such as `would change, +3 -1`."),
  secret: z.boolean().describe("Whether the file is a secret. Its content is never shown."),
  diff: z.string().optional()
    .describe(
      "Unified diff. Present for scripts that exist already, and for the files of add-ons.",
    ),
});

const unreachableNodeShape = z.object({
  node: z.string().describe("Name of the node."),
  reason: z.string().describe("Why it could not be compared."),
});

export const diffDocument = jsonDocument("Diff", {
  commands: ["diff"],
  meaning: "What `hakube render` would change. Secrets are listed by name only.",
}, {
  against: z.enum(["assets", "nodes"])
    .describe("Compared with the assets, or with the scripts that last ran on the nodes."),
  onlyScripts: z.boolean().describe(
    "Whether only boot scripts were compared: on the nodes, or in a clone without private keys.",
  ),
  different: z.boolean().describe("Whether there are differences."),
  files: z.array(differenceShape).describe("Files that differ, sorted by path."),
  differences: z.array(differenceSchema).optional()
    .describe("With `--against nodes`: settings, services and files that differ, as in `status`."),
  unreachable: z.array(unreachableNodeShape).optional()
    .describe("With `--against nodes`: nodes that could not be compared."),
});

/** How to show differences. */
export interface DiffTextOptions {
  /** Use the same colors as git. */
  readonly color: boolean;
  /** Show the change for each file. */
  readonly each: boolean;
  /** The name and the addresses of the node that a script belongs to, by path. */
  readonly ownWords: ReadonlyMap<string, readonly string[]>;
}

/** The {@link DiffTextOptions.ownWords} of a cluster. */
export function wordsOfScripts({ definition, nodes }: ClusterSpec): DiffTextOptions["ownWords"] {
  return new Map(nodes.map(({ node: { nodeName, privateIP, publicIP } }) => [
    scriptPath(definition, nodeName),
    [nodeName, privateIP, publicIP],
  ]));
}

/**
 * Lists the files that differ, one per line, followed by the diffs of scripts. A change that is the same in several
 * files, for example a new version on a hundred nodes, is shown once.
 */
export function diffText(files: readonly FileDifference[], options: DiffTextOptions): SafeText {
  const { color, each } = options;
  const lines = files.map(({ path, text }) => safe`${styled({ color }, "bold", path)}: ${text}`);
  const groups = each
    ? files.map((file) => ({ file, same: [], part: [] }))
    : groupByChange(files, options);
  return safe`${safeLines(lines)}${groups.map((group) => groupText(group, color))}`;
}

/** A change, and the files that are not shown because they change in the same way. */
interface ChangeGroup {
  readonly file: FileDifference;
  readonly same: string[];
  /** Files with only some of the changed lines, for example workers with fewer images than masters. */
  readonly part: string[];
}

/** Groups files whose changed lines are all in the diff of one of them. The order stays the same. */
function groupByChange(
  files: readonly FileDifference[],
  { ownWords }: DiffTextOptions,
): ChangeGroup[] {
  const changes = new Map(
    files.flatMap((file) =>
      file.patch === undefined
        ? []
        : [[file, changedLines(file.patch, ownWords.get(file.path) ?? [])] as const]
    ),
  );
  const groups = new Map<ReadonlySet<string>, ChangeGroup>();
  const byLength = [...changes].sort(([, one], [, other]) => other.size - one.size);
  for (const [file, lines] of byLength) {
    const shown = groups.keys().find((others) => lines.isSubsetOf(others));
    if (shown === undefined) groups.set(lines, { file, same: [], part: [] });
    else groups.get(shown)?.[shown.size === lines.size ? "same" : "part"].push(file.path);
  }
  const shown = new Map(groups.values().map((group) => [group.file, group]));
  return files.flatMap((file) => shown.get(file) ?? []);
}

/**
 * Returns the changed lines of a file without their context. If lines are replaced one by one, each pair counts for
 * itself.
 * @param ownWords are masked, because they are different in each script
 */
function changedLines({ hunks }: StructuredPatch, ownWords: readonly string[]): Set<string> {
  const words = ownWords.map((word) => word.replaceAll(".", "\\.")).join("|");
  const own = new RegExp(`(?<![\\w.-])(?:${words})(?![\\w-]|\\.\\w)`, "g");
  const changes = hunks.flatMap(({ lines }) => changedBlocks(lines)).flatMap((block) => {
    const removed = block.filter((line) => line.startsWith("-"));
    const added = block.filter((line) => line.startsWith("+"));
    return removed.length === added.length
      ? removed.map((line, index) => `${line}\n${added[index]}`)
      : [block.join("\n")];
  });
  return new Set(changes.map((text) => words === "" ? text : text.replace(own, "\0")));
}

/** Returns the lines between those that stay the same. */
function changedBlocks(lines: readonly string[]): string[][] {
  const blocks: string[][] = [[]];
  for (const line of lines) {
    if (line.startsWith(" ")) blocks.push([]);
    else blocks.at(-1)?.push(line);
  }
  return blocks.filter((block) => block.length > 0);
}

function groupText({ file, same, part }: ChangeGroup, color: boolean): SafeText {
  if (file.patch === undefined) return safe``;
  const notes = [["same change", same], ["part of this change", part]] as const;
  return safeLines([
    "",
    ...notes.filter(([, paths]) => paths.length > 0).map(([what, paths]) =>
      styled({ color }, "dim", `# ${what} in ${listNames(paths, 3)}`)
    ),
    ...showHiddenCharacters(patchText(file.patch)).trimEnd().split("\n").map((line) =>
      coloredLine(line, color)
    ),
  ]);
}

function coloredLine(text: string, color: boolean): Printable {
  if (/^(?:---|\+\+\+) [ab]\//.test(text)) return styled({ color }, "bold", text);
  if (text.startsWith("@@")) return styled({ color }, "cyan", text);
  if (text.startsWith("+")) return styled({ color }, "green", text);
  return text.startsWith("-") ? styled({ color }, "red", text) : text;
}

/** The differences as JSON. */
export function diffFields(
  against: "assets" | "nodes",
  files: readonly FileDifference[],
  unreachable: readonly z.infer<typeof unreachableNodeShape>[],
  onlyScripts: boolean,
  inEffect: readonly z.infer<typeof differenceSchema>[] = [],
): DocumentFields<typeof diffDocument> {
  return {
    kind: "Diff",
    against,
    onlyScripts: onlyScripts || against === "nodes",
    different: files.length + inEffect.length > 0,
    files: files.map(({ path, change, text, isSecret, patch }) => ({
      path,
      change,
      text,
      secret: isSecret,
      diff: patch === undefined ? undefined : patchText(patch),
    })),
    differences: against === "nodes" ? inEffect : undefined,
    unreachable: against === "nodes" ? unreachable : undefined,
  };
}

export interface FileDifference {
  readonly path: string;
  readonly change: PreviewedFile["change"];
  /** Printed after the path, for example `would change, +3 -1`. */
  readonly text: string;
  readonly isSecret: boolean;
  /** Only for scripts that exist already, and for the files of add-ons. */
  readonly patch: StructuredPatch | undefined;
}

/** What a render would do with files. There is no patch for secrets and certificates. */
export function assetDifferences(files: readonly PreviewedFile[]): FileDifference[] {
  const comparer = new ScriptComparer();
  return files.map((file) => assetDifference(file, comparer));
}

function assetDifference(file: PreviewedFile, comparer: ScriptComparer): FileDifference {
  const { path, change, isSecret, texts } = file;
  // Other new files are hakube's own, and have thousands of lines.
  const isShown = change === "content" || change === "new" && path.includes("/cluster/addons/");
  const patch = texts !== undefined && isShown
    ? comparer.compare(path, texts.before, texts.after)
    : undefined;
  const size = patch === undefined || change === "new" ? "" : `, ${patchSize(patch)}`;
  return { path, change, text: `${describeChange(file)}${size}`, isSecret, patch };
}

function describeChange({ change, reason, texts }: PreviewedFile): string {
  if (change === "mode") return `would have its ${reason}`;
  if (change === "new") {
    return texts === undefined
      ? "would be created"
      : `would be created, ${lineCount(texts.after)} lines`;
  }
  return reason === "changed" ? "would change" : `would be ${reason}`;
}

/**
 * Compares a node's new boot script with the one that last ran there.
 * @param before undefined when none has run yet
 * @returns undefined when they are the same
 */
export function scriptDifference(
  path: string,
  before: string | undefined,
  after: string,
  comparer: ScriptComparer = new ScriptComparer(),
): FileDifference | undefined {
  if (before === after) return undefined;
  const isSecret = false;
  if (before === undefined) {
    const text = `has not run yet, ${lineCount(after)} lines`;
    return { path, change: "new", text, isSecret, patch: undefined };
  }
  const patch = comparer.compare(path, before, after);
  return {
    path,
    change: "content",
    text: `differs from the script that last ran, ${patchSize(patch)}`,
    isSecret,
    patch,
  };
}

function lineCount(text: string): number {
  return text.split("\n").length - 1;
}

/** A unified diff for `patch -p1`. */
function patchText(patch: StructuredPatch): string {
  return formatPatch(patch, FILE_HEADERS_ONLY);
}

/** The number of added and removed lines, for example `+3 -1`. */
function patchSize({ hunks, isRough }: ScriptPatch): string {
  const lines = hunks.flatMap((hunk) => hunk.lines);
  const count = (sign: string) => lines.filter((line) => line.startsWith(sign)).length;
  const note = isRough
    ? " (gave up comparing a large change: all its lines count as replaced)"
    : "";
  return `+${count("+")} -${count("-")}${note}`;
}
