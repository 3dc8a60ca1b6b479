import assert from "node:assert/strict";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { readTemplates } from "../../../src/assets/templates.ts";
import type { ClusterDefinition } from "../../../src/definition/cluster_definition.ts";
import { clusterSpec } from "../../../src/spec/cluster_spec.ts";
import type { ScriptName } from "../../../src/spec/scripts.ts";
import type { NodeSpec } from "../../../src/spec/spec.ts";
import { bootRenderer, runRenderer, withChange } from "./local_scripts.ts";
import { sampleSpec } from "../rendered_samples.ts";
import type { ProgramResult } from "../run_program.ts";
import { makeNodeNamespace, type NodeNamespace } from "./node_namespace.ts";

/** The path of the script on the node. */
const script = "/run/script.sh";

/** A shell function for a fake etcdctl, which prints an etcd member with the ID 1f. */
export const printMember = `print_member() { # NAME PEER-URL LEARNER
  printf '"ID" : 31\\n"Name" : "%s"\\n"PeerURL" : "%s"\\n"ClientURL" : "x"\\n"IsLearner" : %s\\n' "$@"
}
`;

/** The first master or worker of the sample `ha`. Tests call single functions of its scripts. */
export class ScriptedNode implements AsyncDisposable {
  private constructor(readonly spec: NodeSpec, readonly node: NodeNamespace) {}

  /** @param name of the script to render; by default the boot script */
  static async make(
    name?: ScriptName,
    role: "master" | "worker" = "master",
    change?: (definition: ClusterDefinition) => ClusterDefinition,
  ): Promise<ScriptedNode> {
    const sample = await sampleSpec("ha");
    const spec = change ? clusterSpec(change(sample.definition)) : sample;
    const nodeSpec = spec.nodes.find(({ node }) => node.role === role);
    assert.ok(nodeSpec);
    const templates = await readTemplates(denoFiles);
    const text = name === undefined
      ? bootRenderer(spec, templates)(nodeSpec, "ssh-ed25519 AAAA test")
      : runRenderer(spec, templates)(name, nodeSpec);
    const scriptedNode = new ScriptedNode(nodeSpec, await makeNodeNamespace());
    await scriptedNode.write(script, text);
    return scriptedNode;
  }

  /** Writes `run.json`, which contains hakube's decisions. */
  async writeDecisions(decisions: Readonly<Record<string, string>>): Promise<void> {
    await this.write("/run/hakube/bundle/run.json", JSON.stringify(decisions, null, 2));
  }

  /** Adds a bash program. It takes precedence over the machine's own program of that name. */
  async addProgram(name: string, text: string): Promise<void> {
    await this.write(`/usr/local/bin/${name}`, `#!/bin/bash\n${text}`);
    await Deno.chmod(`${this.node.directory}/usr/local/bin/${name}`, 0o755);
  }

  /** Writes a file on the node. @param path absolute */
  async write(path: string, text: string): Promise<void> {
    const inside = `${this.node.directory}${path}`;
    await Deno.mkdir(inside.slice(0, inside.lastIndexOf("/")), { recursive: true });
    await Deno.writeTextFile(inside, text);
  }

  /** Changes a text in a function of the script, for example to wait less. */
  async change(name: string, from: string, to: string): Promise<void> {
    const text = await Deno.readTextFile(`${this.node.directory}${script}`);
    await this.write(script, await withChange(text, name, from, to));
  }

  /** Calls a function of the script. */
  call(...words: readonly string[]): Promise<ProgramResult> {
    return this.node.shell(`bash ${script} ${words.map((word) => `'${word}'`).join(" ")}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.node[Symbol.asyncDispose]();
  }
}
