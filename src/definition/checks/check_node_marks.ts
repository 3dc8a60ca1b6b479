import { type DefinitionDraft, draftNodes, type LocatedNode } from "../definition_draft.ts";
import { errorAt, errorAtKey, type FindingAt, warningAt } from "../finding.ts";
import { valueAt } from "../json_path.ts";
import { quote } from "../../text.ts";

/** Labels that the user must not set, and the reason. */
const reservedLabels: readonly (readonly [RegExp, string])[] = [
  [/^node-role\.kubernetes\.io\/(control-plane|master)$/, "kubeadm sets it on all masters"],
  [/^(beta\.)?kubernetes\.io\/(hostname|arch|os)$/, "the kubelet sets it"],
];

const reservedTaints: readonly (readonly [RegExp, string])[] = [
  [
    /^node-role\.kubernetes\.io\/(control-plane|master)$/,
    'masters have it unless "schedulable" is true',
  ],
  [/^node(\.cloudprovider)?\.kubernetes\.io\//, "Kubernetes sets and removes it"],
];

/** Checks names, labels, taints and `schedulable` of all nodes. */
export function checkNodeMarks(draft: DefinitionDraft): FindingAt[] {
  return draftNodes(draft).flatMap((placed) => [
    ...checkName(placed, draft.autoscaling?.namePrefix),
    ...checkLabels(placed),
    ...checkTaints(placed),
    ...checkSchedulable(placed),
  ]);
}

/** Warns if all nodes keep ordinary pods away. */
export function checkRoomForPods(draft: DefinitionDraft): FindingAt[] {
  const nodes = draftNodes(draft);
  if (draft.autoscaling !== undefined) return [];
  const listed = valueAt(draft, ["kubeadm", "initConfiguration", "nodeRegistration", "taints"]);
  const areMastersOpen = Array.isArray(listed) && listed.length === 0;
  const open = nodes.filter(({ path, node }) =>
    path[0] === "workers" || node.schedulable || areMastersOpen
  );
  const acceptsPods = ({ node }: LocatedNode): boolean =>
    (node.taints ?? []).every((taint) => taint?.onlyAtJoin || taint?.effect === "PreferNoSchedule");
  if (open.some(acceptsPods)) return [];
  const [reason, hint] = open.length === 0
    ? ["there are no workers", 'add a worker, or add "schedulable": true to each master']
    : ["all nodes have taints", "give your pods tolerations, or remove the taints of a node"];
  const message = `no node can run applications, because ${reason}`;
  return [warningAt(open[0]?.path ?? ["masters"], "no-room-for-pods", message, hint)];
}

/** A machine that joins by itself must never have the name of another node. */
function checkName({ path, node: { nodeName } }: LocatedNode, prefix?: string): FindingAt[] {
  if (prefix === undefined || !nodeName?.startsWith(prefix)) return [];
  const message = `nodeName ${quote(nodeName)} starts with autoscaling.namePrefix ${quote(prefix)}`;
  return [
    errorAt([...path, "nodeName"], "reserved-name", message, "choose a different namePrefix"),
  ];
}

function checkLabels({ path, node }: LocatedNode): FindingAt[] {
  return Object.keys(node.labels ?? {}).flatMap((label) => {
    const reserved = reservedLabels.find(([pattern]) => pattern.test(label));
    if (reserved === undefined) return [];
    const message = `label ${quote(label)} cannot be set: ${reserved[1]}`;
    return [errorAtKey([...path, "labels", label], "reserved-label", message)];
  });
}

function checkTaints({ path, node }: LocatedNode): FindingAt[] {
  const identities = new Set<string>();
  return (node.taints ?? []).flatMap((taint, index) => {
    if (taint?.key === undefined) return [];
    const taintPath = [...path, "taints", index];
    const reserved = reservedTaints.find(([pattern]) => pattern.test(taint.key ?? ""));
    if (reserved !== undefined) {
      const message = `taint ${quote(taint.key)} cannot be set: ${reserved[1]}`;
      return [errorAt([...taintPath, "key"], "reserved-taint", message)];
    }
    const identity = `${taint.key}:${taint.effect}`;
    if (taint.effect !== undefined && identities.has(identity)) {
      const message = `duplicate taint ${quote(identity)}`;
      return [errorAt(taintPath, "duplicate-taint", message)];
    }
    identities.add(identity);
    return [];
  });
}

function checkSchedulable({ path, node }: LocatedNode): FindingAt[] {
  if (path[0] === "masters" || node.schedulable === undefined) return [];
  const message = "schedulable is only for masters: workers always run pods";
  return [errorAtKey([...path, "schedulable"], "schedulable-worker", message, "remove it")];
}
