import { SshKeyAssets } from "../../../assets/rotate_ssh_keys.ts";
import { changeableAssets } from "../../../assets/change_assets.ts";
import { allNodes } from "../../../definition/cluster_definition.ts";
import { formatCount } from "../../../definition/quote.ts";
import { UsageError } from "../../../errors.ts";
import { rotateSshKeys } from "../../../operations/rotate/rotate_ssh_keys.ts";
import { type ClusterPlan, getNodePlan } from "../../../plan/plan.ts";
import type { NodeOutcome } from "../../../runs/run_events.ts";
import { safeLines, type SafeText } from "../../../safe_text.ts";
import type { CommandContext } from "../../cli_context.ts";
import type { OperationOptions } from "../../options.ts";
import type { DocumentFields } from "../../../json_document.ts";
import { assertClusterInstalled, ClusterSession } from "../../session/cluster_session.ts";
import { loadCluster } from "../../session/load_cluster.ts";
import type { rotationPlanDocument } from "./rotate_documents.ts";

/**
 * Runs `hakube rotate ssh-keys`.
 * @returns one outcome per node; none after a dry run
 */
export async function runRotateSshKeys(
  path: string,
  options: OperationOptions,
  context: CommandContext,
): Promise<NodeOutcome[]> {
  assertProvable(options);
  const { ports } = context;
  const keysOf = (plan: ClusterPlan) => new SshKeyAssets(plan, options.assetsDir, ports);
  const loaded = await loadCluster(path, { ...options, allowEdited: true }, context);
  assertClusterInstalled(loaded);
  const { plan } = loaded;
  const assets = changeableAssets(plan, loaded.assets, ports);
  const keys = keysOf(plan);
  const started = (await keys.started()).map(({ nodeName }) => nodeName);
  const nodes = allNodes(plan.definition).filter(({ nodeName }) =>
    started.length === 0 || started.includes(nodeName)
  );

  const cluster = { ...loaded, assets };
  await using session = await ClusterSession.open(path, cluster, nodes, options, context, {
    showsAllMasters: false,
  });
  await session.waitUntilIdle();
  const document = sshKeysPlan({
    clusterName: plan.definition.clusterName,
    action: started.length === 0 ? "start" : "continue",
    names: nodes.map(({ nodeName }) => nodeName),
    failures: session.runs.failures,
  });
  const summary = { text: sshKeysText(document), document };
  if (!await session.confirmPlan(summary, "Replace these SSH keys?")) return [];

  const created = started.length === 0 ? await keys.start() : await keys.started();
  return await session.watch(() =>
    rotateSshKeys(created, {
      runs: session.runs,
      assets: {
        adopt: (proven) => assets.change(() => keys.adopt(proven)),
        finish: (done) => keys.finish(done),
      },
      logIn: async ({ nodeName, privateKey }) => {
        const { node } = getNodePlan(plan, nodeName);
        await using _connection = await session.login.connectWithKey(node, privateKey);
      },
      onEvent: session.show,
    })
  );
}

type RotationPlan = DocumentFields<typeof rotationPlanDocument>;

/** @throws UsageError if hakube could not prove that a login with the new key works */
function assertProvable({ sshTransport }: OperationOptions): void {
  if (sshTransport !== "openssh") return;
  throw new UsageError("rotate ssh-keys does not work with --ssh-transport openssh", [
    "remove --ssh-transport openssh, because ssh cannot be limited to the new key",
  ]);
}

/** Lists the nodes that get a new key, and the unreachable ones. */
export function sshKeysPlan({ clusterName, action, names, failures }: {
  readonly clusterName: string;
  readonly action: "start" | "continue";
  readonly names: readonly string[];
  readonly failures: ReadonlyMap<string, { readonly message: string }>;
}): RotationPlan {
  return {
    kind: "RotationPlan",
    clusterName,
    key: "ssh-keys",
    action,
    nodes: names.filter((name) => !failures.has(name)),
    unreachable: names.flatMap((node) => {
      const failure = failures.get(node);
      return failure === undefined ? [] : [{ node, message: failure.message }];
    }),
  };
}

/** Describes the plan as text. */
function sshKeysText({ clusterName, action, nodes, unreachable }: RotationPlan): SafeText {
  const count = formatCount(nodes.length, "node");
  return safeLines([
    action === "start"
      ? `The SSH keys of "${clusterName}" will be replaced on ${count}.`
      : `The SSH keys of "${clusterName}" will be replaced on ${count} that an earlier run did not finish.`,
    "Copies of the assets will not be able to log in any more. Export the assets again afterwards.",
    ...unreachable.map(({ node, message }) => `${node} keeps its old key: ${message}`),
  ]);
}
