import { type NewSshKey, SshKeyAssets } from "../../assets/rotate_ssh_keys.ts";
import { type LiveCluster, refreshGreetings } from "../../cluster/live_cluster.ts";
import { lostWorkerHints, withoutGone } from "../../cluster/lost_workers.ts";
import { assertClusterInstalled } from "../../cluster/preconditions.ts";
import { selectNodes } from "../../cluster/select_nodes.ts";
import { namesOf } from "../../definition/cluster_definition.ts";
import { getNodeSpec } from "../../spec/spec.ts";
import { formatCount } from "../../text.ts";
import { ConnectionError } from "../../errors.ts";
import { mergedOutcome } from "../../runs/node_outcome.ts";
import type { NodeOutcome, OnProgress } from "../../runs/run_events.ts";
import type { ScriptRuns } from "../../runs/script_runs.ts";
import { ask, type Operation, type Plan } from "../plan.ts";
import { scriptsOf } from "../planned_scripts.ts";
import type { RunSequence } from "../sequence.ts";
import type { RotationPlan } from "./rotation_plan.ts";

/** Replaces the cluster's SSH keys on all nodes, or on those that an earlier run did not finish. */
export function replaceSshKeys(): Operation {
  return {
    async prepare(cluster, ports) {
      assertClusterInstalled(cluster);
      const started = await new SshKeyAssets(cluster.spec, cluster.assets.directory, ports)
        .started();
      return selectNodes(cluster.spec, namesOf(started));
    },
    plan: makePlan,
  };
}

async function makePlan(cluster: LiveCluster): Promise<Plan> {
  const { spec, assets, ports, runs: { failures } } = cluster;
  const { clusterName } = spec.definition;
  const keys = new SshKeyAssets(spec, assets.directory, ports);
  const started = await keys.started();
  const action = started.length === 0 ? "start" : "continue";
  const names = namesOf(withoutGone(cluster, selectNodes(spec, namesOf(started))));
  await refreshGreetings(cluster);
  const document = sshKeysPlan({ clusterName, action }, names, failures);
  const run = async (sequence: RunSequence): Promise<void> => {
    const all = action === "start" ? await keys.start() : started;
    // The key of a worker that is gone would keep this rotation open for ever.
    await keys.finish(all.filter(({ nodeName }) => !names.includes(nodeName)));
    const outcomes = await rotateSshKeys(all.filter(({ nodeName }) => names.includes(nodeName)), {
      runs: sequence.runs,
      assets: {
        adopt: (proven) => assets.change(() => keys.adopt(proven)),
        finish: (done) => keys.finish(done),
      },
      logIn: ({ nodeName, privateKey }) =>
        cluster.tryLogin(getNodeSpec(spec, nodeName).node, privateKey),
      onEvent: cluster.show,
    });
    sequence.add(...outcomes);
  };
  return {
    document,
    heading: `The SSH keys of "${clusterName}" will be replaced on ${
      formatCount(document.nodes.length, "node")
    }${action === "start" ? "" : " that an earlier run did not finish"}.`,
    stages: [{
      title: "replace the SSH keys",
      details: [],
      runs: { nodes: names, scripts: scriptsOf(["ssh_key"]), run },
    }],
    notes: [
      "Copies of the assets will not be able to log in any more. Export the assets again afterwards.",
      ...document.unreachable.map(({ node, message }) => `${node} keeps its old key: ${message}`),
    ],
    hints: lostWorkerHints(cluster),
    confirmation: ask("Replace these SSH keys?"),
  };
}

/** Lists the nodes that get a new key, and the unreachable ones. */
export function sshKeysPlan(
  plan: Pick<RotationPlan, "clusterName" | "action">,
  names: readonly string[],
  failures: ReadonlyMap<string, Error>,
): RotationPlan {
  return {
    kind: "RotationPlan",
    key: "ssh-keys",
    ...plan,
    nodes: names.filter((name) => !failures.has(name)),
    unreachable: names.flatMap((node) => {
      const failure = failures.get(node);
      return failure === undefined ? [] : [{ node, message: failure.message }];
    }),
  };
}

export interface SshKeyRotation {
  readonly runs: Pick<ScriptRuns, "run">;
  readonly assets: Pick<SshKeyAssets, "adopt" | "finish">;
  /** Logs in to a node with only this key. @throws ConnectionError */
  readonly logIn: (key: NewSshKey) => Promise<void>;
  readonly onEvent: OnProgress;
}

/**
 * Replaces the cluster's SSH keys on these nodes at the same time. The old key is removed only after a login with the new
 * one has worked, and after the assets have the new one. Nodes that fail keep the old key.
 * @returns one outcome per node
 */
export async function rotateSshKeys(
  keys: readonly NewSshKey[],
  { runs, assets, logIn, onEvent }: SshKeyRotation,
): Promise<NodeOutcome[]> {
  const authorized = await Promise.all(keys.map((key) => authorize(key, runs, logIn)));
  const isOk = (_key: NewSshKey, index: number) => authorized[index]?.state === "ok";
  const proven = keys.filter(isOk);
  if (proven.length > 0) await assets.adopt(proven);
  const outcomes = await Promise.all(authorized.map(async (outcome, index) => {
    const key = keys[index];
    const result = key === undefined || outcome.state !== "ok"
      ? outcome
      : mergedOutcome(outcome, await runs.run(key.nodeName, "ssh_key", inputs(key, "yes")));
    onEvent({ kind: "run-ended", node: result.node, outcome: result });
    return result;
  }));
  await assets.finish(keys.filter((_, index) => outcomes[index]?.state === "ok"));
  return outcomes;
}

/** Adds the key to authorized_keys, and proves that it works. */
async function authorize(
  key: NewSshKey,
  runs: SshKeyRotation["runs"],
  logIn: SshKeyRotation["logIn"],
): Promise<NodeOutcome> {
  const outcome = await runs.run(key.nodeName, "ssh_key", inputs(key, "no"));
  if (outcome.state !== "ok") return outcome;
  try {
    await logIn(key);
    return outcome;
  } catch (error) {
    if (!(error instanceof ConnectionError)) throw error;
    const message =
      `the node does not accept its new SSH key, so the old one stays: ${error.message}`;
    return { ...outcome, state: "failed", message, hints: error.hints };
  }
}

function inputs({ publicLine }: NewSshKey, removeOld: "yes" | "no") {
  return { publicKey: publicLine, removeOld };
}
