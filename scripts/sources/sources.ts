import { dirname, resolve } from "node:path";
import { parseArgs } from "node:util";
import { denoClock } from "../../src/adapters/deno_clock.ts";
import { denoFiles } from "../../src/adapters/deno_files.ts";
import { clusterSpec } from "../../src/spec/cluster_spec.ts";
import { neededSources } from "../../src/spec/sources/needed_sources.ts";
import { systems } from "../../src/spec/sources/systems.ts";
import { loadDefinition } from "../../src/workspace/load_definition.ts";
import { allNodes, type ClusterDefinition } from "../../src/definition/cluster_definition.ts";
import { DefinitionError } from "../../src/errors.ts";
import { catalogPins } from "../catalog/read_catalog.ts";
import { printLine } from "../print_line.ts";
import { defaultDefinitions } from "./default_definitions.ts";
import { runChecks } from "./run_checks.ts";
import { reason } from "./source_error.ts";
import { type SourceCheck, sourceChecks } from "./source_checks.ts";
import { uncheckedPins } from "./unchecked_pins.ts";

const usage =
  `Checks that the packages, keys, files and images that nodes download exist and are correct.

  deno task sources [OPTION...] [DEFINITION]

Without a definition, it checks the whole catalog on the public servers. Options can be repeated:

  --architecture NAME   only amd64 or arm64
  --system NAME         only ${systems.map(({ name }) => name).join(", ")}`;

/** @returns the exit code @throws Error if the command line or the definition is wrong */
async function checkSources(args: readonly string[]): Promise<number> {
  const list = { type: "string", multiple: true } as const;
  const { values, positionals: [path, ...others] } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: { architecture: list, system: list, help: { type: "boolean", short: "h" } },
  });
  if (values.help || others.length > 0) {
    printLine(usage);
    return values.help ? 0 : 2;
  }
  const architectures = choose(["amd64", "arm64"] as const, values.architecture);
  const names = choose(systems.map(({ name }) => name), values.system);
  const own = path === undefined ? undefined : await readDefinition(path);
  const managers = values.system ? undefined : own && allNodes(own).map((n) => n.packageManager);
  const checks = sourceChecks(own === undefined ? await defaultDefinitions() : [own], {
    architectures,
    systems: systems.filter(({ name, packageManager }) =>
      names.includes(name) && (managers?.includes(packageManager) ?? true)
    ),
  });
  const findings = await runChecks(checks, await readLogins(checks, dirname(path ?? ".")));
  // With options, the pins of other systems stay out on purpose.
  const pins = args.length === 0 ? await catalogPins() : [];
  for (const pin of uncheckedPins(pins, checks)) {
    findings.push({ severity: "problem", message: `${pin}: no default definition uses it` });
  }
  const unknown = own === undefined ? [] : neededSources(clusterSpec(own)).unknown;
  for (const what of unknown) printLine(`note: not checked: ${what}`);
  for (const { severity, message } of findings) printLine(`${severity}: ${message}`);
  const problems = findings.filter(({ severity }) => severity === "problem").length;
  printLine(`${checks.length} checks, ${problems} ${problems === 1 ? "problem" : "problems"}`);
  return problems === 0 ? 0 : 1;
}

function choose<Name extends string>(
  all: readonly Name[],
  wanted: readonly string[] = all,
): Name[] {
  const unknown = wanted.find((name) => !all.some((known) => known === name));
  if (unknown !== undefined) throw new Error(`"${unknown}" is not one of ${all.join(", ")}`);
  return all.filter((name) => wanted.includes(name));
}

async function readDefinition(path: string): Promise<ClusterDefinition> {
  const ports = { files: denoFiles, clock: denoClock };
  const readInput = (): Promise<Uint8Array> => new Response(Deno.stdin.readable).bytes();
  return (await loadDefinition(path, ports, readInput, { allowTwoMasters: true })).definition;
}

async function readLogins(
  checks: readonly SourceCheck[],
  directory: string,
): Promise<Map<string, string>> {
  const logins = new Map<string, string>();
  for (const file of new Set(checks.flatMap(({ mirror }) => mirror?.credentialsFile ?? []))) {
    const path = resolve(directory, file.replace(/^~(?=\/)/, Deno.env.get("HOME") ?? "~"));
    logins.set(file, (await Deno.readTextFile(path)).trim());
  }
  return logins;
}

if (import.meta.main) {
  try {
    Deno.exit(await checkSources(Deno.args));
  } catch (error) {
    printLine(`error: ${reason(error)}`);
    if (error instanceof DefinitionError) printLine("hint: hakube validate shows the problems");
    Deno.exit(2);
  }
}
