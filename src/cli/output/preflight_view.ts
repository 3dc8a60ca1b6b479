import type {
  PreflightReport,
  preflightReportDocument,
  ReportedFinding,
} from "../../preflight/preflight_report.ts";
import { safe, safeLines, type SafeText } from "../../safe_text.ts";
import type { ClusterSpec } from "../../spec/spec.ts";
import { withDefinition } from "./error_report.ts";
import { printDocument, styled, type Terminal } from "./terminal.ts";
import { fillLines, wordsOf, wordsOfHint } from "./wrap_words.ts";

/** Which findings to print. `concerns`: everything worth knowing before an installation. */
export type PreflightDetail = "errors" | "concerns" | "all";

const maxListedNodes = 5;
const maxLinesPerCheck = 8;

const printedSeverities: Readonly<Record<PreflightDetail, readonly ReportedFinding["severity"][]>> =
  {
    errors: ["error"],
    concerns: ["error", "warning", "ignored"],
    all: ["error", "warning", "info", "ignored"],
  };

const labels = { error: "error", warning: "warning", info: "note", ignored: "ignored" } as const;
const colors = { error: "red", warning: "yellow", info: "bold", ignored: "bold" } as const;

/**
 * Prints the findings, errors first, and with `all` a summary.
 * @param clusterSize the number of nodes in the definition, of which the report may have only some
 */
export function printPreflight(
  { findings, passed, nodes }: PreflightReport,
  terminal: Terminal,
  detail: PreflightDetail,
  clusterSize: number = nodes,
): void {
  const shown = findings.filter(({ severity }) => printedSeverities[detail].includes(severity));
  // Nodes with the same hostname also lack their own, and one command solves both.
  const clones = new Set(shown.flatMap(({ id, nodes }) => id === "hostname-unique" ? nodes : []));
  const printed = shown.filter(({ id, nodes }) =>
    id !== "hostname" || !nodes.every((name) => clones.has(name))
  );
  const groups = Map.groupBy(printed, ({ severity, id }) => `${severity} ${id}`);
  for (const group of groups.values()) printCheck(group, clusterSize, terminal);
  if (detail !== "all") return;
  const counts = printedSeverities.all
    .map((severity) => ({
      severity,
      count: findings.filter((finding) => finding.severity === severity).length,
    }))
    .filter(({ count }) => count > 0)
    .map(({ severity, count }) => `${count} ${plural(labels[severity], count)}`);
  const result = passed ? styled(terminal, "green", "passed") : styled(terminal, "red", "failed");
  terminal.err(
    safe`${nodes} ${plural("node", nodes)}: ${result}${counts.map((count) => `, ${count}`)}\n`,
  );
}

function printCheck(
  findings: readonly ReportedFinding[],
  clusterSize: number,
  terminal: Terminal,
): void {
  const printed = findings.slice(0, maxLinesPerCheck);
  for (const [remedy, same] of Map.groupBy(printed, (finding) => finding.remedy)) {
    for (const { severity, nodes, measured, needed, id } of same) {
      const requirement = severity === "info"
        ? ""
        : `; ${severity === "warning" ? "better" : "needed"}: ${needed}`;
      const text = `${formatNodes(nodes, clusterSize)}: ${measured}${requirement} [${id}]`;
      const label = styled(terminal, colors[severity], labels[severity]);
      terminal.err(
        safe`${label}: ${wrapped(wordsOf(text), labels[severity].length + 2, terminal)}`,
      );
    }
    if (remedy !== "" && same[0]?.severity !== "ignored") {
      const [hint = "", ...commands] = remedy.split("\n");
      terminal.err(safe`  hint: ${wrapped(wordsOfHint(hint), "  hint: ".length, terminal)}`);
      terminal.err(safeLines(commands.map((line) => `    ${line}`)));
    }
  }
  const more = findings.length - maxLinesPerCheck;
  if (more > 0) terminal.err(safe`  and ${more} more of this check; --json lists all\n`);
}

/** A file or a pipe gets one line, so that people can search it. @param indent the width of the label before the words */
function wrapped(words: readonly string[], indent: number, terminal: Terminal): SafeText {
  const lines = fillLines(words, (terminal.window()?.columns ?? Infinity) - indent);
  return safeLines(lines.map((line, index) => index === 0 ? line : " ".repeat(indent) + line));
}

function formatNodes(nodes: readonly string[], clusterSize: number): string {
  if (nodes.length > 1 && nodes.length === clusterSize) return "all nodes";
  if (nodes.length <= maxListedNodes) return nodes.join(", ");
  return `${nodes.length} nodes (${nodes.slice(0, maxListedNodes).join(", ")}, ...)`;
}

function plural(word: string, count: number): string {
  return word === "ignored" || count === 1 ? word : `${word}s`;
}

/** Prints a report with commands that can be pasted. `definition` is from `clusterArguments`. */
export function printPreflightReport(
  report: PreflightReport,
  { spec, definition }: { readonly spec: ClusterSpec; readonly definition: string },
  terminal: Terminal,
  format: PreflightDetail | "json",
): void {
  const findings = report.findings.map((finding) => {
    const [remedy = ""] = withDefinition([finding.remedy], definition);
    return { ...finding, remedy };
  });
  if (format === "json") {
    const fields = { kind: "PreflightReport", ...report, findings } as const;
    printDocument<typeof preflightReportDocument>(terminal, fields);
  } else printPreflight({ ...report, findings }, terminal, format, spec.nodes.length);
}
