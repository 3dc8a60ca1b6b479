import assert from "node:assert/strict";
import { Administrator, expectSuccess } from "../../cluster/administrator.ts";
import {
  addressOf,
  gateway,
  inNetwork,
  labDefinition,
  machines,
  masters,
  networkNamespace,
  onMachine,
  stopLoadBalancer,
} from "../../cluster/lab.ts";
import { assertDrillPasses } from "./failover.ts";
import { assertHealthy, measureSeconds } from "./running_cluster.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import type { Scenario } from "./scenario.ts";

/** Tests clusters whose nodes, pods and services have IPv6 addresses. */
export const ipv6Scenarios: readonly Scenario[] = [
  {
    id: "ipv6-only",
    title: "Only IPv6",
    what: "The machines have no IPv4 address. A cluster is installed, and `verify` connects all " +
      "pods with each other and with a service. `drill` must pass with a limit of 10 seconds",
    run: (addMetric) => testCluster("IPv6", addMetric),
  },
  {
    id: "dual-stack",
    title: "IPv4 and IPv6 (dual-stack)",
    what: "Nodes, pods and services have an IPv4 and an IPv6 address. `verify` connects all pods " +
      "with each other and with a service, at both addresses. `drill` must pass with a limit of 10 seconds",
    run: (addMetric) => testCluster("dual-stack", addMetric),
  },
];

type Families = "IPv6" | "dual-stack";

async function testCluster(families: Families, addMetric: AddMetric): Promise<void> {
  await using admin = await Administrator.withFreshMachines();
  await stopLoadBalancer();
  await using _mirror = await startIpv6Mirror(admin);
  for (const name of Object.keys(machines)) await addIpv6(name, families);
  await admin.define(await ipv6Definition(admin, families));
  await admin.succeed("render");
  await admin.succeed("preflight", "--accept-new-host-keys");
  const install = () => admin.hakube("install");
  addMetric("installed", await measureSeconds(() => expectSuccess(install())));
  await admin.succeed("kubeconfig", "--output", "kubeconfig");
  const host = (name: string) => families === "IPv6" ? `[${ipv6Of(name)}]` : addressOf(name);
  await assertHealthy(admin, masters, 5, host);
  await admin.succeed("status");

  const { code, stdout, stderr } = await admin.hakube("verify");
  assert.equal(code, 0, `${stderr}${stdout}`);
  // Each of five pods connects to four others and to the service.
  const connections = families === "IPv6" ? 25 : 50;
  assert.match(`${stderr}${stdout}`, new RegExp(`\\b${connections} connections between pods`));

  const again = await install();
  assert.equal(again.code, 0, again.stderr);
  assert.doesNotMatch(again.stderr, / changed \d/);
  await assertDrillPasses(admin, addMetric);
}

/** The IPv6 address of a machine or of the mirror: `fd00:88::10` for `10.88.0.10`. */
function ipv6Of(name: string): string {
  const address = name === gateway ? gateway : addressOf(name);
  return `fd00:88::${address.split(".").at(-1)}`;
}

/** The lab's definition with IPv6 addresses, and without the lab's load balancer and ranges. */
async function ipv6Definition({ key }: Administrator, families: Families): Promise<object> {
  const text = JSON.stringify(await labDefinition(key));
  const definition = JSON.parse(families === "IPv6" ? useIpv6Mirror(text) : text);
  const node = (one: { readonly nodeName: string }) => ({
    ...one,
    privateIP: families === "IPv6"
      ? ipv6Of(one.nodeName)
      : `${addressOf(one.nodeName)},${ipv6Of(one.nodeName)}`,
  });
  return {
    ...definition,
    masterFQDNs: undefined,
    podNetworkCIDR: undefined,
    masters: definition.masters.map(node),
    workers: definition.workers.map(node),
  };
}

function useIpv6Mirror(text: string): string {
  return text.replaceAll(`http://${gateway}:`, `http://[${ipv6Of(gateway)}]:`);
}

/** Makes the lab's mirror and its registry available at an IPv6 address. */
async function startIpv6Mirror({ directory }: Administrator): Promise<AsyncDisposable> {
  const [mirror, configuration] = [ipv6Of(gateway), `${directory}/mirror.cfg`];
  const address = `ip -6 address replace ${mirror}/64 dev hkbr0 nodad`;
  // Without a name server, lookups must fail at once.
  const limit = "sysctl --quiet --write net.ipv6.icmp.ratelimit=0";
  await expectSuccess(inNetwork(["sh", "-c", `${address} && ${limit}`]));
  const forward = (port: number) =>
    `listen port${port}\n bind [${mirror}]:${port}\n server lab ${gateway}:${port}\n`;
  const timeouts = " timeout connect 2s\n timeout client 10m\n timeout server 10m\n";
  await Deno.writeTextFile(
    configuration,
    `defaults\n mode tcp\n${timeouts}${[8000, 8001, 5000, 5001].map(forward).join("")}`,
  );
  const process = new Deno.Command("nsenter", {
    args: [`--net=/run/netns/${networkNamespace}`, "haproxy", "-db", "-f", configuration],
    stdin: "null",
  }).spawn();
  return {
    [Symbol.asyncDispose]: async () => {
      process.kill();
      await process.status;
    },
  };
}

/** Gives a machine its IPv6 address. If that is the only family, removes the IPv4 address. */
async function addIpv6(name: string, families: Families): Promise<void> {
  const [own, mirror] = [ipv6Of(name), ipv6Of(gateway)];
  const add = `ip -6 address add ${own}/64 dev host0 nodad
    ip -6 route add default via ${mirror}`;
  const remove = `ip -4 address flush dev host0
    sed -i 's/^${addressOf(name)} /${own} /' /etc/hosts
    sed -i 's|http://${gateway}:|http://[${mirror}]:|' /etc/apt/sources.list.d/*
    echo 'nameserver ${mirror}' >/etc/resolv.conf`;
  const commands = families === "IPv6" ? `${add}\n${remove}` : add;
  await expectSuccess(onMachine(name, "bash", "-ec", commands));
}
