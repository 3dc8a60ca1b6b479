import type { KubernetesNode } from "../../cluster/facts/cluster_state.ts";
import type { Fact } from "../../cluster/observation.ts";
import { required } from "../../cluster/required_facts.ts";
import { selectNodes } from "../../cluster/select_nodes.ts";
import { namesOf, type NodeDefinition } from "../../definition/cluster_definition.ts";
import { UsageError } from "../../errors.ts";
import { parseLabelSelector } from "../../formats/label_selector.ts";
import type { ClusterSpec } from "../../spec/spec.ts";
import { listNames, quote } from "../../text.ts";

/** The nodes that the user wants. A node must meet all conditions, so a choice without any has all nodes. */
export interface NodeChoice {
  readonly names: readonly string[];
  readonly role?: NodeDefinition["role"] | undefined;
  /** As for `kubectl --selector`. */
  readonly selector?: string | undefined;
}

/** Whether the user has set a condition. */
export function isPartial({ names, role, selector }: NodeChoice): boolean {
  return names.length > 0 || role !== undefined || selector !== undefined;
}

/** The nodes that a choice can have, as far as the definition tells. @throws UsageError if there are none */
export function candidates(
  spec: ClusterSpec,
  { names, role, selector }: NodeChoice,
): NodeDefinition[] {
  if (selector !== undefined) parseLabelSelector(selector);
  const nodes = selectNodes(spec, names).filter((node) => (role ?? node.role) === node.role);
  if (nodes.length > 0) return nodes;
  throw new UsageError(
    names.length > 0 ? `none of the named nodes is a ${role}` : `the definition has no ${role}`,
    ["leave out --role"],
  );
}

/** Also applies the selector, to the labels in the cluster. @throws UsageError if no node is left */
export function chosenNodes(
  spec: ClusterSpec,
  choice: NodeChoice,
  listed: Fact<readonly KubernetesNode[]>,
): NodeDefinition[] {
  const nodes = candidates(spec, choice);
  if (choice.selector === undefined) return nodes;
  const matches = parseLabelSelector(choice.selector);
  const names = new Set(
    required(listed).filter(({ labels }) => matches(labels)).map(({ name }) => name),
  );
  const chosen = nodes.filter(({ nodeName }) => names.has(nodeName));
  if (chosen.length > 0) return chosen;
  throw new UsageError(
    `--selector ${quote(choice.selector)} matches none of ${listNames(namesOf(nodes), 5)}`,
    [
      "to see their labels: kubectl get nodes --show-labels",
    ],
  );
}
