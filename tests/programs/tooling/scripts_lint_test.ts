// needs: shellcheck
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { operationValuesFile, scriptRenderer } from "../../../src/assets/render_script.ts";
import {
  programLibraries,
  type ProgramName,
  programText,
} from "../../../src/assets/scripts/library.ts";
import { readTemplates } from "../../../src/assets/templates.ts";
import { mapLimit } from "../../../src/concurrency.ts";
import { clusterSpec } from "../../../src/spec/cluster_spec.ts";
import type { ClusterSpec } from "../../../src/spec/spec.ts";
import { libraryDirectory } from "../../support/node/local_scripts.ts";
import { otherDefinitions } from "../../support/samples/other_definitions.ts";
import { resolvedDefinition } from "../../support/samples/resolved_definition.ts";
import {
  sampleNames,
  sampleScripts,
  samplesDirectory,
  sampleSpec,
} from "../../support/rendered_samples.ts";
import { scriptShape } from "./script_shape.ts";
import { runShellProgram } from "../../support/node/shell_program.ts";

const templates = await readTemplates(denoFiles);

/** As many processes as the smallest test machine has processors. */
const concurrency = 2;

/** The shapes of the scripts that shellcheck has accepted. It needs a second for 1,000 lines, and most scripts repeat. */
const accepted = new Set<string>();

/** Checks files with bash and shellcheck. */
async function lint(paths: readonly string[]): Promise<void> {
  await mapLimit(paths, concurrency, async (path) => {
    const parsed = await runShellProgram("bash", ["-n", path]);
    assert.deepEqual(parsed, { code: 0, stdout: "", stderr: "" }, path);
    const shape = scriptShape(await Deno.readTextFile(path));
    if (accepted.has(shape)) return;
    const checked = await runShellProgram("shellcheck", ["--shell=bash", "--color=never", path]);
    assert.equal(checked.stdout + checked.stderr, "", path);
    assert.equal(checked.code, 0, path);
    accepted.add(shape);
  });
}

/** Checks every script of a spec with bash and shellcheck. */
async function lintScripts(spec: ClusterSpec): Promise<void> {
  const directory = await Deno.makeTempDir();
  try {
    const scripts = [...await sampleScripts(spec)];
    const values = scriptRenderer(spec, templates).sharedFiles.get(operationValuesFile);
    scripts.push(["operations", values ?? ""]);
    const paths = await Promise.all(scripts.map(async ([nodeName, text]) => {
      const path = `${directory}/${nodeName}.sh`;
      await Deno.writeTextFile(path, text);
      return path;
    }));
    assert.ok(paths.length > 0);
    await lint(paths);
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}

Deno.test("bash and shellcheck accept each file of the library as it is", async () => {
  const paths = [...templates.library.keys()].map((part) => `${libraryDirectory}/${part}`);
  await lint(paths);
});

// If a reader stops early, the command before it dies of SIGPIPE with its next line. With pipefail, a check then fails
// at random. `head --bytes` is allowed, because it limits text from sources that are not trusted.
Deno.test("no script pipes into a command that stops at a line", () => {
  const earlyReader =
    /(?<!\|)\|\s+(grep [^|\n]*(--quiet|--max-count|-q\b)|head (--lines=|-n ?|-)\d|sed '?\d*q\b|awk '[^'\n]*; exit )/;
  const parts = [...templates.library].filter(([, text]) => earlyReader.test(text));
  assert.deepEqual(parts.map(([name]) => name), []);
});

Deno.test("scripts stop and restart the kubelet only with kubelet_service", () => {
  const direct = /systemctl [^;|&\n]*(stop|restart|--now) [^;|&\n]*kubelet/;
  const parts = [...templates.library].filter(([, text]) => direct.test(text));
  assert.deepEqual(parts.map(([name]) => name), []);
});

Deno.test("bash and shellcheck accept every script of every sample", async (t) => {
  for (const sample of await sampleNames()) {
    await t.step(sample, async () => await lintScripts(await sampleSpec(sample)));
  }
});

Deno.test("bash and shellcheck accept the scripts of other definitions", async (t) => {
  for (const [name, overrides] of Object.entries(otherDefinitions)) {
    const { masters, workers, ...rest } = resolvedDefinition(overrides);
    const small = { ...rest, masters: masters.slice(0, 1), workers: workers.slice(0, 1) };
    await t.step(name, async () => await lintScripts(clusterSpec(small)));
  }
});

Deno.test("bash and shellcheck accept the programs that hakube sends as one text", async () => {
  const path = await Deno.makeTempFile({ suffix: ".sh" });
  try {
    for (const name of Object.keys(programLibraries) as ProgramName[]) {
      // Together, the parts must define all their variables, and use them.
      const text = programText(name, templates.library);
      await Deno.writeTextFile(path, text.replaceAll(/^# shellcheck shell=.*\n/gm, ""));
      await lint([path]);
    }
  } finally {
    await Deno.remove(path);
  }
});

Deno.test("bash and shellcheck accept the bash completions", async () => {
  await lint([
    fileURLToPath(new URL("../../../templates/completions/hakube.bash", import.meta.url)),
  ]);
});

Deno.test("bash and shellcheck accept the hooks of the samples", async () => {
  const names = await Array.fromAsync(
    Deno.readDir(`${samplesDirectory}/hooks`),
    ({ name }) => name,
  );
  const hooks = names.filter((name) => name.endsWith(".sh"));
  assert.ok(hooks.length > 0);
  await lint(hooks.map((name) => `${samplesDirectory}/hooks/${name}`));
});

Deno.test("bash and shellcheck accept the scripts of the benchmark", async () => {
  const directory = fileURLToPath(new URL("../../lab/bench/by_hand", import.meta.url));
  const names = await Array.fromAsync(Deno.readDir(directory), ({ name }) => name);
  const programs = names.filter((name) => name.endsWith(".sh"));
  assert.ok(programs.length > 0);
  await lint(programs.map((name) => `${directory}/${name}`));
});

Deno.test("bash and shellcheck accept the script that installs packages for tests", async () => {
  await lint([fileURLToPath(new URL("../../../scripts/install_packages.sh", import.meta.url))]);
});

Deno.test("scriptShape() ignores names and addresses, but no code", () => {
  const script = (name: string, rest: string) =>
    scriptShape(`#!/bin/bash\n# On ${name}.\nreadonly node_name=${name}\nping ${rest}\n`);
  assert.equal(script("a1", "a1 10.0.0.1"), script("b.example", "b.example 10.9.0.2"));
  assert.notEqual(script("a1", '"$1"'), script("a1", "$1"));
  assert.notEqual(script("a1", "x"), script("$(a1)", "x"));
});

Deno.test("lint() fails for a faulty script", async () => {
  const path = await Deno.makeTempFile({ suffix: ".sh" });
  try {
    await Deno.writeTextFile(path, "#!/bin/bash\nrm $1\n");
    await assert.rejects(lint([path]), /SC2086/);
    await Deno.writeTextFile(path, "#!/bin/bash\nif true\n");
    await assert.rejects(lint([path]), /syntax error/);
  } finally {
    await Deno.remove(path);
  }
});
