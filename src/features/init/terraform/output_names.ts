export type Role = "masters" | "workers";

/** What the name of an output, or of a field in it, says about its value. */
export interface NameMeaning {
  /** `nodes` can be the workers, or all nodes. `api` is the load balancer. */
  readonly topic: Role | "nodes" | "api" | "other" | undefined;
  readonly scope: "private" | "public" | undefined;
  /** Whether it has a word such as `ip`. */
  readonly isAddress: boolean;
  /** Words that hakube does not know, such as `talos` or `prod`. Outputs with different ones may be different clusters. */
  readonly family: string;
  /** Numbers, and words such as `gpu`. The outputs of all pools together are the nodes. */
  readonly pool: string;
  readonly words: readonly string[];
}

const vocabulary = {
  masters: words("cp master masters"),
  workers: words("agent agents minion minions worker workers"),
  nodes: words("node nodes"),
  api: words("api apiserver elb endpoint lb loadbalancer nlb vip"),
  private: words("inner internal priv private"),
  public: words("eip eips ext external floating nat pub public"),
  address: words("addr address addresses addrs ip ipaddress ips ipv4 ipv6"),
  pool: words(`
    additional amd arm big cpu extra first gpu infra large medium other others pool primary secondary small spot
  `),
  neutral: words(`
    all aws cluster default details dns domain ec2 fqdn host hostname hosts info instance instances k3s k8s kube
    kubernetes list map name server servers url vm vms
  `),
  /** These addresses are not those of a node, also if they belong to one. */
  other: words(`
    bastion bmc broadcast cidr cidrs gateway gateways gw idrac ilo ipmi jump mask nameserver nameservers netmask router
    subnet subnets
  `),
} as const;

function words(text: string): ReadonlySet<string> {
  return new Set(text.trim().split(/\s+/));
}

/** Terraform's names are much shorter. */
const maxNameLength = 200;

/** Splits `k8s_controlPlane1_ip` into `k8s`, `masters`, `1` and `ip`. */
function splitName(name: string): string[] {
  return name.slice(0, maxNameLength).replaceAll(/([a-z])([A-Z])/g, "$1_$2").toLowerCase()
    .replaceAll(/ingress[_-]?controllers?/g, "ingress")
    .replaceAll(/control[_-]?planes?|controllers?/g, "_masters_")
    .replaceAll(/load[_-]balancer/g, "loadbalancer")
    .replaceAll(/virtual[_-]ip/g, "vip")
    .match(/k[38]s|ipv[46]|ec2|[a-z]+|\d+/g) ?? [];
}

/** Reads a name word by word. */
export function meaningOf(name: string): NameMeaning {
  const words = splitName(name);
  const has = (kind: keyof typeof vocabulary) => words.some((word) => vocabulary[kind].has(word));
  const isPool = (word: string) => vocabulary.pool.has(word) || /^\d/.test(word);
  const isKnown = (word: string) => Object.values(vocabulary).some((set) => set.has(word));
  const topic = (["other", "api", "masters", "workers", "nodes"] as const).find(has);
  // A load balancer for the workers or the ingress does not lead to the API.
  const isForApplications = topic === "api" && (has("workers") || words.includes("ingress"));
  return {
    topic: isForApplications ? "other" : topic,
    scope: (["private", "public"] as const).find(has),
    isAddress: has("address"),
    family: words.filter((word) => !isKnown(word) && !isPool(word)).join("_"),
    pool: words.filter(isPool).join("_"),
    words,
  };
}

/** Whether a name says that a load balancer is for the Kubernetes API, and not only that it is one. */
export function namesControlPlane({ words }: NameMeaning): boolean {
  return words.some((word) => vocabulary.masters.has(word) || word === "apiserver");
}

/** Whether a name says that its value belongs to the cluster, and not to an application. */
export function namesKubernetes(meaning: NameMeaning): boolean {
  return namesControlPlane(meaning) ||
    meaning.words.some((word) => /^(?:k[38]s|kube|kubernetes|cluster)$/.test(word));
}
