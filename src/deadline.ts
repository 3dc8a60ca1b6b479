/**
 * Waits for `work`, but no longer than a number of seconds.
 * @param late makes the error to throw when the time is up; the work itself continues
 */
export async function withDeadline<Result>(
  work: Promise<Result>,
  seconds: number,
  late: () => Error,
): Promise<Result> {
  const { promise, reject } = Promise.withResolvers<never>();
  const timer = setTimeout(() => reject(late()), seconds * 1000);
  try {
    return await Promise.race([work, promise]);
  } finally {
    clearTimeout(timer);
  }
}

/** Waits for the work, or throws the error as soon as the signal is aborted. */
export async function unlessAborted<Result>(
  work: Promise<Result>,
  signal: AbortSignal,
  error: Error,
): Promise<Result> {
  const { promise, reject } = Promise.withResolvers<never>();
  const abort = (): void => reject(error);
  signal.addEventListener("abort", abort);
  if (signal.aborted) abort();
  try {
    return await Promise.race([promise, work]);
  } finally {
    // The loser of a race keeps the result in memory for as long as it can still settle.
    signal.removeEventListener("abort", abort);
  }
}
