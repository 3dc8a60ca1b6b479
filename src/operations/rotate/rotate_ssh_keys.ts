import type { NewSshKey, SshKeyAssets } from "../../assets/rotate_ssh_keys.ts";
import { ConnectionError } from "../../errors.ts";
import { mergedOutcome } from "../../runs/node_outcome.ts";
import type { NodeOutcome, OnProgress } from "../../runs/run_events.ts";
import type { ScriptRuns } from "../../runs/script_runs.ts";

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
