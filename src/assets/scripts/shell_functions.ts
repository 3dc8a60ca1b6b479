/** A piece of a script: a function with the comment above it, or the text between two functions. */
export interface ShellPiece {
  /** Of the function. */
  readonly name: string | undefined;
  /** Whole lines, each with its line feed. */
  readonly text: string;
}

/**
 * Splits one of hakube's scripts into pieces, which together are its text. A function starts and ends in the first
 * column, or is on one line. A brace in a here-document does not end it.
 */
export function shellPieces(script: string): ShellPiece[] {
  const pieces: ShellPiece[] = [];
  let name: string | undefined;
  let lines: string[] = [];
  let delimiter: string | undefined;
  const finish = (end: number): void => {
    if (end > 0) pieces.push({ name, text: lines.slice(0, end).join("") });
    [name, lines] = [undefined, lines.slice(end)];
  };
  for (const line of script.match(/[^\n]*\n|[^\n]+/g) ?? []) {
    const isText = delimiter !== undefined;
    if (line === `${delimiter}\n`) delimiter = undefined;
    else if (!isText) delimiter = hereDocument.exec(line)?.[1];
    const starts = isText || name !== undefined ? undefined : /^(\w+)\(\) [{(]/.exec(line)?.[1];
    if (starts !== undefined) {
      finish(lines.findLastIndex((above) => !above.startsWith("#")) + 1);
      name = starts;
    }
    lines.push(line);
    const end = starts === undefined ? /^[})](?: \d?>\S+)?\n?$/ : / \}(?: #.*)?\n?$/;
    if (!isText && name !== undefined && end.test(line)) finish(lines.length);
  }
  finish(lines.length);
  return pieces;
}

const hereDocument = /^(?! *#).*?(?<!<)<<'?([A-Z_]+)\b/;

/** The functions of some scripts, by name. */
export function shellFunctions(...scripts: readonly string[]): Map<string, string> {
  return new Map(
    scripts.flatMap(shellPieces).flatMap(({ name, text }) =>
      name === undefined ? [] : [[name, text] as const]
    ),
  );
}

/** Removes the lines that are only a comment. Files on the nodes keep the line by which hakube recognizes them. */
export function withoutComments(text: string): string {
  return text.replaceAll(/^ *#(?: (?!Written by hakube).*)?\n/gm, "");
}

/** Also removes the comments after code, and empty lines. It is only right for the library, which a test checks. */
export function onlyCode(text: string): string {
  return withoutComments(text).replaceAll(/(?<=\S) # [^"\n]*$/gm, "").replaceAll(/^\n/gm, "");
}

/**
 * Removes indentation, and joins the lines that a backslash continues. Here-documents stay as they are.
 * {@link shellPieces} cannot split the result.
 */
export function withoutLayout(text: string): string {
  let delimiter: string | undefined;
  return text.replaceAll(/[^\n]*\n|[^\n]+/g, (line) => {
    if (delimiter === undefined) {
      delimiter = hereDocument.exec(line)?.[1];
      return line.replace(/^ +/, "").replace(/ \\\n$/, " ");
    }
    if (line === `${delimiter}\n`) delimiter = undefined;
    return line;
  });
}

/**
 * The functions that a text may call, directly or through others, each before those that it calls. Every word counts as
 * a call, also in a message, so that none is missing.
 */
export function calledFunctions(text: string, functions: ReadonlyMap<string, string>): string[] {
  const found = new Set<string>();
  const visit = (code: string): void => {
    for (const word of wordsOf(code)) {
      const called = functions.get(word);
      if (called === undefined || found.has(word)) continue;
      found.add(word);
      visit(called);
    }
  };
  visit(text);
  return [...found];
}

/** Also finds the words that `{ca,package}_files` stands for. */
function wordsOf(code: string): string[] {
  const expanded = withoutComments(code).replaceAll(
    /\{([\w,]+,\w+)\}(\w+)/g,
    (_, starts: string, end: string) => starts.split(",").map((start) => start + end).join(" "),
  );
  return expanded.match(/(?<![\w$/.-])\w+(?![\w/-])/g) ?? [];
}
