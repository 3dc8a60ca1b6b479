// needs: node namespaces
import assert from "node:assert/strict";
import { basename, dirname } from "node:path";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { scriptRenderer } from "../../../src/assets/render_script.ts";
import { usedCode } from "../../../src/assets/scripts/render_user_data.ts";
import { type RunCode, RunnableScripts } from "../../../src/assets/scripts/runnable_scripts.ts";
import { bootLibrary, libraryText } from "../../../src/assets/scripts/library.ts";
import { withoutLayout } from "../../../src/assets/scripts/shell_functions.ts";
import { readTemplates } from "../../../src/assets/templates.ts";
import { newWorker } from "../../../src/spec/autoscaling.ts";
import { clusterSpec } from "../../../src/spec/cluster_spec.ts";
import { getNodeSpec } from "../../../src/spec/spec.ts";
import { sampleSpec } from "../../support/rendered_samples.ts";
import type { ProgramResult } from "../../support/run_program.ts";
import { makeNodeNamespace, type NodeNamespace } from "../../support/node/node_namespace.ts";
import { runShellProgram } from "../../support/node/shell_program.ts";

/** Runs scripts with exactly the files that hakube sends with them. */

const templates = await readTemplates(denoFiles);
const spec = await sampleSpec("minimal");
const renderer = scriptRenderer(spec, templates);
const bundle = "/run/hakube/bundle";

/** @param edits texts to append to files, by their path in the assets */
function scriptsOf(edits: Readonly<Record<string, string>> = {}): RunnableScripts {
  const assets = {
    directory: "assets",
    edited: Object.keys(edits),
    script: (name: string) => Promise.resolve(renderer.bootScript(getNodeSpec(spec, name), "key")),
    read: (path: string) => {
      const text = renderer.sharedFiles.get(path.replace("scripts/", "")) + (edits[path] ?? "");
      return Promise.resolve(new TextEncoder().encode(text));
    },
  };
  return new RunnableScripts(spec, assets, templates, "assets");
}

async function nodeWith({ script, companions }: RunCode, decisions = {}): Promise<NodeNamespace> {
  const node = await makeNodeNamespace();
  const settings = JSON.stringify({ format: "2", runId: "a", ...decisions }, null, 2);
  for (const [name, text] of [...companions, ["script.sh", script], ["run.json", settings]]) {
    const path = `${node.directory}${bundle}/${name}`;
    await Deno.mkdir(dirname(path), { recursive: true });
    await Deno.writeTextFile(path, text ?? "");
  }
  return node;
}

function call(node: NodeNamespace, words: string): Promise<ProgramResult> {
  return node.shell(`bash ${bundle}/script.sh ${words}`);
}

Deno.test("a script lists its steps, answers --help, and runs only its own functions", async () => {
  await using node = await nodeWith(await scriptsOf().boot("master0"));
  const { stdout } = await call(node, "");
  assert.match(stdout, /^step +host +900 +host_is_prepared prepare_host$/m);
  assert.doesNotMatch(stdout, /snapshots|autoscaling/, "the definition does not ask for them");
  assert.match((await call(node, "--help")).stdout, /lists the steps, and changes nothing/);
  assert.equal((await call(node, "installed_etcd")).code, 0);
  const other = await call(node, "touch /run/touched");
  assert.deepEqual([other.code, (await node.shell("test -e /run/touched")).code], [2, 1]);
  assert.match(other.stderr, /has no function touch/);
});

Deno.test("a script refuses another library, unless the user has allowed the edit", async () => {
  const edit = "edited() { echo yes; }\n";
  await using node = await nodeWith(await scriptsOf().boot("worker0"));
  await Deno.writeTextFile(`${node.directory}${bundle}/lib/steps/host.sh`, edit, { append: true });
  const { code, stdout, stderr } = await call(node, "edited");
  assert.deepEqual([code, stdout], [1, ""]);
  assert.match(stderr, /is not the library of this script/);
  const allowed = scriptsOf({ "scripts/lib/steps/host.sh": edit });
  await using other = await nodeWith(await allowed.boot("worker0"));
  assert.equal((await call(other, "edited")).stdout, "yes\n");
});

