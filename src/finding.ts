/**
 * Something is wrong, maybe on one node. Every check reports this type, whether it looks at a definition, at the user's
 * files, at a machine or at a cluster. A check adds only what its own report needs, such as a place in the definition.
 */
export interface Finding {
  /** What is wrong, without the node's name. */
  readonly message: string;
  /** Absent if it is not about one node. */
  readonly node?: string | undefined;
  /** What the user can do. `DEFINITION` stands for the path of the definition. */
  readonly hint?: string | undefined;
  /** Further steps or other ways, one line each. */
  readonly moreHints?: readonly string[];
  /** An error must not pass for a finding, because its hints would be lost. */
  readonly hints?: never;
}

/** Says what is wrong in one line, with the name of the node. */
export function describeFinding({ node, message }: Finding): string {
  return node === undefined ? message : `${node}: ${message}`;
}

/** All its hints, in the form that an error has them. */
export function hintsOf({ hint, moreHints = [] }: Finding): string[] {
  return hint === undefined ? [] : [hint, ...moreHints];
}

/** For an error that does not stop the command. */
export function asFinding(error: { message: string; hints: readonly string[] }): Finding {
  const [hint, ...moreHints] = error.hints;
  return { message: error.message, hint, moreHints };
}
