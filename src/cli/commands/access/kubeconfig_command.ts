import { join } from "node:path";
import type { Kubeconfig } from "../../../assets/kubeconfig.ts";
import type { ClusterDefinition } from "../../../definition/cluster_definition.ts";
import { apiServerPort, formatEndpoint } from "../../../definition/endpoint.ts";
import { UsageError } from "../../../errors.ts";
import type { MergeResult } from "../../../kubeconfig/kubeconfig_files.ts";
import { kubeconfigLimits } from "../../../kubeconfig/kubeconfig_limits.ts";
import { assertUserName } from "../../../kubeconfig/user_names.ts";
import { quoteForShell } from "../../../quote_for_shell.ts";
import { safe, safeDocument, safeJson, safeLines } from "../../../safe_text.ts";
import { linesIf } from "../../../text.ts";
import { homeDirectory } from "../../../workspace/context.ts";
import { needs } from "../../../workspace/needs.ts";
import type { CommandContext, GlobalOptions, Program } from "../../cli_context.ts";
import { clusterCommand, parseTtl } from "../../options.ts";
import { clusterArguments, withDefinition } from "../../output/error_report.ts";
import { example } from "../../output/help_configuration.ts";
import { printDocument, styled, type Terminal } from "../../output/terminal.ts";
import { parseOutputPath, writeOutput } from "../../output/write_output.ts";
import type { kubeconfigWrittenDocument } from "./access_documents.ts";

/** `hakube kubeconfig DEFINITION` */
export function addKubeconfigCommand(program: Program, context: CommandContext): void {
  clusterCommand(program, "kubeconfig", needs.useKeys)
    .summary("create a kubeconfig with a new client certificate")
    .description(
      "Create a kubeconfig for kubectl, with a new client certificate. It points to the " +
        "cluster's load balancer. If each node has its own load balancer, it points to a master " +
        "instead, and has a further context for each master. To change masters automatically, or to " +
        "get past a jump host, use hakube tunnel.\n\n" +
        "--merge keeps all other entries, and saves the old file as FILE.hakube-backup. Each file may " +
        `have ${kubeconfigLimits.mebibytes} MiB and ${kubeconfigLimits.tokens} YAML tokens.`,
    )
    .option("--merge", "add it to ~/.kube/config (or KUBECONFIG), and make it the current context")
    .option("-o, --output <file>", "write to this file, with mode 0600; with --merge: add it there")
    .option(
      "--force",
      "replace an existing file; with --merge: replace a cluster of the same name in it",
    )
    .option("--server <url>", "URL of the Kubernetes API; default: the load balancer or a master")
    .option("--ttl <duration>", "validity of the certificate, for example 90m or 30d", "24h")
    .option(
      "--user <name>",
      "name of the person, for RBAC and the audit log; default: hakube-admin",
    )
    .option("--group <name>", "Kubernetes group of the user", "kubeadm:cluster-admins")
    .option("--allow-reserved-name", "with --user: allow a user or group such as system:masters")
    .addHelpText(
      "after",
      example(
        "hakube kubeconfig cluster.json --merge",
        "kubectl get nodes",
        "hakube kubeconfig --user auditor --group viewers --output auditor.kubeconfig",
      ),
    )
    .action(async (path, options, command) => {
      const hasGroup = command.getOptionValueSource("group") !== "default";
      await runKubeconfig(path, { ...options, ...command.optsWithGlobals(), hasGroup }, context);
    });
}

/** Where to write the kubeconfig. */
interface SaveOptions extends GlobalOptions {
  /** Whether the command line names the group. */
  readonly hasGroup: boolean;
  readonly merge?: boolean | undefined;
  readonly output?: string | undefined;
  readonly force?: boolean | undefined;
}

interface KubeconfigCommandOptions extends SaveOptions {
  readonly assetsDir: string;
  readonly server?: string | undefined;
  readonly ttl: string;
  readonly user?: string | undefined;
  readonly group: string;
  readonly allowReservedName?: true | undefined;
  readonly allowTwoMasters?: true | undefined;
}

