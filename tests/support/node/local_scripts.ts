import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { operationValuesFile, scriptRenderer } from "../../../src/assets/render_script.ts";
import { readLibrary } from "../../../src/assets/scripts/library.ts";
import { shellFunctions } from "../../../src/assets/scripts/shell_functions.ts";
import type { Templates } from "../../../src/assets/templates.ts";
import { quoteForShell } from "../../../src/quote_for_shell.ts";
import type { ScriptName } from "../../../src/spec/scripts.ts";
import type { ClusterSpec, NodeSpec } from "../../../src/spec/spec.ts";
import { outputOf } from "../run_program.ts";

/** Scripts for tests that call single functions. They load the library from this repository, so one file is enough. */

export const libraryDirectory = fileURLToPath(new URL("../../../templates/lib", import.meta.url));

/** Makes a boot script load the library of this repository. It also gets `eval` as a function, so that tests can call it. */
export function withLocalLibrary(script: string): string {
  const line = /^library=\$here\/lib .*$(?![^]*^library=\$here)/m;
  assert.match(script, line);
  const local = `library=${quoteForShell(libraryDirectory)} operation_values=/dev/null
if [[ " $* " == *" eval "* ]]; then eval() { unset -f eval; eval "$@"; }; fi`;
  return script.replace(line, () => local);
}

/** Renders boot scripts. */
export function bootRenderer(
  spec: ClusterSpec,
  templates: Templates,
): (node: NodeSpec, loginPublicKey: string) => string {
  const renderer = scriptRenderer(spec, templates);
  return (node, key) => withLocalLibrary(renderer.bootScript(node, key));
}

export type RunRenderer = (script: ScriptName, node: NodeSpec) => string;

/** Renders scripts that behave as with `--operation`. */
export function runRenderer(spec: ClusterSpec, templates: Templates): RunRenderer {
  const renderer = scriptRenderer(spec, templates);
  const values = renderer.sharedFiles.get(operationValuesFile);
  return (script, node) =>
    withLocalLibrary(renderer.bootScript(node, ""))
      .replace(/main "\$@"\n$/, (end) => `${values}hakube_operation=${script}\n${end}`);
}

/** Changes a text in a function of the library, for example to wait less. */
export async function withChange(
  script: string,
  name: string,
  from: string,
  to: string,
): Promise<string> {
  const text = [script, ...(await readLibrary(denoFiles)).values()]
    .map((one) => shellFunctions(one).get(name)).find((one) => one?.includes(from));
  assert.ok(text, `${name} does not contain ${from}`);
  // The function may belong to another script, which must not be loaded after the change.
  const load = 'if [ -n "$hakube_operation" ]; then load_operation; fi\n';
  return script.replace(/main "\$@"\n$/, (end) => `${load}${text.replace(from, () => to)}${end}`);
}

/** Calls a function of a boot script on this machine. It must only print. */
export async function callFunction(script: string, ...words: readonly string[]): Promise<string> {
  const path = await Deno.makeTempFile({ suffix: ".sh" });
  try {
    await Deno.writeTextFile(path, withLocalLibrary(script));
    return await outputOf(["bash", path, ...words]);
  } finally {
    await Deno.remove(path);
  }
}
