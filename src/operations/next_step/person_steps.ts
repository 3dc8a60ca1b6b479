import type { NextStep, StatusFinding } from "../../cluster/cluster_status.ts";
import { uncheckedRule } from "../../cluster/compare/setting_differences.ts";
import { newKeysHint } from "../../cluster/compare_keys.ts";
import { mastersWithBadData } from "../../cluster/facts/exiting_programs.ts";
import { knownOr } from "../../cluster/observation.ts";
import { getFilesHint } from "../../cluster/old_files/compare_copy.ts";
import { isRemoved, removedHints } from "../../cluster/removed_nodes.ts";
import { UnansweredError } from "../../cluster/required_facts.ts";
import type { RuleFinding } from "../../cluster/rules/rule.ts";
import { allNodes, namesOf } from "../../definition/cluster_definition.ts";
import { describeFinding } from "../../finding.ts";
import { peerUrl } from "../../spec/etcd_environment.ts";
import {
  afterRender,
  byCommand,
  byPerson,
  type Cause,
  type Diagnosis,
  onNode,
  problemsOf,
} from "./diagnosis.ts";
import { canReset, findStrayNodes } from "./reset_steps.ts";

/** With old files, every other step could undo the work of a colleague. */
export function getCurrentFiles(diagnosis: Diagnosis): NextStep | undefined {
  const { observed, background: { spec: { definition } } } = diagnosis;
  const [oldAssets] = problemsOf(diagnosis, "old-assets");
  if (oldAssets !== undefined) return byPerson(oldAssets, newKeysHint(definition.recipients));
  const [oldFiles] = problemsOf(diagnosis, "old-files");
  if (oldFiles !== undefined) return byPerson(oldFiles, getFilesHint);
  const urls = definition.masters.map(peerUrl);
  const hasUnknownMaster = knownOr(observed.etcd, [])
    .some((member) => member.isHealthy && !urls.includes(member.peerUrl));
  if (!hasUnknownMaster) return undefined;
  return byPerson(
    { rule: "etcd-ghost" },
    "get the definition that has all working masters with their addresses, because your files may be old",
  );
}

/** Nothing can be repaired safely while hakube does not know the state of a master. */
export function reachMasters(diagnosis: Diagnosis): NextStep | undefined {
  const [cause, ...others] = problemsOf(diagnosis, "unreachable");
  if (cause === undefined) return undefined;
  const names = [cause, ...others].map(({ node = "" }) => node);
  const areOff = names.every((name) =>
    diagnosis.observed.failures.get(name)?.failure === "unreachable"
  );
  if (others.length === 0 || !areOff) return reachNode(diagnosis, cause);
  return byPerson(cause, `switch on ${names.join(", ")}, or repair the network to them`);
}

function reachNode(diagnosis: Diagnosis, cause: Cause): NextStep | undefined {
  const { node = "" } = cause;
  const failure = diagnosis.observed.failures.get(node);
  if (failure === undefined) return undefined;
  if (failure instanceof UnansweredError) return readAgain(cause);
  // If sudo is the problem, a test of the login shows nothing.
  if (["host-key-changed", "sudo"].includes(failure.failure) && failure.hints.length > 0) {
    return byPerson(cause, failure.hints.join("; "));
  }
  if (failure.failure === "host-key-unknown") {
    return byPerson(
      cause,
      `check that the fingerprint above is that of ${node}, with ssh-keygen -lf on the machine; to trust it`,
      `hakube ssh --accept-new-host-keys DEFINITION ${node} -- true`,
    );
  }
  const login = `hakube ssh DEFINITION ${node} -- true`;
  const listed = knownOr(diagnosis.observed.kubernetesNodes, []).find(({ name }) => name === node);
  const isWorking = listed?.ready === "True" &&
    !diagnosis.findings.some((one) => one.node === node && one.rule === "etcd-unhealthy");
  if (failure.failure !== "unreachable" || isWorking) {
    return byPerson(cause, `make the login to ${node} work again; to see why it fails`, login);
  }
  const message =
    `switch ${node} on, put a new machine at its address, or write its new privateIP into the definition`;
  return listed !== undefined && canReset(diagnosis, node)
    ? byPerson(
      cause,
      `${message}; only to remove it for good`,
      afterRender(diagnosis, `hakube reset DEFINITION ${node}`),
    )
    : byPerson(cause, message);
}

