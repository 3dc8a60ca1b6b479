import hljs from "highlight.js/lib/core";
import bash from "highlight.js/lib/languages/bash";
import ini from "highlight.js/lib/languages/ini";
import yaml from "highlight.js/lib/languages/yaml";
import type { InspectedCertificate } from "../inspect_certificates.ts";
import type { InspectedStep, Inspection } from "../inspect_cluster.ts";
import { groupFiles, type NodeGroup, nodeGroups } from "../node_groups.ts";
import { ownLines, ScriptCode } from "../script_code.ts";
import type { PageTemplate } from "../../../assets/page_template.ts";
import { mapLimit } from "../../../concurrency.ts";
import { listNames, showHiddenCharacters } from "../../../text.ts";
import { hakubeVersion } from "../../../version.ts";
import {
  certificateHolders,
  certificateState,
  changeSummary,
  clusterRows,
  decisions,
  editedNote,
  formatDuration,
  groupSecretSource,
  groupTitle,
  hookNote,
  transientSources,
  usageText,
} from "./cluster_rows.ts";
import { clusterPicture } from "./cluster_picture.ts";

/** Longer lists of nodes are cut. */
const maxNodes = 100;
/** A file that differs on each node is shown for this many nodes. */
const maxFileVersions = 5;

/** Renders an inspection as a self-contained HTML page. */
export async function inspectionPage(
  inspection: Inspection,
  template: PageTemplate,
  now: Date,
): Promise<string> {
  const { spec: { definition }, certificates, secrets, clusterSteps } = inspection;
  const masterCode = await codeOf(definition.masters[0]?.nodeName ?? "", inspection);
  return template({
    clusterName: definition.clusterName,
    // The page has its own line about the assets.
    rows: clusterRows(inspection).filter(([name]) => name !== "assets"),
    toRender: inspection.filesToRender,
    edited: editedNote(inspection),
    // The wide drawing would be unreadable on a phone.
    pictures: [
      { look: "wide", ...clusterPicture(definition, 1000) },
      { look: "narrow", ...clusterPicture(definition, 400) },
    ],
    decisions,
    changes: changeSummary(inspection),
    hookNote: hookNote(inspection),
    groups: await mapLimit(
      nodeGroups(inspection.nodes),
      1,
      (group) => groupData(group, inspection),
    ),
    library: libraryData(inspection),
    after: clusterSteps.map((step, index) => stepData(step, index, masterCode, undefined)),
    certificates: certificates.map(certificateData),
    secrets: secrets.map(({ path, exists, nodes }) => ({
      path,
      exists,
      holders: nodes.length === 0 ? "stays on this machine" : listNames(nodes, 8),
    })),
    version: hakubeVersion,
    date: now.toISOString().slice(0, 10),
  });
}

async function codeOf(nodeName: string, { script, sharedFiles }: Inspection): Promise<ScriptCode> {
  return new ScriptCode(`${nodeName}.sh`, await script(nodeName), sharedFiles);
}

async function groupData(group: NodeGroup, inspection: Inspection): Promise<object> {
  const { role, nodes } = group;
  const [first, ...others] = nodes;
  const code = await codeOf(first.node.nodeName, inspection);
  const text = await inspection.script(first.node.nodeName);
  const known = new Set(text.split("\n"));
  const differences = await mapLimit(others, 1, async ({ node, script }) => {
    const lines = ownLines(await inspection.script(node.nodeName), known);
    const numbered = lines.map(([number, line]) => `${`${number}`.padStart(4)}  ${line}\n`);
    return { path: script.path, text: numbered.join("") };
  });
  return {
    id: `${role}-${first.node.nodeName}`,
    title: groupTitle(group),
    nodes: nodes.slice(0, maxNodes).map(({ node, script }) => ({
      name: node.nodeName,
      address: node.privateIP,
      script: script.path,
      state: script.isRendered ? `sha256 ${script.sha256.slice(0, 12)}…` : "out of date",
      isRendered: script.isRendered,
    })),
    further: Math.max(0, nodes.length - maxNodes),
    steps: first.steps.map((step, index) => stepData(step, index, code, group)),
    script: { path: first.script.path, lines: first.script.lines, code: highlight(text, "bash") },
    differences,
    transientSecrets: transientSources(first),
  };
}

