import { existsSync } from "node:fs";
import { z } from "zod";
import { repositoryRoot } from "../repository_files.ts";
import type { Source } from "./choose_way.ts";

/** The demo's files. Disks and build results are elsewhere. */
export const directory = `${repositoryRoot}demo`;
/** Returns the path of a file in the demo's directory. */
export const inDemo = (name: string): string => `${directory}/${name}`;

/** How to find the demo's machines again. It is stored in `demo/demo.json`. */
export interface DemoState {
  readonly source: Source;
  /** The program that manages the machines, and the environment variables that select them. */
  readonly machines: string;
  readonly env: Readonly<Record<string, string>>;
}

const stateSchema = z.strictObject({
  source: z.enum(["public", "mirror"]),
  machines: z.string(),
  env: z.record(z.string(), z.string()),
});

/** Builds a local mirror, and manages machines that install everything from it. */
export const labProgram = `${repositoryRoot}tests/lab/lab`;

/** Selects the machines for a source of packages. The two programs have differently named settings. */
export function stateFor(source: Source): DemoState {
  const name = Deno.env.get("HAKUBE_DEMO_NAME") ?? "demo";
  const net = Deno.env.get("HAKUBE_DEMO_NET") ?? "10.90.0";
  const inherit = (variable: string) => {
    const value = Deno.env.get(variable);
    return value === undefined ? {} : { [variable]: value };
  };
  if (source === "mirror") {
    const env = { HAKUBE_LAB_NAME: name, HAKUBE_LAB_NET: net, ...inherit("HAKUBE_LAB_CACHE") };
    return { source, machines: labProgram, env };
  }
  return {
    source,
    machines: `${repositoryRoot}infra-providers/nspawn/machines`,
    env: {
      HAKUBE_MACHINES_NAME: name,
      HAKUBE_MACHINES_NET: net,
      HAKUBE_MACHINES_UPLINK: "yes",
      ...inherit("HAKUBE_MACHINES_DIR"),
      ...inherit("HAKUBE_MACHINES_DNS"),
    },
  };
}

/** Selects a local mirror that downloads its programs where it can. */
export function prebuiltState(): DemoState {
  const state = stateFor("mirror");
  return { ...state, env: { ...state.env, HAKUBE_LAB_PREBUILT: "yes" } };
}

/** Whether the state is from {@link prebuiltState}. */
export function isPrebuilt({ env }: DemoState): boolean {
  return env["HAKUBE_LAB_PREBUILT"] === "yes";
}

/** The directory that will contain the machines' disks, which need the most space. */
export function diskDirectory(): string {
  return Deno.env.get("XDG_CACHE_HOME") ?? `${Deno.env.get("HOME")}/.cache`;
}

/** Reads the state of an existing demo. @returns undefined if there is none */
export async function readState(): Promise<DemoState | undefined> {
  if (!existsSync(inDemo("demo.json"))) return undefined;
  return stateSchema.parse(JSON.parse(await Deno.readTextFile(inDemo("demo.json"))));
}

/** Saves the state. Call it before you create machines, so that `demo:down` finds them. */
export async function writeState(state: DemoState): Promise<void> {
  await Deno.mkdir(directory, { recursive: true, mode: 0o700 });
  const text = `${JSON.stringify(state, null, 2)}\n`;
  await Deno.writeTextFile(inDemo("demo.json"), text, { mode: 0o600 });
}
