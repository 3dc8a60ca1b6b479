import type { ClusterStatus } from "../../cluster/cluster_status.ts";
import { goType } from "../../definition/checks/kubeadm_fields.ts";
import { keysAt } from "../../definition/keys/schema_at.ts";
import { leftOut } from "./left_out.ts";
import {
  isHarmlessSetting,
  isKubernetesKey,
  isKubernetesWord,
  knownFieldType,
  programTypes,
} from "./public_settings.ts";

/** The findings of these rules quote values. Those from the cluster are in no file, so no mask could know them. */
const quotingRules: readonly string[] = [
  ...["control-plane-configuration", "kubelet-configuration", "kube-proxy-configuration"],
  ...["manual-setting", "pod-network", "kernel-setting", "taints"],
];

/** The words around the values in those findings. */
const prose: ReadonlySet<string> = new Set(
  `
    a all and are by cannot changed counts damaged definition does fit flag gate got hakube hand has have in instead is it
    its joins kernel lacks loaded longer manifest missing network no node nodes not of only or overrides own quotes
    refuses remove set setting settings since spaces taint that the there to value was what when which with would write
    ConfigMap DaemonSet Kubernetes image: nodeSelector kubeletConfiguration shutdownGracePeriod /etc/kubernetes/manifests
    kube-apiserver kube-controller-manager kube-scheduler kube-proxy kubeadm kubeadm-config kubeadm-flags.env kubelet-config
  `.trim().split(/\s+/),
);

/** Returns the result of `hakube status` without the values and the keys that users have chosen. */
export function publicStatus(status: ClusterStatus): ClusterStatus {
  const { findings, nodes, nextStep } = status;
  const shown = findings.map((finding) =>
    quotingRules.includes(finding.rule)
      ? { ...finding, message: publicMessage(finding.message) }
      : finding
  );
  // The next step can repeat a finding.
  const repeat = (text: string): string =>
    findings.reduce(
      (rest, { message }, index) => rest.replace(message, () => shown[index]?.message ?? leftOut),
      text,
    );
  return {
    ...status,
    findings: shown,
    nodes: nodes.map((node) => ({ ...node, taints: node.taints.map(publicTaint) })),
    ...nextStep && { nextStep: { ...nextStep, message: repeat(nextStep.message) } },
  };
}

function publicTaint(taint: string): string {
  const [, key = "", value = "", effect = ""] = /^([^=:]*)(=[^:]*)?(:\w+)?$/.exec(taint) ?? [];
  return isKubernetesKey(key) ? `${key}${value && `=${leftOut}`}${effect}` : leftOut + effect;
}

function publicMessage(message: string): string {
  const words = message.split(" ");
  const named = words.map((word) =>
    prose.has(word.replace(/[,;]$/, "")) || isKubernetesWord(word) ? word : publicName(word)
  );
  // The value of an unknown setting can be a secret even if it is a number.
  const isKnown = named.every((word, index) =>
    word === words[index] || isHarmlessSetting(words[index] ?? "")
  );
  if (isKnown) return message;
  return named.filter((word, index) => word !== leftOut || named[index - 1] !== leftOut).join(" ");
}

/** Returns the known start of a name such as `apiServer.extraArgs.event-ttl` or `--max-pods`. */
function publicName(word: string): string {
  const [name = "", ...value] = word.split("=");
  const parts = name.split(".");
  const isFlag = name.startsWith("--") && isKubernetesWord(name.slice(2));
  const known = isFlag ? 1 : knownLength(parts);
  if (known < parts.length) return [...parts.slice(0, known), leftOut].join(".");
  return value.length === 0 || isHarmlessSetting(value.join("=")) ? word : `${name}=${leftOut}`;
}

/** How many parts at the start of a setting's name hakube or Kubernetes has defined. */
function knownLength([first = "", second = "", ...others]: readonly string[]): number {
  if (first === "podNetwork") return keysAt([first]).includes(second) ? 2 : 1;
  const isDocument = first === "kubeadm" && keysAt([first]).includes(second);
  let type = isDocument ? goType(second) : programTypes.get(first);
  if (type === undefined) return 0;
  let length = isDocument ? 2 : 1;
  for (const key of isDocument ? others : [second, ...others]) {
    type = knownFieldType(type, key);
    if (type === undefined) break;
    length++;
  }
  return length;
}
