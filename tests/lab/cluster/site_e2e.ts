import assert from "node:assert/strict";
import { expectSuccess } from "./administrator.ts";
import { lab, loadBalancer, masters, onMachine, run } from "./lab.ts";
import { siteLogin } from "./guarded_definition.ts";
import { GuardedSite } from "./guarded_site.ts";
import { Timeline } from "./timeline.ts";
import { until } from "../../support/until.ts";

/**
 * Installs three masters in an air-gapped site: with a proxy, mirrors that need a login and use the site's own CA, and
 * a virtual IP from keepalived instead of a load balancer.
 */

const timeline = new Timeline();
const site = await timeline.stage("machines", () => GuardedSite.make());
const { admin } = site;

/** The longest time that the API may be unavailable, in seconds. */
const maxOutage = 15;

Deno.test("hakube installs a cluster behind a proxy, from mirrors with a login, with keepalived", async (t) => {
  try {
    await timeline.steps(t, [
      ["preflight detects a wrong login", checkWrongLogin],
      ["install", install],
      ["the machines contacted only the site's servers", checkContacts],
      ["the login is only where it is needed", checkLoginFiles],
      ["a second install changes nothing", installAgain],
      [
        "install removes the old settings for a definition without proxy, CA and login",
        checkRemovedSettings,
      ],
      ["the API survives a power failure of the master with the virtual IP", powerOffHolder],
      ["the virtual IP moves when the API server on its master stops", stopApiServerOfHolder],
    ]);
  } finally {
    await site[Symbol.asyncDispose]();
  }
});

async function checkWrongLogin(): Promise<void> {
  await admin.succeed("render");
  await site.writeLogin("lab:wrong-password");
  const { stderr } = await admin.fail(7, "preflight", acceptKeys);
  assert.match(stderr, /https:\/\/mirror\.lab\/\S+: HTTP status 401/);
  assert.match(
    stderr,
    /registry\.k8s\.io\/pause:\S+ .* from https:\/\/registry\.lab: HTTP status 401/,
  );
  assert.doesNotMatch(stderr, /wrong-password/);
  await site.writeLogin(siteLogin);
  await admin.succeed("preflight");
}

const acceptKeys = "--accept-new-host-keys";

async function install(): Promise<void> {
  await admin.succeed("install");
  await admin.succeed("kubeconfig", "--output", "kubeconfig");
  await until(60, "all nodes Ready", () => admin.findNodeProblem(masters.length));
}

/**
 * The site has no connection to the internet, so any other download would have failed. This checks that none was tried.
 */
async function checkContacts(): Promise<void> {
  const { names, addresses } = await site.contacted();
  // Expected: systemd-timesyncd asks for its time servers, and CoreDNS for random names to detect loops.
  const unexpected = names.filter((name) => !/\.pool\.ntp\.org$|^\d+\.\d+$/.test(name));
  assert.deepEqual(unexpected, []);
  assert.deepEqual(addresses, []);
}

async function checkLoginFiles(): Promise<void> {
  const [, password = ""] = siteLogin.split(":");
  const basic = btoa(siteLogin);
  const { stdout: onAdmin } = await run("grep", [
    ...["-rlF", "-e", password, "-e", basic],
    `${admin.directory}/assets`,
    `${admin.directory}/logs`,
  ]);
  assert.equal(onAdmin, "");
  for (const name of masters) {
    const { stdout } = await onMachine(
      name,
      ...["grep", "-rlF", "-e", password, "-e", basic],
      ...["/etc", "/run/hakube", "/var/lib/hakube", "/var/log", "/home", "/tmp"],
    );
    const files = stdout.trim().split("\n").sort();
    assert.deepEqual(files, [
      "/etc/apt/auth.conf.d/hakube-containerd.conf",
      "/etc/apt/auth.conf.d/hakube-kubernetes.conf",
      "/etc/containerd/certs.d/ghcr.io/hosts.toml",
      "/etc/containerd/certs.d/registry.k8s.io/hosts.toml",
    ]);
    const modes = await expectSuccess(onMachine(name, "stat", "--format=%a %U", ...files));
    assert.deepEqual(new Set(modes.trim().split("\n")), new Set(["600 root"]));
  }
}

async function installAgain(): Promise<void> {
  const { stderr } = await admin.succeed("install");
  assert.doesNotMatch(stderr, / changed \d/);
}

/** The mirrors also answer over plain HTTP, which needs no proxy, CA or login. */
async function checkRemovedSettings(): Promise<void> {
  await site.define((definition) => definition);
  await admin.succeed("render");
  await admin.succeed("install");
  const [, password = ""] = siteLogin.split(":");
  const words = ["-e", password, "-e", btoa(siteLogin), "-e", ":3128", "-e", "mirror.lab/"];
  for (const name of masters) {
    const { stdout } = await onMachine(
      name,
      "grep",
      "-rlF",
      ...words,
      "/etc/apt",
      "/etc/containerd",
    );
    assert.equal(stdout, "");
    const environment = "tr '\\0' '\\n' </proc/$(pidof containerd)/environ";
    assert.doesNotMatch(await expectSuccess(onMachine(name, "sh", "-c", environment)), /PROXY/);
    assert.equal((await onMachine(name, "ls", "/etc/ssl/certs/hakube-site-ca.pem")).code, 2);
  }
  await installAgain();
}

async function powerOffHolder(): Promise<void> {
  const [holder = "", ...others] = await holders();
  assert.deepEqual(others, [], "more than one master has the virtual IP");
  const outage = await site.outageDuring(() => lab("kill", holder));
  timeline.note(
    `API unavailable after a power failure of ${holder}, which had the virtual IP`,
    outage,
  );
  assert.ok(outage <= maxOutage, `the API was unavailable for ${outage} s`);
  await expectSuccess(admin.kubectl("create", "configmap", "after-the-loss"));
  await lab("start", holder);
  await until(120, "all nodes Ready again", () => admin.findNodeProblem(masters.length));
  assert.notDeepEqual(
    await holders(),
    [holder],
    "a master that returns must not take over the virtual IP",
  );
}

async function stopApiServerOfHolder(): Promise<void> {
  const [holder = ""] = await holders();
  const manifest = "/etc/kubernetes/manifests/kube-apiserver.yaml";
  const outage = await site.outageDuring(() =>
    expectSuccess(onMachine(holder, "mv", manifest, "/var/tmp/"))
  );
  timeline.note(`API unavailable after the API server on ${holder} was stopped`, outage);
  assert.ok(outage <= maxOutage, `the API was unavailable for ${outage} s`);
  assert.notDeepEqual(await holders(), [holder]);
}

/** The running masters that have the virtual IP. */
async function holders(): Promise<string[]> {
  const hasAddress = await Promise.all(masters.map(async (name) => {
    const { stdout } = await onMachine(name, "ip", "-4", "-brief", "address");
    return stdout.includes(` ${loadBalancer}/32`);
  }));
  return masters.filter((_, index) => hasAddress[index]);
}
