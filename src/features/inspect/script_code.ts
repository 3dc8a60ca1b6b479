import { libraryFilesOf } from "../../assets/scripts/library.ts";
import { calledFunctions, shellFunctions } from "../../assets/scripts/shell_functions.ts";

/** A step as the boot script lists it. */
export interface ScriptStep {
  readonly name: string;
  /** A `step` runs its action only if its probe fails. An `await` only waits. A `hook` runs every time. */
  readonly kind: "step" | "await" | "hook";
  readonly deadlineSeconds: number;
  /** The names of its functions: for a `step` the probe and the action. */
  readonly functions: readonly string[];
}

/** `node`: the node's own steps. `cluster`: steps that one master runs for the whole cluster. */
export type ScriptPhase = "node" | "cluster";

/** Parses the steps of a phase from a script, in order. @returns an empty list if the script has no such phase */
export function scriptSteps(script: string, phase: ScriptPhase): readonly ScriptStep[] {
  // The lists come before hooks and files, which can contain any text.
  const head = script.split(/^readonly /m, 1)[0] ?? "";
  const list = new RegExp(`^${phase}_steps\\(\\) \\{\\n[^}]*`, "m").exec(head)?.[0] ?? "";
  const steps = knownLists.get(list) ?? parseSteps(list);
  knownLists.set(list, steps);
  return steps;
}

/** Thousands of nodes have the same list. And each piece of a text that stays would keep the whole script in memory. */
const knownLists = new Map<string, readonly ScriptStep[]>();

function parseSteps(list: string): ScriptStep[] {
  return [...list.matchAll(/^ +(step|wait_step|hook) +(\S+) +(\d+) +(.+)$/gm)]
    .map(([, kind = "", name = "", seconds, functions = ""]) => ({
      name,
      kind: kind === "wait_step" ? "await" : kind as ScriptStep["kind"],
      deadlineSeconds: Number(seconds),
      functions: functions.split(/ +/),
    }));
}

/** Code from one file. */
export interface Excerpt {
  /** Its path next to the boot scripts. */
  readonly file: string;
  readonly text: string;
}

/** These run the steps, and no step calls them. They are common words in messages. */
const runners = ["main", "run", "step", "hook", "report", "use"];

/** A boot script with the files of the library that it loads. */
export class ScriptCode {
  readonly #functions = new Map<string, string>();
  readonly #files = new Map<string, string>();

  /** @param sharedFiles texts by their path next to the script */
  constructor(name: string, script: string, readonly sharedFiles: ReadonlyMap<string, string>) {
    const loaded = libraryFilesOf(script).filter((libraryFile) =>
      !libraryFile.startsWith("services/")
    )
      .map((libraryFile) =>
        [`lib/${libraryFile}`, sharedFiles.get(`lib/${libraryFile}`) ?? ""] as const
      );
    for (const [file, text] of [...loaded, [name, script] as const]) {
      for (const [called, code] of shellFunctions(text)) {
        if (runners.includes(called)) continue;
        this.#functions.set(called, code);
        this.#files.set(called, file);
      }
    }
  }

  /** The functions of a step, then all that they call, then the services that they install. */
  of({ functions }: Pick<ScriptStep, "functions">): Excerpt[] {
    const names = new Set([...functions, ...calledFunctions(functions.join(" "), this.#functions)]);
    const byFile = Map.groupBy(names, (name) => this.#files.get(name) ?? "");
    const excerpts = [...byFile].map(([file, inFile]) => ({
      file,
      text: inFile.map((name) => this.#functions.get(name)).join("\n"),
    }));
    const services = excerpts.filter(({ file }) => file.startsWith("lib/"))
      .flatMap(({ text }) => text.match(/(?<=\bservice_script )\w+\.sh/g) ?? [])
      .map((name) => `lib/services/${name}`);
    return [
      ...excerpts,
      ...services.map((file) => ({ file, text: this.sharedFiles.get(file) ?? "" })),
    ];
  }
}

/** The lines of a script that another one does not have, with their numbers. */
export function ownLines(script: string, other: ReadonlySet<string>): [number, string][] {
  return script.split("\n").flatMap((line, index) => other.has(line) ? [] : [[index + 1, line]]);
}
