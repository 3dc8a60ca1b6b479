import assert from "node:assert/strict";
import { brokenRules } from "../../tests/support/in_process/definition_problems.ts";

function errors(keys: Record<string, unknown>, text = "a = 1\n"): string[] {
  return brokenRules(keys, { fileText: () => text }).filter((rule) => !rule.startsWith("warning:"))
    .map((rule) => rule.replace(/ .*/, ""));
}

const file = (path: string, more = {}) => ({ files: { [path]: { source: "./file", ...more } } });

Deno.test("checkHost() refuses what belongs to hakube, for the cluster and for one node", () => {
  const reserved = [
    ...["kubelet", "docker.io", "etcd-server"].map((name) => ({ packages: [name] })),
    ...["kubelet.service", "containerd", "hakube-routes", "file.swap"].map((name) => ({
      services: [name],
    })),
    ...["net.ipv4.ip_forward", "vm.panic_on_oom", "net.netfilter.nf_conntrack_max"].map((name) => ({
      sysctl: { [name]: 0 },
    })),
    ...[
      "/etc/containerd/config.toml",
      "/etc/containerd",
      "/etc/kubernetes/manifests/a.yaml",
      "/etc/hakube/a",
      "/etc/fstab",
      "/etc/sysctl.d/a.conf",
      "/etc/systemd/system/etcd.service.d/a.conf",
      "/proc/a",
    ].map((path) => file(path)),
    ...["kubelet", "var-lib-etcd.mount"].map((restart) => file("/etc/a", { restart })),
    { files: { "/etc/a": "./file", "/etc/a/b": "./file" } },
  ];
  for (const host of reserved) {
    for (const keys of [{ host }, { workers: [{ privateIP: "10.0.0.99", host }] }]) {
      assert.deepEqual(errors(keys), ["reserved-on-host"], JSON.stringify(keys));
    }
  }
  const host = {
    packages: ["curl"],
    sysctl: { "fs.inotify.max_user_instances": 9000 },
    ...file("/etc/a", { restart: "containerd" }),
  };
  assert.deepEqual(errors({ host }), []);
});

Deno.test("checkHost() refuses a file with which containerd would not work", () => {
  const host = file("/etc/containerd/conf.d/a.toml");
  assert.deepEqual(errors({ host }, "version = 3\noom_score = -999"), []);
  for (const text of ["version = 3\nroot = '/data'", "version = 4", "[broken"]) {
    assert.deepEqual(errors({ host }, text), ["host-file"], text);
  }
});

Deno.test("a file in host is a text or a secret file", () => {
  const entry = (value: object, path = "/etc/a.conf") => ({
    host: { files: { [path]: value } },
    autoscaling: undefined,
  });
  const secret = { secretFile: "./a" };
  assert.deepEqual(errors(entry(secret)), []);
  assert.deepEqual(errors(entry({ source: "./a" }), "\0"), ["host-file"]);
  for (
    const wrong of [
      entry({ mode: "0600" }),
      entry({ ...secret, source: "./b" }),
      entry(secret, "/etc/systemd/system/data.mount"),
      { ...entry(secret), autoscaling: { namePrefix: "auto-" } },
    ]
  ) assert.deepEqual(errors(wrong), ["host-file"], JSON.stringify(wrong));
  assert.deepEqual(errors(entry(secret, "/etc/shadow")), ["reserved-on-host"]);
});

function harms(host: object, text = ""): string {
  const rules = brokenRules({ host }, { fileText: () => text });
  // A running cluster that has them still needs backups and restores.
  assert.deepEqual(
    brokenRules({ host }, { fileText: () => text, changesSettings: false })
      .filter((rule) => !rule.startsWith("warning:")),
    [],
  );
  return rules.filter((rule) => !rule.startsWith("warning:") || rule.includes("harmful-setting"))
    .map((rule) => rule.replace(/ .*/, "")).join();
}

const [refused, warned] = ["harmful-setting", "warning:harmful-setting"];

