import { getNodeSpec } from "../../../spec/spec.ts";
import {
  inspectCluster,
  type InspectedNode,
  type InspectedStep,
  type Inspection,
} from "../inspect_cluster.ts";
import { nodeGroups } from "../node_groups.ts";
import { readPageTemplate } from "../../../assets/page_template.ts";
import { previewRender } from "../../../assets/preview_render.ts";
import { assetScripts } from "../../../assets/scripts/asset_scripts.ts";
import { selectNodes } from "../../../cluster/select_nodes.ts";
import type { DocumentFields } from "../../../json_document.ts";
import { safe, safeDocument } from "../../../safe_text.ts";
import type { CommandContext } from "../../../cli/cli_context.ts";
import type { ClusterFlags } from "../../../cli/options.ts";
import { printDocument } from "../../../cli/output/terminal.ts";
import { assertPageWritable, writePageFile } from "../../../cli/output/write_output.ts";
import { openFiles } from "../../../cli/session/open_files.ts";
import { addonFields } from "./addon_rows.ts";
import { secretSource } from "./cluster_rows.ts";
import type { inspectionDocument } from "./inspection_documents.ts";
import { inspectionText, summaryText } from "./inspection_text.ts";
import { machineChanges } from "./machine_changes.ts";

/** Paragraphs are at most this wide, even in a wider window. */
const maxColumns = 100;

/** The options of `hakube inspect`. */
export type InspectOptions = ClusterFlags & {
  readonly html?: string | undefined;
  readonly summary?: true | undefined;
};

/** `hakube inspect`: load, preview a render, print what install will do. */
export async function runInspect(
  path: string,
  names: readonly string[],
  options: InspectOptions,
  context: CommandContext,
): Promise<void> {
  const { ports, terminal } = context;
  const { spec, hideOldSecrets } = await openFiles(path, options, context);
  const nodes = selectNodes(spec, names);

  const renderer = await assetScripts(spec, ports.files);
  const preview = await previewRender(spec, renderer, options.assetsDir, ports, hideOldSecrets);
  const inspection = await inspectCluster(spec, nodes, preview, ports);

  if (options.html !== undefined) await writePage(inspection, options.html, options, context);
  if (options.json) {
    printDocument<typeof inspectionDocument>(terminal, inspectionFields(inspection));
  } else if (options.html === undefined) {
    const columns = Math.min(terminal.window()?.columns ?? maxColumns, maxColumns);
    terminal.out(
      safeDocument((options.summary ? summaryText : inspectionText)(inspection, columns)),
    );
  }
}

async function writePage(
  inspection: Inspection,
  path: string,
  { json, quiet }: InspectOptions,
  { ports: { files, clock }, terminal }: CommandContext,
): Promise<void> {
  const { inspectionPage } = await import("./inspection_page.ts");
  await assertPageWritable(files, path);
  const template = await readPageTemplate(files, "inspect");
  await writePageFile(files, path, await inspectionPage(inspection, template, clock.now()));
  if (!quiet && !json) terminal.err(safe`wrote ${path}; open it in a browser\n`);
}

type Fields = DocumentFields<typeof inspectionDocument>;

function inspectionFields(inspection: Inspection): Fields {
  const { spec: { definition }, directory, filesToRender } = inspection;
  const { clusterName, kubernetesVersion, etcdVersion, containerdVersion } = definition;
  return {
    kind: "Inspection",
    clusterName,
    kubernetesVersion,
    etcdVersion,
    containerdVersion,
    assets: { directory, filesToRender },
    nodes: inspection.nodes.map(nodeFields),
    changes: nodeGroups(inspection.nodes).map(({ nodes }) => ({
      nodes: nodes.map(({ node }) => node.nodeName),
      ...machineChanges(definition, getNodeSpec(inspection.spec, nodes[0].node.nodeName)),
    })),
    cluster: { before: [], after: inspection.clusterSteps.map(stepFields) },
    addons: addonFields(definition),
    certificates: inspection.certificates.map(({ current, ...certificate }) => ({
      ...certificate,
      ...(current === undefined
        ? {}
        : { notAfter: current.notAfter.toISOString(), daysLeft: current.daysLeft }),
    })),
    secrets: inspection.secrets,
  };
}

function nodeFields(
  { node, steps, script, transientSecrets }: InspectedNode,
): Fields["nodes"][number] {
  const { nodeName, role, privateIP, publicIP, labels } = node;
  const { host, port, user, jumpHost } = node.ssh;
  return {
    nodeName,
    role,
    privateIP,
    publicIP,
    ssh: { host, port, user, jumpHost },
    labels,
    script,
    steps: steps.map(stepFields),
    transientSecrets: transientSecrets.map((secret) => ({
      bundlePath: secret.bundlePath,
      source: secretSource(secret),
    })),
  };
}

function stepFields(step: InspectedStep): Fields["cluster"]["after"][number] {
  const { name, kind, deadlineSeconds, does, decides, hook, files, secrets } = step;
  return {
    name,
    kind,
    deadlineSeconds,
    does,
    decides,
    hook,
    files: files.map(({ path, mode, content }) => ({ path, mode, content })),
    secrets: secrets.flatMap((secret) => {
      if (secret.installAs === undefined) return [];
      const { path, mode, owner } = secret.installAs;
      return [{ path, mode, owner, source: secretSource(secret) }];
    }),
  };
}
