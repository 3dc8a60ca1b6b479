import { builtInPrograms } from "../../../assets/scripts/library.ts";
import type { ReachedNodes } from "../../../cli/session/reach_nodes.ts";
import { mapLimit } from "../../../concurrency.ts";
import type { NodeDefinition } from "../../../definition/cluster_definition.ts";
import { preflightInputs, runPreflight } from "../../../preflight/preflight.ts";
import { ignoredChecks } from "../../../preflight/preflight_report.ts";
import type { UserSecrets } from "../../../runs/bundle.ts";
import type { ClusterSpec } from "../../../spec/spec.ts";
import { listNames } from "../../../text.ts";
import { readUsableSecrets } from "../../../workspace/secrets/user_secrets.ts";
import { addNodeEvidence, maxLogBytes } from "../node_evidence.ts";
import { publicStatus } from "../public_status.ts";
import { hookSteps } from "../run_logs.ts";
import type { Collection } from "./collection.ts";
import { addLocalLog } from "./local_evidence.ts";
import { reachOnce } from "./shared_logins.ts";

/** Adds the reports about the cluster, and the logs of these nodes. */
export async function addClusterEvidence(
  spec: ClusterSpec,
  nodes: readonly NodeDefinition[],
  collection: Collection,
): Promise<void> {
  const { path, options, context, archive, secrets } = collection;
  const masters = nodes.filter(({ role }) => role === "master").length;
  const limitOf = ({ role }: NodeDefinition): number =>
    maxLogBytes(role, role === "master" ? masters : nodes.length - masters);
  for (const node of nodes) await addLocalLog(node.nodeName, limitOf(node), spec, collection);
  await using connections = new AsyncDisposableStack();
  await archive.attempt("all nodes", async () => {
    const userSecrets = await readUsableSecrets(spec.definition, path, context);
    secrets.addUserSecrets(userSecrets);
    const access = await reachOnce(spec, collection, connections);
    const reading = {
      program: await builtInPrograms(context.ports.files).program("support"),
      hookSteps: hookSteps(spec.definition),
      readsLogs: mayReadLogs(userSecrets, collection),
    };
    // The logs come first, so that they do not end with the traces of the reports.
    await mapLimit(
      nodes,
      options.concurrency,
      (node) =>
        archive.attempt(`nodes/${node.nodeName}`, async () => {
          const connection = await access.connect(node);
          await addNodeEvidence(archive, node, connection, { ...reading, maxBytes: limitOf(node) });
        }),
    );
    await archive.attempt("status", () => addStatus(access, collection));
    await archive.attempt("preflight", () => addPreflight(access, nodes, userSecrets, collection));
  });
}

/** The keys of the assets have a shape that the mask knows. The password of a user has none. */
function mayReadLogs({ unusable = [] }: UserSecrets, { options, archive }: Collection): boolean {
  if (unusable.length === 0) return true;
  // A reference that names no file may be the secret itself.
  const files = `some files of ${listNames([...new Set(unusable.map(({ key }) => key))], 3)}`;
  if (options.allowUnmasked) {
    archive.addGap("the mask", `the logs may show secrets, because hakube cannot read ${files}`);
    return true;
  }
  archive.addGap(
    "the logs of all nodes",
    `hakube cannot read ${files}, so it cannot hide their secrets; ` +
      "get or decrypt these files, or add --allow-unmasked and check the logs yourself",
  );
  return false;
}

async function addStatus(
  access: ReachedNodes,
  { path, options, context, archive, statusReport }: Collection,
): Promise<void> {
  // As with --json, empty machines give a report and no error.
  const report = await statusReport(access, path, { ...options, json: true }, context);
  const status = publicStatus(report.status);
  archive.add({ path: "status.json", about: "hakube status --json", content: status });
  archive.add({ path: "status.txt", about: "hakube status", content: report.describe(status) });
}

async function addPreflight(
  { spec: { definition }, assets, connect, concurrency }: ReachedNodes,
  nodes: readonly NodeDefinition[],
  { credentials }: UserSecrets,
  { context, archive }: Collection,
): Promise<void> {
  const content = await runPreflight({
    ...await preflightInputs(definition, assets, context.ports),
    ...{ credentials, nodes, connect, concurrency },
    // Checking a pack would read gigabytes.
    pack: undefined,
    ignored: ignoredChecks(definition, []),
    opensFirewall: false,
    // A cluster in trouble should not get test traffic between its nodes.
    isQuick: assets?.clusterRecord !== undefined,
  });
  archive.add({ path: "preflight.json", about: "hakube preflight, without a pack", content });
}