Deno.test("checkHost() refuses harm at the next boot, and warns if it is only possible", () => {
  const interfaces = { "default": refused, "eth0": warned, "flannel/1": warned };
  for (const [name, expected] of Object.entries(interfaces)) {
    assert.deepEqual(
      [0, "00", "0x0", 1].map((value) =>
        harms({ sysctl: { [`net.ipv4.conf.${name}.forwarding`]: value } })
      ),
      [expected, expected, expected, ""],
    );
  }
  assert.equal(harms(file("/usr/local/sbin/isolate"), "sysctl net.ipv4.ip_forward=0"), warned);
  assert.equal(harms(file("/etc/nftables.conf", { restart: "nftables" }), "flush ruleset"), "");
  const old = 'version = 2\n[plugins."io.containerd.grpc.v1.cri"';
  const other = '.containerd.runtimes.other]\nruntime_type = "io.containerd.runc.v2"';
  const harmful = {
    "/etc/modprobe.d/a.conf": [
      "install overlay /bin/false",
      "blacklist br-netfilter",
      "install \\\n vxlan /bin/true",
    ],
    "/etc/default/grub.d/a.cfg": ['GRUB_CMDLINE_LINUX="module_blacklist=udf,veth"'],
    "/etc/nftables.conf": ["flush ruleset"],
    "/etc/systemd/system/opt-a-b.mount": ["Where=/opt/a-b"],
    "/etc/ufw/sysctl.conf": ["net/ipv4/ip_forward=0"],
    "/etc/tmpfiles.d/a.conf": ["w /proc/sys/net/ipv4/conf/*/forwarding - - - - 0"],
    "/etc/containerd/conf.d/a.toml": [
      `${old}.containerd.runtimes.runc.options]\nSystemdCgroup = false`,
      `${old}.registry]\nconfig_path = "/a"`,
      old + other,
      `version = 3\n[plugins."io.containerd.cri.v1.runtime"${other}`,
    ],
  };
  for (const [path, texts] of Object.entries(harmful)) {
    for (const text of texts) assert.equal(harms(file(path), text), refused, text);
  }
  assert.equal(
    harms(file("/etc/containerd/conf.d/a.toml"), `${old}${other}\noptions.SystemdCgroup = true`),
    "",
  );
});

/** The settings, modules and modes of the CIS benchmark for Ubuntu 24.04, as ansible-lockdown applies it. */
Deno.test("checkHost() accepts a CIS list, except for what cannot work", () => {
  const each = (version: number, names: string, value: number) =>
    names.split(" ").flatMap((name) =>
      ["all", "default"].map((part) => [`net.ipv${version}.conf.${part}.${name}`, value])
    );
  const sysctl = Object.fromEntries([
    ...each(4, "accept_redirects accept_source_route secure_redirects send_redirects", 0),
    ...each(4, "log_martians rp_filter", 1),
    ...each(6, "accept_ra accept_redirects accept_source_route forwarding", 0),
    ...each(6, "disable_ipv6", 1),
    ...["icmp_echo_ignore_broadcasts", "icmp_ignore_bogus_error_responses", "tcp_syncookies"].map((
      name,
    ) => [`net.ipv4.${name}`, 1]),
    ...Object.entries({
      "fs.suid_dumpable": 0,
      "kernel.randomize_va_space": 2,
      "kernel.yama.ptrace_scope": 1,
    }),
  ]);
  const blocked = "cramfs dccp freevxfs hfs hfsplus jffs2 rds sctp squashfs tipc udf usb-storage"
    .replaceAll(/\S+/g, "install $& /bin/true\nblacklist $&\n");
  for (const mode of ["0640", "0750", "0400", "0000", "0664"]) {
    assert.equal(
      harms(
        { sysctl, ...file("/etc/modprobe.d/CIS.conf", { mode }) },
        `${blocked}# blacklist overlay`,
      ),
      "",
    );
  }
  for (const mode of ["0666", "4755"]) {
    assert.equal(errors({ host: file("/etc/a", { mode }) }).length, 1);
  }
  for (const name of ["net.ipv4.route.flush", "net.ipv6.route.flush"]) {
    assert.deepEqual(errors({ host: { sysctl: { [name]: 1 } } }), ["reserved-on-host"]);
  }
});

Deno.test("a mount can have any path, but only once, and its text stays text", () => {
  const mount = (path: string, more = {}) => ({ device: `LABEL=a${path.length}`, path, ...more });
  const unit = { ...file("/etc/systemd/system/a\\x2db.mount"), services: ["a\\x2db.mount"] };
  assert.deepEqual(
    errors({ host: { ...unit, mounts: ["/data", "/srv/.a b-é"].map((path) => mount(path)) } }),
    [],
  );
  const wrong = [
    ...[
      "/",
      "/a/",
      "/a/../etc",
      "/a\nType=x",
      "/etc/a",
      "/var",
      "/usr/bin",
      "/var/lib/etcd/member",
      "/a-b",
    ].map((
      path,
    ) => [mount(path)]),
    [mount("/a"), mount("/a")],
    [mount("/a", { options: "ro,password=a" })],
  ];
  for (const mounts of wrong) {
    assert.equal(errors({ host: { ...unit, mounts } }).length, 1, JSON.stringify(mounts));
  }
});
