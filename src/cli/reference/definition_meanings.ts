import { definitionDefaults, snapshotDefaults } from "../../definition/definition_defaults.ts";
import { defaultNetworkProvider } from "../../definition/hook_references.ts";
import { newestKubernetes, releases } from "../../plan/release_catalog.ts";

/** Describes a key of the definition, in Markdown. */
export interface KeyMeaning {
  readonly meaning: string;
  /** Describes the default; undefined if there is none. */
  readonly default?: string;
  /** The default itself, if it is always the same value. */
  readonly defaultValue?: string | number | boolean;
  /** Describes the allowed values, if the schema allows more than hakube supports. */
  readonly value?: string;
}

type Meanings = Readonly<Record<string, KeyMeaning>>;

/** Describes a key whose default is in {@link definitionDefaults}. */
function withDefault(key: keyof typeof definitionDefaults, meaning: string): KeyMeaning {
  return { meaning, ...fixedDefault(definitionDefaults[key]) };
}

function fixedDefault(
  value: string | number | boolean,
): Pick<KeyMeaning, "default" | "defaultValue"> {
  return { default: `\`${value}\``, defaultValue: value };
}

/** Describes the keys that all mirrors have. */
function mirrorKeys(path: string, urlMeaning = "URL of the mirror."): Meanings {
  return {
    [`${path}.url`]: { meaning: urlMeaning },
    [`${path}.ca`]: {
      meaning: "PEM file with the CA that signed the server's certificate.",
      default: "the CAs that the node trusts",
    },
    [`${path}.credentialsFile`]: {
      meaning: "File with `user:password` and mode 0600, next to the definition or in `~/`. Only " +
        "`hakube install` reads it.",
      default: "none",
    },
  };
}

/** Describes the keys that mirrors of archives have. */
function archiveKeys(path: string): Meanings {
  return {
    ...mirrorKeys(path),
    [`${path}.sha256`]: {
      meaning: "SHA-256 of the archive: one checksum, or one for each architecture.",
      default: "the checksum of the release",
    },
    [`${path}.sha256.amd64`]: { meaning: "Checksum for amd64." },
    [`${path}.sha256.arm64`]: { meaning: "Checksum for arm64." },
  };
}

const mirrorMeanings: Meanings = {
  "mirrors": {
    meaning: "Your own servers for packages, archives, manifests and images, for example at an " +
      "air-gapped site. Each mirror is a URL, or an object with `url` and more keys. " +
      "See [air-gapped.md](../air-gapped.md).",
    default: "the servers of the projects",
  },
  "mirrors.kubernetesPackages": {
    meaning: "Repository of Kubernetes packages. Nodes use `URL/core:/stable:/vMINOR/deb/`, or " +
      "`rpm/` with dnf.",
  },
  ...mirrorKeys("mirrors.kubernetesPackages"),
  "mirrors.kubernetesPackages.keyFingerprint": {
    meaning: "Fingerprint of the key that signs the packages.",
    default: "the key of the Kubernetes project",
  },
  "mirrors.containerdPackages": {
    meaning: "Repository of containerd. Nodes use `URL/debian`, `URL/ubuntu` or `URL/rhel`.",
  },
  ...mirrorKeys("mirrors.containerdPackages"),
  "mirrors.containerdPackages.keyFingerprint": {
    meaning: "Fingerprint of the key that signs the packages.",
    default: "the key of Docker",
  },
  "mirrors.etcdReleases": {
    meaning: "etcd archives. Nodes use `URL/vVERSION/etcd-vVERSION-linux-ARCH.tar.gz`.",
  },
  ...archiveKeys("mirrors.etcdReleases"),
  "mirrors.helmReleases": {
    meaning: "Helm archives, only needed for `cilium`. Nodes use " +
      "`URL/helm-vVERSION-linux-ARCH.tar.gz`.",
  },
  ...archiveKeys("mirrors.helmReleases"),
  "mirrors.manifests": {
    meaning: "URLs of the network provider's files: the manifest of `flannel`, `calico` or " +
      "`weave`, or the chart of `cilium`.",
  },
  ...mirrorKeys("mirrors.manifests.<manifest-name>", "URL of the file."),
  "mirrors.manifests.<manifest-name>.sha256": {
    meaning: "SHA-256 of the file.",
    default: "the checksum of the release",
  },
  "mirrors.images": {
    meaning: "Mirrors of image registries, by name of the registry. containerd pulls images from " +
      "them. For a project in Harbor, write `https://HOST/v2/PROJECT`.",
  },
  ...mirrorKeys("mirrors.images.<registry>"),
};