async function runKubeconfig(
  path: string,
  options: KubeconfigCommandOptions,
  context: CommandContext,
): Promise<void> {
  const { ports, terminal } = context;
  const ttlHours = parseTtl(options.ttl);
  const server = options.server === undefined ? undefined : parseServer(options.server);
  const group = parseGroup(options.group);
  const { user, allowReservedName = false } = options;
  if (user !== undefined) assertUserName(user, group, allowReservedName);
  if (options.output !== undefined) parseOutputPath(options.output);
  const [{ openAssets, warnWithoutRecord }, { createKubeconfig }, { serverNameFor }] = await Promise
    .all([
      import("../../session/open_files.ts"),
      import("../../../assets/kubeconfig.ts"),
      import("../../../spec/cluster_configuration.ts"),
    ]);
  const cluster = await openAssets(path, options, context);
  const { spec: { definition }, assets } = cluster;
  const kubeconfig = await createKubeconfig(assets, {
    clusterName: definition.clusterName,
    server: server ?? defaultServer(definition),
    serverName: server && serverNameFor(definition, server),
    ...(server === undefined && { masterServers: masterServers(definition) }),
    ...(user !== undefined && { user }),
    group,
    ttlHours,
  }, ports);
  if (!options.quiet) warnAboutEarlyExpiry(kubeconfig, options.ttl, terminal);
  if (!options.quiet && !options.json) noteDefaults(options, terminal);
  await saveKubeconfig(kubeconfig, options, context);
  warnWithoutRecord(path, cluster, options, terminal);
  if (!options.quiet && !options.json && server === undefined) {
    const notes = serverNotes(definition, kubeconfig);
    terminal.err(safeLines(withDefinition(notes, clusterArguments(path, options.assetsDir))));
  }
}

/** The default server may be out of reach, or one master. kubectl never tries another context by itself. */
function serverNotes(
  { masters, masterFQDNs }: ClusterDefinition,
  { document }: Kubeconfig,
): string[] {
  if (masters.every(({ ssh }) => ssh.jumpHost !== undefined)) {
    return [
      "note: the masters are behind a jump host, so kubectl may not reach them",
      `  to use any master, add --server https://127.0.0.1:${apiServerPort} and keep this running: hakube tunnel DEFINITION`,
    ];
  }
  const [, , second] = document.contexts;
  return second === undefined || masterFQDNs.length > 0 ? [] : [
    `note: kubectl uses ${masters[0]?.nodeName}, and each master has a context; while ${
      masters[0]?.nodeName
    } is down:`,
    `  kubectl config use-context ${quoteForShell(second.name)}`,
  ];
}

/** Writes the kubeconfig to a file or to standard output, and shows how to use the file. */
async function saveKubeconfig(
  kubeconfig: Kubeconfig,
  { output, merge, force = false, json, quiet, hasGroup }: SaveOptions,
  context: CommandContext,
): Promise<void> {
  const { ports: { files }, terminal } = context;
  const { kubeconfigText } = await import("../../../assets/kubeconfig.ts");
  const { document } = kubeconfig;
  const text = kubeconfigText(kubeconfig);
  const merged = merge ? await mergeInto(output, kubeconfig, force, context) : undefined;
  const path = merged?.path ?? output;
  // JSON is a kubeconfig too; it keeps the apiVersion and kind that kubectl reads.
  if (path === undefined) return terminal.out(json ? safeJson(document) : safeDocument(text));
  if (!merge) await writeOutput(files, path, text, { mode: 0o600, force });

  const name = document["current-context"];
  const { server } = document.clusters[0].cluster;
  const expires = kubeconfig.expires.toISOString();
  const { backup, wasShared } = merged ?? {};
  if (json) {
    const written = { path, context: name, server, expires, backup };
    printDocument<typeof kubeconfigWrittenDocument>(terminal, {
      kind: "KubeconfigWritten",
      ...written,
    });
  } else if (!quiet) {
    const option = output === undefined ? "" : ` --kubeconfig ${quoteForShell(output)}`;
    terminal.err(safeLines([
      merge ? `switched to context "${name}" in ${path}` : `wrote ${path}`,
      `  server ${server}, valid until ${expires.slice(0, 16).replace("T", " ")} UTC`,
      ...(backup === undefined ? [] : [`  copy of the old file: ${backup}`]),
      ...linesIf([wasShared === true, "  changed its mode to 600, because it now has your key"]),
      // Another group may not be allowed to list nodes, but everyone may ask who they are.
      `Next: kubectl${option} ${hasGroup ? "auth whoami" : "get nodes"}`,
    ]));
  }
}

