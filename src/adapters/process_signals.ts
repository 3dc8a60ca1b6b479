import { exitCodes } from "../errors.ts";

/** How long a command has to clean up after a signal that no person has typed. */
const secondsToEnd = 15;

/**
 * Calls a handler for these signals, instead of ending the process. But whatever the handler does, and whatever the
 * command waits for, SIGTERM and SIGHUP end it.
 * @returns a function that removes the handler
 */
export function onSignals<Signal extends Deno.Signal>(
  signals: readonly Signal[],
  handler: (signal: Signal) => void,
  seconds = secondsToEnd,
): () => void {
  const listeners = signals.map((signal) =>
    [signal, (): void => {
      if (signal !== "SIGINT") setTimeout(() => Deno.exit(exitCodes.interrupted), seconds * 1000);
      handler(signal);
    }] as const
  );
  for (const [signal, listener] of listeners) Deno.addSignalListener(signal, listener);
  return () => {
    for (const [signal, listener] of listeners) Deno.removeSignalListener(signal, listener);
  };
}
