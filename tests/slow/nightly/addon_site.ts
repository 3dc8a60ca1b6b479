import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { addonFiles } from "../../../src/assets/scripts/addon_files.ts";
import { builtInPrograms } from "../../../src/assets/scripts/library.ts";
import { AddonSession } from "../../../src/cluster/addons/addon_session.ts";
import { checkAddons } from "../../../src/cluster/addons/check_addons.ts";
import { describeEditedFields } from "../../../src/cluster/addons/edited_objects.ts";
import type {
  Addon,
  ClusterDefinition,
  JsonObject,
} from "../../../src/definition/cluster_definition.ts";
import {
  type AddonChoices,
  type AddonsPlan,
  decideAddons,
} from "../../../src/operations/addons/addons.ts";
import { toInputs } from "../../../src/operations/planned_scripts.ts";
import { packBundle } from "../../../src/runs/bundle.ts";
import { toYaml } from "../../../src/spec/yaml_documents.ts";
import { resolvedAddon } from "../../support/samples/resolved_definition.ts";
import { ApiSite } from "../../support/kubernetes/api_site.ts";
import { condaHelm } from "../../support/kubernetes/conda_helm.ts";
import { labProgram } from "../../support/lab_program.ts";

/** A plan, and what its run has done. */
export interface Applied extends AddonsPlan {
  readonly code: number;
  /** The lines of the plan, and its notes. */
  readonly text: string;
  readonly output: string;
  /** Such as `addon-web changed, remove-old changed`. */
  readonly steps: string;
}

/** Kills the run instead of making its next change, when the number in /run/changes-left is used up. */
const killer = `#!/bin/bash
if [ -s /run/changes-left ] && [[ " $* " =~ \\ (apply|patch|annotate|label|delete|upgrade|rollback)\\  && ! $* =~ --local|--dry-run ]]; then
  read -r left </run/changes-left
  echo $((left - 1)) >/run/changes-left
  if [ "$left" -le 0 ]; then pkill -KILL -f '^(/bin/)?bash /run/hakube/bundle/script.sh'; exit 1; fi
fi`;

/** Plans and applies add-ons with a real API server and real Helm. No kubelet runs, so no pod becomes ready. */
export class AddonSite implements AsyncDisposable {
  /** That of the last run. */
  definition: ClusterDefinition;
  /** The secret files, by the name of their add-on. */
  readonly secrets = new Map<string, string>();
  helm: 3 | 4 = 4;

  private constructor(readonly api: ApiSite, readonly script: string) {
    this.definition = api.site.spec.definition;
  }

  static async start(): Promise<AddonSite> {
    const api = await ApiSite.start("addons");
    await api.shell("kubeadm init phase bootstrap-token --config=/etc/hakube/kubeadm-init.yaml");
    const site = new AddonSite(api, (await api.shell("cat /run/addons.sh")).stdout);
    await api.shell("rm /usr/local/bin/kubectl");
    const kubectl = await labProgram("kubectl");
    await site.write("/usr/local/bin/kubectl", `${killer}\nexec ${kubectl} "$@"\n`, 0o755);
    return site;
  }

  /** Does what `apply` does with these add-ons. @param changesLeft kills the run after this many changes */
  async apply(
    addons: readonly Addon[],
    choices: AddonChoices = {},
    changesLeft?: number,
  ): Promise<Applied> {
    const plan = await this.plan(addons, choices);
    const [stage] = plan.stages;
    const text = [...stage?.details ?? [], ...plan.notes].join("\n");
    const [run] = Array.isArray(stage?.runs) ? stage.runs : [];
    if (run === undefined) return { ...plan, text, code: 0, output: "", steps: "" };
    const inputs = toInputs({ ...await run.inputs?.("m0"), ...run.parameters });
    await this.api.site.member.addFile("/run/bundle.tar", await this.#bundle(inputs));
    const { code, stdout: output } = await this.api.shell(`
      rm -rf /run/hakube/bundle; mkdir -p /run/hakube/bundle; tar -xf /run/bundle.tar -C /run/hakube/bundle
      printf '${changesLeft ?? ""}' >/run/changes-left
      (exec env --unset=http_proxy bash /run/hakube/bundle/script.sh run) </dev/null 2>&1 | tee /run/addons.log
      code=\${PIPESTATUS[0]}; rm -f /run/changes-left /run/hakube/stop; (exit $code)`);
    const steps = [
      ...output.matchAll(/"step":"((?:addon|ready|remove|old)-[^"]+)".*"result":"(\w+)"/g),
    ]
      .map(([, step, result]) => `${step} ${result}`).join(", ");
    return { ...plan, text, code, output, steps };
  }

  /** The same, for a run that must succeed. */
  async expectApply(addons: readonly Addon[], choices: AddonChoices = {}): Promise<Applied> {
    const result = await this.apply(addons, choices);
    assert.equal(result.code, 0, `${result.text}\n${result.output}`);
    return result;
  }

