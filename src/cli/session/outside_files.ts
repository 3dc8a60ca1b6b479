import { InterruptedError, UsageError } from "../../errors.ts";
import type { Prompter } from "../../ports.ts";
import { safe, safeLines } from "../../safe_text.ts";
import {
  findOutsideFiles,
  findUnapproved,
  type OutsideFile,
  readApprovals,
} from "../../workspace/inputs/approved_files.ts";
import { assertNoKeyIsNamed } from "../../workspace/inputs/guard_inputs.ts";
import type { RenderTarget } from "../../workspace/inputs/input_files.ts";
import type { CommandContext } from "../cli_context.ts";
import { warn } from "../output/terminal.ts";

/**
 * Lets the user confirm the files that a definition takes from outside its directory, once on each computer.
 * @param allowed `--allow-outside-files`
 * @returns all of them
 * @throws UsageError without a terminal; InterruptedError when the answer is no
 */
export async function confirmOutsideFiles(
  target: RenderTarget,
  allowed: boolean,
  context: CommandContext,
  receivers: "nodes" | "servers" = "nodes",
): Promise<OutsideFile[]> {
  const outside = await findOutsideFiles(target, context);
  const { toAsk, toWarn } = await findUnapproved(allowed ? [] : outside, target, context);
  if (toAsk.length > 0) {
    await confirm(
      toAsk.map(({ line, inputs }) =>
        inputs.some(({ copy }) => copy) ? `${line}; a plain copy goes into the assets` : line
      ),
      receivers,
      context.ports.prompter,
    );
  }
  for (const { line } of toWarn) {
    warn(
      context.terminal,
      `the ${receivers} get ${line}, which is hidden, or not in the definition's directory`,
    );
  }
  return outside;
}

/**
 * Assets from a pull need no render, but their definition may name another of the user's secrets. A computer that has never
 * rendered has no approvals to compare with, so there only the plan lists these files.
 */
export async function confirmPulledSecrets(
  target: RenderTarget,
  allowed: boolean,
  context: CommandContext,
): Promise<void> {
  const secrets = { ...target, inputs: target.inputs.filter(({ kind }) => kind === "secret") };
  await assertNoKeyIsNamed(secrets, context);
  if (await readApprovals(context.ports.files, target.assetsDir) !== undefined) {
    await confirmOutsideFiles(secrets, allowed, context);
  }
}

async function confirm(
  outside: readonly string[],
  receivers: "nodes" | "servers",
  prompter: Prompter,
): Promise<void> {
  if (!prompter.interactive) {
    throw new UsageError(
      `the definition sends files to the ${receivers} that are hidden, or not in its directory`,
      [
        ...outside,
        `if the ${receivers} may have these files, add --allow-outside-files`,
      ],
    );
  }
  const list = safeLines(outside.map((line) => `  ${line}`));
  const question =
    safe`The definition sends files to the ${receivers} that are hidden, or not in its directory:\n${list}May the ${receivers} have these files?`;
  if (!await prompter.confirm(question)) throw new InterruptedError("nothing was changed");
}