function stepData(
  step: InspectedStep,
  index: number,
  code: ScriptCode,
  group: NodeGroup | undefined,
): object {
  const { name, kind, deadlineSeconds, does, decides, hook, secrets } = step;
  return {
    number: index + 1,
    name,
    kind,
    does,
    decides,
    hook,
    deadline: `${kind === "await" ? "waits " : ""}≤ ${formatDuration(deadlineSeconds)}`,
    files: group === undefined ? [] : groupFiles(group, name).map((file) => ({
      ...file,
      versions: file.versions.slice(0, maxFileVersions).map(({ nodes, content }) => ({
        nodes: listNames(nodes, 8),
        code: highlight(content, detectLanguage(file.path)),
      })),
      further: Math.max(0, file.versions.length - maxFileVersions),
    })),
    secrets: group === undefined ? [] : secrets.map((secret) => ({
      path: secret.installAs?.path,
      mode: secret.installAs?.mode,
      owner: secret.installAs?.owner,
      source: groupSecretSource(secret, group),
    })),
    excerpts: code.of(step).map(({ file, text }) => ({ file, code: highlight(text, "bash") })),
  };
}

/** The sections of the library, by the start of their paths. The first that fits a file gets it. */
const folders = [
  ["lib/steps/", "Steps", "What the boot scripts do. Each loads only the steps that it has."],
  [
    "lib/repair/",
    "Repairs",
    "These are only for a cluster that runs already, or whose installation was interrupted.",
  ],
  ["lib/services/", "Services", "These stay on a node, and run there without hakube."],
  ["lib/operations/parts/", "Parts of operations", "Functions that several operations share."],
  [
    "lib/operations/",
    "Operations",
    "What apply, upgrade, reset and the other commands run. Their plans name these files.",
  ],
  [
    "cluster/addons/",
    "Add-ons",
    "Their values, and their charts and manifests unless a master downloads them.",
  ],
  [
    "cluster/",
    "Files of this cluster",
    "The values for operations, and the user data if workers join by themselves.",
  ],
  [
    "lib/launcher/",
    "Launcher",
    "It starts with each login, reports the state of the node, and starts runs.",
  ],
  ["lib/preflight/", "Preflight", "It measures a machine before its installation."],
  [
    "lib/sessions/",
    "Sessions",
    "These answer hakube during a login, for example for status and snapshots.",
  ],
  ["lib/", "How a step runs", "The runner, and the functions that steps share."],
] as const;

function libraryData({ sharedFiles, spec: { definition } }: Inspection): object[] {
  const byFolder = Map.groupBy(
    sharedFiles,
    ([name]) => folders.find(([start]) => name.startsWith(start)),
  );
  return folders.filter((folder) => byFolder.has(folder)).map((folder) => ({
    title: folder[1],
    about: folder[2],
    files: (byFolder.get(folder) ?? []).map(([name, text]) => ({
      path: `${definition.scriptsDir}/${name}`,
      summary: firstSentence(text),
      code: highlight(text, detectLanguage(name)),
    })),
  }));
}

/** Of the comment at the start of a file. */
function firstSentence(text: string): string {
  const comment =
    /^(?:# .*\n)+/.exec(text.replace(/^#!.*\n/, ""))?.[0].replace(/^# shellcheck.*\n/, "") ?? "";
  return comment.replaceAll(/^# |\n# |\n/g, " ").split(/\. /, 1)[0]?.trim() ?? "";
}

function certificateData(certificate: InspectedCertificate): object {
  const { path, commonName, organization, names, issuer, current, change } = certificate;
  const left = current === undefined ? 0 : Math.max(0, current.daysLeft);
  return {
    path,
    commonName,
    organization,
    names,
    issuer: issuer ?? "CA",
    usage: usageText(certificate),
    state: certificateState(certificate),
    mood: current === undefined ? "absent" : change !== undefined || left < 90 ? "soon" : "well",
    share: Math.round(Math.min(1, left * 24 / certificate.validityHours) * 100),
    holders: certificateHolders(certificate, 8),
  };
}

hljs.registerLanguage("bash", bash);
hljs.registerLanguage("ini", ini);
hljs.registerLanguage("yaml", yaml);

/** Converts text to HTML with syntax highlighting. */
function highlight(text: string, language: "bash" | "ini" | "yaml" | "none"): string {
  const visible = showHiddenCharacters(text);
  return language === "none" ? escapeHtml(visible) : hljs.highlight(visible, { language }).value;
}

/** Detects a file's language from its name. */
function detectLanguage(path: string): "bash" | "ini" | "yaml" | "none" {
  if (/\.ya?ml$/.test(path)) return "yaml";
  if (/\.(?:toml|conf|service|env|cfg)$/.test(path)) return "ini";
  return path.endsWith(".sh") ? "bash" : "none";
}

function escapeHtml(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
}