  async plan(addons: readonly Addon[], choices: AddonChoices = {}): Promise<AddonsPlan> {
    const input = { ...this.definition.input, helmVersion: this.helm };
    const withFiles = addons.map((one) => ({
      ...one,
      secretFile: this.secrets.has(one.name) ? "./secret" : undefined,
    }));
    this.definition = { ...this.definition, input, addons: withFiles };
    await using session = await this.#session();
    const installed = await session.installed();
    assert.ok(installed, "the master could not read the add-ons");
    const addonFiles = new Map([...this.secrets].map(([name, text]) => [name, Buffer.from(text)]));
    const local = {
      definition: this.definition,
      userSecrets: { credentials: new Map(), addonFiles },
      editedFiles: [],
    };
    const bundle = (names: readonly string[]) => this.#bundle({ names: names.join(" ") });
    return await decideAddons(local, { session, installed, bundle }, choices);
  }

  /** What `status` would say, without its hints, and then `diff --against nodes`. */
  async findings(): Promise<string[]> {
    await using session = await this.#session();
    const installed = await session.installed();
    const edits = installed && await session.edits(installed);
    assert.ok(edits, "the master could not read the add-ons");
    const findings = checkAddons(this.definition, installed, edits);
    return [
      ...findings.map(({ message }) => message.replace(/; to .*/, "")),
      ...edits.flatMap(describeEditedFields),
    ];
  }

  /** Runs kubectl as administrator. @returns its output */
  async kubectl(words: string): Promise<string> {
    const server = `https://${this.api.site.member.address}:6443`;
    const { code, stdout } = await this.api.shell(
      `http_proxy= kubectl --kubeconfig=/etc/kubernetes/admin.conf --server=${server} ${words}`,
    );
    assert.equal(code, 0, stdout);
    return stdout.trim();
  }

  write(path: string, text: string, mode?: number): Promise<void> {
    return this.api.site.member.addFile(path, Buffer.from(text), mode);
  }

  async #session(): Promise<AddonSession> {
    const [master] = this.definition.masters;
    assert.ok(master);
    const program = await builtInPrograms(denoFiles).program("addons");
    return await AddonSession.open(this.api.site.member.connection(), master, program);
  }

  /** The lab tests the download of Helm. Here a master gets a copy of it, behind the wrapper. */
  async #bundle(inputs: Readonly<Record<string, string>>): Promise<Uint8Array> {
    const files = addonFiles(this.definition);
    if (files.has("cluster/helm.sh")) {
      files.set(
        "cluster/helm.sh",
        `download_helm() {
        cp ${await condaHelm(this.helm)}/conda/bin/helm "$1/real-helm"
        write "$1/helm" 0755 <<'END'\n${killer}\nexec "\${0%/*}/real-helm" "$@"\nEND\n}\n`,
      );
    }
    const secrets = new Map(
      [...this.secrets].map(([name, text]) => [`addons/${name}.yaml`, Buffer.from(text)]),
    );
    const settings = {
      ...inputs,
      runId: "r1",
      node: "m0",
      phase: "addons",
      loginUser: "",
      startedBy: "",
    };
    return (await packBundle(this.script, settings, secrets, files)).bytes;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.api[Symbol.asyncDispose]();
  }
}

/** An object with only a name. */
export function object(
  apiVersion: string,
  kind: string,
  name: string,
  more: JsonObject = {},
): JsonObject {
  return { apiVersion, kind, metadata: { name }, ...more };
}

export const configMap = (name: string, data: JsonObject = {}): JsonObject =>
  object("v1", "ConfigMap", name, { data });

export const claim = (name: string): JsonObject =>
  object("v1", "PersistentVolumeClaim", name, {
    spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
  });

/** A Deployment or a StatefulSet. It is ready only without replicas. */
export function workload(
  kind: string,
  name: string,
  spec: JsonObject = {},
  container: JsonObject = {},
): JsonObject {
  const labels = { app: name };
  const template = {
    metadata: { labels },
    spec: { containers: [{ name: "main", image: "none", ...container }] },
  };
  return object("apps/v1", kind, name, {
    spec: { replicas: 0, selector: { matchLabels: labels }, template, ...spec },
  });
}

export function manifest(
  name: string,
  objects: readonly JsonObject[],
  more: Partial<Addon> = {},
): Addon {
  return resolvedAddon({
    name,
    kind: "manifest",
    namespace: "shop",
    source: { from: "objects", objects },
    ...more,
  });
}

/** @param objects or the text of the only template */
export function chart(
  name: string,
  objects: readonly JsonObject[] | string,
  more: Partial<Addon> = {},
): Addon {
  const files = new Map([
    ["Chart.yaml", Buffer.from("{ apiVersion: v2, name: test, version: 1.0.0 }")],
    ["templates/all.yaml", Buffer.from(typeof objects === "string" ? objects : toYaml(objects))],
  ]);
  return resolvedAddon({
    name,
    namespace: "shop",
    source: { from: "chart-files", reference: "./chart", files },
    ...more,
  });
}
