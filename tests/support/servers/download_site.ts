import assert from "node:assert/strict";
import { dirname } from "node:path";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { denoHttp } from "../../../src/adapters/deno_http.ts";
import { runInProcess } from "../fakes/cli_context.ts";
import { outputOf } from "../run_program.ts";
import { chartPassword } from "../servers/chart_servers.ts";
import { condaHelm } from "../kubernetes/conda_helm.ts";
import { labProgram } from "../lab_program.ts";

/** A directory with a definition, for which hakube and the script of a master download add-ons. */
export class DownloadSite {
  constructor(readonly directory: string) {}

  async write(files: Readonly<Record<string, string>>): Promise<void> {
    for (const [name, text] of Object.entries(files)) {
      await Deno.mkdir(dirname(`${this.directory}/${name}`), { recursive: true });
      await Deno.writeTextFile(`${this.directory}/${name}`, text);
    }
  }

  async edit(from: RegExp, to: string): Promise<void> {
    await this.write({
      "cluster.yaml": (await Deno.readTextFile(`${this.directory}/cluster.yaml`)).replace(from, to),
    });
  }

  async hakube(line: string, expected = 0): Promise<string> {
    const environment = { HOME: "/nonexistent", HAKUBE_FILE: `${this.directory}/cluster.yaml` };
    const words = line.replaceAll(" ./", ` ${this.directory}/`).split(" ");
    const { code, stdout, stderr } = await runInProcess(words, {
      files: denoFiles,
      http: denoHttp,
      environment,
    });
    assert.equal(code, expected, stderr);
    return stdout + stderr;
  }

  /** Does what a master does until it knows the objects. @returns these, or the error */
  async onMaster(addon: string, major: 3 | 4 = 3): Promise<string> {
    const commands = `set -euo pipefail
      addon=$1 bundle=$(mktemp -d -p "$PWD") addon_files=$PWD/assets/scripts/cluster/addons/$1 through_proxy=()
      downloads=$bundle secret_file=/nonexistent
      for file in assets/scripts/lib/{shared/{wait,files,download},operations/parts/addon_{sources,downloads}}.sh; do . $file; done
      . "$addon_files/settings.sh"
      kube() { kubectl "$@"; }
      fail_addon() { die "$@"; }
      fetch_helm() { :; }
      helm() { "\${helm_runner:-command}" helm "$@"; }
      if [ $addon != public ]; then echo "user = \\"$(<login)\\"" | write "$(login_file)" 0600; fi
      fetch_source
      if [ $addon_kind = chart ]; then helm template "$source_path" "\${source_files[@]/#/--values=}"; else list_objects "$source_path"; fi`;
    const PATH = `${await condaHelm(major)}/conda/bin:${
      dirname(await labProgram("kubectl"))
    }:/usr/bin:/bin`;
    const output = await outputOf([
      "sh",
      "-c",
      'bash -c "$0" - "$1" 2>&1; echo "exit $?"',
      commands,
      addon,
    ], {
      cwd: this.directory,
      clearEnv: true,
      env: { PATH, HOME: this.directory },
    });
    assert.ok(!output.includes(chartPassword));
    return output;
  }
}
