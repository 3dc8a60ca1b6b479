import * as z from "zod";
import type { ScriptInputs, ScriptRuns } from "../runs/script_runs.ts";
import type { ScriptName } from "../spec/scripts.ts";

/** A file in `lib/operations` that a stage can run. */
export interface PlannedScript {
  readonly name: ScriptName;
  /** Those that the plan decides. Others depend on the node, or on what hakube finds on its way. */
  readonly parameters: ScriptInputs;
  /** More values, which come from a risk that the user has agreed to. The runner adds them to each run. */
  readonly agreed?: ScriptInputs;
  /** Names of the nodes that run it. Default: any node of its stage. */
  readonly nodes?: readonly string[];
}

/** The fields that the runner adds to each plan. */
export const scriptsField = {
  scripts: z.array(z.object({
    operation: z.string().describe("Name of a file in `scripts/lib/operations`, without `.sh`."),
    parameters: z.record(z.string(), z.string()).describe("Those that the plan decides."),
  })).optional().describe(
    "What can run as root besides boot scripts. Only the command's first plan has it, if there is any.",
  ),
  failedLogins: z.array(z.object({
    node: z.string().describe("Name of the node."),
    failure: z.string().describe(
      "For example `unreachable`, `login-refused`, `host-key-changed` or `removed`.",
    ),
    message: z.string().describe("The reason, for people."),
    isLeftOut: z.boolean().describe(
      "Whether it misses the change. Then the exit code is 5, also in a dry run.",
    ),
  })).optional().describe(
    "Nodes to which hakube cannot log in. Only the command's first plan has it, if there are any.",
  ),
  undoes: z.array(z.object({
    by: z.string().describe("`user@host`."),
    at: z.string().describe("In ISO 8601."),
    parts: z.array(z.string()).describe("What that change has touched, for people."),
  })).optional().describe(
    "With `--allow-old-files`: the changes that your files lack, and that this plan undoes. Only the command's first plan has it.",
  ),
  lastChange: z.object({
    startedBy: z.string().describe("`user@host`."),
    startedAt: z.string().describe("In ISO 8601, by the clock of the master."),
  }).optional().describe(
    "The last run on a master that could change the cluster. Only the command's first plan has it.",
  ),
};

/** A script as the field `scripts` has it. */
export function scriptFields(
  { name, parameters }: PlannedScript,
): { operation: string; parameters: ScriptInputs } {
  return { operation: name, parameters };
}

/** Values for a script. It gets `yes` or `no` for a boolean. */
export type ScriptValues = Readonly<Record<string, string | number | boolean>>;

/** Turns values into the text that a script reads. */
export function toInputs(values: ScriptValues): ScriptInputs {
  const text = (value: ScriptValues[string]): string =>
    typeof value === "boolean" ? value ? "yes" : "no" : `${value}`;
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, text(value)]));
}

/**
 * Names the scripts of a procedure that get the same parameters.
 * @param names `false` stands for one that the stage does not need this time
 */
export function scriptsOf(
  names: readonly (ScriptName | false)[],
  values: ScriptValues = {},
): PlannedScript[] {
  const parameters = toInputs(values);
  return names.flatMap((name) => name === false ? [] : [{ name, parameters }]);
}

/** Removes repetitions from a list of scripts, and leaves out their nodes. */
export function distinctScripts(scripts: readonly PlannedScript[]): PlannedScript[] {
  const plain = scripts.map(({ name, parameters, agreed }) => (
    { name, parameters: { ...parameters, ...agreed } }
  ));
  return [...new Map(plain.map((script) => [JSON.stringify(script), script])).values()];
}

/** One line for each set of parameters, with the files that get them. */
export function listScripts(scripts: readonly PlannedScript[]): string[] {
  const groups = Map.groupBy(
    scripts,
    ({ parameters }) => Object.entries(parameters).map((pair) => pair.join("=")).join(" "),
  );
  return [...groups].map(([words, group]) =>
    `  ${group.map(({ name }) => `${name}.sh`).join(", ")}${words && ` with ${words}`}`
  );
}

/** Runs only what the user has seen in the plan. Anything else is a bug in hakube, so it throws an Error. */
export function onlyPlanned(
  runs: Pick<ScriptRuns, "run">,
  scripts: readonly PlannedScript[],
): Pick<ScriptRuns, "run"> {
  return {
    async run(node, name, inputs = {}, onMessage) {
      const planned = scripts.find((script) =>
        script.name === name &&
        Object.entries(script.parameters).every(([name, value]) => inputs[name] === value)
      );
      if (!planned) throw new Error(`the plan has no script ${name} with these parameters`);
      return await runs.run(node, name, { ...inputs, ...planned.agreed }, onMessage);
    },
  };
}
