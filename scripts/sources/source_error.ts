/** A source is wrong. */
export class SourceError extends Error {
  override readonly name = "SourceError";
}

/** The message of an error and of its cause, in one line. */
export function reason(error: unknown): string {
  if (!(error instanceof Error)) return `${error}`;
  const cause = error.cause === undefined ? "" : `: ${reason(error.cause)}`;
  return `${error.message}${cause}`.replace(/\s+/g, " ");
}
