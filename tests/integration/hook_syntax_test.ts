import assert from "node:assert/strict";
import { denoFiles } from "../../src/adapters/deno_files.ts";
import { readTemplates } from "../../src/assets/templates.ts";
import { planCluster } from "../../src/plan/plan_cluster.ts";
import { bootRenderer, withLocalLibrary } from "../fakes/local_scripts.ts";
import { resolvedDefinition } from "../fakes/resolved_definition.ts";
import { planSample, sampleScripts } from "../golden/rendered_samples.ts";
import { parseScriptFiles } from "../property/bash.ts";
import { runShellProgram } from "./shell_program.ts";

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
      const plan = planCluster(resolvedDefinition({ hooks: { ...hooks, preinstall } }));
      const [master] = plan.nodes;
      assert.ok(master);
      const path = await Deno.makeTempFile({ suffix: ".sh" });
      try {
        const script = bootRenderer(plan, templates)(master, "ssh-ed25519 AAAA test");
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
  const plan = planCluster(
    resolvedDefinition({ hooks: { ...hooks, ...all, cloudControllerManager: hook } }),
  );
  const [planned] = plan.nodes;
  assert.ok(planned);
  const files = planned.files.map((file) => ({ ...file, content: delimiters + file.content }));
  const render = bootRenderer(plan, await readTemplates(denoFiles));
  const script = render({ ...planned, files }, "ssh-ed25519 AAAA test");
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
  const script = (await sampleScripts(await planSample("minimal"))).get("master0") ?? "";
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