const packageManagerMeaning: Meanings = {
  "packageManager": withDefault(
    "packageManager",
    "`dnf` on Red Hat Enterprise Linux 9 and its relatives, `apt` on Debian and Ubuntu. " +
      "See [requirements.md](../requirements.md#red-hat-enterprise-linux).",
  ),
};

const sshMeanings: Meanings = {
  "sshLoginUser": {
    meaning:
      "SSH user on the nodes: root, or a user with sudo. Many images have their own user, for " +
      "example `debian`.",
    default: `\`~/.ssh/config\`, then \`${definitionDefaults.sshLoginUser}\``,
  },
  "sshLoginKey": {
    meaning:
      "Private SSH key. The path is relative to the definition, and `~` is your home directory.",
    default: "`IdentityFile` in `~/.ssh/config`, then the keys of the agent and in `~/.ssh`",
  },
  "sshPort": {
    meaning: "SSH port of the nodes.",
    default: `\`~/.ssh/config\`, then \`${definitionDefaults.sshPort}\``,
  },
  "sshJumpHost": {
    meaning:
      "Jump hosts as in `ProxyJump`: `[user@]host[:port]`, separated by commas, nearest first. " +
      "`none` connects directly. See [ssh.md](../ssh.md).",
    default: "`~/.ssh/config`, then `none`",
  },
};

const loadBalancerMeanings: Meanings = {
  "loadBalancer": { meaning: "The load balancer at `masterLoadBalancerAddress`." },
  "loadBalancer.type": {
    meaning:
      "`local`: hakube installs a small load balancer on each node. `external`: your own load " +
      "balancer. `keepalived`: the masters share a virtual IP, which must be a free address in " +
      "their network. See [all options](../load-balancer.md).",
    default: "`external` with `masterLoadBalancerAddress` or a single master, otherwise `local`",
  },
  "loadBalancer.interface": {
    meaning: "Network interface of the masters for the virtual IP. Only for `keepalived`.",
    default: "the interface with `privateIP`",
  },
  "loadBalancer.virtualRouterId": {
    meaning: "VRRP router ID, which must be unique in the network. Only for `keepalived`.",
    default: "the last number of the virtual IP",
  },
};

const snapshotMeanings: Meanings = {
  "snapshots": {
    meaning: "Back up etcd to S3. The masters take turns. See " +
      "[backup.md](../backup.md#back-up-etcd-to-s3).",
    default: "none",
  },
  "snapshots.every": {
    meaning: "Time from one snapshot to the next, at least one hour.",
    ...fixedDefault(snapshotDefaults.every),
  },
  "snapshots.keep": {
    meaning: "Number of snapshots in the bucket. The masters delete older ones.",
    ...fixedDefault(snapshotDefaults.keep),
  },
  "snapshots.recipient": {
    meaning: "Public key that encrypts the snapshots, from `age-keygen`. You need its secret key " +
      "to restore them.",
  },
  "snapshots.s3": { meaning: "The bucket for the snapshots, on any server with the API of S3." },
  "snapshots.s3.url": {
    meaning:
      "URL of the bucket: `https://HOST/BUCKET` or `https://BUCKET.HOST`. It can end with a folder.",
  },
  "snapshots.s3.region": {
    meaning: "Region of the bucket. Many servers accept any region.",
    ...fixedDefault(snapshotDefaults.region),
  },
  "snapshots.s3.ca": {
    meaning: "PEM file with the CA that signed the server's certificate.",
    default: "the CAs that the masters trust",
  },
  "snapshots.s3.credentialsFile": {
    meaning:
      "File with `access-key:secret-key` and mode 0600, next to the definition or in `~/`. " +
      "It does not become part of the assets.",
  },
};

const autoscalingMeanings: Meanings = {
  "autoscaling": {
    meaning: "Let new workers join by themselves. See [clouds.md](../clouds.md).",
    default: "none",
  },
  "autoscaling.namePrefix": {
    meaning:
      "How the names of these workers start. Nodes in the definition cannot have such names.",
  },
};

