import assert from "node:assert/strict";
import type { JsonObject } from "../../../../src/definition/cluster_definition.ts";
import { mergeConfiguration } from "../../../../src/spec/merge_configuration.ts";
import { Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { addressOf, cache, labDefinition, labManifest, onMachine, run } from "../../cluster/lab.ts";
import { condaReleases } from "../../../support/lab_versions.ts";
import { copyOfDistribution } from "../../cluster/outside_network.ts";
import { until } from "../../../support/until.ts";
import { recipe } from "./recipes.ts";
import { applyDefinition, onEach, untilHealthyStatus } from "./running_cluster.ts";
import type { Scenario } from "./scenario.ts";

const [installed = "", upgraded = ""] = condaReleases.slice(-2);

export const dnsScenarios: readonly Scenario[] = [{
  id: "other-dns",
  title: "Upstream servers, and another DNS server",
  what:
    "In a cluster of one master and one worker, CoreDNS asks the upstream server of the definition. Then an add-on " +
    "replaces CoreDNS, which does not return in an upgrade",
  build: [installed, upgraded],
  run: replaceCoreDns,
}, {
  id: "vpn",
  title: "Nodes in a VPN, without CoreDNS",
  what:
    "One master and one worker reach each other only through WireGuard. They are installed with another DNS server",
  run: installInVpn,
}];

const names = ["m0", "w0"];

async function install(admin: Administrator, definition: object): Promise<void> {
  await admin.define(definition);
  await admin.succeed("render");
  await admin.succeed("install", "--accept-new-host-keys");
}

function kubectl(words: string): Promise<string> {
  return expectSuccess(
    onMachine(
      "m0",
      "sh",
      "-c",
      `kubectl --kubeconfig=/etc/kubernetes/admin.conf --namespace=kube-system ${words}`,
    ),
  );
}

async function untilResolved(name: string, address: string): Promise<void> {
  const ask =
    `mount -t tmpfs tmpfs /etc && echo nameserver 10.96.0.10 >/etc/resolv.conf && getent ahostsv4 ${name}.`;
  await until(60, `the cluster's DNS to know ${name}`, async () => {
    const { stdout, stderr } = await onMachine("w0", "unshare", "--mount", "sh", "-c", ask);
    return stdout.startsWith(address) ? undefined : `no answer ${stdout}${stderr}`;
  });
}

async function withOtherDns(admin: Administrator, definition: object): Promise<object> {
  await Deno.writeTextFile(
    `${admin.directory}/dns.yaml`,
    await labManifest(new URL("other_dns.yaml", import.meta.url)),
  );
  const addons = [{ name: "dns", namespace: "kube-system", manifest: "./dns.yaml" }];
  return merged(definition, { ...await recipe(admin, "dns.md", "Run another"), addons });
}

function merged(definition: object, keys: object): object {
  return mergeConfiguration(definition as JsonObject, keys as JsonObject);
}

async function assertHasOnlyOtherDns(admin: Administrator): Promise<void> {
  assert.equal(await kubectl("get deployment,configmap coredns --ignore-not-found"), "");
  await untilResolved("other.example", "192.0.2.2");
  await untilHealthyStatus(admin, 120);
}

async function replaceCoreDns(): Promise<void> {
  await using admin = await Administrator.withFreshMachines(names);
  await Deno.copyFile(`${cache}/bin/coredns`, `${cache}/machines/m0/var/upstream`);
  await Deno.writeTextFile(
    `${cache}/machines/m0/var/Corefile`,
    `. {\nbind ${addressOf("m0")}\nhosts {\n192.0.2.1 upstream.example\n}\n}\n`,
  );
  await onEach(["m0"], "systemd-run /var/upstream -conf /var/Corefile");
  const upstream = await recipe(admin, "dns.md", "Use other upstream", {
    "10.20.0.53": addressOf("m0"),
  });
  await install(
    admin,
    merged(await labDefinition(admin.key, names, { kubernetesVersion: installed }), upstream),
  );
  await untilResolved("upstream.example", "192.0.2.1");

  await expectSuccess(applyDefinition(admin, await withOtherDns(admin, admin.definition)));
  await kubectl("delete deployment,configmap coredns");
  await expectSuccess(
    applyDefinition(
      admin,
      merged(
        admin.definition,
        await labDefinition(admin.key, names, { kubernetesVersion: upgraded }),
      ),
    ),
  );
  await assertHasOnlyOtherDns(admin);
}

async function installInVpn(): Promise<void> {
  await using admin = await Administrator.withFreshMachines(names);
  const keys = await recipe(admin, "host.md", "Nodes that are connected", {
    master0: "m0",
    worker0: "w0",
    "203.0.113.10": addressOf("m0"),
    "203.0.113.20": addressOf("w0"),
  });
  await connectWithWireGuard([...keys.masters, ...keys.workers]);
  await install(admin, await withOtherDns(admin, { ...admin.definition, ...keys }));
  await assertHasOnlyOtherDns(admin);
  await onEach(
    names,
    "systemctl is-enabled wg-quick@wg0 && ip -details link show flannel.1 | tr -d '\\n' | grep 'mtu 1370.* dev wg0'",
  );
  const { stdout } = await admin.hakube("verify", "--json");
  assert.equal(JSON.parse(stdout.trim().split("\n").at(-1) ?? "").passed, true, stdout);
}

/** The lab's kernel may have no WireGuard, so the machines get the one in Go. A firewall rule leaves them no other way. */
async function connectWithWireGuard(
  nodes: readonly { nodeName: string; privateIP: string; publicIP: string }[],
): Promise<void> {
  const pool = `${await copyOfDistribution()}/pool/main/w`;
  for (const name of names) {
    await expectSuccess(run("cp", ["--recursive", pool, `${cache}/machines/${name}/var/`]));
  }
  await onEach(
    names,
    `set -e; dpkg --install /var/w/wireguard*/*.deb; wg genkey >/etc/wireguard/key`,
  );
  for (const [own, other] of [nodes, nodes.toReversed()]) {
    assert.ok(own && other);
    const key = await expectSuccess(
      onMachine(other.nodeName, "sh", "-c", "wg pubkey </etc/wireguard/key"),
    );
    await onEach(
      [own.nodeName],
      `set -e; cat >/etc/wireguard/wg0.conf <<END
[Interface]
Address = ${own.privateIP}/24
ListenPort = 51820
PrivateKey = $(cat /etc/wireguard/key)
[Peer]
PublicKey = ${key.trim()}
AllowedIPs = ${other.privateIP}/32
Endpoint = ${other.publicIP}:51820
END
      systemctl start wg-quick@wg0
      iptables --append INPUT --source ${other.publicIP} --protocol udp --dport 51820 --jump ACCEPT
      iptables --append INPUT --source ${other.publicIP} --jump DROP`,
    );
  }
}
