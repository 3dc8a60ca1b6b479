import assert from "node:assert/strict";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { readTemplates } from "../../../src/assets/templates.ts";
import { clusterSpec } from "../../../src/spec/cluster_spec.ts";
import { bootRenderer, withLocalLibrary } from "../../support/node/local_scripts.ts";
import { resolvedDefinition } from "../../support/samples/resolved_definition.ts";
import { sampleScripts, sampleSpec } from "../../support/rendered_samples.ts";
import { parseScriptFiles } from "../../support/property/bash.ts";
import { runShellProgram } from "../../support/node/shell_program.ts";

/** Common syntax errors in hooks. */
const mistakes = {
  "an if without fi": "if true; then\n  echo ran\n",
  "an extra fi": "echo ran\nfi\n",
  "an unclosed quote": "echo 'ran\n",
  "an unclosed here-document": "cat <<NEVER\nran\n",
  "text that leaves its function": "}\necho ran\n{ :\n",
};

Deno.test("a script whose hook has a syntax error runs nothing", async (t) => {
  const templates = await readTemplates(denoFiles);
  const { hooks } = resolvedDefinition();
  for (const [name, text] of Object.entries(mistakes)) {
    await t.step(name, async () => {
      const preinstall = { reference: "./hook.sh", source: "file", text } as const;
      const spec = clusterSpec(resolvedDefinition({ hooks: { ...hooks, preinstall } }));
      const [master] = spec.nodes;
      assert.ok(master);
      const path = await Deno.makeTempFile({ suffix: ".sh" });
      try {
        const script = bootRenderer(spec, templates)(master, "ssh-ed25519 AAAA test");
        await Deno.writeTextFile(path, script);
        const { code, stdout, stderr } = await runShellProgram("bash", [path, "preinstall_hook"]);
        // `install` recognizes syntax errors by this exit code.
        assert.equal(code, 2, stderr);
        assert.match(stderr, /line \d+: .*(syntax error|unexpected EOF|here-document)/);
        assert.equal(stdout, "");
        const listing = await runShellProgram("bash", [path]);
        assert.equal(listing.code, 0, listing.stderr);
        assert.doesNotMatch(listing.stdout, /^ran$/m);
      } finally {
        await Deno.remove(path);
      }
    });
  }
});

/** Runs a hook as the boot script of a node does. */
async function runHook(
  role: string,
  text: string,
): Promise<{ code: number; stdout: string; stderr: string }> {
  const postinstall = { reference: "./hook.sh", source: "file", text } as const;
  const spec = clusterSpec(
    resolvedDefinition({ hooks: { ...resolvedDefinition().hooks, postinstall } }),
  );
  const nodeSpec = spec.nodes.find(({ node }) => node.role === role);
  assert.ok(nodeSpec);
  const script = bootRenderer(spec, await readTemplates(denoFiles))(nodeSpec, "ssh-ed25519 AAAA");
  const path = await Deno.makeTempFile({ suffix: ".sh" });
  try {
    await Deno.writeTextFile(path, script);
    const { code, stdout, stderr } = await runShellProgram("bash", [path, "postinstall_hook"]);
    return { code, stdout, stderr };
  } finally {
    await Deno.remove(path);
  }
}

for (const role of ["master", "worker"]) {
  Deno.test(`a hook on a ${role} can assign each variable of the script`, async () => {
    const text = `[ "$role" = ${role} ] && [ -n "$private_ip" ] && declare -F wait_for
      for one in $(compgen -v | grep '^[a-z]'); do eval "$one=mine"; done
      echo "$private_ip $cluster_name $admin_conf $script $bundle"`;
    assert.deepEqual(await runHook(role, text), {
      code: 0,
      stdout: "wait_for\nmine mine mine mine mine\n",
      stderr: "",
    });
  });
}

Deno.test("a hook has the usual bash with set -euo pipefail, and its exit code counts", async () => {
  const codes = {
    "false; exit 0": 1,
    "false | true; exit 0": 1,
    'echo "$not_set"': 1,
    "exit 7": 7,
    "local mine=1; return 5": 5,
    "readonly mine=1; (mine=2) || exit 6": 6,
    '[ $# = 0 ] && [ -z "$(cat)" ] && [ "$HOME $LC_ALL" = "/root C" ]': 0,
  };
  for (const [text, code] of Object.entries(codes)) {
    assert.equal((await runHook("worker", text)).code, code, text);
  }
});

/** Lines that end here-documents in hakube's scripts. */
const delimiters = "END\nEND_OF_FILE\nEND_OF_FILE_\n";

Deno.test("a here-document in a script does not end at a delimiter inside a hook or file", async () => {
  const { hooks } = resolvedDefinition();
  const hook = {
    reference: "./hook.sh",
    source: "file",
    text: `cat <<HERE\n${delimiters}HERE\necho '${delimiters}'\n`,
  } as const;
  const all = { preinstall: hook, postinstall: hook, networkProvider: hook };
  const spec = clusterSpec(
    resolvedDefinition({ hooks: { ...hooks, ...all, cloudControllerManager: hook } }),
  );
  const [wanted] = spec.nodes;
  assert.ok(wanted);
  const files = wanted.files.map((file) => ({ ...file, content: delimiters + file.content }));
  const render = bootRenderer(spec, await readTemplates(denoFiles));
  const script = render({ ...wanted, files }, "ssh-ed25519 AAAA test");
  assert.deepEqual(
    await parseScriptFiles(script),
    Object.fromEntries(files.map(({ path, mode, content }) => [path, { mode, content }])),
  );
  const path = await Deno.makeTempFile({ suffix: ".sh" });
  try {
    await Deno.writeTextFile(path, script);
    const names = ["preinstall_hook", "postinstall_hook", "network_provider", "cloud_manager"];
    for (const name of names) {
      const { code, stdout, stderr } = await runShellProgram("bash", [path, name]);
      assert.deepEqual({ code, stdout, stderr }, {
        code: 0,
        stdout: `${delimiters}${delimiters}\n`,
        stderr: "",
      });
    }
  } finally {
    await Deno.remove(path);
  }
});

Deno.test("what the first probe of a step misses does not look like an error", async () => {
  const script = (await sampleScripts(await sampleSpec("minimal"))).get("master0") ?? "";
  const path = await Deno.makeTempFile({ suffix: ".sh" });
  await Deno.writeTextFile(path, withLocalLibrary(script));
  const commands = `
    . ${path} >/dev/null
    record() { :; }
    steps=1 number=0
    step etcd 10 etcd_is_started etcd_is_started`;
  const { code, stderr } = await runShellProgram("bash", ["-c", commands]);
  await Deno.remove(path);
  assert.notEqual(code, 0);
  assert.match(stderr, /^found: (etcd \S+ is not installed)\n\1\n$/);
});
