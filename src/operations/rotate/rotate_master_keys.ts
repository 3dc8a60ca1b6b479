import {
  EncryptionKeyAssets,
  oldEncryptionKeys,
  type RotationState,
  ServiceAccountKeyAssets,
} from "../../assets/rotate_shared_keys.ts";
import type { LiveCluster } from "../../cluster/live_cluster.ts";
import { type ClusterDefinition, namesOf } from "../../definition/cluster_definition.ts";
import type { Operation } from "../plan.ts";
import { oneByOne } from "../stage_runs.ts";
import { rotate, type RotationDescription } from "./rotate_shared_key.ts";

/** Installs the keys on one master after another. */
const onMasters = {
  nodes: ({ masters }: ClusterDefinition) => masters,
  runs: ({ spec }: LiveCluster) =>
    oneByOne({ script: "use_keys", nodes: namesOf(spec.definition.masters) }),
};

/** Replaces the key that encrypts Secrets, and encrypts all of them again. */
export function rotateEncryptionKey(): Operation {
  return rotate({
    ...onMasters,
    name: "encryption-key",
    open: (options) => new EncryptionKeyAssets(options),
    describe: async (key, { assets }) => ({
      action: await key.state() === undefined ? "start" : "continue",
      lines: [
        "All Secrets will be encrypted with a new key. The API servers restart one by one, three times.",
        `The old key stays in ${assets.directory}/${oldEncryptionKeys}, because older snapshots need it.`,
      ],
    }),
    replaceOldData: (key) => ({
      script: "rewrite_secrets",
      inputs: async () => ({ keyName: (await key.newKey()).name }),
    }),
  });
}

/** Kubelets replace the tokens of their pods after 24 hours at the latest. The last master switches a bit later. */
const tokenHours = 25;

/**
 * Replaces the key that signs the tokens of service accounts.
 * @param finish whether to remove the old key, even if pods still use its tokens
 */
export function rotateServiceAccountKey(finish: boolean): Operation {
  const removalTime = async (key: ServiceAccountKeyAssets, now: Date): Promise<Date> =>
    new Date((await key.replacedAt() ?? now).getTime() + tokenHours * 3_600_000);
  let removes = finish;
  return rotate({
    ...onMasters,
    name: "service-account-key",
    open: (options) => new ServiceAccountKeyAssets(options),
    describe: async (key, { ports }) => {
      const state = await key.state();
      const now = ports.clock.now();
      removes ||= state === "only" || state === "used" && await removalTime(key, now) <= now;
      return serviceAccountDescription(state, removes);
    },
    replaceOldData: () => ({ script: "replace_tokens" }),
    whyOldKeyStays: async (key, now) => {
      if (removes) return [];
      const time = await removalTime(key, now);
      return [
        `old tokens stay valid; to remove the old key, run this again after ${time.toISOString()}`,
        "  hint: after a compromise, remove it now: hakube rotate service-account-key DEFINITION --finish",
      ];
    },
  });
}

function serviceAccountDescription(
  state: RotationState | undefined,
  removes: boolean,
): RotationDescription {
  const restarts = "The API servers and controller managers restart one by one.";
  if (!removes) {
    return {
      action: state === undefined ? "start" : "continue",
      lines: [
        state === "used"
          ? "A new key already signs the tokens of service accounts, and the old one stays for now."
          : `A new key will sign the tokens of service accounts. ${restarts}`,
        "Pods keep running: their old tokens stay valid, and every pod gets a new one within a day.",
      ],
    };
  }
  return {
    action: state === undefined ? "start" : "finish",
    lines: [
      `The old key will be removed, so tokens that it has signed stop working. ${restarts}`,
      "A pod that still uses an old token cannot use the API until it reads its new one. Restart such pods.",
      "Tokens in Secrets are replaced. Copy them again to the programs outside of the cluster that use them.",
    ],
  };
}
