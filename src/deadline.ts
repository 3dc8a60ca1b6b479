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
export function unlessAborted<Result>(
  work: Promise<Result>,
  signal: AbortSignal,
  error: Error,
): Promise<Result> {
  const { promise, reject } = Promise.withResolvers<never>();
  signal.addEventListener("abort", () => reject(error), { once: true });
  promise.catch(() => {});
  return Promise.race([work, promise]);
}
