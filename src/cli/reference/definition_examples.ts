const url = "https://mirror.example/kubernetes";

const ca = "./certificates/mirror-ca.pem";

const credentialsFile = "~/.config/mirror.login";

const sha256 = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";

const keyFingerprint = "9DC858229FC7DD38854AE2D88D81803C0EBFCD88";

const packages = { url, keyFingerprint, ca, credentialsFile };

const archives = { url: "https://mirror.example/etcd", sha256, ca, credentialsFile };

const manifest = { url: "https://mirror.example/kube-flannel.yml", sha256, ca, credentialsFile };

const images = { url: "https://images.example:5000", ca, credentialsFile };

const recipient = "age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p";

const s3 = { url: "https://s3.example/backups", credentialsFile: "./s3.login" };

const mirrorExamples: Readonly<Record<string, unknown>> = {
  "mirrors": { "kubernetesPackages": url, "images": { "registry.k8s.io": images.url } },
  "mirrors.kubernetesPackages": url,
  ...mirrorKeys("mirrors.kubernetesPackages", packages),
  "mirrors.containerdPackages": "https://mirror.example/docker",
  ...mirrorKeys("mirrors.containerdPackages", packages),
  "mirrors.etcdReleases": archives.url,
  ...mirrorKeys("mirrors.etcdReleases", archives),
  "mirrors.etcdReleases.sha256.amd64": sha256,
  "mirrors.etcdReleases.sha256.arm64": sha256,
  "mirrors.helmReleases": "https://mirror.example/helm",
  ...mirrorKeys("mirrors.helmReleases", archives),
  "mirrors.helmReleases.sha256.amd64": sha256,
  "mirrors.helmReleases.sha256.arm64": sha256,
  "mirrors.manifests": { "flannel": manifest.url },
  ...mirrorKeys("mirrors.manifests.<manifest-name>", manifest),
  "mirrors.images": { "registry.k8s.io": images.url },
  ...mirrorKeys("mirrors.images.<registry>", images),
};

/** A valid example for every key, by its path in {@link definitionKeys}. Paths of nodes have no `masters[].`. */
export const definitionExamples: Readonly<Record<string, unknown>> = {
  "$schema": "./hakube.schema.json",
  "definitionVersion": 1,
  "clusterName": "production",
  "masterLoadBalancerAddress": "kube.example.com:6443",
  "masterFQDNs": ["kube.internal.example.com", "203.0.113.9"],
  "kubernetesVersion": "1.36.8",
  "etcdVersion": "3.6.14",
  "containerdVersion": "2.3.6",
  "dockerVersion": "20.10",
  "podNetworkCIDR": "10.244.0.0/16",
  "podNetworkMTU": 1350,
  "serviceCIDR": "10.96.0.0/16",
  "dnsDomain": "cluster.local",
  "sshLoginUser": "debian",
  "sshLoginKey": "~/.ssh/id_ed25519",
  "sshPort": 2222,
  "sshJumpHost": "ops@bastion.example.com",
  "packageManager": "dnf",
  "etcdPKIDir": "pki/etcd",
  "sshKeysDir": "pki/ssh",
  "scriptsDir": "scripts",
  "etcdCACommonName": "etcd-ca",
  "etcdClientCommonName": "etcd-client",
  "etcdCACertExpiry": "43800h",
  "encryptionAtRest": false,
  "audit": false,
  "snapshots": { recipient, s3 },
  "snapshots.every": "24h",
  "snapshots.keep": 14,
  "snapshots.recipient": recipient,
  "snapshots.s3": s3,
  "snapshots.s3.url": s3.url,
  "snapshots.s3.region": "eu-central-1",
  "snapshots.s3.ca": "./certificates/s3-ca.pem",
  "snapshots.s3.credentialsFile": s3.credentialsFile,
  "autoscaling": { namePrefix: "auto-" },
  "autoscaling.namePrefix": "auto-",
  "ignorePreflight": ["etcd-disk", "memory"],
  "masters": [{ "nodeName": "master0", "privateIP": "10.20.0.10" }],
  "workers": [{ "nodeName": "worker0", "privateIP": "10.20.0.20" }],
  "nodeName": "master0",
  "privateIP": "10.20.0.10",
  "publicIP": "203.0.113.10",
  "sshHost": "master0.example.com",
  "sshHostKey": "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIILwIHxpJ2v/+QKlC0V0weeSUv6GpUYvrCqMEYmWIAgH",
  "labels": { "topology.kubernetes.io/zone": "a" },
  "taints": [{ "key": "example.com/dedicated", "value": "database", "effect": "NoSchedule" }],
  "taints[].key": "example.com/dedicated",
  "taints[].value": "database",
  "taints[].effect": "NoSchedule",
  "schedulable": true,
  "loadBalancer": { "type": "keepalived", "interface": "eth0" },
  "loadBalancer.type": "keepalived",
  "loadBalancer.interface": "eth0",
  "loadBalancer.virtualRouterId": 90,
  "hooks": { "networkProvider": "calico", "postinstall": "./hooks/report.sh" },
  "hooks.preinstall": "./hooks/time-server.sh",
  "hooks.networkProvider": "calico",
  "hooks.postinstall": "./hooks/report.sh",
  "hooks.cloudProvider": "external",
  "hooks.cloudProviderConfig": "./cloud.conf",
  "hooks.cloudControllerManager": "aws",
  "proxy": { "http": "http://proxy.example:3128", "https": "http://proxy.example:3128" },
  "proxy.http": "http://proxy.example:3128",
  "proxy.https": "http://proxy.example:3128",
  "proxy.noProxy": [".site.example", "10.60.0.0/16"],
  "trustedCAs": ["./certificates/site-ca.pem"],
  ...mirrorExamples,
  "kubeadm": { "kubeletConfiguration": { "maxPods": 200 } },
  "kubeadm.clusterConfiguration": {
    "apiServer": { "extraArgs": [{ "name": "event-ttl", "value": "24h0m0s" }] },
  },
  "kubeadm.initConfiguration": { "timeouts": { "controlPlaneComponentHealthCheck": "8m0s" } },
  "kubeadm.joinConfiguration": { "timeouts": { "kubernetesAPICall": "2m0s" } },
  "kubeadm.kubeletConfiguration": { "maxPods": 200 },
  "kubeadm.kubeProxyConfiguration": { "mode": "nftables" },
  "kubeadm.ignorePreflightErrors": ["NumCPU"],
};

function mirrorKeys(
  path: string,
  mirror: Readonly<Record<string, string>>,
): Record<string, string> {
  const keys = Object.entries(mirror).map(([key, value]) => [`${path}.${key}`, value]);
  return Object.fromEntries(keys);
}
