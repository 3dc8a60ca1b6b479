# Public configurations of other installers, each written as a definition. Only the kinds of their settings are kept:
# addresses, names and values are made up. `needs` lists the kinds that go beyond Kubernetes itself.
#
# These are 17 of a survey of 30. The others create machines, or need a single feature that hakube does not have.
- id: k0sctl-1
  from: https://github.com/Skaronator/homelab
  needs: []
  definition: {
    masters: [{ privateIP: 10.0.0.1, schedulable: true }],
    podNetworkCIDR: 10.244.0.0/16,
    sshLoginUser: root,
  }
- id: k0sctl-2
  from: https://github.com/deepsquare-io/ClusterFactory
  needs: [host, chart]
  definition: {
    packageManager: dnf,
    masterLoadBalancerAddress: 10.0.1.9,
    podNetwork: { provider: calico },
    masters: [{ privateIP: 10.0.0.1, labels: { topology.kubernetes.io/zone: a } }],
    workers: [{ privateIP: 10.0.1.2, labels: { topology.kubernetes.io/zone: b } }],
    host: { packages: [nfs-utils], files: { /etc/motd: ./motd } },
    addons: [
      {
        name: ingress,
        namespace: ingress,
        chart: {
          repository: "https://charts.example.net",
          name: ingress,
          version: 1.0.0,
          sha256: abababababababababababababababababababababababababababababababab,
        },
      },
    ],
  }
- id: k0sctl-3
  from: https://github.com/dixneuf19/brassberry-gitops
  needs: [names]
  definition: {
    masterFQDNs: [100.64.0.1, api.example.net],
    masters: [{ sshHost: one, privateIP: 10.0.0.1 }],
    workers: [{ sshHost: two, privateIP: 10.0.0.2 }],
  }
- id: k0sctl-5
  from: https://github.com/Commission-Web-FPMs/k8s-cluster
  needs: []
  definition: {
    etcdCACertExpiry: 876000h,
    kubeadm: { clusterConfiguration: { certificateValidityPeriod: 87600h } },
    masters: [
      { privateIP: 10.0.0.1, schedulable: true },
      { privateIP: 10.0.0.2, schedulable: true },
      { privateIP: 10.0.0.3, schedulable: true },
    ],
  }
- id: k0sctl-6
  from: https://github.com/fenio/homelab
  needs: [etcd]
  definition: {
    podNetwork: {
      provider: cilium,
      replaceKubeProxy: true,
      encryption: wireguard,
      values: { bgpControlPlane: { enabled: true }, hubble: { relay: { enabled: true } } },
    },
    masters: [10.0.0.1],
    workers: [10.0.0.2, 10.0.0.3, 10.0.0.4],
    etcd: { metrics: true },
  }
- id: k0sctl-7
  from: https://github.com/au2001-homelab/homelab
  needs: [names]
  definition: {
    masterLoadBalancerAddress: api.example.net,
    kubeadm: { kubeProxyConfiguration: { mode: ipvs } },
    masters: [
      { privateIP: 10.0.0.1, sshHost: one.example.net, schedulable: true },
      { privateIP: 10.0.0.2, sshHost: two.example.net, schedulable: true },
    ],
  }
- id: k0sctl-9
  from: https://github.com/Kubernetes-Platform-Lab/homelab
  needs: []
  definition: {
    podNetwork: { provider: calico },
    podNetworkMTU: 1450,
    masters: [{ privateIP: 10.0.0.1, schedulable: true }],
  }
- id: k0sctl-10
  from: https://github.com/jtdoepke/homelab
  needs: [chart]
  definition: {
    masterFQDNs: [100.64.0.1, one.home.arpa],
    masters: [{ privateIP: 10.0.0.1, schedulable: true }],
    addons: [
      {
        name: operator,
        namespace: operator,
        chart: {
          repository: "oci://registry.example.net/charts",
          name: operator,
          version: 1.0.0,
          sha256: abababababababababababababababababababababababababababababababab,
        },
      },
    ],
  }
- id: kubespray-1
  from: https://github.com/EarSEO/infra
  needs: [chart, dns]
  definition: {
    podNetwork: { provider: calico },
    masters: [{ privateIP: 10.0.0.1, schedulable: true }],
    workers: [10.0.0.2, 10.0.0.3, 10.0.0.4],
    addons: [
      {
        name: gitops,
        namespace: gitops,
        chart: {
          repository: "https://charts.example.net",
          name: gitops,
          version: 1.0.0,
          sha256: abababababababababababababababababababababababababababababababab,
        },
      },
    ],
    host: { files: { /etc/resolv.pods.conf: ./resolv.conf } },
    kubeadm: { kubeletConfiguration: { resolvConf: /etc/resolv.pods.conf } },
  }
- id: kubespray-2
  from: https://github.com/alkshmir/homelab
  needs: []
  definition: {
    podNetwork: { provider: cilium },
    masters: [{ privateIP: 10.0.0.1, schedulable: true }],
    workers: [10.0.0.2, 10.0.0.3],
  }
