import assert from "node:assert/strict";
import { parse } from "jsonc-parser";
import { findCodeBlocks } from "../../scripts/command_lines/code_blocks.ts";
import { printLine } from "../../scripts/print_line.ts";
import { Administrator, expectSuccess } from "../e2e/administrator.ts";
import { type HakubeEvent, HakubeProcess } from "../e2e/hakube_process.ts";
import { gateway, inNetwork, labDefinition } from "../e2e/lab.ts";
import { until } from "../e2e/timeline.ts";
import { AddonFiles } from "../operations/addon_files.ts";
import { measureSeconds } from "../operations/running_cluster.ts";

/**
 * Follows the guide in docs/addons.md on three machines in the lab, and measures what the presets add to the
 * installation. The lab does not build their programs, so this needs two arguments:
 *
 *   deno run -P=tests tests/bench/addons_bench.ts DIRECTORY REGISTRY
 *
 * DIRECTORY has the files that `hakube images` lists for the presets, named like their add-ons. REGISTRY is the URL of a
 * registry in the lab's network with their images and that of the guide.
 */

const goalSeconds = 60;
const machines = ["m0", "w0", "w1"];
const network = gateway.replace(/\d+$/, "");
const apply = ["apply", "cluster.json", "--render", "--yes", "--accept-new-host-keys"];

const [directory, registry] = Deno.args;
assert.ok(directory && registry, "usage: addons_bench.ts DIRECTORY REGISTRY");
const guide = await Deno.readTextFile(new URL("../../docs/addons.md", import.meta.url));
const [addPresets = "", application = "", commands = ""] = findCodeBlocks(guide)
  .map(({ lines }) => lines.join("\n").replaceAll("10.20.0.", network));

async function define(admin: Administrator, files: AddonFiles): Promise<void> {
  await expectSuccess(admin.hakube(...addPresets.trim().split(" ").slice(1)));
  await Deno.writeTextFile(`${admin.directory}/web.yaml`, application);
  const { addons } = parse(await Deno.readTextFile(`${admin.directory}/cluster.json`));
  const base = await labDefinition(admin.key, machines) as {
    mirrors: { manifests: object; images: object };
  };
  const manifests: Record<string, object> = { ...base.mirrors.manifests };
  for (const { name, chart, manifest } of addons) {
    if ((chart ?? manifest).url !== undefined) manifests[name] = await files.pinned(name);
  }
  const images = { "docker.io": registry, "quay.io": registry, "registry.k8s.io": registry };
  await admin.define({
    ...base,
    addons: [...addons, { name: "web", manifest: "./web.yaml" }],
    mirrors: {
      ...base.mirrors,
      manifests,
      images: { ...base.mirrors.images, ...images },
      helmReleases: await files.helmReleases(),
    },
  });
}

/** @returns the seconds of the steps for the presets */
async function install(admin: Administrator): Promise<number> {
  let seconds = 0;
  const onEvent = (event: HakubeEvent): void => {
    if (event.event !== "step-ended" || !/^(sources|ready-|addon-(?!web))/.test(event.step ?? "")) return;
    printLine(`${event.step}: ${event.seconds} s`);
    seconds += event.seconds ?? 0;
  };
  await expectSuccess(admin.hakube("render", "cluster.json"));
  const whole = await measureSeconds(() =>
    new HakubeProcess(admin.directory, apply, onEvent).expectExitCode(0)
  );
  printLine(`the whole installation: ${whole.toFixed(0)} s`);
  return seconds;
}

async function useCluster(admin: Administrator): Promise<void> {
  await expectSuccess(admin.hakube("kubeconfig", "cluster.json", "--output", "kubeconfig"));
  const [, curl = [], [, ...top] = []] = commands.split("\n").map((line) => line.split(" "));
  await until(30, "the web application", async () => {
    const { stdout, stderr } = await inNetwork([...curl, "--noproxy", "*", "--max-time", "5"]);
    return stdout === "hello\n" ? undefined : stdout + stderr;
  });
  assert.match(await expectSuccess(admin.kubectl("get", "pvc/web")), / Bound /);
  const usage = await expectSuccess(admin.kubectl(...top));
  assert.equal(usage.match(/^\w+ +\d+m /gm)?.length, machines.length, usage);
  await expectSuccess(admin.hakube("status", "cluster.json"));
}

async function applyAgain(admin: Administrator): Promise<void> {
  const releases = () =>
    expectSuccess(admin.kubectl("get", "secrets", "-A", "--selector=owner=helm", "--output=name"));
  const before = await releases();
  const seconds = await measureSeconds(async () => {
    assert.match((await admin.hakube(...apply)).stderr, /already matches the definition/);
  });
  assert.equal(await releases(), before);
  printLine(`apply without changes: ${seconds.toFixed(1)} s, no Helm upgrade`);
}

{
  await using admin = await Administrator.withFreshMachines(machines);
  await using files = await AddonFiles.serve(directory);
  await define(admin, files);
  const seconds = await install(admin);
  printLine(`the presets: ${seconds.toFixed(0)} s; the goal is at most ${goalSeconds} s`);
  await useCluster(admin);
  printLine("the application answers, and kubectl top works");
  await applyAgain(admin);
  if (seconds > goalSeconds) Deno.exitCode = 1;
}
