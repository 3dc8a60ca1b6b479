/** Something that a test needs and that may be missing on a machine. */
export interface Need {
  /** A command that succeeds if it is available. */
  readonly probe: readonly [string, ...string[]];
  /** The Debian and Ubuntu package that contains it. */
  readonly debianPackage?: string;
  /** The lab can build it. */
  readonly labProgram?: true;
  /** How to install it. */
  readonly remedy: string;
}

/** These names stand for more than a program in the Debian package of the same name. */
const shortNames: Readonly<Record<string, Need>> = {
  "apt-get": program("apt-get", "apt"),
  createrepo_c: program("createrepo_c", "createrepo-c"),
  "dpkg-deb": program("dpkg-deb", "dpkg"),
  go: program("go", "golang-go"),
  groff: program("groff", "groff-base"),
  ip: program("ip", "iproute2"),
  ping: program("ping", "iputils-ping"),
  iptables: program("iptables-nft", "iptables"),
  nft: program("nft", "nftables"),
  rpmbuild: program("rpmbuild", "rpm"),
  script: program("script", "bsdutils"),
  ss: program("ss", "iproute2"),
  ssh: program("ssh-keygen", "openssh-client"),
  sshd: program("sshd", "openssh-server"),
  unshare: program("unshare", "util-linux"),
  micromamba: {
    probe: ["micromamba", "--version"],
    remedy: "install micromamba, which gets Helm from conda-forge",
  },
  "mount namespaces": {
    probe: ["sh", "-c", 'unshare $([ "$(id -u)" = 0 ] || echo --map-root-user) --mount true'],
    remedy: "allow this user to create mount namespaces",
  },
  "node namespaces": {
    probe: ["sh", "-c", 'test "$(id -u)" = 0 && unshare --mount --pid --net --fork true'],
    remedy: "run the tests as root, on a machine that allows namespaces",
  },
  overlayfs: {
    probe: ["sh", "-c", "grep -qw overlay /proc/filesystems"],
    remedy: "modprobe overlay",
  },
  "deb-systemd-helper": program("deb-systemd-helper", "init-system-helpers"),
  systemctl: program("systemctl", "systemd"),
  "systemd-nspawn": program("systemd-nspawn", "systemd-container"),
  IPv6: {
    probe: ["sh", "-c", "grep -q '^0*1 ' /proc/net/if_inet6"],
    remedy: "enable IPv6 on the loopback interface",
  },
  binary: {
    probe: ["sh", "-c", 'test -x "${HAKUBE_BIN:-dist/hakube}"'],
    remedy: "run deno task compile, or set HAKUBE_BIN to the path of a binary",
  },
  containerd: labProgram("containerd"),
  ctr: labProgram("ctr"),
  etcd: labProgram("etcd"),
  "etcd 3.5": labProgram("etcd-3.5.33/etcdutl"),
  etcdctl: labProgram("etcdctl"),
  etcdutl: labProgram("etcdutl"),
  "kube-apiserver": labProgram("kube-apiserver"),
  versitygw: labProgram("versitygw"),
  "kube-controller-manager": labProgram("kube-controller-manager"),
  "kube-scheduler": labProgram("kube-scheduler"),
  kubeadm: labProgram("kubeadm"),
  kubelet: labProgram("kubelet"),
  kubectl: labProgram("kubectl"),
};

/**
 * Reads what a test file declares in lines such as `// needs: curl, dig (bind9-dnsutils)`. The parentheses name the
 * Debian package of a program.
 */
export function declaredNeeds(text: string): string[] {
  return [...text.matchAll(/^\/\/ needs: (.+)$/gm)].flatMap(([, list = ""]) =>
    list.split(",").map((name) => name.trim())
  );
}

/** Says how to find and to install a need from {@link declaredNeeds}. */
export function describeNeed(name: string): Need {
  const [, command = name, debianPackage = name] = /^(\S+) \((\S+)\)$/.exec(name) ?? [];
  return shortNames[name] ?? program(command, debianPackage);
}

function program(name: string, debianPackage: string): Need {
  // The PATH of ordinary users does not contain sbin.
  const command = 'PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin command -v "$0"';
  return {
    probe: ["sh", "-c", command, name],
    debianPackage,
    remedy: `apt-get install ${debianPackage}`,
  };
}

function labProgram(name: string): Need {
  const bin = "${HAKUBE_LAB_CACHE:-$HOME/.cache/hakube-lab}/bin";
  return {
    probe: ["sh", "-c", `test -x "${bin}/${name}"`],
    labProgram: true,
    remedy: "run tests/lab/lab build --programs",
  };
}
