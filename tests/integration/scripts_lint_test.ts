import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { denoFiles } from "../../src/adapters/deno_files.ts";
import {
  readAvailabilityProbe,
  readPreflightScript,
  readSnapshotScript,
  readStateScript,
} from "../../src/assets/templates.ts";
import type { ClusterDefinition } from "../../src/definition/cluster_definition.ts";
import { mapLimit } from "../../src/concurrency.ts";
import type { ClusterPlan, NodePlan } from "../../src/plan/plan.ts";
import { planCluster } from "../../src/plan/plan_cluster.ts";
import { resolvedDefinition } from "../fakes/resolved_definition.ts";
import {
  failoverScript,
  operationScripts,
  planSample,
  sampleNames,
  sampleScripts,
  samplesDirectory,
} from "../golden/rendered_samples.ts";
import { launcherText } from "./launcher_process.ts";
import { scriptShape } from "./script_shape.ts";
import { runShellProgram } from "./shell_program.ts";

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

/** Checks every script of a plan with bash and shellcheck. */
async function lintScripts(plan: ClusterPlan): Promise<void> {
  const directory = await Deno.makeTempDir();
  try {
    const scripts = [...await sampleScripts(plan)];
    const failover = failoverScript(scripts[0]?.[1] ?? "");
    assert.equal(failover !== undefined, plan.definition.loadBalancer.type === "local");
    if (failover !== undefined) scripts.push(["api-failover", failover]);
    for (const node of firstOfEachRole(plan)) {
      for (const [operation, text] of await operationScripts(plan, node)) {
        scripts.push([`${node.node.nodeName}.${operation}`, text]);
      }
    }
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

/** The scripts of operations differ only in names and addresses between nodes with the same role. */
function firstOfEachRole({ nodes }: ClusterPlan): NodePlan[] {
  const roles = ["master", "worker"];
  return roles.flatMap((role) => nodes.find(({ node }) => node.role === role) ?? []);
}

Deno.test("bash and shellcheck accept every script of every sample", async (t) => {
  for (const sample of await sampleNames()) {
    await t.step(sample, async () => await lintScripts(await planSample(sample)));
  }
});

const [master] = resolvedDefinition().masters;
const { hooks } = resolvedDefinition();
assert.ok(master);
const ownHook = { reference: "./x.sh", source: "file", text: "echo hello" } as const;

/** Features that no sample uses. */
const otherDefinitions: Readonly<Record<string, Partial<ClusterDefinition>>> = {
  "no network, audit and encryption": {
    hooks: {
      ...hooks,
      cloudProvider: "external",
      networkProvider: { reference: "none", source: "bundled", text: "" },
    },
    audit: false,
    encryptionAtRest: false,
  },
  "a custom network provider": {
    hooks: { ...hooks, networkProvider: ownHook, postinstall: ownHook },
  },
  "weave, and a cloud": {
    hooks: {
      ...hooks,
      cloudProvider: "external",
      cloudProviderConfig: "./cloud.conf",
      networkProvider: { reference: "weave", source: "bundled", text: "" },
      cloudControllerManager: ownHook,
    },
  },
  "the aws hooks, with a cloud configuration": {
    hooks: {
      ...hooks,
      cloudProvider: "external",
      cloudProviderConfig: "./cloud.conf",
      preinstall: { reference: "aws", source: "bundled", text: "" },
      cloudControllerManager: { reference: "aws", source: "bundled", text: "" },
    },
  },
  "a single master": { masters: [master], workers: [] },
};

Deno.test("bash and shellcheck accept the scripts of other definitions", async (t) => {
  for (const [name, overrides] of Object.entries(otherDefinitions)) {
    const { masters, workers, ...rest } = resolvedDefinition(overrides);
    const small = { ...rest, masters: masters.slice(0, 1), workers: workers.slice(0, 1) };
    await t.step(name, async () => await lintScripts(planCluster(small)));
  }
});

Deno.test("bash and shellcheck accept the script that backs up etcd", async () => {
  const s3 = { url: "https://s3", region: "eu", ca: undefined, credentialsFile: "./s3.login" };
  const snapshots = { everySeconds: 3600, keep: 3, recipient: "age1", s3 };
  const directory = await Deno.makeTempDir();
  try {
    const [[, bootScript = ""] = []] = [
      ...await sampleScripts(planCluster(resolvedDefinition({ snapshots }))),
    ];
    const [boot, script] = [`${directory}/boot.sh`, `${directory}/snapshot.sh`];
    await Deno.writeTextFile(boot, bootScript);
    const { stdout } = await runShellProgram("bash", [boot, "snapshot_script"]);
    assert.match(stdout, /^#!\/bin\/bash\n/);
    await Deno.writeTextFile(script, stdout);
    await lint([boot, script]);
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});

Deno.test("bash and shellcheck accept the launcher", async () => {
  const path = await Deno.makeTempFile({ suffix: ".sh" });
  try {
    // Check it as a single file, like hakube sends it.
    await Deno.writeTextFile(path, launcherText);
    await lint([path]);
  } finally {
    await Deno.remove(path);
  }
});

Deno.test("bash and shellcheck accept the scripts that query a running cluster", async () => {
  const path = await Deno.makeTempFile({ suffix: ".sh" });
  try {
    for (const read of [readStateScript, readSnapshotScript, readAvailabilityProbe]) {
      await Deno.writeTextFile(path, await read(denoFiles));
      await lint([path]);
    }
  } finally {
    await Deno.remove(path);
  }
});

Deno.test("bash and shellcheck accept preflight's script", async () => {
  const path = await Deno.makeTempFile({ suffix: ".sh" });
  try {
    await Deno.writeTextFile(path, await readPreflightScript(denoFiles));
    await lint([path]);
  } finally {
    await Deno.remove(path);
  }
});

Deno.test("bash and shellcheck accept the bash completions", async () => {
  await lint([fileURLToPath(new URL("../../templates/completions/hakube.bash", import.meta.url))]);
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
  const directory = fileURLToPath(new URL("../bench/by_hand", import.meta.url));
  const names = await Array.fromAsync(Deno.readDir(directory), ({ name }) => name);
  const programs = names.filter((name) => name.endsWith(".sh"));
  assert.ok(programs.length > 0);
  await lint(programs.map((name) => `${directory}/${name}`));
});

Deno.test("bash and shellcheck accept the script that installs packages for tests", async () => {
  await lint([fileURLToPath(new URL("../../scripts/install_packages.sh", import.meta.url))]);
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