/** Only a person knows which files can go. */
export function freeDisk(diagnosis: Diagnosis): NextStep | undefined {
  const [cause] = problemsOf(diagnosis, "etcd-disk", "disk-full");
  if (cause?.node === undefined) return undefined;
  const { node, rule } = cause;
  const { masters, nodes } = diagnosis.observed;
  const disk = rule === "etcd-disk"
    ? masters.get(node)?.etcdDisk
    : nodes.get(node)?.disks.toSorted((one, other) => one.freeBytes - other.freeBytes)[0];
  const keep = masters.has(node) ? " outside of /var/lib/etcd/member" : "";
  return byPerson(
    cause,
    `enlarge the full disk of ${node}, or delete files${keep}; to find large ones`,
    onNode(node, `du -axht50M ${disk?.path ?? "/"}`),
  );
}

/** `apply` would only start such a service once more, unless it finds something else to repair on that node. */
export function stopExits(diagnosis: Diagnosis): NextStep | undefined {
  const stray = findStrayNodes(diagnosis).map(({ name }) => name);
  for (const [node, { exiting }] of diagnosis.observed.nodes) {
    const services = exiting.filter(({ kind }) => kind === "service");
    const repairs = diagnosis.differences.filter((one) =>
      one.node === node && one.fixedBy !== "none"
    );
    // Each of these services is one difference. And the boot script replaces a member of etcd that has no data.
    const isRepairable = repairs.length > services.length ||
      services.some(({ error }) => error.includes("already been bootstrapped"));
    if (services.length === 0 || isRepairable || stray.includes(node)) continue;
    return explainExits(diagnosis, { rule: "keeps-exiting", node });
  }
  return undefined;
}

function explainExits({ observed }: Diagnosis, cause: Cause): NextStep | undefined {
  const { node = "" } = cause;
  const [program] = observed.nodes.get(node)?.exiting ?? [];
  if (program === undefined) return undefined;
  const message = `repair what makes ${program.name} exit on ${node}; to see its log`;
  const { kind, name } = program;
  return byPerson(cause, message, kind === "pod" ? podLog(node, name) : serviceLog(node, name));
}

function serviceLog(node: string, unit: string): string {
  return onNode(node, `journalctl --unit=${unit} --lines=50 --no-pager`);
}

/** Only root can list these files, so its shell has to expand the pattern. */
function podLog(node: string, name: string): string {
  return onNode(node, `"sh -c 'tail -n 50 /var/log/pods/kube-system_${name}-*/*/*.log'"`);
}

function readAgain(cause: Cause): NextStep {
  const message = "find out why hakube cannot read the cluster; if it was only slow, check again";
  return byPerson(cause, message, "hakube status DEFINITION");
}

/** A recovery loses the last writes, and a restore even more. So a person decides whether the data is really lost. */
function regainQuorum(diagnosis: Diagnosis, cause: Cause): NextStep {
  const { observed, background: { spec: { definition } } } = diagnosis;
  const bad = mastersWithBadData(observed);
  if (bad.length === definition.masters.length) {
    const message =
      "restore your newest snapshot, because the data of etcd is damaged on all masters";
    return byPerson(cause, message, "hakube etcd restore DEFINITION FILE");
  }
  const running = knownOr(observed.etcd, []).filter(({ isRunning }) => isRunning);
  const { survivors = [], stopped = [] } = Object.groupBy(
    definition.masters,
    (master) => running.some((one) => one.peerUrl === peerUrl(master)) ? "survivors" : "stopped",
  );
  const stray = findStrayNodes(diagnosis).map(({ name }) => name);
  const unexplained = namesOf(stopped).find((name) => !stray.includes(name));
  const [survivor] = namesOf(survivors);
  if (unexplained === undefined && survivor !== undefined) {
    const message = "give the other masters their data or their addresses back; only if you cannot";
    return byPerson(cause, message, `hakube etcd recover DEFINITION ${survivor}`);
  }
  const name = unexplained ?? namesOf(definition.masters)[0] ?? "";
  return byPerson(cause, `get etcd running on ${name}; to see its log`, serviceLog(name, "etcd"));
}

type Advice = (diagnosis: Diagnosis, cause: Cause) => NextStep | undefined;

function readLog(what: string, log: (node: string) => string): Advice {
  return (_, cause) => {
    if (cause.node === undefined) return undefined;
    return byPerson(cause, `repair ${what} on ${cause.node}; to see its log`, log(cause.node));
  };
}

function say(message: string): Advice {
  return (_, cause) => byPerson(cause, message.replaceAll("NODE", cause.node ?? "the masters"));
}

