// needs: node namespaces, sshd, ssh, ip, iptables, nft, ufw, firewalld
import assert from "node:assert/strict";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { builtInPrograms } from "../../../src/assets/scripts/library.ts";
import { completeFirewall } from "../../../src/preflight/firewall.ts";
import { openPreflight, type PreflightSession } from "../../../src/preflight/preflight_protocol.ts";
import { checkIds } from "../../../src/preflight/preflight_checks.ts";
import { resolvedDefinition } from "../../support/samples/resolved_definition.ts";
import { outputOf } from "../../support/run_program.ts";
import { InstallSite } from "../../support/ssh/install_site.ts";
import type { NodeNamespace } from "../../support/node/node_namespace.ts";
import { makeNamespace, makeNodeNetwork } from "../../support/node/node_network.ts";
import { processConnection } from "../../support/node/process_connection.ts";
import { ScriptedNode } from "../../support/node/scripted_node.ts";
import { sshTest } from "../../support/ssh/sshd.ts";

/** Connects to a master with the real ufw or firewalld: before hakube adds its rules, afterwards, and after a reset. */

const { masters: [m0, m1], workers: [w0, w1] } = resolvedDefinition();
assert.ok(m0 && m1 && w0 && w1);
const definition = resolvedDefinition({ masters: [m0, m1], workers: [w0] });
const addresses = {
  m0: m0.privateIP,
  m1: m1.privateIP,
  w0: w0.privateIP,
  stranger: "10.88.0.99",
};
const pod = "10.32.0.2";

/** How to start each firewall, and commands that print its whole configuration. */
const firewalls = {
  ufw: ["ufw allow 22/tcp && ufw --force enable", "ufw status verbose"],
  firewalld: [
    `mkdir -p /run/dbus && dbus-daemon --system --fork --nopidfile
    setsid firewalld --nofork --nopid &>/dev/null </dev/null &
    for _ in {1..100}; do if firewall-cmd --state; then exit; fi; sleep 0.2; done; exit 1`,
    "firewall-cmd --list-all-zones; firewall-cmd --permanent --list-all-zones",
  ],
} as const;

/** Connects a pod to m0, with the address translation of kube-proxy and flannel. The argument is the pod's process. */
const addPod = `
  ip link add cni0 type veth peer name eth0 netns $0
  ip address add 10.32.0.1/24 dev cni0
  ip link set cni0 up
  sysctl --quiet net.ipv4.ip_forward=1
  nft 'table ip services {
    chain in { type nat hook prerouting priority dstnat; tcp dport 30080 dnat to ${pod}:8080; }
    chain out { type nat hook postrouting priority srcnat; ip saddr ${pod} oifname eth0 masquerade; }
  }'
  nsenter --net=/proc/$0/ns/net sh -c '
    ip address add ${pod}/24 dev eth0; ip link set eth0 up; ip route add default via 10.32.0.1'
`;

const program = await builtInPrograms(denoFiles).program("preflight");

const ports = ["tcp/22", "tcp/2379", "tcp/2380", "tcp/6443", "tcp/10250", "udp/8472", "tcp/9100"];

/** Who connects to which targets. The pod has the NodePort 30080 on m0. */
const onMaster = [...ports, "tcp/30080"].map((port) => port.replace("/", `/${addresses.m0}/`));
const clients = {
  m1: onMaster,
  w0: onMaster,
  stranger: onMaster,
  pod: [`tcp/${addresses.m0}/6443`, `tcp/${addresses.m1}/9100`],
};

/** m0 with a firewall and a pod, and machines that connect to it. */
interface Site extends AsyncDisposable {
  readonly master: PreflightSession;
  /** Runs commands on m0. */
  run(commands: string): Promise<string>;
  /** Lists the ports that each client reaches. */
  reachable(): Promise<Record<string, string>>;
}

async function makeSite(start: string): Promise<Site> {
  await using resources = new AsyncDisposableStack();
  const network = resources.use(
    await makeNodeNetwork(Object.values(addresses)),
  );
  const podNetwork = resources.use(await makeNamespace());
  const { node } = resources.use(await ScriptedNode.make("clean"));
  await copySettings(node, "ufw", "default", "firewalld", "dbus-1", "protocols");
  const inNetwork = network.enter(addresses.m0);
  await outputOf([...inNetwork, "bash", "-ec", addPod, `${podNetwork.pid}`]);
  const enter = [...inNetwork, ...node.enter];
  const run = (commands: string) => outputOf([...enter, "bash", "-ec", commands]);
  await run(start);

  const open = async (name: string, enter: readonly string[], ...ports: string[]) => {
    const session = resources.use(await openPreflight(processConnection(enter), program, name));
    assert.deepEqual((await session.ask("listen", name, "token", ...ports)).listen, ports);
    return session;
  };
  const master = await open("m0", enter, ...ports);
  const sessions = new Map([["pod", await open("pod", podNetwork.enter, "tcp/8080")]]);
  for (const name of ["m1", "w0", "stranger"] as const) {
    sessions.set(name, await open(name, network.enter(addresses[name]), "tcp/9100"));
  }
  const reachable = async () =>
    Object.fromEntries(
      await Promise.all(
        Object.entries(clients).map(async ([name, targets]) => {
          const answer = await sessions.get(name)?.ask("probe", "token", ...targets);
          const reached = targets.filter((_, index) => answer?.probe?.[index]?.state === "open");
          return [name, reached.map((target) => target.split("/")[2]).join(" ")] as const;
        }),
      ),
    );
  const owned = resources.move();
  return { master, run, reachable, [Symbol.asyncDispose]: () => owned.disposeAsync() };
}

