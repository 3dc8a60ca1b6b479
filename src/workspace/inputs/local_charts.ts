import { basename, join, resolve } from "node:path";
import { archivePath } from "../../definition/cluster_definition.ts";
import type { LocalChart } from "../../definition/definition_deps.ts";
import { formatLimit, maxFileSize } from "../../definition/limits.ts";
import { quote } from "../../text.ts";
import type { Files } from "../../ports.ts";
import { findInvalidRule, helmIgnore } from "../../definition/addons/helm_ignore.ts";
import { hiddenFileFilter, isHidden } from "../../definition/addons/hidden_files.ts";

type ChartReader = Pick<Files, "read" | "stat" | "list">;

/** A larger directory is probably not a chart. */
const maxFiles = 2000;

/**
 * Reads the charts that a definition names by their path.
 * @param directory of the definition
 */
export async function readLocalCharts(
  references: readonly string[],
  directory: string,
  files: ChartReader,
): Promise<Map<string, LocalChart>> {
  const charts = new Map<string, LocalChart>();
  for (const reference of new Set(references)) {
    charts.set(reference, await readChart(resolve(directory, reference), files));
  }
  return charts;
}

async function readChart(root: string, files: ChartReader): Promise<LocalChart> {
  const rules = await readIgnoreFile(root, files);
  const invalid = findInvalidRule(rules);
  if (invalid !== undefined) {
    const hint = "Helm knows no **, and a [ needs a ]";
    return {
      problem: `has the rule ${quote(invalid)} in its .helmignore, which Helm refuses`,
      hint,
    };
  }
  const isIgnored = helmIgnore(rules);
  const hidden: string[] = [];
  const visible = await readFiles(root, files, isIgnored, (path) => {
    if (isHidden(basename(path))) hidden.push(path);
    return !isHidden(basename(path));
  });
  if (visible.files === undefined) return visible;
  const isUsed = hiddenFileFilter(visible.files);
  if (!hidden.some(isUsed)) return visible;
  return await readFiles(
    root,
    files,
    isIgnored,
    (path) => !isHidden(basename(path)) || isUsed(path),
  );
}

async function readFiles(
  root: string,
  files: ChartReader,
  isIgnored: ReturnType<typeof helmIgnore>,
  isPartOfChart: (path: string) => boolean,
): Promise<LocalChart> {
  const found = new Map<string, Uint8Array>();
  const paths = [archivePath];
  let size = 0;
  for (const path of paths) {
    const kind = (await files.stat(join(root, path)))?.kind;
    if (kind === undefined) return {};
    if (path !== archivePath && isIgnored(path, kind === "directory")) continue;
    if (/[\p{Cc}\\]/u.test(path)) return { problem: `has a file with the name ${quote(path)}` };
    if (kind === "directory") {
      const names = await files.list(join(root, path));
      paths.push(...names.map((name) => join(path, name)).filter(isPartOfChart));
      if (paths.length > maxFiles) return { problem: `has more than ${maxFiles} files` };
      continue;
    }
    // A link in another person's chart could send any of the user's files to a master.
    if (kind !== "file") {
      return { problem: path === archivePath ? "is a link" : `has a link: ${quote(path)}` };
    }
    const bytes = await files.read(join(root, path), maxFileSize) ?? new Uint8Array();
    size += bytes.length;
    if (size > maxFileSize) return { problem: `is larger than ${formatLimit(maxFileSize)}` };
    found.set(path, bytes);
  }
  return { files: found };
}

async function readIgnoreFile(root: string, files: ChartReader): Promise<string> {
  const path = join(root, ".helmignore");
  if ((await files.stat(root))?.kind !== "directory") return "";
  if ((await files.stat(path))?.kind !== "file") return "";
  return new TextDecoder().decode(await files.read(path, maxFileSize));
}
