import type { NextStep } from "../../cluster/cluster_status.ts";
import { mastersWithBadData } from "../../cluster/facts/exiting_programs.ts";
import { readyMasters } from "../../cluster/facts/facts.ts";
import { knownOr } from "../../cluster/observation.ts";
import { allNodes, namesOf } from "../../definition/cluster_definition.ts";
import { quoteForShell } from "../../quote_for_shell.ts";
import { peerUrl } from "../../spec/etcd_environment.ts";
import { nodePaths } from "../../spec/node_paths.ts";
import { planReset } from "../reset/plan_reset.ts";
import {
  afterRender,
  byCommand,
  type Cause,
  type Diagnosis,
  hasJoined,
  isAllowed,
  problemsOf,
  unlessRefused,
} from "./diagnosis.ts";
import { repairMasters } from "./repair_masters.ts";

/** A node that no boot script can bring back, because the cluster knows it in another way than its machine does. */
export interface StrayNode extends Cause {
  /** The name that `hakube reset` knows. */
  readonly name: string;
  readonly reason: string;
}

/** Removes a stray node. The next `apply` adds it again, if the definition has it. */
export function resetStrayNode(diagnosis: Diagnosis): NextStep | undefined {
  const stray = findStrayNodes(diagnosis).find(({ name }) => canReset(diagnosis, name));
  return stray && resetStep(diagnosis, stray);
}

/** A reset needs the other masters, but `apply` would stop at the stray nodes before it has repaired them. */
export function prepareReset(diagnosis: Diagnosis): NextStep | undefined {
  const stray = findStrayNodes(diagnosis).map(({ name }) => name);
  return stray.length === 0 ? undefined : repairMasters(diagnosis, stray);
}

/** @param option of `hakube reset`, with a space after it */
export function resetStep(diagnosis: Diagnosis, stray: StrayNode, option = ""): NextStep {
  const { name, reason } = stray;
  const isDefined = namesOf(allNodes(diagnosis.background.spec.definition)).includes(name);
  const purpose = isDefined ? ", so that apply can add it again" : "";
  const command = `hakube reset ${isDefined ? "--rejoin " : ""}${option}DEFINITION ${
    quoteForShell(name)
  }`;
  return byCommand(stray, `remove ${name}${purpose}; ${reason}`, afterRender(diagnosis, command));
}

/** Asks the planner of `hakube reset` whether it would remove this node. */
export function canReset(diagnosis: Diagnosis, name: string): boolean {
  const { observed, background: { spec: { definition } } } = diagnosis;
  const ready = readyMasters(definition, observed);
  return unlessRefused(() => {
    planReset({
      definition,
      names: [name],
      // An API server is only ready in a cluster that is initialized.
      greetings: new Map(ready.map((master) => [master, { initialised: "yes" }])),
      ready: new Set(ready),
      failures: observed.failures,
      foreign: new Set(),
      members: knownOr(observed.etcd, undefined),
      forceQuorumLoss: false,
    });
    return isAllowed(diagnosis, { kind: "remove", nodes: [name] });
  });
}

/** Finds the stray nodes, the masters first. None of them is a healthy member of etcd. */
export function findStrayNodes(diagnosis: Diagnosis): StrayNode[] {
  const { observed, background: { spec: { definition } } } = diagnosis;
  const members = knownOr(observed.etcd, []);
  const working = members.filter(({ isHealthy }) => isHealthy).map(({ name }) => name);
  const urls = definition.masters.map(peerUrl);
  const onMachines = (rule: string, reason: string): StrayNode[] =>
    problemsOf(diagnosis, rule).flatMap(({ node = "" }) =>
      hasJoined(diagnosis, node) ? [{ rule, node, name: node, reason }] : []
    );
  const moved = "its machine has another address than the cluster knows";
  return [
    ...mastersWithBadData(observed).map((node) => (
      { rule: "keeps-exiting", node, name: node, reason: "its etcd cannot start with its data" }
    )),
    ...onMachines("node-address", moved),
    // Without quorum, no member is healthy, so nobody can tell which of them are lost.
    ...members.filter((member) => working.length > 0 && !urls.includes(member.peerUrl))
      // The name becomes part of a command, where it must not look like an option.
      .filter(({ isRunning, name }) => !isRunning && /^(?!-)[a-z0-9.-]*$/.test(name))
      .map(({ name, id }) => (
        { rule: "etcd-ghost", name: name || id, reason: "its etcd member belongs to no machine" }
      )),
    ...onMachines("etcd-missing", "etcd has removed its member"),
    ...onMachines("node-missing", "its machine has joined, but the cluster has deleted the node")
      // A kubelet that does not run may register again as soon as it does.
      .filter(({ name }) => observed.nodes.get(name)?.units.get("kubelet")?.state === "active")
      .filter(({ name }) => !observed.nodes.get(name)?.files.has(nodePaths.unfinishedScript)),
  ].filter(({ name }) => !working.includes(name));
}
