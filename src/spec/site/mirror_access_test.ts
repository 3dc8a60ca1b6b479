import assert from "node:assert/strict";
import { siteCA } from "../../../tests/support/samples/site_ca.ts";
import { resolvedDefinition } from "../../../tests/support/samples/resolved_definition.ts";
import { aptLoginEntry, curlLogin, curlOptions, mirrorCAs, mirrorLogins } from "./mirror_access.ts";

const mirror = { keyFingerprint: undefined, sha256: {}, ca: siteCA, credentialsFile: "./login" };
const definition = resolvedDefinition({
  mirrors: {
    kubernetesPackages: { ...mirror, url: "https://m/kubernetes" },
    containerdPackages: undefined,
    etcdReleases: { ...mirror, url: "https://m/etcd", credentialsFile: undefined },
    helmReleases: undefined,
    manifests: { flannel: { ...mirror, url: "https://m/flannel.yml", ca: undefined } },
    images: { "ghcr.io": { ...mirror, url: "https://m" } },
  },
});

Deno.test("mirrorLogins() installs the logins for apt and containerd, but not for curl", () => {
  const logins = mirrorLogins(definition, "apt").map(({ source, bundlePath, installAs }) =>
    `${source.kind} ${bundlePath} ${installAs?.mode}`
  );
  assert.deepEqual(logins, [
    "curl-login mirrors/kubernetesPackages.curl undefined",
    "curl-login mirrors/manifests-flannel.curl undefined",
    "apt-login etc/apt/auth.conf.d/hakube-kubernetes.conf 0600",
    "registry-login etc/containerd/certs.d/ghcr.io/hosts.toml 0600",
  ]);
  assert.deepEqual(mirrorLogins(resolvedDefinition(), "apt"), []);
  const forDnf = mirrorLogins(definition, "dnf").map(({ bundlePath }) => bundlePath);
  assert.ok(forDnf.includes("mirrors/kubernetes.dnf"));
  assert.ok(!forDnf.some((path) => path.startsWith("etc/apt/")));
});

Deno.test("curlOptions() returns the CA and the login of a mirror", () => {
  assert.deepEqual(curlOptions(definition, "etcdReleases"), [
    "--cacert",
    "/etc/hakube/mirrors/etcdReleases.crt",
  ]);
  assert.deepEqual(curlOptions(definition, "manifests-flannel"), [
    "--config",
    "/run/hakube/bundle/secrets/mirrors/manifests-flannel.curl",
  ]);
  assert.deepEqual(curlOptions(definition, "containerdPackages"), []);
  assert.deepEqual(mirrorCAs(definition).map(({ path }) => path), [
    "/etc/hakube/mirrors/kubernetesPackages.crt",
    "/etc/hakube/mirrors/etcdReleases.crt",
  ]);
});

Deno.test("curlLogin() and aptLoginEntry() escape special characters as curl and apt expect", () => {
  const login = { user: "ann", password: 'p"a\\ss' };
  assert.equal(curlLogin(login), 'user = "ann:p\\"a\\\\ss"\n');
  assert.match(
    aptLoginEntry("https://m/kubernetes", login),
    /^machine https:\/\/m\/kubernetes login ann password p"a\\ss$/m,
  );
});

Deno.test("aptLoginEntry() writes an IPv6 address in the form that apt matches", () => {
  const entry = aptLoginEntry("https://[fd00::10]:8008/deb", { user: "me", password: "word" });
  assert.match(entry, /^machine https:\/\/fd00::10:8008\/deb login me /m);
});
