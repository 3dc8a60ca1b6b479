import type { Operation } from "../../operations/plan.ts";
import type { CommandContext } from "../cli_context.ts";
import type { PlanOptions } from "./run_plan.ts";

/**
 * The action of a command that changes machines. Its code is loaded only now, so that other commands start quickly.
 * @param path of the definition
 * @param operation imports the operation, and gives it the user's request
 */
export async function runOperation(
  path: string,
  command: { optsWithGlobals(): PlanOptions },
  context: CommandContext,
  operation: () => Promise<Operation>,
): Promise<void> {
  const [{ runPlan }, requested] = await Promise.all([import("./run_plan.ts"), operation()]);
  context.setExitCode(await runPlan(path, requested, command.optsWithGlobals(), context));
}
