import assert from "node:assert/strict";
import { parse } from "yaml";
import { findCodeBlocks } from "../../../scripts/command_lines/code_blocks.ts";
import { Administrator, expectSuccess } from "../cluster/administrator.ts";
import { type HakubeEvent, HakubeProcess } from "../cluster/hakube_process.ts";
import { gateway, inNetwork } from "../cluster/lab.ts";
import { until } from "../../support/until.ts";
import { measureSeconds } from "../scenarios/operations/running_cluster.ts";
import { presetsName } from "./bench_goals.ts";
import type { Measurement, Samples } from "./measure.ts";
import { PresetMirror, presetsDirectory } from "./preset_mirror.ts";

const machines = ["m0", "w0", "w1"];
const network = gateway.replace(/\d+$/, "");
const apply = ["apply", "--render", "--yes", "--accept-new-host-keys"];

const guide = await Deno.readTextFile(new URL("../../../docs/addons.md", import.meta.url));
const [addPresets = "", application = "", commands = ""] = findCodeBlocks(guide)
  .map(({ lines }) => lines.join("\n").replaceAll("10.20.0.", network));

async function define(admin: Administrator, mirror: PresetMirror): Promise<void> {
  await admin.succeed(...addPresets.trim().split(" ").slice(1));
  await Deno.writeTextFile(`${admin.directory}/web.yaml`, application);
  const { addons } = parse(await Deno.readTextFile(admin.definitionFile));
  await admin.redefine({
    addons: [...addons, { name: "web", manifest: "./web.yaml" }],
    mirrors: await mirror.mirrorsFor(addons),
  });
}

/** @returns the seconds of the whole command, and of its steps for the presets */
async function install(admin: Administrator): Promise<[whole: number, presets: number]> {
  let presets = 0;
  const onEvent = ({ event, step = "", seconds = 0 }: HakubeEvent): void => {
    if (event === "step-ended" && /^(sources|ready-|addon-(?!web))/.test(step)) presets += seconds;
  };
  await admin.succeed("render");
  const whole = await measureSeconds(() =>
    new HakubeProcess(admin.directory, apply, onEvent).expectExitCode(0)
  );
  return [whole, presets];
}

async function useCluster(admin: Administrator): Promise<void> {
  await admin.succeed("kubeconfig", "--output", "kubeconfig");
  const [, curl = [], [, ...top] = []] = commands.split("\n").map((line) => line.split(" "));
  await until(30, "the web application", async () => {
    const { stdout, stderr } = await inNetwork([...curl, "--noproxy", "*", "--max-time", "5"]);
    return stdout === "hello\n" ? undefined : stdout + stderr;
  });
  assert.match(await expectSuccess(admin.kubectl("get", "pvc/web")), / Bound /);
  const usage = await expectSuccess(admin.kubectl(...top));
  assert.equal(usage.match(/^\w+ +\d+m /gm)?.length, machines.length, usage);
  await admin.succeed("status");
}

async function applyAgain(admin: Administrator): Promise<number> {
  const releases = () =>
    expectSuccess(admin.kubectl("get", "secrets", "-A", "--selector=owner=helm", "--output=name"));
  const before = await releases();
  const seconds = await measureSeconds(async () => {
    assert.match((await admin.hakube(...apply)).stderr, /already matches the definition/);
  });
  assert.equal(await releases(), before);
  return seconds;
}

/**
 * Follows the guide in docs/addons.md on three machines in the lab, and measures what the presets add to the
 * installation. preset_mirror.ts says what it needs.
 */
export async function benchAddons(): Promise<Samples> {
  const directory = presetsDirectory();
  await using admin = await Administrator.withFreshMachines(machines);
  await using mirror = await PresetMirror.serve(directory, admin.directory);
  await define(admin, mirror);
  const [whole, presets] = await install(admin);
  await useCluster(admin);
  const only = (wall: number): Measurement[] => [{ wall, cpu: NaN, megabytes: NaN }];
  return new Map([
    ["apply, 3 new nodes, presets and application", only(whole)],
    [presetsName, only(presets)],
    ["apply without changes, no Helm upgrade", only(await applyAgain(admin))],
  ]);
}
