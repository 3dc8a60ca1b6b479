import { deepEqual, equal, ok } from "node:assert/strict";
import { textFormat, type TextFormatName, textFormats } from "./text_formats.ts";

/** Strings that a format accepts, and similar ones that it rejects. */
const examples: Readonly<Record<TextFormatName, { accepts: string[]; rejects: string[] }>> = {
  "file-mode": { accepts: ["0640", "0000"], rejects: ["640", "0666", "4755"] },
  "device": {
    accepts: [
      "/dev/sdb",
      "UUID=1a-2b",
      "files.example:/a",
      "tmpfs",
      'UUID="1a-2b"',
      "LABEL=my\\040Données",
      "//nas/My Share$",
    ],
    rejects: ["sdb", "-o", "/dev/a b", "LABEL=a /srv ext4", "LABEL=a\nb", "//nas/a\\"],
  },
  "mount-path": {
    accepts: ["/data", "/opt/a-b c"],
    rejects: ["/", "data", "/a/", "/a/..", "/a\\b"],
  },
  "file-system": { accepts: ["ext4", "fuse.sshfs"], rejects: ["swap", "ext 4"] },
  "mount-options": {
    accepts: ["noatime,size=10%"],
    rejects: ["ro, nodev", "password=a"],
  },
  "schema-reference": { accepts: ["https://a/b.json", "../x.json"], rejects: ["a b", ""] },
  "file-url": {
    accepts: ["https://a.example/b%2Fc/raw?ref=v1&path=/d", "http://[fd00::1]:80/a@1/b.yaml"],
    rejects: [
      "https://a:b@a.example/",
      "https://a.example/%zz",
      "https://a.example/{a,b}",
      "https://a.example/?$a",
      "https://a.example/#b",
    ],
  },
  "chart-repository": {
    accepts: ["https://a.example/charts/", "oci://a.example:5000/team/charts"],
    rejects: ["stable", "oci://a.example/shop:1.0.0", "oci://team/charts", "https://a.example?b"],
  },
  "package": { accepts: ["open-iscsi", "g++"], rejects: ["curl-", "-y", "a=1", "a b", "lib*"] },
  "unit": {
    accepts: ["iscsid", "wg-quick@wg0", "a.mount"],
    rejects: ["--now", "a@.service", "a*"],
  },
  "module": { accepts: ["iscsi_tcp", "dm-crypt"], rejects: ["-r", "a b=1", "a.ko"] },
  "sysctl": {
    accepts: ["vm.swappiness", "net.ipv4.conf.eth0/7.rp_filter"],
    rejects: ["vm", "net.//.a", "net.*.a"],
  },
  "sysctl-value": { accepts: ["1", "4096 87380", "|/bin/false"], rejects: ["", "1  2", "$(a)"] },
  "path": {
    accepts: ["/etc/a.conf", "/etc/skel/.vimrc"],
    rejects: ["/etc", "etc/a", "/etc/../a", "/etc//a", "/etc/a%b", "/etc/*"],
  },
  "size": { accepts: ["8Gi", "512Mi"], rejects: ["8G", "0Gi", "1.5Gi"] },
  "short-duration": { accepts: ["250ms", "5s", "1s500ms"], rejects: ["250", "ms", "1us"] },
  "chart-name": { accepts: ["cert-manager", "My_chart.2"], rejects: ["a/b", "-a", 'a"b'] },
  "chart-version": {
    accepts: ["v1.2.3", "1.0.0-rc.1+up2"],
    rejects: ["latest", "1.2", "^1.2.3", "1.2.x"],
  },
  "cluster-name": {
    accepts: ["a", "awskube", "a.b-c"],
    rejects: ["", "A", "-a", "a_b", "a".repeat(64)],
  },
  "node-name": {
    accepts: ["ip-10-1-0-10.ec2.internal", "0", "a".repeat(63)],
    rejects: ["a.", ".a", "a..b", "a-", `${"a".repeat(61)}.bc`],
  },
  "dns-domain": { accepts: ["cluster.local", "lab"], rejects: ["Cluster.local", "a_b", "a."] },
  "host": {
    accepts: [
      "10.0.0.1",
      "fd00::1",
      "kube-402233249.us-east-1.elb.amazonaws.com",
      "LB",
      "3com.com",
      "1a",
    ],
    rejects: [
      "10.0.0.256",
      "1.2.3",
      "5",
      "a.5",
      "-oProxyCommand=x",
      "a_b",
      "*.a.com",
      "[::1]",
      "a.",
      "a b",
    ],
  },
  "endpoint": {
    accepts: [
      "10.0.0.1",
      "10.0.0.1:6443",
      "[fd00::1]:6443",
      "[::1]",
      "lb.example.com:1",
      "lb:65535",
    ],
    rejects: [
      "lb:0",
      "lb:65536",
      "lb:",
      ":6443",
      "::1",
      "[10.0.0.1]:6443",
      "https://lb",
      "lb:6443/x",
      "10.0.0.300:1",
    ],
  },
  "ssh-host": {
    accepts: ["my_master", "10.0.0.1", "a.b", "A-1", "::1", "fd00::1"],
    rejects: [
      "-F/x",
      "_a",
      "root@a",
      "a:22",
      "[::1]",
      "::g",
      "fe80::1%eth0",
      "5",
      "10.0.0.300",
      "a%b",
      "a b",
    ],
  },
  "ssh-jump-host": {
    accepts: [
      ...["none", "bastion", "ops@10.0.0.1:2222", "a,b@c_1,d:22", "dev+x@example.com@jump"],
      ...["CORP\\ann@a", "[::1]:22", "ann@[fd00::1]"],
    ],
    rejects: [
      "",
      "-oProxyCommand=x",
      "a,,b",
      "a, b",
      "@a",
      "a:0",
      "a:65536",
      "ssh://a",
      "::1",
      "a/b",
      "a@-b",
      "$(x)@a",
      Array(17).fill("a").join(),
    ],
  },
  "ip-address": {
    accepts: ["10.0.0.1", "fd00::1"],
    rejects: ["10.0.0.1/8", "node0", "fe80::1%eth0", "010.0.0.1", "10.0.0.1 ", "10.0.0.1,fd00::1"],
  },
  "node-address": {
    accepts: ["10.0.0.1", "fd00::1", "10.0.0.1,fd00::1"],
    rejects: ["", ",", "10.0.0.1,", "fd00::1,10.0.0.1", "10.0.0.1,10.0.0.2", "10.0.0.1, fd00::1"],
  },
  "cidr": {
    accepts: ["10.0.0.0/8", "0.0.0.0/0", "1.1.1.1/32", "fd00::/48", "10.0.0.0/8,fd00::/128"],
    rejects: ["", "10.0.0.0", "10.0.0.0/33", "10.0.0.0/08", "fd00::/129", "fd00::/48,10.0.0.0/8"],
  },
  "version": {
    accepts: ["1.37.2", "0.0.0"],
    rejects: ["v1.37.2", "1.37", "1.37.2-rc.0", "1.037.2", "1.37.2\n"],
  },
  "package-version": {
    accepts: ["2.4.2", "2.4.2-4", "2.4.2-10"],
    rejects: [
      "2.4",
      "2.4.2-",
      "2.4.2-0",
      "2.4.2-04",
      "2.4.2-*",
      "2.4.2-4~debian.12~bookworm",
      "2.4.2-4.el9",
      "2.4.2-4\n",
    ],
  },
  "docker-version": { accepts: ["17.03.2~ce-0~ubuntu-xenial"], rejects: ["", "a b", "$(x)"] },
  "directory": {
    accepts: ["pki/etcd", "scripts", "./scripts/", "a.b_c-d"],
    rejects: [
      "",
      ".",
      "..",
      "/etc",
      "a/../b",
      "../a",
      "a//b",
      "~/a",
      ".git",
      "-rf",
      "a/-rf",
      "a/./b",
      "a b",
    ],
  },
  "common-name": {
    accepts: ["etcd-ca", "My CA: 1"],
    rejects: ["", "a,O=b", "a/b", "a+b", "a".repeat(65), " a"],
  },
  "duration": {
    accepts: ["175200h", "1h30m", "60s", "3650d", "1.5h"],
    rejects: ["", "h", "10y", "1.h", "-1h", "1m1h"],
  },
  "ssh-user": {
    accepts: ["ubuntu", "_a-1", "john.doe", "JDoe", "jdoe@corp.example", "CORP\\jdoe", "a#b@c"],
    rejects: ["", "-l", "a b", "CORP\\", "a/b", "$x", "a;b", "a".repeat(129)],
  },
  "key-path": {
    accepts: ["~/.ssh/id_rsa", "a b/c", "$x", "./~ann", "a~"],
    rejects: ["", "a\nb", "a\0", "a\u202eb", "~", "~ann/.ssh/id_rsa"],
  },
  "ssh-host-key": {
    accepts: [`ssh-ed25519 ${"A".repeat(68)}`, `ssh-rsa ${"A".repeat(372)}== root@host`],
    rejects: [
      "ssh-dss AAAAAAAAAAAAAAAAAAAA",
      "ssh-ed25519",
      `host ssh-ed25519 ${"A".repeat(68)}`,
      `ssh-ed25519  ${"A".repeat(68)}`,
    ],
  },
  "label-key": {
    accepts: ["disk", "example.com/Disk_1.x", "a"],
    rejects: ["", "/a", "a/", "a/b/c", "Example.com/a", "-a", "a".repeat(64)],
  },
  "label-value": { accepts: ["", "a", "A_1.b"], rejects: ["-a", "a b", "a".repeat(64), "a/b"] },
  "hook-reference": {
    accepts: ["flannel", "aws.sh.j2", "./x y.sh", "/a"],
    rejects: ["", "-x", "a b", "./a\nb", "$(x)"],
  },
  "cloud-provider": { accepts: ["external", "aws"], rejects: ["", "AWS", "a b"] },
  "manifest-name": { accepts: ["flannel"], rejects: ["", "Flannel", "a/b", "a.b"] },
  "registry": {
    accepts: ["registry.k8s.io", "localhost:5000"],
    rejects: ["", "a/b", "https://a", "..", "a:0"],
  },
  "url": {
    accepts: [
      "https://a.example.com/b/c",
      "http://10.0.0.1:5000",
      "http://[fd00::1]:5000/v2",
      "https://a/core:/stable:/",
    ],
    rejects: [
      "ftp://a",
      "a",
      "https://u:p@a",
      "https://a?b",
      "https://a#b",
      "https://a/b c",
      "https://a//b",
      "https://a/$x",
      "https://",
      "https://::1",
      "https://[1:2:3]",
      "https://a:0",
    ],
  },
  "proxy-url": {
    accepts: ["http://proxy.example:3128", "http://10.0.0.1:8080/", "http://[fd00::1]:1"],
    rejects: [
      "http://proxy.example",
      "https://p:1",
      "http://u:p@p:1",
      "socks5://p:1",
      "p:1",
      "http://p:0",
    ],
  },
  "no-proxy": {
    accepts: [
      "localhost",
      ".site.example",
      "10.0.0.0/8",
      "10.0.0.1",
      "fd00::/8",
      "::1",
      "mirror.site",
    ],
    rejects: ["*.site", "a:80", "10.0.0.0/33", "http://a", "", "a,b", '"'],
  },
  "interface": {
    accepts: ["eth0", "br-lan", "enp3s0.100"],
    rejects: ["", "-x", "a b", "a/b", "sixteencharacters", "$(x)"],
  },
  "key-fingerprint": {
    accepts: [
      "DE15B14486CD377B9E876E1A234654DA9A296436",
      "de15 b144 86cd 377b 9e87  6e1a 2346 54da 9a29 6436",
    ],
    rejects: ["", "DE15", "G".repeat(40), " ".repeat(40), "D".repeat(41)],
  },
  "sha256": { accepts: ["aB".repeat(32)], rejects: ["", "a".repeat(63), "g".repeat(64)] },
  "preflight-check": {
    accepts: ["NumCPU", "FileAvailable--etc-kubernetes-kubelet-conf"],
    rejects: ["", "a,b", "a b"],
  },
  "age-recipient": {
    accepts: ["age1090zxhmgct6vny3d433sltn77qq2e25ksph54dwatk5tlpu9epsqwhkf2g"],
    rejects: ["", "age1", "AGE-SECRET-KEY-1", "ssh-ed25519 AAAA"],
  },
  "name-prefix": { accepts: ["auto-", "i-", "a"], rejects: ["", "-auto", "Auto-", "a.b", "a b"] },
  "s3-region": {
    accepts: ["eu-central-1", "garage"],
    rejects: ["", "-a", "EU", "a b"],
  },
  "addon-name": {
    accepts: ["web", "a-1", "a".repeat(53)],
    rejects: ["Web", "a.b", "a".repeat(54)],
  },
  "namespace": { accepts: ["kube-system", "a".repeat(63)], rejects: ["-a", "a_b", "a.b"] },
  "image": {
    accepts: ["localhost:5000/a:1", `quay.io/a/b-c:v1.0@sha256:${"ab".repeat(32)}`],
    rejects: ["nginx:1", "library/nginx:1", "quay.io/a/b", "quay.io/a:1 x"],
  },
  "preflight-id": {
    accepts: ["os", "etcd-disk"],
    rejects: ["", "NumCPU", "a,b", "a_b", "1a"],
  },
};

