/** The value of a shell variable: a word, an array, or an associative array. */
export type ShellValue = string | readonly string[] | ReadonlyMap<string, string>;

/** Variables that belong together. */
export interface ValueGroup {
  /** Lines of a comment. */
  readonly comment: readonly string[];
  readonly values: Readonly<Record<string, ShellValue>>;
  /** These identify a script. They are on one line, where earlier releases of hakube look for them too. */
  readonly isReadonly?: boolean;
}

/** Makes a group with one line of comment. */
export function group(comment: string, values: ValueGroup["values"]): ValueGroup {
  return { comment: [comment], values };
}

/** Writes a condition as the library tests it. */
export function yesOrNo(condition: boolean): string {
  return condition ? "yes" : "no";
}