const kubeadmMeanings: Meanings = {
  "kubeadm": {
    meaning: "Settings for kubeadm, merged into those of hakube: objects are merged, lists are " +
      "replaced, arguments and volumes are merged by `name`. An empty key changes nothing. Nodes keep their " +
      "own taints, and API servers the plugin `NodeRestriction`. You cannot change settings that " +
      "hakube controls. hakube checks keys, types, flags, feature gates and admission plugins for your version of " +
      "Kubernetes. See [customize.md](../customize.md).",
  },
  "kubeadm.clusterConfiguration": { meaning: "Merged into `ClusterConfiguration`." },
  "kubeadm.initConfiguration": {
    meaning: "Merged into `InitConfiguration`, which all masters of a new cluster use.",
  },
  "kubeadm.joinConfiguration": {
    meaning: "Merged into `JoinConfiguration`, which workers and later masters use.",
  },
  "kubeadm.kubeletConfiguration": {
    meaning: "Merged into `KubeletConfiguration`. hakube sets `podPidsLimit` to 4096, for example.",
  },
  "kubeadm.kubeProxyConfiguration": { meaning: "Merged into `KubeProxyConfiguration`." },
  "kubeadm.ignorePreflightErrors": {
    meaning: "Preflight checks of kubeadm that may fail, on every node.",
    default: "none",
  },
};

const hookMeanings: Meanings = {
  "hooks": {
    meaning: "Bash scripts that run on the nodes. Write the name of a bundled hook, or a path " +
      'with a "/", relative to the definition. See [hooks.md](../reference/hooks.md).',
  },
  "hooks.preinstall": {
    meaning: "Runs first on every node, at each installation. `aws` sets the host name that a " +
      "machine has in EC2.",
    default: "none",
  },
  "hooks.networkProvider": {
    meaning: "Installs the pod network: `flannel`, `calico`, `cilium`, `weave` or your own " +
      "script. Write `none` to install one yourself. See [networks.md](../networks.md).",
    ...fixedDefault(defaultNetworkProvider),
    value: "the name of a bundled hook or the path of a script",
  },
  "hooks.postinstall": {
    meaning: "Runs last on every node, at each installation.",
    default: "none",
  },
  "hooks.cloudProvider": {
    meaning: "Write `external` if a cloud-controller-manager initializes the nodes. " +
      "See [clouds.md](../clouds.md).",
    default: "none",
    value: '"external" or null',
  },
  "hooks.cloudProviderConfig": {
    meaning: "Configuration of the cloud provider: a file with mode 0600. Only `hakube install` " +
      "reads it, and stores it as the Secret `cloud-config` in `kube-system`.",
    default: "none",
  },
  "hooks.cloudControllerManager": {
    meaning: "Installs the cloud-controller-manager: `aws` or your own script.",
    default: "none",
    value: "the name of a bundled hook or the path of a script",
  },
};