Deno.test("textFormats accept and reject the examples", () => {
  for (const [name, { accepts, rejects }] of Object.entries(examples)) {
    const { pattern } = textFormats[name as TextFormatName];
    deepEqual(accepts.filter((text) => !pattern.test(text)), [], `${name} must accept these`);
    deepEqual(rejects.filter((text) => pattern.test(text)), [], `${name} must reject these`);
  }
});

Deno.test("textFormats reject huge strings quickly", () => {
  const started = performance.now();
  for (const [name, { pattern }] of Object.entries(textFormats)) {
    for (const unit of ["a", "a.", "1", "a-", "/a", " ", "1h"]) {
      equal(pattern.test(unit.repeat(500_000)), false, `${name} accepts ${unit}...`);
    }
  }
  ok(performance.now() - started < 5000);
});

Deno.test("textFormat() does not find inherited properties", () => {
  equal(textFormat("toString"), undefined);
  equal(textFormat("host"), textFormats.host);
});

const advice = (name: TextFormatName, text: string): string | undefined => {
  const hint = textFormat(name)?.advice?.find(([pattern]) => pattern.test(text))?.[1];
  return typeof hint === "function" ? hint(text) : hint;
};

Deno.test("textFormats explain IPv6 addresses that a node cannot have", () => {
  equal(advice("node-address", "fe80::1%eth0"), "write an address that works without a zone");
  equal(advice("node-address", "::ffff:10.0.0.1"), "write only the IPv4 address");
  equal(advice("node-address", "fd00::1/64"), "remove the prefix length");
  equal(advice("node-address", "10.0.0.1, fd00::1"), "remove the space");
  equal(advice("node-address", "fd00::1,fd00::2"), "write one IPv4 address and one IPv6 address");
});

Deno.test("textFormats explain an invalid port", () => {
  for (
    const [name, text] of [
      ["endpoint", "lb:0"],
      ["endpoint", "lb:65536"],
      ["ssh-jump-host", "a:22,b:70000,c"],
      ["registry", "r:99999"],
      ["url", "https://m:99999/x"],
      ["proxy-url", "http://p:0/"],
    ] as const
  ) equal(advice(name, text), "a port must be from 1 to 65535", text);
  equal(advice("endpoint", "lb:6443/x"), undefined);
});
