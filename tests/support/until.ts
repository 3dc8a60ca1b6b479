/** Milliseconds. Each check starts programs, and takes processor time from the cluster that it waits for. */
const maxPause = 1000;

/**
 * Repeats a check until it finds no problem.
 * @param description of the expected state, for the error
 * @param findProblem returns the current problem, or undefined
 * @returns the duration in seconds
 * @throws Error with the last problem after the timeout
 */
export async function until(
  seconds: number,
  description: string,
  findProblem: () => Promise<string | undefined>,
): Promise<number> {
  const start = performance.now();
  for (let pause = 250;; pause = Math.min(2 * pause, maxPause)) {
    const problem = await findProblem();
    const passed = (performance.now() - start) / 1000;
    if (problem === undefined) return passed;
    if (passed > seconds) throw new Error(`${description}: not within ${seconds} s: ${problem}`);
    await new Promise((resolve) => setTimeout(resolve, pause));
  }
}