/** Describes all keys of the definition, except those of nodes. */
export const clusterMeanings: Meanings = {
  "$schema": { meaning: "JSON Schema for your editor. hakube ignores it." },
  "definitionVersion": { meaning: "Version of the definition format.", ...fixedDefault(1) },
  "clusterName": withDefault("clusterName", "Name of the cluster in kubeconfigs and assets."),
  "masterLoadBalancerAddress": {
    meaning: "Address of the load balancer for the API servers. Nodes and users must be able to " +
      "reach it. The default port is 6443. Leave it out if `loadBalancer.type` is `local`.",
    default: "the address of the master, if there is only one",
  },
  "masterFQDNs": {
    meaning: "Additional names and addresses for the certificate of the API server.",
    default: "none",
  },
  ...loadBalancerMeanings,
  "masters": {
    meaning: "The masters. Use an odd number: 3 tolerate the loss of 1, and 5 the loss of 2. Two " +
      "masters need `--allow-two-masters`.",
  },
  "workers": { meaning: "The workers.", default: "none" },
  "kubernetesVersion": {
    meaning: `Version of Kubernetes, from ${releases.at(0)?.minor} to ${releases.at(-1)?.minor}. ` +
      "Without it, a running cluster [keeps its version](../updating.md#your-cluster-keeps-its-versions).",
    ...fixedDefault(newestKubernetes),
  },
  "etcdVersion": {
    meaning: "Version of etcd. If hakube does not know its SHA-256, set " +
      "`mirrors.etcdReleases.sha256`.",
    default: "depends on `kubernetesVersion`",
  },
  "containerdVersion": {
    meaning: "Version of containerd, 2.0.0 or newer.",
    default: "depends on `kubernetesVersion`",
  },
  "dockerVersion": { meaning: "Ignored, with a warning. Kubernetes uses containerd." },
  "podNetworkCIDR": withDefault(
    "podNetworkCIDR",
    "Address range for pods, with a prefix from /8 to /24. Each node gets a /24. " +
      "See [IPv6](../networks.md#ipv6-and-dual-stack).",
  ),
  "podNetworkMTU": {
    meaning:
      "Largest packet between pods, in bytes. Set it to 50 less (with IPv6 70) than the MTU of " +
      "the network between the nodes, if that is smaller than the MTU of their interfaces.",
    default: "50 less than the MTU of the nodes' interfaces",
  },
  "serviceCIDR": withDefault(
    "serviceCIDR",
    "Address range for services, with a prefix from /12 to /28.",
  ),
  "dnsDomain": withDefault("dnsDomain", "DNS domain for services."),
  ...packageManagerMeaning,
  ...sshMeanings,
  "etcdPKIDir": withDefault("etcdPKIDir", "Directory for the certificates of etcd."),
  "sshKeysDir": withDefault("sshKeysDir", "Directory for the cluster's SSH keys."),
  "scriptsDir": withDefault("scriptsDir", "Directory for the boot scripts."),
  "etcdCACommonName": withDefault("etcdCACommonName", "Common name of the etcd CA."),
  "etcdClientCommonName": withDefault(
    "etcdClientCommonName",
    "Common name of the certificates that the API servers use for etcd.",
  ),
  "etcdCACertExpiry": withDefault(
    "etcdCACertExpiry",
    "Lifetime of the etcd CA: at least one year. More than ten years cause a warning.",
  ),
  "encryptionAtRest": withDefault(
    "encryptionAtRest",
    "Encrypt Secrets in etcd (secretbox). The key is in the assets.",
  ),
  "audit": withDefault(
    "audit",
    "Write an audit log on the masters, at the level Metadata. It is kept for 30 days.",
  ),
  ...snapshotMeanings,
  ...autoscalingMeanings,
  "ignorePreflight": {
    meaning: "Checks of `hakube preflight` whose problems are listed, but do not stop an " +
      "installation. See [preflight.md](../reference/preflight.md).",
    default: "none",
  },
  ...hookMeanings,
  "proxy": {
    meaning: "The proxy that nodes use to download packages, files and images. " +
      "See [air-gapped.md](../air-gapped.md).",
    default: "none",
  },
  "proxy.http": { meaning: "Proxy for http downloads.", default: "none" },
  "proxy.https": { meaning: "Proxy for https downloads.", default: "none" },
  "proxy.noProxy": {
    meaning: "Additional destinations that bypass the proxy. The /24 of each node, the pods and " +
      "the services always bypass it.",
    default: "none",
  },
  "trustedCAs": {
    meaning: "PEM files with CAs that the nodes trust in addition to those of their operating " +
      "system. Paths are relative to the definition.",
    default: "none",
  },
  ...mirrorMeanings,
  ...kubeadmMeanings,
};

/** Describes the keys of a node in `masters` or `workers`. */
export const nodeMeanings: Meanings = {
  "nodeName": {
    meaning: "Name of the node in the cluster. Use the host name of the machine if you can.",
    default: "the next free name: `master0`, `master1`, … or `worker0`, `worker1`, …",
  },
  "privateIP": {
    meaning: "Address that other nodes, the kubelet and etcd use. In a dual-stack cluster, write " +
      "both addresses: `10.0.0.10,fd00::10`.",
  },
  "publicIP": { meaning: "Address that hakube connects to.", default: "`privateIP`" },
  "sshHost": {
    meaning: "SSH destination, as in `ssh HOST`. hakube reads its settings in `~/.ssh/config`.",
    default: "`publicIP`",
    value: "an IP address, a DNS name or a Host of `~/.ssh/config`",
  },
  "sshHostKey": {
    meaning: "Expected public host key, as in `/etc/ssh/ssh_host_ed25519_key.pub` on the node.",
    default: "the key in `known_hosts` of the assets, then in your own",
  },
  ...Object.fromEntries(
    Object.keys({ ...sshMeanings, ...packageManagerMeaning }).map((key) => [key, {
      meaning: `Overrides \`${key}\` of the cluster for this node.`,
      default: `\`${key}\` of the cluster`,
    }]),
  ),
  "labels": {
    meaning: "Labels of the node. They are set after the node has joined.",
    default: "none",
  },
  "taints": { meaning: "Taints that the node joins with.", default: "none" },
  "taints[].key": { meaning: "Key of the taint." },
  "taints[].value": { meaning: "Value of the taint.", default: "none" },
  "taints[].effect": { meaning: "Effect on pods that do not tolerate the taint." },
  "schedulable": {
    meaning: "Run ordinary pods on this master too, without the control-plane taint. Only for " +
      "masters.",
    ...fixedDefault(false),
  },
};
