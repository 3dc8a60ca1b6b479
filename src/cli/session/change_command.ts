import type { Operation } from "../../operations/change.ts";
import type { CommandContext } from "../cli_context.ts";
import type { ChangeOptions } from "./run_change.ts";

/**
 * The action of a command that changes machines. Its code is loaded only now, so that other commands start quickly.
 * @param path of the definition
 * @param operation imports the operation, and gives it the user's request
 */
export async function runOperation(
  path: string,
  command: { optsWithGlobals(): ChangeOptions },
  context: CommandContext,
  operation: () => Promise<Operation>,
): Promise<void> {
  const [{ runChange }, requested] = await Promise.all([import("./run_change.ts"), operation()]);
  context.setExitCode(await runChange(path, requested, command.optsWithGlobals(), context));
}
