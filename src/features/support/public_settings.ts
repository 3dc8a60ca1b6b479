import { fieldType, fieldTypes } from "../../definition/checks/kubeadm_fields.ts";
import { nameKinds, releasesByName } from "../../definition/checks/kubernetes_names.ts";
import { isObject } from "../../json.ts";
import { nodePaths } from "../../spec/node_paths.ts";
import { isMeasure, type LeftOutValues } from "./left_out.ts";

/** The Go types of the settings that the record and `hakube status` name by their program. */
export const programTypes: ReadonlyMap<string, string> = new Map([
  ["apiServer", "APIServer"],
  ["controllerManager", "ControlPlaneComponent"],
  ["scheduler", "ControlPlaneComponent"],
  ["kubelet", "KubeletConfiguration"],
  ["kubeProxy", "KubeProxyConfiguration"],
]);

/** For Go, these are only strings. They are the choices of settings, and the names of resources and of signals. */
const knownWords: ReadonlySet<string> = new Set([
  ...`
    systemd cgroupfs none None static Static best-effort restricted single-numa-node container pod pods
    iptables ipvs nftables rr wrr lc wlc sh mh primary external text json Node RBAC Webhook AlwaysAllow
    NoSwap LimitedSwap NoSchedule PreferNoSchedule NoExecute Always IfNotPresent Never VersionTLS12 VersionTLS13
    File FileOrCreate Directory DirectoryOrCreate RSA-2048 RSA-3072 RSA-4096 ECDSA-P256 ECDSA-P384
    cpu memory pid ephemeral-storage system-reserved kube-reserved memory.available pid.available
    nodefs.available nodefs.inodesFree imagefs.available imagefs.inodesFree InternalIP ExternalIP Hostname
    unix:///run/containerd/containerd.sock
  `.trim().split(/\s+/),
  ...Object.values(nodePaths).filter((path) => typeof path === "string"),
]);

/** Whether Kubernetes has defined this word: a choice, a cipher suite, a flag, a feature gate or an admission plugin. */
export function isKubernetesWord(word: string): boolean {
  return knownWords.has(word) || /^TLS_[A-Z\d_]+_(?:SHA\d*|POLY1305)$/.test(word) ||
    nameKinds.some((kind) => releasesByName(kind).has(word));
}

/** Whether Kubernetes has defined this key of a label or a taint. */
export function isKubernetesKey(key: string): boolean {
  return /^(?:(?:node|node-role|topology|node\.cloudprovider)\.)?kubernetes\.io\/[a-z-]+$/.test(
    key,
  );
}

/** Whether a text consists of such words and of measures, as in `NodeSwap=true,SidecarContainers=false`. */
export function isHarmlessSetting(text: string): boolean {
  return isKubernetesKey(text) ||
    text.split(/[,=]/).every((part) => isKubernetesWord(part) || isMeasure(part));
}

/** Returns the type of a key that Kubernetes has defined; undefined for any other key. @param type of the object */
export function knownFieldType(type: string, key: string): string | undefined {
  if (type === "[]Arg") return isKubernetesWord(key) ? "string" : undefined;
  return type.startsWith("{}") && !isKubernetesWord(key) ? undefined : fieldType(type, key);
}

/** Returns what is known to be harmless in a part of kubeadm's documents. @param type its Go type */
export function publicSetting(value: unknown, type: string, left: LeftOutValues): unknown {
  if (value === null) return null;
  if (Array.isArray(value) && type.startsWith("[]")) {
    return value.map((item) => publicSetting(item, type.slice(2), left));
  }
  if (!isObject(value)) {
    const isScalar = /^(?:string|bool|int|number|duration|quantity)$/.test(type);
    return isScalar && !Array.isArray(value) && isHarmlessSetting(`${value}`)
      ? value
      : left.value(value);
  }
  // The value of a variable or of an unknown flag can be a secret even if it is a number.
  const isForeign = type === "EnvVar" || type === "Arg" && !isKubernetesWord(`${value["name"]}`);
  if (isForeign || fieldTypes(type) === undefined && !type.startsWith("{}")) {
    return left.value(value);
  }
  return Object.fromEntries(
    Object.entries(value).map(([key, item], index) => {
      const inner = knownFieldType(type, key);
      return inner === undefined
        ? [left.key(key, index), left.value(item, key)]
        : [key, publicSetting(item, inner, left)];
    }),
  );
}
