import * as z from "zod";
import {
  certificateSchema,
  expiringSoon,
  listAssetCertificates,
  type ListedCertificate,
  listNodeCertificates,
} from "../../../cluster/certificates/list_certificates.ts";
import type { LoadedCluster } from "../../../cluster/live_cluster.ts";
import { selectNodes } from "../../../cluster/select_nodes.ts";
import { type Answers, answersTo } from "../../../cluster/facts/facts.ts";
import { namesOf, type NodeDefinition } from "../../../definition/cluster_definition.ts";
import { exitCodes } from "../../../errors.ts";
import { type DocumentFields, jsonDocument } from "../../../json_document.ts";
import { type Printable, safe } from "../../../safe_text.ts";
import type { CommandContext } from "../../cli_context.ts";
import { clusterArguments, reportProblems } from "../../output/error_report.ts";
import { printDocument, styled, type Terminal, warn } from "../../output/terminal.ts";
import { openAssets, warnWithoutRecord } from "../../session/open_files.ts";
import { observeReached, reachNodes, type ReadOptions } from "../../session/reach_nodes.ts";
import { withoutOldReleases } from "../../session/release_warnings.ts";

export const certificateListDocument = jsonDocument("CertificateList", {
  commands: ["certs list"],
  meaning: "The certificates in the assets and on the nodes, and when they expire.",
}, {
  warnDays: z.int().describe("The value of `--warn-days`."),
  passed: z.boolean()
    .describe(
      "Whether no certificate expires within `warnDays` days. Otherwise the exit code is 7.",
    ),
  certificates: z.array(certificateSchema)
    .describe("The certificates in the assets, then those on the nodes."),
  unreachable: z.array(z.object({
    node: z.string().describe("Name of the node."),
    message: z.string().describe("Why the node is unreachable."),
  })).describe("Nodes whose certificates are missing from the list."),
});

export type CertsListOptions = ReadOptions & { readonly warnDays: number };

/** Runs `hakube certs list`. */
export async function runCertsList(
  path: string,
  names: readonly string[],
  options: CertsListOptions,
  context: CommandContext,
): Promise<void> {
  const { ports, terminal, setExitCode } = context;
  const cluster = await openAssets(path, options, context);
  if (!options.json && !options.quiet) {
    reportProblems(path, withoutOldReleases(cluster.warnings), terminal);
  }
  const nodes = selectNodes(cluster.spec, names);
  warnWithoutRecord(path, cluster, options, terminal);
  const results = await queryCertificates(cluster, nodes, options, context);
  const now = ports.clock.now();
  const list = certificateList(
    [
      ...await listAssetCertificates(cluster.spec, cluster.assets, now),
      ...listNodeCertificates(namesOf(nodes), results, now),
    ],
    results.failures,
    options.warnDays,
  );
  if (options.json) printDocument<typeof certificateListDocument>(terminal, list);
  else {
    printCertificates(list, terminal);
    if (!options.quiet) {
      printRenewalHints(list, clusterArguments(path, options.assetsDir), terminal);
    }
  }
  if (!list.passed) setExitCode(exitCodes["check-failed"]);
  else if (list.unreachable.length > 0) setExitCode(exitCodes.connection);
}

async function queryCertificates(
  cluster: LoadedCluster,
  nodes: readonly NodeDefinition[],
  options: CertsListOptions,
  context: CommandContext,
): Promise<Answers<"certificates">> {
  if (cluster.assets.clusterRecord === undefined) {
    return { answers: new Map(), failures: new Map() };
  }
  await using access = await reachNodes(cluster.spec, nodes, options, context);
  const facts = { answers: answersTo("nodes", "certificates") };
  return await observeReached(access, nodes, facts);
}

export type CertificateList = DocumentFields<typeof certificateListDocument>;

/** @param failures why nodes are unreachable, by name */
export function certificateList(
  certificates: readonly ListedCertificate[],
  failures: ReadonlyMap<string, Error>,
  warnDays: number,
): CertificateList {
  return {
    kind: "CertificateList",
    warnDays,
    passed: expiringSoon(certificates, warnDays).length === 0,
    certificates,
    unreachable: [...failures].map(([node, { message }]) => ({ node, message })),
  };
}

/** Prints a table for each node, and one for the assets. */
export function printCertificates(
  { certificates, unreachable, warnDays }: CertificateList,
  terminal: Terminal,
): void {
  const pathWidth = maxLength(certificates.map(({ path }) => path));
  const purposeWidth = maxLength(certificates.map(({ purpose }) => purpose));
  for (const [place, group] of Map.groupBy(certificates, ({ node }) => node ?? "assets")) {
    terminal.out(safe`${styled(terminal, "bold", place)}\n`);
    for (const { path, purpose, notAfter, daysLeft } of group) {
      const name = path.padEnd(pathWidth);
      const days = daysText(daysLeft, warnDays, terminal);
      const date = notAfter === undefined ? "" : `  ${notAfter.slice(0, 10)}`;
      terminal.out(safe`  ${name}  ${purpose.padEnd(purposeWidth)}  ${days}${date}\n`);
    }
  }
  for (const { node, message } of unreachable) warn(terminal, `${node} is missing: ${message}`);
}

/** Prints how to renew the certificates that expire soon, if there are any. */
export function printRenewalHints(
  { certificates, warnDays }: CertificateList,
  definition: string,
  terminal: Terminal,
): void {
  const expiring = expiringSoon(certificates, warnDays);
  if (expiring.length === 0) return;
  const count = `${expiring.length} of ${certificates.length} certificates`;
  warn(terminal, `${count} have fewer than ${warnDays} days left`);
  const renewals = new Set(expiring.map(({ renewal }) => renewal));
  if (renewals.has("render") || renewals.has("renew")) {
    terminal.err(safe`  hint: to renew them: hakube certs renew ${definition}\n`);
  }
  if (renewals.has("kubelet")) {
    terminal.err(
      safe`  hint: kubelets renew their own certificates; if one has expired, run: hakube certs renew ${definition}\n`,
    );
  }
  if (expiring.some(({ purpose }) => purpose.endsWith(" CA"))) {
    terminal.err(safe`  hint: to replace CAs before they expire: hakube rotate ca ${definition}\n`);
  }
}

function daysText(days: number | undefined, warnDays: number, terminal: Terminal): Printable {
  if (days === undefined) return styled(terminal, "red", "damaged");
  const text = (days < 0 ? "expired" : `${days} ${days === 1 ? "day" : "days"}`).padStart(9);
  if (days < 0) return styled(terminal, "red", text);
  return days < warnDays ? styled(terminal, "yellow", text) : text;
}

function maxLength(texts: readonly string[]): number {
  return Math.max(0, ...texts.map((text) => text.length));
}
