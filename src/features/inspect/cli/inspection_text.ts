import { wrapAnsi } from "fast-wrap-ansi";
import type { InspectedCertificate } from "../inspect_certificates.ts";
import type {
  InspectedNode,
  InspectedSecret,
  InspectedStep,
  Inspection,
} from "../inspect_cluster.ts";
import { type NodeGroup, nodeGroups } from "../node_groups.ts";
import { listNames } from "../../../text.ts";
import { limitLines } from "../../../cli/output/table.ts";
import { addonLines } from "./addon_rows.ts";
import {
  certificateHolders,
  certificateState,
  changeSummary,
  clusterRows,
  decisions,
  formatDuration,
  groupSecretSource,
  groupTitle,
  hookNote,
  transientSources,
  usageText,
} from "./cluster_rows.ts";

/** The short form: the cluster, and what changes on a machine. @param columns width of paragraphs */
export function summaryText(inspection: Inspection, columns: number): string {
  const rows = clusterRows(inspection).map(([name, value]) => `  ${name.padEnd(9)} ${value}`);
  const changes = changeSummary(inspection).map(({ kind, parts }) => {
    const lines = parts.map(({ label, text }) => label === "" ? text : `on ${label} also: ${text}`);
    return `  ${kind.padEnd(9)} ${indent(lines.join("\n"), 12, columns).trimStart()}`;
  });
  return [
    `Cluster ${inspection.spec.definition.clusterName}`,
    ...rows,
    "",
    "WHAT CHANGES ON A MACHINE",
    ...changes,
    ...hookNote(inspection).map((line) => `  ${line}`),
  ].join("\n") + "\n";
}

/** Formats an inspection as text. @param columns width of paragraphs */
export function inspectionText(inspection: Inspection, columns: number): string {
  const { nodes, clusterSteps, certificates, secrets } = inspection;
  const steps = new StepText(columns);
  const questions = decisions.map(({ question, answer }) =>
    `  ${question}\n${indent(answer, 4, columns)}`
  );
  return [
    [summaryText(inspection, columns).trimEnd()],
    ["DECISIONS", ...questions],
    ...nodeGroups(nodes).map((group) => groupLines(group, steps)),
    [
      "CLUSTER STEPS (once per cluster, on one master that the installer picks)",
      "",
      clusterSteps.map((step) => steps.ofCluster(step)).join("\n\n"),
    ],
    ...addonLines(inspection.spec.definition),
    [
      "CERTIFICATES (issued by hakube; kubeadm issues the others on the masters)",
      "",
      ...certificates.map(certificateText),
    ],
    ["SECRETS (and the nodes that need them)", "", ...secrets.map(secretText)],
  ].map((lines) => lines.join("\n")).join("\n\n") + "\n";
}

function groupLines(group: NodeGroup, steps: StepText): string[] {
  const { nodes } = group;
  const names = nodes.map(({ node }) => node.nodeName.length);
  const widest = Math.max(...names);
  const transient = transientSources(nodes[0]).map((source) => `      ${source}`);
  return [
    groupTitle(group).toUpperCase(),
    "",
    ...limitLines(nodes.map((inspected) => nodeLine(inspected, widest))),
    "",
    nodes[0].steps.map((step, index) => steps.ofGroup(step, index + 1, group)).join("\n\n"),
    ...(transient.length > 0
      ? ["", "  Sent to the node only for this run, then deleted:", ...transient]
      : []),
  ];
}

function nodeLine({ node, script }: InspectedNode, widest: number): string {
  const state = script.isRendered ? `sha256 ${script.sha256.slice(0, 12)}…` : "out of date";
  return `${node.nodeName.padEnd(widest)}  ${node.privateIP.padEnd(15)}  ${script.path}, ` +
    `${script.lines} lines, ${state}`;
}

/** Formats steps as text. */
class StepText {
  constructor(readonly columns: number) {}

  ofGroup(step: InspectedStep, number: number, group: NodeGroup): string {
    const hook = step.hook === undefined ? "" : `, ${step.hook}`;
    const rows: [string, string, string][] = [
      ...step.files.map(({ path, mode }): [string, string, string] => ["writes", path, mode]),
      ...step.secrets.map((secret): [string, string, string] => {
        const { path = "", mode, owner } = secret.installAs ?? {};
        return ["installs", path, `${mode} ${owner}  from ${groupSecretSource(secret, group)}`];
      }),
    ];
    const widest = Math.max(0, ...rows.map(([, path]) => path.length));
    return [
      `  ${`${number}`.padStart(2)}  ${step.name}${hook}${this.#limit(step)}`,
      ...this.#description(step),
      ...rows.map(([does, path, more]) =>
        `      ${does.padEnd(9)} ${path.padEnd(widest)}  ${more}`
      ),
    ].join("\n");
  }

  ofCluster(step: InspectedStep): string {
    return [
      `  ${step.name}, after all nodes are done${this.#limit(step)}`,
      ...this.#description(step),
    ].join("\n");
  }

  #limit({ kind, deadlineSeconds }: InspectedStep): string {
    return `, ${kind === "await" ? "waits at most" : "at most"} ${formatDuration(deadlineSeconds)}`;
  }

  #description({ does, decides }: InspectedStep): string[] {
    return [
      indent(does, 6, this.columns),
      ...(decides === undefined ? [] : [indent(`Who decides: ${decides}`, 6, this.columns)]),
    ];
  }
}

function certificateText(certificate: InspectedCertificate): string {
  const { path, commonName, organization, names, issuer, nodes } = certificate;
  const on = nodes.length === 0 ? "" : "on ";
  const subject = `CN=${commonName}${organization === undefined ? "" : `, O=${organization}`}`;
  const by = issuer === undefined ? "CA" : `issued by ${issuer} (${usageText(certificate)})`;
  return [
    `  ${path}: ${certificateState(certificate)}`,
    `      ${subject}; ${by}; ${on}${certificateHolders(certificate, 6)}`,
    ...(names.length === 0 ? [] : [`      names: ${names.join(", ")}`]),
  ].join("\n");
}

function secretText({ path, exists, nodes }: InspectedSecret): string {
  const holders = nodes.length === 0 ? "stays on this machine" : listNames(nodes, 6);
  return `  ${path}: ${holders}${exists ? "" : " (does not exist yet)"}`;
}

function indent(text: string, spaces: number, columns: number): string {
  return wrapAnsi(text, columns - spaces).replaceAll(/^/gm, " ".repeat(spaces));
}