/** @param output default: the files that kubectl uses */
async function mergeInto(
  output: string | undefined,
  { document }: Kubeconfig,
  force: boolean,
  context: CommandContext,
): Promise<MergeResult> {
  const { listedKubeconfigs, mergeIntoFile } = await import(
    "../../../kubeconfig/kubeconfig_files.ts"
  );
  const { ports: { files }, environment } = context;
  const listed = output === undefined
    ? await listedKubeconfigs(environment("KUBECONFIG") ?? "", files)
    : [output] as const;
  const paths = listed ?? [join(homeDirectory(context), ".kube/config")];
  return await mergeIntoFile(paths, document, force, files);
}

/** A kubeconfig for a colleague needs both options, and it cannot be revoked after it is sent. */
function noteDefaults({ user, hasGroup }: KubeconfigCommandOptions, terminal: Terminal): void {
  if (user !== undefined && !hasGroup) {
    terminal.err(safe`note: ${user} is an administrator; for fewer rights, add --group NAME\n`);
  } else if (user === undefined && hasGroup) {
    terminal.err(
      safe`note: the audit log will show hakube-admin; to name the person, add --user NAME\n`,
    );
  }
}

function warnAboutEarlyExpiry({ expiresEarly }: Kubeconfig, ttl: string, terminal: Terminal): void {
  if (expiresEarly === undefined) return;
  const label = styled(terminal, "yellow", "warning");
  const end = expiresEarly.toISOString();
  terminal.err(
    safe`${label}: the kubeconfig expires on ${end} instead of after ${ttl}, together with the cluster's CA\n`,
  );
}

/** With a local load balancer, only nodes have one. Others use the API server of a master. */
function defaultServer(definition: ClusterDefinition): string {
  const { loadBalancer, masterLoadBalancerAddress, masterFQDNs, masters } = definition;
  const endpoint = loadBalancer.type === "local"
    ? { host: masterFQDNs[0] ?? masters[0]?.publicIP ?? "", port: apiServerPort }
    : masterLoadBalancerAddress;
  return `https://${formatEndpoint(endpoint)}`;
}

/** Without a load balancer for kubectl, the user needs a way to each master. */
function masterServers({ loadBalancer, masters }: ClusterDefinition): Map<string, string> {
  const reachable = loadBalancer.type === "local" && masters.length > 1 ? masters : [];
  return new Map(reachable.map(({ nodeName, publicIP }) => [
    nodeName,
    `https://${formatEndpoint({ host: publicIP, port: apiServerPort })}`,
  ]));
}

function parseServer(url: string): string {
  const pattern = /^https:\/\/([A-Za-z0-9.-]+|\[[0-9A-Fa-f:]+\])(:\d{1,5})?\/?$/;
  if (pattern.test(url) && URL.canParse(url)) return url;
  throw new UsageError(`--server "${url}" is not the URL of an API server`, [
    "use for example https://kube.example.com:6443",
  ]);
}

function parseGroup(group: string): string {
  if (/^[A-Za-z0-9:._-]{1,64}$/.test(group)) return group;
  throw new UsageError(`--group "${group}" is not a valid group name`, [
    "use at most 64 letters, digits and : . _ -, for example kubeadm:cluster-admins",
  ]);
}
