import assert from "node:assert/strict";
import { parse } from "yaml";
import { z } from "zod";
import { presetPins } from "../../src/catalog/presets.ts";
import { ProgramFiles, runInProcess } from "../../tests/support/fakes/cli_context.ts";
import { repositoryRoot } from "../repository_files.ts";
import { Workstation } from "../../tests/support/in_process/workstation.ts";

const stepShape = z.object({
  uses: z.string().optional(),
  run: z.string().optional(),
  with: z.record(z.string(), z.unknown()).default({}),
});

const workflowShape = z.object({
  permissions: z.record(z.string(), z.string()),
  jobs: z.record(
    z.string(),
    z.object({
      permissions: z.record(z.string(), z.string()),
      "timeout-minutes": z.number(),
      steps: z.array(stepShape),
    }),
  ),
});

const directory = `${repositoryRoot}.github/workflows`;
const workflows = new Map(
  Array.from(Deno.readDirSync(directory)).map(({ name }) => [
    name,
    workflowShape.parse(parse(Deno.readTextFileSync(`${directory}/${name}`))),
  ]),
);
const steps = [...workflows.values()].flatMap(({ jobs }) =>
  Object.values(jobs).flatMap((job) => job.steps)
);

Deno.test("workflows pin each action to the same commit everywhere", () => {
  const used = new Map<string, string>();
  for (const { uses } of steps) {
    if (uses === undefined) continue;
    const [, action = "", commit = ""] = /^([^@]+)@([0-9a-f]{40})$/.exec(uses) ?? [];
    assert.ok(action !== "", uses);
    assert.equal(used.get(action) ?? commit, commit, action);
    used.set(action, commit);
  }
  assert.ok(used.size >= 5);
});

Deno.test("only the job that publishes a release has write permissions", () => {
  for (const [name, { permissions, jobs }] of workflows) {
    assert.deepEqual(permissions, {}, name);
    for (const [job, { permissions: own }] of Object.entries(jobs)) {
      if (job !== "publish") assert.deepEqual(own, { contents: "read" }, `${name}: ${job}`);
    }
  }
});

Deno.test("workflows use the same Deno as .ci/run, and existing tasks", async () => {
  const [, version] =
    /deno@([\d.]+)/.exec(await Deno.readTextFile(`${repositoryRoot}.ci/stages.sh`)) ??
      [];
  const versions = steps.map((step) => step.with["deno-version"]).filter((one) =>
    one !== undefined
  );
  assert.deepEqual([...new Set(versions)], [version]);
  const { tasks } = JSON.parse(await Deno.readTextFile(`${repositoryRoot}deno.json`));
  const named = steps.flatMap(({ run = "" }) => [...run.matchAll(/deno task ([\w:-]+)/g)]);
  assert.ok(named.length >= 6);
  for (const [, task = ""] of named) assert.ok(task in tasks, task);
});

Deno.test("the daily workflow packs a definition with all presets", async () => {
  const [init = [], pack = []] = (workflows.get("sources.yml")?.jobs["pack"]?.steps ?? [])
    .flatMap(({ run = "" }) =>
      run.startsWith("deno task hakube ") ? [run.split(" ").slice(3)] : []
    );
  const files = new ProgramFiles();
  await new Workstation({ files }).succeed(...init);
  const { stdout } = await runInProcess(["images", "--json"], { files });
  for (const { file } of Object.values(presetPins)) {
    assert.ok(stdout.includes(file.sha256), file.url);
  }
  const asked: string[] = [];
  const get = (url: string): Promise<never> => {
    asked.push(url);
    return Promise.reject(new Error("no network"));
  };
  const { stderr } = await runInProcess(pack, { files, http: { get } });
  assert.ok(asked.some((url) => url.startsWith("https://")), stderr);
});

Deno.test("no workflow skips a test silently", () => {
  const commands = steps.flatMap(({ run = "" }) => run.split("\n"))
    .filter((run) => /deno task (--quiet )?test( |$)/.test(run));
  assert.equal(commands.length, 2);
  for (const command of commands) assert.match(command, /test --all --complete$/);
});
