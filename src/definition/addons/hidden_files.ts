import { posix } from "node:path";
import type { ChartFiles } from "../cluster_definition.ts";

/**
 * Helm loads all hidden files of a chart, but only a template can use one. hakube copies a chart into Git, so it leaves
 * out those that no template can mean, such as `.env`.
 */

/** Version control, editors and file managers create these. */
function isToolFile(name: string): boolean {
  return /^\.(git.*|hg.*|svn|bzr.*|idea|vscode|DS_Store|_.*|#.*|.*\.sw[a-p]|hakube-.*)$/.test(name);
}

/** Whether this is a hidden file or directory, apart from the one that Helm itself reads. */
export function isHidden(name: string): boolean {
  return name.startsWith(".") && name !== ".helmignore";
}

/**
 * @param visible the chart without hidden files
 * @returns whether a hidden file or directory belongs to the chart
 */
export function hiddenFileFilter(visible: ChartFiles): (path: string) => boolean {
  const texts = [...visible].filter(([path]) => /(^|\/)(templates\/|values\.yaml$)/.test(path))
    .map(([, bytes]) => new TextDecoder().decode(bytes));
  const readsFiles = texts.some((text) => /\.Files\b/.test(text));
  return (path) => {
    const [directory, name] = [posix.dirname(path), posix.basename(path)];
    if (!readsFiles || /^(templates|charts)$/.test(posix.basename(directory))) return false;
    if (texts.some((text) => text.includes(`${name}"`) || text.includes(`: ${name}\n`))) {
      return true;
    }
    // Next to Chart.yaml are the settings of tools. Below that, a pattern such as files/** can mean any file.
    return !isToolFile(name) && !visible.has(posix.join(directory, "Chart.yaml"));
  };
}
