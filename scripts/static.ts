import { readdirSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { denoRun } from "./hand_over.ts";
import { runParts, type TaskPart } from "./task_parts.ts";

const deno = Deno.execPath();

const sources = ["src", "scripts"].flatMap((folder) => {
  const directory = fileURLToPath(new URL(`../${folder}`, import.meta.url));
  return readdirSync(directory, { recursive: true, encoding: "utf8" })
    .filter((path) => path.endsWith(".ts")).map((path) => `${folder}/${path}`);
});
const isTest = (path: string): boolean => path.endsWith("_test.ts");

/** The checks of `deno task static`. They only read the source. */
export const staticChecks: readonly TaskPart[] = [
  { name: "format", what: "the format of all files", commands: [[deno, "fmt", "--check"]] },
  { name: "lint", what: "Deno's rules for code", commands: [[deno, "lint", "--quiet"]] },
  {
    name: "types",
    what: "the types of all code",
    commands: [
      [deno, "check", "--quiet", "main.ts", ...sources.filter((path) => !isTest(path))],
      [deno, "check", "--quiet", "tests", ...sources.filter(isTest)],
    ],
  },
  {
    name: "layers",
    what: "that imports go in the right direction",
    commands: [denoRun("scripts", "scripts/check_layers.ts")],
  },
  {
    name: "docs",
    what: "all documentation, and the rules in docs/development/style.md",
    commands: [denoRun("scripts", "scripts/check_docs.ts")],
  },
];

if (import.meta.main) Deno.exit(await runParts("static", staticChecks, Deno.args));