const speedUpEtcd = say("give etcd on NODE a faster disk, free processors and a working network");
const repairEtcd = readLog("etcd", (node) => serviceLog(node, "etcd"));
const repairKubelet = readLog("the kubelet", (node) => serviceLog(node, "kubelet"));
const readLater: Advice = (_, cause) => readAgain(cause);

function compareManifests({ background }: Diagnosis, cause: Cause): NextStep {
  if (cause.node === undefined) return readAgain(cause);
  return byPerson(
    cause,
    `repair what keeps kubeadm from comparing the manifests of ${cause.node}; to see its error`,
    onNode(cause.node, `kubeadm upgrade diff v${background.spec.definition.kubernetesVersion}`),
  );
}

/** The step has no command that lets the node in, because only a person knows whether its machine is safe. */
function settleRemoved(diagnosis: Diagnosis, cause: Cause): NextStep {
  const { node = "" } = cause;
  if (!knownOr(diagnosis.observed.kubernetesNodes, []).some(({ name }) => name === node)) {
    return byPerson(cause, removedHints(node).join(", "));
  }
  return byPerson(
    cause,
    `the cluster still has ${node}; to keep it, run hakube install DEFINITION ${node}; to finish its removal`,
    afterRender(diagnosis, `hakube reset DEFINITION ${node}`),
  );
}

/** What a person can do about the findings of each rule. Causes come before their symptoms. */
const advice: Readonly<Record<string, Advice>> = {
  "etcd-silent": regainQuorum,
  "etcd-no-quorum": regainQuorum,
  "etcd-no-leader": speedUpEtcd,
  "etcd-slow": speedUpEtcd,
  "node-removed": settleRemoved,
  "etcd-unhealthy": repairEtcd,
  "keeps-exiting": explainExits,
  "api-not-ready": readLog("the API server", (node) => podLog(node, "kube-apiserver")),
  "node-address": say("get the definition that has the address at which NODE works"),
  "worker-unchecked": reachNode,
  "node-missing": say("give NODE a machine, or delete it from the definition"),
  "node-silent": repairKubelet,
  "node-not-ready": repairKubelet,
  "node-extra": say(
    "add NODE to the definition, or remove it with hakube reset if nobody needs it",
  ),
  "node-pressure": say(
    "free disk space, memory or processes on NODE; its kubelet then needs five minutes to recover",
  ),
  "unreadable": readLater,
  "restore-pending": say("wait three minutes, until NODE has started again by itself"),
  [uncheckedRule]: compareManifests,
  "pods-unknown": readLater,
  "addons-unknown": readLater,
};

/** The step for problems that no command of hakube can repair. @param problems at least one */
export function askPerson(
  diagnosis: Diagnosis,
  problems: readonly (Cause & Pick<StatusFinding, "message">)[],
): NextStep | undefined {
  const { nodes, failures } = diagnosis.observed;
  const defined = namesOf(allNodes(diagnosis.background.spec.definition));
  for (const [rule, advise] of Object.entries(advice)) {
    for (const cause of problems.filter((one) => one.rule === rule)) {
      const { node } = cause;
      if (node === undefined || nodes.has(node)) return advise(diagnosis, cause);
      if (isRemoved(failures, node)) return settleRemoved(diagnosis, cause);
      if (!defined.includes(node)) {
        if (rule === "node-extra") return advise(diagnosis, cause);
        continue;
      }
      // A refused command may not have logged in to this node.
      if (!failures.has(node)) {
        return byCommand(cause, `find out what is wrong with ${node}`, "hakube status DEFINITION");
      }
      return ["node-address", "node-missing"].includes(rule)
        ? advise(diagnosis, cause)
        : reachNode(diagnosis, cause);
    }
  }
  const [first] = problems;
  return first && byPerson(first, `repair this first: ${describeFinding(first)}`);
}

/** The step for a command that the rules would refuse. @returns undefined if there is no obstacle */
export function firstObstacle(
  diagnosis: Diagnosis,
  obstacles: readonly RuleFinding[],
): NextStep | undefined {
  if (obstacles.length === 0) return undefined;
  // An obstacle may itself be a symptom, as too few healthy members are of one that keeps exiting.
  const causes = problemsOf(diagnosis, "etcd-unhealthy", "keeps-exiting");
  return askPerson(diagnosis, [
    ...obstacles.map(({ id = "", node, message }) => ({ rule: id, node, message })),
    ...causes,
  ]);
}
