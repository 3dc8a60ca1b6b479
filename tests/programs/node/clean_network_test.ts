// needs: node namespaces, ip, iptables, nft
import assert from "node:assert/strict";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { readTemplates } from "../../../src/assets/templates.ts";
import { runRenderer } from "../../support/node/local_scripts.ts";
import { sampleSpec } from "../../support/rendered_samples.ts";
import { keepingTemplates, makeNodeNamespace } from "../../support/node/node_namespace.ts";

/** Objects that a pod network and kube-proxy leave behind, and others that belong to the machine itself. */
const leftovers = `
ip link add cni0 type bridge
ip link add flannel.1 type bridge
ip link add cali0123456789a type veth peer name own1
ip link add own0 type bridge
iptables-nft -t nat -N KUBE-SERVICES
iptables-nft -t nat -N OWN
iptables-nft -t nat -A KUBE-SERVICES -d 10.96.0.1 -j RETURN
iptables-nft -t nat -A PREROUTING -m comment --comment "service portals" -j KUBE-SERVICES
iptables-nft -t nat -A PREROUTING -s 192.0.2.1 -m comment --comment "not of KUBE-PROXY" -j OWN
iptables-nft -N FLANNEL-FWD
iptables-nft -A FORWARD -j FLANNEL-FWD
iptables-nft -P FORWARD DROP
nft add table ip kube-proxy
nft add table ip hakube-api-failover
nft add table ip own
mkdir -p /etc/cni/net.d /run/flannel /run/cilium/cgroupv2
touch /etc/cni/net.d/10-flannel.conflist /run/flannel/subnet.env
mount -t tmpfs none /run/cilium/cgroupv2
touch /run/cilium/cgroupv2/cgroup.procs
`;

const inspect = `
ip -oneline link show | awk -F': ' '{ print $2 }'
iptables-nft-save | sed '/^#/d'
nft list tables
ip route
find /etc/cni /run/{flannel,cilium} /var/log/calico /sys/fs/bpf -type f 2>/dev/null || true
findmnt --list --output TARGET | grep ^/run/ || true
`;

/** Cleans a node on which these commands have run. @returns what the node has afterwards */
async function cleanAfter(commands: string): Promise<string> {
  const spec = await sampleSpec("ha");
  const [master] = spec.nodes;
  assert.ok(master);
  const script = runRenderer(spec, await readTemplates(denoFiles))("clean", master);
  await using node = await makeNodeNamespace();
  await Deno.writeTextFile(`${node.directory}/run/script.sh`, script);
  const clean = `
if bash /run/script.sh network_is_gone; then echo "nothing was there" >&2; exit 1; fi
bash /run/script.sh remove_network
bash /run/script.sh network_is_gone
`;
  await Deno.writeTextFile(`${node.directory}/run/test.sh`, `set -e${commands}${clean}${inspect}`);
  const { code, stdout, stderr } = await node.shell("unshare --net bash /run/test.sh");
  assert.equal(code, 0, stderr);
  return stdout;
}

Deno.test("clean removes the cluster's network interfaces and firewall rules, and no others", async () => {
  const stdout = await cleanAfter(leftovers);
  for (const kept of ["own0", ":OWN", "-A PREROUTING -s 192.0.2.1/32", "table ip own"]) {
    assert.ok(stdout.includes(kept), `${kept} is gone: ${stdout}`);
  }
  assert.match(stdout, /^:FORWARD DROP/m);
  for (
    const removed of [
      "cni0",
      "flannel",
      "cali",
      "cilium",
      "KUBE-SERVICES",
      "FLANNEL",
      "table ip kube-proxy",
      "table ip hakube-api-failover",
    ]
  ) {
    assert.ok(!stdout.includes(removed), `${removed} is left: ${stdout}`);
  }
});

Deno.test("clean removes Calico's routes, tables, logs and rules in built-in chains", async () => {
  const left = await cleanAfter(`
ip link set lo up
ip route add blackhole 10.244.7.0/26 proto 80
ip route add blackhole 192.0.2.0/24
iptables-nft -A FORWARD -m comment --comment cali:0123456789abcdef -m mark --mark 0x10000/0x10000 -j ACCEPT
nft add table ip calico
nft add table arp calico-arp
mkdir -p /var/log/calico/cni
touch /var/log/calico/cni/cni.log
`);
  assert.doesNotMatch(left, /cali|10\.244/);
  assert.match(left, /blackhole 192\.0\.2\.0/);
});

Deno.test("clean removes Weave's rules in built-in chains", async () => {
  const left = await cleanAfter(`
iptables-nft -A INPUT -p tcp --dport 6784 -m comment --comment "Block non-local access to Weave Net control port" -j DROP
iptables-nft -A FORWARD -o weave -j DROP
iptables-nft -A FORWARD -i weave ! -o weave -j ACCEPT
iptables-nft -A FORWARD -o weaver0 -j DROP
`);
  assert.deepEqual(left.match(/^-A .*/gm), ["-A FORWARD -o weaver0 -j DROP"]);
});

// Not every kernel has Open vSwitch, so a bridge and a script stand in for the device and the plugin.
Deno.test("clean lets Weave's plugin delete the datapath", async () => {
  const left = await cleanAfter(`
ip link add datapath type bridge
${keepingTemplates("mount -t tmpfs none /opt")}
mkdir -p /opt/cni/bin
echo 'ip link delete "$2" && echo "the plugin ran $*"' >/opt/cni/bin/weave-net
chmod +x /opt/cni/bin/weave-net
`);
  assert.match(left, /^the plugin ran delete-datapath datapath$/m);
});

Deno.test("clean removes what Cilium has pinned, also if nothing else is left", async () => {
  const left = await cleanAfter(`
mount -t tmpfs none /sys/fs
mkdir -p /sys/fs/bpf/{cilium/devices,tc/globals}
touch /sys/fs/bpf/{cilium/devices/link,tc/globals/cilium_calls,tc/globals/own}
`);
  assert.doesNotMatch(left, /cilium/);
  assert.match(left, /^\/sys\/fs\/bpf\/tc\/globals\/own$/m);
});

Deno.test("clean unmounts a pod network's control groups, also if nothing else is left", async () => {
  const left = await cleanAfter(`
mkdir -p /run/cilium/cgroupv2
mount -t tmpfs none /run/cilium/cgroupv2
`);
  assert.doesNotMatch(left, /cilium/);
});