- id: rke2-1
  from: https://github.com/StruBoy/stru-kube
  needs: [host, chart, disks]
  definition: {
    loadBalancer: { type: keepalived },
    masterLoadBalancerAddress: 10.0.0.9,
    podNetwork: { networkPolicies: true },
    masters: [10.0.0.1, 10.0.0.2, 10.0.0.3],
    workers: [10.0.0.4],
    host: {
      packages: [open-iscsi, nfs-common],
      modules: [iscsi_tcp],
      services: [iscsid, var-lib-longhorn.mount],
      files: { /etc/systemd/system/var-lib-longhorn.mount: ./longhorn.mount },
    },
    addons: [
      {
        name: storage,
        namespace: storage,
        chart: {
          repository: "https://charts.example.net",
          name: storage,
          version: 1.0.0,
          sha256: abababababababababababababababababababababababababababababababab,
        },
      },
    ],
  }
- id: rke2-2
  from: https://github.com/samsonnguyen/homelab-flux
  needs: []
  definition: {
    podNetwork: { networkPolicies: true },
    masterFQDNs: [one],
    kubeadm: { kubeletConfiguration: { allowedUnsafeSysctls: ["net.*"] } },
    masters: [{ privateIP: 10.0.0.1, schedulable: true }],
  }
- id: k3s-2
  from: https://github.com/nishiol/k8s-homelab
  needs: []
  definition: {
    podNetworkCIDR: "10.42.0.0/16,fd00:42::/56",
    serviceCIDR: "10.43.0.0/16,fd00:43::/112",
    masters: [{ privateIP: "10.0.0.1,fd00::1", schedulable: true }],
  }
- id: k3s-3
  from: https://github.com/ericz-home/home-ops
  needs: [disks]
  definition: {
    packageManager: dnf,
    kubeadm: {
      clusterConfiguration: {
        apiServer: {
          extraArgs: [
            { name: oidc-issuer-url, value: "https://login.example.net" },
            { name: oidc-client-id, value: kubernetes },
          ],
        },
      },
    },
    masters: [
      { privateIP: 10.0.0.1, schedulable: true, labels: { nvidia.com/gpu.present: "true" } },
    ],
    host: {
      services: [var-lib-containerd.mount, var-lib-etcd.mount],
      files: {
        /etc/systemd/system/var-lib-containerd.mount: ./containerd.mount,
        /etc/systemd/system/var-lib-etcd.mount: ./etcd.mount,
      },
    },
  }
- id: talos-3
  from: https://github.com/Nebu2k/kubernetes-homelab
  needs: [host, etcd, disks, secrets]
  definition: {
    loadBalancer: { type: keepalived },
    masterLoadBalancerAddress: 10.0.0.9,
    podNetwork: { networkPolicies: true },
    podNetworkCIDR: "10.42.0.0/16,fd00:42::/56",
    serviceCIDR: "10.43.0.0/16,fd00:43::/112",
    masters: [
      { privateIP: "10.0.0.1,fd00::1", schedulable: true },
      { privateIP: "10.0.0.2,fd00::2", schedulable: true },
      { privateIP: "10.0.0.3,fd00::3", schedulable: true },
    ],
    host: {
      packages: [open-iscsi],
      sysctl: { fs.inotify.max_user_watches: 1048576 },
      services: [var-lib-longhorn.mount],
      files: { /etc/systemd/system/var-lib-longhorn.mount: ./longhorn.mount },
    },
    etcd: { metrics: true, heartbeatInterval: 250ms, electionTimeout: 2500ms },
    recipients: [age1090zxhmgct6vny3d433sltn77qq2e25ksph54dwatk5tlpu9epsqwhkf2g],
  }
- id: talos-4
  from: https://github.com/Diaoul/home-ops
  needs: [host, etcd, dns, disks, secrets]
  definition: {
    loadBalancer: { type: keepalived },
    masterLoadBalancerAddress: 10.0.0.9,
    audit: false,
    podNetwork: { provider: cilium, replaceKubeProxy: true },
    kubeadm: {
      kubeletConfiguration: { serializeImagePulls: false },
      clusterConfiguration: {
        dns: { disabled: true },
        apiServer: { extraArgs: [{ name: feature-gates, value: HPAScaleToZero=true }] },
      },
    },
    masters: [10.0.0.1, 10.0.0.2, 10.0.0.3],
    workers: [10.0.0.4, 10.0.0.5],
    host: {
      modules: [nbd],
      sysctl: { net.core.rmem_max: 7500000, net.ipv4.tcp_rmem: 4096 87380 33554432 },
      services: [var-lib-containerd.mount],
      files: {
        /etc/systemd/system/var-lib-containerd.mount: ./containerd.mount,
        /etc/containerd/conf.d/images.toml: ./images.toml,
      },
    },
    etcd: { metrics: true },
    recipients: [age1090zxhmgct6vny3d433sltn77qq2e25ksph54dwatk5tlpu9epsqwhkf2g],
    addons: [
      {
        name: dns,
        namespace: dns,
        chart: {
          repository: "oci://registry.example.net/charts",
          name: dns,
          version: 1.0.0,
          sha256: abababababababababababababababababababababababababababababababab,
        },
      },
    ],
  }
- id: talos-5
  from: https://github.com/DTLP/homelab
  needs: [host, secrets]
  definition: {
    loadBalancer: { type: keepalived },
    masterLoadBalancerAddress: 10.0.0.9,
    podNetwork: { provider: none },
    masters: [10.0.0.1, 10.0.0.2, 10.0.0.3],
    workers: [10.0.0.4, 10.0.0.5],
    host: { packages: [qemu-guest-agent], sysctl: { vm.max_map_count: 262144 } },
    recipients: [age1090zxhmgct6vny3d433sltn77qq2e25ksph54dwatk5tlpu9epsqwhkf2g],
  }
