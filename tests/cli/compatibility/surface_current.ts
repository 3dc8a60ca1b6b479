import { stubContext } from "../../../scripts/reference/commands_reference.ts";
import { type JsonSchema, publishedSchemas } from "../../../scripts/reference/json_schema.ts";
import { repositoryFiles } from "../../../scripts/repository_files.ts";
import { isTest, type SourceFile } from "../../../scripts/source_file.ts";
import { bundledHooks } from "../../../src/assets/templates.ts";
import { olderNames } from "../../../src/earlier/json_names.ts";
import { buildProgram } from "../../../src/cli/program.ts";
import { definitionJsonSchema } from "../../../src/cli/reference/definition_json_schema.ts";
import { helpTopics } from "../../../src/cli/reference/help_topics.ts";
import { environmentPage } from "../../../src/cli/reference/pages/environment_page.ts";
import { proxyEnvironment } from "../../../src/spec/site/proxy.ts";
import { loadDefinition } from "../../../src/workspace/load_definition.ts";
import type { ClusterDefinition } from "../../../src/definition/cluster_definition.ts";
import { textFormats } from "../../../src/definition/text_formats.ts";
import { bugExitCode, exitCodes } from "../../../src/errors.ts";
import { rules as statusRules } from "../../../src/cluster/rules/rules.ts";
import { checkIds } from "../../../src/preflight/preflight_checks.ts";
import { ProgramFiles } from "../../support/fakes/cli_context.ts";
import { FixedClock } from "../../support/fakes/fixed_clock.ts";
import { createSurface, type Entry, type Surface } from "./surface.ts";
import {
  commandEntries,
  definitionEntries,
  documentEntries,
  hookVariableEntries,
  ruleNames,
} from "./surface_entries.ts";

/** Reads the surface of this source code. */
export async function currentSurface(): Promise<Surface> {
  const files = await repositoryFiles();
  const definition = await minimalDefinition();
  const variables = JSON.stringify(environmentPage().blocks).match(/HAKUBE_\w+/g) ?? [];
  return createSurface([
    ...commandEntries(buildProgram(stubContext(() => {}))),
    ...named("help topic", Object.keys(helpTopics)),
    ...exitCodeEntries(),
    ...named("variable", variables),
    ...definitionEntries(definitionJsonSchema() as JsonSchema, definition),
    ...named("preflight check", checkIds),
    ...hookEntries(files, definition),
    ...documentEntries(publishedSchemas()),
    ...named("rule", rules(files)),
  ]);
}

function named(type: string, names: readonly string[]): Entry[] {
  return names.map((name) => [`${type} ${name}`]);
}

/** The snapshots contain the results for these values, so do not change them. */
async function minimalDefinition(): Promise<ClusterDefinition> {
  const files = new ProgramFiles();
  const masters = [1, 2, 3].map((n) => ({ nodeName: `m${n}`, privateIP: `10.0.0.${n}` }));
  const workers = [{ nodeName: "w1", privateIP: "10.0.0.4" }];
  const written = { masterLoadBalancerAddress: "10.0.0.9", masters, workers };
  files.edit("/cluster.json", JSON.stringify(written));
  const { definition } = await loadDefinition(
    "/cluster.json",
    { files, clock: new FixedClock() },
    () => Promise.reject(new Error("the definition is a file")),
    { allowTwoMasters: false },
  );
  return definition;
}

function exitCodeEntries(): Entry[] {
  const older = olderNames["Error"]?.values?.["error"] ?? {};
  return Object.entries({ bug: bugExitCode, ...exitCodes }).map(([name, code]) => [
    `exit code ${code}`,
    `error ${name}`,
    `error ${older[name] ?? name}`,
  ]);
}

function hookEntries(files: readonly SourceFile[], definition: ClusterDefinition): Entry[] {
  const steps = files.filter(({ path }) =>
    /^templates\/lib\/(environment|steps|shared)/.test(path)
  );
  const url = "http://proxy.example.com:3128";
  const proxy = proxyEnvironment({ ...definition, proxy: { http: url, https: url, noProxy: [] } });
  return [
    ...Object.entries(bundledHooks).flatMap(([kind, names]) =>
      named(`bundled hook ${kind}`, names)
    ),
    ...hookVariableEntries(steps.map(({ text }) => text).join("\n"), proxy.map(([name]) => name)),
  ];
}

/** An older name counts only while the rule that it stands for exists. */
function rules(files: readonly SourceFile[]): string[] {
  const sources = files.filter((file) => file.path.startsWith("src/") && !isTest(file));
  const current = [
    ...ruleNames(sources),
    ...statusRules.map(({ id }) => id),
    ...Object.keys(textFormats),
  ];
  const older = Object.values(olderNames)
    .flatMap(({ values = {} }) => Object.entries(values))
    .filter(([path]) => path.endsWith(".rule"))
    .flatMap(([, renames]) => current.flatMap((name) => renames[name] ?? []));
  return [...current, ...older];
}
