import { posix } from "node:path";
import type { ChartFiles } from "../cluster_definition.ts";
import { helmIgnore } from "./helm_ignore.ts";

/**
 * Helm loads all hidden files of a chart, but only a template can use one. hakube copies a chart into Git, so it leaves
 * out those that no template can mean, such as `.env`.
 */

/** Version control, editors and file managers create these. */
function isToolFile(name: string): boolean {
  return /^\.(git(?!config$).*|hg.*|svn|bzr.*|idea|vscode|DS_Store|_.*|#.*|.*\.sw[a-p]|hakube-.*)$/
    .test(name);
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
  const textsOf = (paths: RegExp): string[] =>
    [...visible].filter(([path]) => paths.test(path)).map(([, bytes]) =>
      new TextDecoder().decode(bytes)
    );
  const [templates, values] = [textsOf(/(^|\/)templates\//), textsOf(/(^|\/)values\.yaml$/)];
  if (![...templates, ...values].some((text) => /\.Files\b/.test(text))) return () => false;
  const names = [...[...templates, ...values].flatMap(quotedWords), ...values.flatMap(plainValues)]
    // An absolute path is one in a container.
    .filter((path) => !/^[/~$]/.test(path)).flatMap((path) => path.split("/"))
    .filter((name) => /^\.\w/.test(name));
  const isNamed = helmIgnore([...new Set(names)].join("\n"));
  return (path) => {
    const [directory, name] = [posix.dirname(path), posix.basename(path)];
    if (/^(templates|charts)$/.test(posix.basename(directory))) return false;
    if (name !== ".git" && isNamed(name, false)) return true;
    // Next to Chart.yaml are the settings of tools. Below that, a pattern such as files/** can mean any file.
    return !isToolFile(name) && !visible.has(posix.join(directory, "Chart.yaml"));
  };
}

/** Without quotes, `.env` in a template is a field. */
function quotedWords(text: string): string[] {
  return text.match(/(?<=["`])[^\s"`]{1,255}(?=["`])/g) ?? [];
}

function plainValues(text: string): string[] {
  return text.replaceAll(/(^|\s)#.*/g, "").match(
    /(?<=[:,-] |[[',])[\w./*-]{1,255}(?=['\],]| ?\}(?!\})| {0,80}$)/gm,
  ) ?? [];
}