Deno.test("an operation runs with the script of its node, and counts only the steps that it runs", async () => {
  const decisions = { node: "worker0", phase: "restart_kubelet" };
  const code = await scriptsOf().script("restart_kubelet", "worker0", {});
  await using node = await nodeWith(code, decisions);
  const { stdout, stderr } = await call(node, "run");
  assert.match(
    stdout,
    /"phase":"restart_kubelet","of":1,[^]*has not joined[^]*"result":"ok"/,
    stderr,
  );
  for (const name of ["master0", "worker0"]) {
    await using other = await nodeWith(await scriptsOf().script("upgrade_node", name, {}));
    const steps = await call(other, "--operation upgrade_node");
    assert.equal(/^step +drain /m.test(steps.stdout), name === "master0", steps.stderr);
  }
});

Deno.test("a boot script runs no step if a secret is missing", async () => {
  const decisions = { node: "master0", phase: "node" };
  await using node = await nodeWith(await scriptsOf().boot("master0"), decisions);
  await node.shell(
    `cd ${bundle}; mkdir secrets; touch secrets/{discovery.conf,node-certificate.pem}`,
  );
  const { code, stdout, stderr } = await call(node, "run");
  assert.deepEqual([code, stdout], [1, ""]);
  assert.match(stderr, /etc\/kubernetes\/pki\/ca\.crt is missing from the bundle/);
});

Deno.test("an operation gets the values and files of another plan as data", async () => {
  const fewer = clusterSpec({ ...spec.definition, masters: spec.definition.masters.slice(1) });
  const code = await scriptsOf().script("load_balancer", "worker0", {}, fewer);
  assert.equal(code.script, (await scriptsOf().boot("worker0")).script);
  await using node = await nodeWith(code);
  await Deno.writeTextFile(`${node.directory}/usr/local/bin/systemctl`, "", { mode: 0o755 });
  const { stderr } = await call(node, "--operation load_balancer configure_load_balancer");
  const { stdout } = await node.shell("cat /etc/hakube/api-{proxy.cfg,failover.sh}");
  assert.match(stdout, /server master1 [^]*master_addresses=\(\[0\]="10.20.0.11"/, stderr);
  assert.doesNotMatch(stdout, /master0|10\.20\.0\.10/);
});

Deno.test("the functions in user data are those of the library", async () => {
  for (const packageManager of ["apt", "dnf"] as const) {
    const parts = bootLibrary(spec.definition, { ...newWorker(spec.definition), packageManager })
      .filter((part) => !part.startsWith("services/"));
    const whole = parts.map((part) => libraryText(templates.library, part)).join("");
    // As if the script called all of them.
    const short = withoutLayout(usedCode(templates.library, parts, whole));
    const parsed = await Promise.all([whole, short].map(async (text) => {
      const list = `${text}\nunset -f print_service; declare -f`;
      return (await runShellProgram("bash", ["-c", list])).stdout.replaceAll(/\s+/g, " ");
    }));
    assert.match(parsed[0] ?? "", /join_cluster \(\)/);
    assert.equal(parsed[1], parsed[0]);
  }
});

Deno.test("the services in user data are those of the library", async () => {
  const parts = ["services/api_failover.sh", "services/routes.sh"];
  const code = withoutLayout(usedCode(templates.library, parts, ""));
  for (const part of parts) {
    const short = await runShellProgram("bash", ["-c", `${code}print_service ${basename(part)}`]);
    const parsed = await Promise.all(
      [libraryText(templates.library, part), short.stdout].map(async (text) => {
        const { stdout } = await runShellProgram("bash", ["-c", `all() {\n${text}}\ndeclare -f`]);
        return stdout.replaceAll(/\s+/g, " ");
      }),
    );
    assert.match(parsed[0] ?? "", /^all \(\)/);
    assert.equal(parsed[1], parsed[0]);
  }
});

Deno.test("user data gives each service its own code", async () => {
  const parts = ["services/api_failover.sh", "services/routes.sh"];
  const code = withoutLayout(usedCode(templates.library, parts, ""));
  for (const [file, own] of [["api_failover.sh", "conntrack"], ["routes.sh", "direct_routes"]]) {
    const { stdout } = await runShellProgram("bash", ["-c", `${code}print_service ${file}`]);
    assert.deepEqual([...new Set(stdout.match(/\bconntrack\b|direct_routes/g))], [own]);
  }
});
