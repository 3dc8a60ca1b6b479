/**
 * This folder collects what `hakube inspect` shows. It reads the rendered scripts themselves, so it describes what
 * would really run.
 */

import { mapLimit } from "../../concurrency.ts";
import type { NodeDefinition } from "../../definition/cluster_definition.ts";
import type { Ports } from "../../ports.ts";
import { assetInventory, fileConcurrency, secretMode } from "../../assets/asset_inventory.ts";
import { sha256 } from "../../assets/digest.ts";
import type { RenderPreview } from "../../assets/preview_render.ts";
import {
  type ClusterSpec,
  type FileSpec,
  type NodeSpec,
  scriptPath,
  type SecretSpec,
} from "../../spec/spec.ts";
import { clusterSteps } from "../../spec/steps/cluster_steps.ts";
import type { NodeStep, StepDescription } from "../../spec/steps/node_step.ts";
import { stepsByRole } from "../../spec/steps/node_steps.ts";
import {
  inspectCertificates,
  type InspectedCertificate,
  nodesByAsset,
} from "./inspect_certificates.ts";
import { type ScriptStep, scriptSteps } from "./script_code.ts";

/** Everything that `hakube inspect` shows. It contains no secrets. */
export interface Inspection {
  readonly spec: ClusterSpec;
  /** The selected nodes, in the definition's order. */
  readonly nodes: readonly InspectedNode[];
  /** Steps that one master runs after all nodes are done. */
  readonly clusterSteps: readonly InspectedStep[];
  readonly certificates: readonly InspectedCertificate[];
  readonly secrets: readonly InspectedSecret[];
  /** Number of files that the next render would write; 0 if the assets are up to date. */
  readonly filesToRender: number;
  /** Paths of the scripts that someone has changed since their render. */
  readonly editedFiles: readonly string[];
  readonly directory: string;
  /** The library and the values for the scripts of operations, by their path next to the boot scripts. */
  readonly sharedFiles: ReadonlyMap<string, string>;
  /** The boot script of any node, as the next render writes it. */
  script(nodeName: string): Promise<string>;
}

export interface InspectedNode {
  readonly node: NodeDefinition;
  readonly steps: readonly InspectedStep[];
  readonly script: {
    /** Relative to the assets directory. */
    readonly path: string;
    readonly sha256: string;
    readonly lines: number;
    /** Whether the script is up to date; otherwise the next render writes it. */
    readonly isRendered: boolean;
  };
  /** Secrets that are sent in the bundle and deleted after the run. */
  readonly transientSecrets: readonly SecretSpec[];
}

/** A step with its description and the files that it installs. */
export interface InspectedStep extends ScriptStep, StepDescription {
  /** For a hook: its name in the definition. */
  readonly hook: string | undefined;
  readonly files: readonly FileSpec[];
  readonly secrets: readonly SecretSpec[];
}

/** A secret in the assets, without its content. */
export interface InspectedSecret {
  /** Relative to the assets directory. */
  readonly path: string;
  readonly exists: boolean;
  /** Names of the nodes that get it; empty if it never leaves this machine. */
  readonly nodes: readonly string[];
}

/** Collects what an installation will do, from the spec and a preview of the next render. */
export async function inspectCluster(
  spec: ClusterSpec,
  nodes: readonly NodeDefinition[],
  render: RenderPreview,
  { files, clock }: Pick<Ports, "files" | "clock">,
): Promise<Inspection> {
  const selected = new Set(nodes.map(({ nodeName }) => nodeName));
  const changes = new Map(render.changes.map((file) => [file.path, file]));
  const inspected = await mapLimit(
    spec.nodes.filter(({ node }) => selected.has(node.nodeName)),
    fileConcurrency,
    (nodeSpec) => inspectNode(spec, nodeSpec, render, changes),
  );
  const [first] = spec.nodes;
  const master = first === undefined ? "" : await render.script(first.node.nodeName);
  const byAsset = nodesByAsset(spec);
  const isForAll = nodes.length === spec.nodes.length;
  const isSelected = (file: { readonly nodes: readonly string[] }) =>
    isForAll || file.nodes.some((name) => selected.has(name));
  const certificates = await inspectCertificates(spec, render, files, clock.now());
  return {
    spec,
    nodes: inspected,
    clusterSteps: scriptSteps(master, "cluster")
      .map((step) => inspectStep(step, undefined, clusterSteps)),
    certificates: certificates.filter(isSelected),
    secrets: assetInventory(spec).filter(({ mode }) => mode === secretMode).map(({ path }) => ({
      path,
      exists: changes.get(path)?.change !== "new",
      nodes: byAsset.get(path) ?? [],
    })).filter(isSelected),
    filesToRender: render.changes.length,
    editedFiles: render.changes.filter(({ isEdited }) => isEdited).map(({ path }) => path),
    directory: render.report.directory,
    sharedFiles: render.sharedFiles,
    script: render.script,
  };
}

async function inspectNode(
  spec: ClusterSpec,
  nodeSpec: NodeSpec,
  render: RenderPreview,
  changes: ReadonlyMap<string, unknown>,
): Promise<InspectedNode> {
  const { node, secrets } = nodeSpec;
  const text = await render.script(node.nodeName);
  const path = scriptPath(spec.definition, node.nodeName);
  const { preinstall, postinstall } = spec.definition.hooks;
  const hooks: Readonly<Record<string, string | undefined>> = {
    preinstall: preinstall?.reference,
    postinstall: postinstall?.reference,
    network: spec.definition.hooks.networkProvider.reference,
  };
  return {
    node,
    steps: scriptSteps(text, "node").map((step) => ({
      ...inspectStep(step, nodeSpec, stepsByRole[node.role]),
      hook: hooks[step.name],
    })),
    script: {
      path,
      sha256: sha256(text),
      lines: text.split("\n").length - 1,
      isRendered: !changes.has(path),
    },
    transientSecrets: secrets.filter(({ installAs }) => installAs === undefined),
  };
}

function inspectStep(
  step: ScriptStep,
  nodeSpec: NodeSpec | undefined,
  records: readonly NodeStep[],
): InspectedStep {
  const { does, decides } = records.find(({ name }) => name === step.name) ?? {};
  if (does === undefined) throw new Error(`the step "${step.name}" has no description`);
  return {
    ...step,
    does,
    ...(decides && { decides }),
    hook: undefined,
    files: nodeSpec?.files.filter((file) => file.step === step.name) ?? [],
    secrets: nodeSpec?.secrets.filter(({ installAs }) => installAs?.step === step.name) ?? [],
  };
}
