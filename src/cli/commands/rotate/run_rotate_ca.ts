import { CAAssets } from "../../../assets/rotate_cas.ts";
import type { RotationStage } from "../../../assets/rotate_shared_keys.ts";
import { allNodes } from "../../../definition/cluster_definition.ts";
import { renewNodes } from "../../../operations/renew/renew_certificates.ts";
import { assertSeparateSigningCA } from "../../../operations/rotate/signing_ca.ts";
import type { OperationSequence } from "../../../operations/sequence.ts";
import type { NodeOutcome } from "../../../runs/run_events.ts";
import type { CommandContext } from "../../cli_context.ts";
import type { OperationOptions } from "../../options.ts";
import type { ClusterSession } from "../../session/cluster_session.ts";
import { queryCluster } from "../../session/query_cluster.ts";
import { type Description, rotate } from "./run_rotate_shared_key.ts";

export type RotateCAOptions = OperationOptions & {
  readonly finish?: true | undefined;
};

/**
 * Runs `hakube rotate ca`.
 * @returns one outcome per node; none after a dry run
 */
export async function runRotateCA(
  path: string,
  options: RotateCAOptions,
  context: CommandContext,
): Promise<NodeOutcome[]> {
  return await rotate(path, options, context, {
    name: "ca",
    open: (options) => new CAAssets(options),
    nodes: allNodes,
    assertPossible: async (session) =>
      assertSeparateSigningCA(await queryCluster(session, "settings", session.masters)),
    describe: async (cas, { autoscaling }) =>
      describe(await cas.stage(), options.finish ?? false, autoscaling !== undefined),
    apply: renewAll,
    replaceOldData: () =>
      Promise.resolve(
        options.finish ? [] : [
          "the new CAs issue all certificates; certificates from the old CAs are still accepted",
          "  hint: create new kubeconfigs, then remove the old CAs: hakube rotate ca DEFINITION --finish",
        ],
      ),
  });
}

function describe(
  stage: RotationStage | undefined,
  finish: boolean,
  hasAutoscaling: boolean,
): Description {
  const isNew = stage === undefined || stage === "accepted";
  const removesOld = finish || stage === "only";
  return {
    action: stage === undefined ? "start" : removesOld ? "finish" : "continue",
    lines: [
      ...(isNew
        ? ["New CAs for Kubernetes, etcd and the front proxy will issue all certificates again."]
        : []),
      "etcd, the control plane and the kubelet restart on one master after another. Pods keep running.",
      ...(removesOld
        ? [
          "The old CAs will be removed, so older kubeconfigs stop working. Create them again.",
          ...(hasAutoscaling
            ? [
              "Workers that joined with older user data leave the cluster. Replace their machines first.",
            ]
            : []),
          "Most pods trust the old CA until they restart. Restart yours soon.",
        ]
        : ["Certificates from the old CAs stay valid until you run this again with --finish."]),
    ],
  };
}

/** Renews the certificates on one master after another, then those of all kubelets. */
async function renewAll(
  { runs, cluster: { plan: { definition } } }: ClusterSession,
  sequence: OperationSequence,
  stage: RotationStage,
): Promise<void> {
  const options = { order: "one by one", force: false, forceQuorumLoss: false } as const;
  for (const outcome of await renewNodes(runs, allNodes(definition), options)) {
    sequence.add(outcome);
  }
  const [first] = definition.masters;
  if (stage === "only" && first !== undefined) await sequence.run(first.nodeName, "remove_old_cas");
}
