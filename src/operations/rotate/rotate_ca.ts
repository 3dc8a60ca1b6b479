import { certificateDetails, splitCertificates } from "../../assets/pki/certificate_details.ts";
import { CAAssets } from "../../assets/rotate_cas.ts";
import type { RotationState } from "../../assets/rotate_shared_keys.ts";
import type { LiveCluster } from "../../cluster/live_cluster.ts";
import { withoutGone } from "../../cluster/lost_workers.ts";
import { observe } from "../../cluster/observe.ts";
import { type Answers, answersTo, kubernetesNodes } from "../../cluster/facts/facts.ts";
import { blameUnreachable } from "../../cluster/preconditions.ts";
import { required } from "../../cluster/required_facts.ts";
import { undefinedNodes } from "../../cluster/rules/node_rules.ts";
import { allNodes, namesOf } from "../../definition/cluster_definition.ts";
import { hasJoinedItself } from "../../spec/autoscaling.ts";
import { nodePaths } from "../../spec/node_paths.ts";
import type { Operation } from "../plan.ts";
import { renewalRuns } from "../renew/renew_certificates.ts";
import type { Run } from "../stage_runs.ts";
import { lostWayBack } from "../upgrade/last_upgrade.ts";
import { rotate, type RotationDescription } from "./rotate_shared_key.ts";
import { linesIf, listNames, quoteAll } from "../../text.ts";
import { PreconditionError } from "../../errors.ts";
import { parseControlPlaneFlags } from "../../cluster/facts/control_plane_flags.ts";

const renewal = { order: "one by one", force: false, forceQuorumLoss: false } as const;

/**
 * Replaces the CAs, and all certificates from them.
 * @param finish whether to remove the old CAs
 */
export function rotateCA(finish: boolean): Operation {
  return rotate({
    name: "ca",
    open: (options) => new CAAssets(options),
    nodes: allNodes,
    assertPossible: (cluster) =>
      blameUnreachable(
        cluster,
        allNodes(cluster.spec.definition),
        () => assertOwnSigningCA(cluster),
      ),
    async describe(cas, cluster) {
      const state = await cas.state();
      if (finish && state !== "only") await assertNoOldJoinedWorkers(cluster, state);
      const described = describe(
        state,
        finish,
        cluster.spec.definition.autoscaling !== undefined,
      );
      return described.removesCAs ? described : {
        ...described,
        lines: [...described.lines, ...await noteOtherNodes(cluster), ...lostWayBack(cluster)],
      };
    },
    runs: renewAll,
    whyOldKeyStays: () =>
      Promise.resolve(
        finish ? [] : [
          "the new CAs issue all certificates; certificates from the old CAs are still accepted",
          "  hint: create new kubeconfigs, then remove the old CAs: hakube rotate ca DEFINITION --finish",
        ],
      ),
  });
}

function describe(
  state: RotationState | undefined,
  finish: boolean,
  hasAutoscaling: boolean,
): RotationDescription {
  const isNew = state === undefined || state === "accepted";
  const removesOld = finish || state === "only";
  return {
    action: state === undefined ? "start" : removesOld ? "finish" : "continue",
    removesCAs: removesOld,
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
          "Restart the pods that are older than the new CA. Until then, hakube gives no API server a new certificate.",
        ]
        : ["Certificates from the old CAs stay valid until you run this again with --finish."]),
    ],
  };
}

/** A rotation reaches only the nodes in the definition. */
async function noteOtherNodes(cluster: LiveCluster): Promise<string[]> {
  const listed = await blameUnreachable(
    cluster,
    allNodes(cluster.spec.definition),
    async () => required((await observe(cluster, { kubernetesNodes })).kubernetesNodes),
  );
  const names = undefinedNodes(cluster.spec.definition, listed).map(({ name }) => name);
  return linesIf([
    names.length > 0,
    `Before --finish, add these nodes of the cluster to the definition, or reset them: ${
      quoteAll(names)
    }`,
  ]);
}

/**
 * A worker that has joined by itself trusts only the CAs in its user data.
 * @throws PreconditionError if one that still works is older than the new CA
 */
async function assertNoOldJoinedWorkers(
  cluster: LiveCluster,
  state: RotationState | undefined,
): Promise<void> {
  const { spec: { definition, cas }, assets } = cluster;
  if (definition.autoscaling === undefined) return;
  const files = await Promise.all(cas.map(({ certificatePath }) => assets.read(certificatePath)));
  const starts = files.flatMap((bytes) => splitCertificates(new TextDecoder().decode(bytes)))
    .map((pem) => certificateDetails(pem).notBefore.getTime());
  const newSince = state === undefined ? Infinity : Math.max(...starts);
  const old = required((await observe(cluster, { kubernetesNodes })).kubernetesNodes)
    .filter(({ name, ready, createdAt }) =>
      hasJoinedItself(definition, name) && ready !== "Unknown" &&
      (createdAt?.getTime() ?? 0) < newSince
    ).map(({ name }) => name);
  if (old.length === 0) return;
  throw new PreconditionError(
    `removing the old CAs would lock out the workers that joined with older user data: ${
      listNames(old, 10)
    }`,
    [
      ...linesIf([state !== "used", "first create the new CAs: hakube rotate ca DEFINITION"]),
      "then replace their machines, with new user data: hakube user-data DEFINITION",
      "or delete their machines, and then their nodes: kubectl delete node NAME",
    ],
  );
}

/** Renews the certificates on one master after another, then those of all kubelets. */
function renewAll(cluster: LiveCluster, state: RotationState): Run[] {
  const { definition } = cluster.spec;
  const nodes = state === "only" ? namesOf(definition.masters).slice(0, 1) : [];
  return [...renewalRuns(cluster, withoutGone(cluster, allNodes(definition)), renewal), {
    script: "remove_old_cas",
    nodes,
  }];
}

/**
 * While the CA is being replaced, `ca.crt` has several certificates. A controller manager that signs with this file exits
 * as soon as it becomes the leader.
 * @throws PreconditionError unless each master is known to sign with another file
 */
export function assertSeparateSigningCA({ answers, failures }: Answers<"settings">): void {
  const [failure] = failures.values();
  if (failure !== undefined) throw failure;
  const shared = `${nodePaths.kubernetesPKI}/ca.crt`;
  const masters = [...answers].filter(([, { controlPlane }]) => {
    const { controllerManager } = parseControlPlaneFlags(controlPlane);
    return controllerManager?.some(({ name, value }) =>
      name === "cluster-signing-cert-file" && value === shared
    ) ?? true;
  }).map(([name]) => name);
  if (masters.length === 0) return;
  throw new PreconditionError(
    `a new CA would stop the controller manager on ${quoteAll(masters)}, ` +
      `because it does not sign with ${nodePaths.signingCA}`,
    ["update its settings first: hakube render DEFINITION, then hakube apply DEFINITION"],
  );
}

async function assertOwnSigningCA(cluster: LiveCluster): Promise<void> {
  const { answers, failures } = await observe(cluster, {
    answers: answersTo("masters", "settings"),
  });
  // The rules refuse a node that is off, and say what to do about it.
  assertSeparateSigningCA({
    answers,
    failures: new Map([...failures].filter(([name]) => cluster.runs.nodes.has(name))),
  });
}