/** Copies files and directories of this machine's /etc to a node. */
async function copySettings({ directory }: NodeNamespace, ...names: string[]): Promise<void> {
  await outputOf(["cp", "-a", ...names.map((name) => `/etc/${name}`), `${directory}/etc/`]);
}

for (const [name, [start, configuration]] of Object.entries(firewalls)) {
  Deno.test(`hakube adds the missing rules to ${name}, and reset removes them`, async () => {
    await using site = await makeSite(start);
    const { master } = site;
    const original = await site.run(configuration);
    // firewalld always accepts what is redirected to pods.
    const open = name === "ufw" ? "22" : "22 30080";
    assert.deepEqual(await site.reachable(), { m1: open, w0: open, stranger: open, pod: "" });

    const { commands } = await completeFirewall("show", master, m0, definition);
    assert.equal(await site.run(configuration), original);
    assert.deepEqual(await completeFirewall("add", master, m0, definition), { name, commands });
    assert.deepEqual((await completeFirewall("add", master, m0, definition)).commands, []);
    assert.deepEqual(await site.reachable(), {
      m1: "22 2379 2380 6443 10250 8472 30080",
      w0: "22 6443 10250 8472 30080",
      stranger: "22 6443 30080",
      pod: "6443 9100",
    });

    const other = resolvedDefinition({ masters: [m0, m1], workers: [w1] });
    const changed = await completeFirewall("add", master, m0, other);
    assert.equal(changed.commands.length, 2);
    assert.ok(changed.commands.every((command) => command.includes(w1.privateIP)));
    assert.ok(!(await site.run(configuration)).includes(w0.privateIP));

    await site.run("bash /run/script.sh close_firewall");
    assert.equal(await site.run(configuration), original);
  });
}

Deno.test("hakube reports that firewalld refuses a rule", async () => {
  await using site = await makeSite(firewalls.firewalld[0]);
  await site.run("firewall-cmd --zone=internal --add-source=10.32.0.0/12");
  await assert.rejects(
    completeFirewall("add", site.master, m0, definition),
    /firewalld on "m0" refused a rule: .*ZONE_CONFLICT/,
  );
});

sshTest(
  "install --open-firewall adds the rules on all nodes, before it runs the scripts",
  async () => {
    await using site = await InstallSite.make({ masters: 1, workers: 1 });
    for (const { namespace } of site.nodes) {
      await copySettings(namespace, "ufw", "default", "protocols");
      // These nodes share the network of this machine, so the real ufw gets another one.
      const ufw =
        'exec unshare --net sh -c \'/usr/lib/ufw/ufw-init start quiet; exec /usr/sbin/ufw "$@"\' ufw "$@"';
      await Deno.writeTextFile(`${namespace.directory}/usr/local/bin/ufw`, `#!/bin/sh\n${ufw}\n`, {
        mode: 0o755,
      });
      const { code, stderr } = await namespace.shell("ufw --force enable");
      assert.equal(code, 0, stderr);
    }
    const path = `${site.directory}/cluster.json`;
    const definition = JSON.parse(await Deno.readTextFile(path));
    const ignorePreflight = checkIds.filter((id) => id !== "firewall");
    await Deno.writeTextFile(path, JSON.stringify({ ...definition, ignorePreflight }));
    const { stderr } = await site.fail(7, "preflight", "cluster.json", "--accept-new-host-keys");
    assert.match(stderr, /^error: m0: ufw lacks 6 rules; needed: .* \[firewall\]$/m);
    assert.match(
      stderr,
      /^ {2}hint: add them with hakube install --open-firewall cluster\.json, or run there:\n {4}ufw allow proto tcp from any to any port 6443$/m,
    );

    const install = ["install", "cluster.json", "--accept-new-host-keys", "--open-firewall"];
    const first = await site.succeed(...install);
    assert.match(first.stderr, /^m0: added 6 rules to ufw$[^]*^\[1\/2\]/m);
    assert.match(first.stderr, /^w0: added 5 rules to ufw$/m);
    const { stdout } = await site.node("w0").shell("ufw show added");
    assert.match(stdout, /^ufw allow from 10\.88\.0\.0 to any port 10250 proto tcp$/m);
    const second = await site.succeed(...install);
    assert.doesNotMatch(second.stderr, /added/);
  },
);
