import assert from "node:assert/strict";
import type { AddonInput } from "../../../src/definition/keys/addon_keys.ts";
import { valueAt } from "../../../src/definition/json_path.ts";
import { gateway, lab, labProgram } from "../cluster/lab.ts";
import { AddonFiles } from "../scenarios/operations/addon_files.ts";

/**
 * The lab does not build the programs of the presets, so this variable names a directory with:
 *
 * - `files/`: the files that `hakube images` lists for the presets, named like their add-ons
 * - `registry/`: the storage of a docker-registry with their images, those of the guides, and the lab's
 */
export const presetsVariable = "HAKUBE_BENCH_PRESETS";

const registry = `${gateway}:5100`;

/** Reads {@link presetsVariable}. @throws AssertionError if it is not set */
export function presetsDirectory(): string {
  const directory = Deno.env.get(presetsVariable);
  assert.ok(directory, `set ${presetsVariable}, as tests/lab/bench/preset_mirror.ts describes it`);
  return directory;
}

/** Serves the files and images of the presets in the lab's network. */
export class PresetMirror implements AsyncDisposable {
  private constructor(readonly files: AddonFiles, readonly images: Deno.ChildProcess) {}

  /** @param scratch a directory for the settings of the registry */
  static async serve(directory: string, scratch: string): Promise<PresetMirror> {
    const settings = {
      version: "0.1",
      storage: { filesystem: { rootdirectory: `${directory}/registry` } },
      http: { addr: registry },
    };
    await Deno.writeTextFile(`${scratch}/registry.yml`, JSON.stringify(settings));
    const args = ["net", "docker-registry", "serve", `${scratch}/registry.yml`];
    return new PresetMirror(
      await AddonFiles.serve(`${directory}/files`),
      new Deno.Command(labProgram, { args, stdout: "null", stderr: "null" }).spawn(),
    );
  }

  /** The key `mirrors` of a definition with these add-ons. */
  async mirrorsFor(addons: readonly AddonInput[], helm: 3 | 4 = 3): Promise<object> {
    const mirrors = JSON.parse(await lab("mirrors"));
    for (const { name, chart, manifest } of addons) {
      if (valueAt(chart ?? manifest, ["url"])) {
        mirrors.manifests[name] = await this.files.pinned(name);
      }
    }
    for (const host of ["docker.io", "ghcr.io", "quay.io", "registry.k8s.io"]) {
      mirrors.images[host] = `http://${registry}`;
    }
    return { ...mirrors, helmReleases: await this.files.helmReleases(helm) };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.images[Symbol.asyncDispose]();
    await this.files[Symbol.asyncDispose]();
  }
}
