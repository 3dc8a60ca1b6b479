import assert from "node:assert/strict";
import { brokenRules } from "../../tests/support/fakes/definition_problems.ts";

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

Deno.test("a file in host must not have a secret, but may speak of one", () => {
  const host = file("/etc/a.conf");
  assert.ok(
    errors({ host, mirrors: { images: { "ghcr.io": { credentialsFile: "file" } } } }).includes(
      "host-file",
    ),
  );
  const secrets = [
    "PrivateKey = c2VjcmV0c2VjcmV0",
    "node.session.auth.password = hunter22",
    '{"auth": "dXNlcjpwYXNz"}',
    "machine a login b password c",
    "deb https://user:pass@a.example/ b",
    "TS_AUTHKEY=tskey-1234",
    "DB_PASS=hunter22",
    "password hunter22",
    `key = ${"A".repeat(38)}==`,
    "-----BEGIN OPENSSH PRIVATE KEY-----",
    "\0",
  ];
  for (const text of secrets) assert.deepEqual(errors({ host }, text), ["host-file"], text);
  for (
    const text of [
      "",
      "#password = example",
      "PasswordAuthentication no",
      "token: /etc/token",
      "password=$1",
      "token: 10000",
      "token = get_token()",
      "passwd: files",
    ]
  ) {
    assert.deepEqual(errors({ host }, text), [], text);
  }
});
