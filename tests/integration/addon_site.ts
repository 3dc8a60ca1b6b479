import assert from "node:assert/strict";
import { denoFiles } from "../../src/adapters/deno_files.ts";
import { addonFiles } from "../../src/assets/scripts/addon_files.ts";
import { builtInPrograms } from "../../src/assets/scripts/library.ts";
import { compareAddons, describeAddonDifference } from "../../src/cluster/addons/compare_addons.ts";
import { readInstalledAddons } from "../../src/cluster/addons/installed_addons.ts";
import type { Addon, ClusterDefinition } from "../../src/definition/cluster_definition.ts";
import type { ProgramResult } from "../run_program.ts";
import { ApiSite } from "./api_site.ts";

/** Runs the operation for add-ons against a real API server. No kubelet runs, so no pod becomes ready. */
export class AddonSite implements AsyncDisposable {
  /** That of the last run. */
  definition: ClusterDefinition;

  private constructor(readonly api: ApiSite) {
    this.definition = api.site.plan.definition;
  }

  static async start(): Promise<AddonSite> {
    const site = new AddonSite(await ApiSite.start("addons"));
    await site.api.shell(
      "kubeadm init phase bootstrap-token --config=/etc/hakube/kubeadm-init.yaml",
    );
    return site;
  }

  /** Applies these add-ons, and removes those with the names in `removed`. */
  async apply(addons: readonly Addon[], removed = ""): Promise<ProgramResult> {
    this.definition = { ...this.definition, addons };
    await this.api.shell("rm -rf /run/cluster");
    for (const [path, text] of addonFiles(this.definition)) await this.write(`/run/${path}`, text);
    const names = addons.map(({ name }) => name).join(" ");
    const settings = { runId: "r1", format: "2", node: "m0", phase: "addons", names, removed };
    await this.write("/run/hakube/bundle/run.json", JSON.stringify(settings, null, 2));
    return await this.api.shell("env --unset=http_proxy bash /run/addons.sh run");
  }

  /** What `status` would say. */
  async differences(): Promise<string[]> {
    const { member, plan: { definition: { masters: [master] } } } = this.api.site;
    assert.ok(master);
    const program = await builtInPrograms(denoFiles).program("addons");
    const installed = await readInstalledAddons(member.connection(), master, program);
    assert.ok(installed, "the master could not read the add-ons");
    return compareAddons(this.definition, installed).map(describeAddonDifference);
  }

  /** Runs kubectl as administrator. @returns its output */
  async kubectl(words: string): Promise<string> {
    const { code, stdout } = await this.api.call("master", `kubectl_admin ${words}`);
    assert.equal(code, 0, stdout);
    return stdout.trim();
  }

  write(path: string, text: string): Promise<void> {
    return this.api.site.member.addFile(path, new TextEncoder().encode(text));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.api[Symbol.asyncDispose]();
  }
}

/** The steps of add-ons in the output of a run, such as `addon-web changed`. */
export function stepsOf({ stdout }: ProgramResult): string {
  return [...stdout.matchAll(/"step":"((?:addon|ready|remove)-[^"]+)".*"result":"(\w+)"/g)]
    .map(([, step, result]) => `${step} ${result}`).join(", ");
}
